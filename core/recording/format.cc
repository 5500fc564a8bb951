// The head of a file, and its name.
#include "core/recording/format.h"

#include <fmt/format.h>

#include <charconv>

#include "core/base/bytes.h"
#include "core/base/format_version.h"

namespace wavetank {
namespace {

constexpr std::string_view kRecordingMagic = "WvTkRec";
constexpr uint8_t kRecordingVersion = 1;

}  // namespace

std::string encode(const RecordingHead& head) {
    Encoder out;
    out.rest(kRecordingMagic).u8('0' + kRecordingVersion).u8(static_cast<uint8_t>(head.end));
    out.u64(head.final_bytes).u64(head.id).u64(head.follows).u64(head.follows_bytes).u64(head.boot);
    return out.u8(head.has_tail).take();
}

Result<RecordingHead> decode_recording_head(std::string_view bytes, const std::string& path) {
    const Error foreign{fmt::format("'{}' is not a recording, or its beginning is damaged", path)};
    if (!bytes.starts_with(kRecordingMagic)) return foreign;
    Decoder in(bytes.substr(kRecordingMagic.size()));
    const uint8_t digit = in.u8();
    if (digit < '1' || digit > '9') return foreign;
    if (auto newer = refuse_newer("'" + path + "'", {digit - uint64_t{'0'}, kRecordingVersion})) {
        return *newer;
    }
    const RecordingHead head{.end = static_cast<RecordingEnd>(in.u8()),
                             .final_bytes = in.u64(),
                             .id = in.u64(),
                             .follows = in.u64(),
                             .follows_bytes = in.u64(),
                             .boot = in.u64(),
                             .has_tail = in.u8() != 0};
    if (!in.finished() || head.end > RecordingEnd::Failed) return foreign;
    return head;
}

std::string name_of_recording(uint64_t number) {
    return fmt::format("{:06}.rec", number);
}

uint64_t number_of_recording(std::string_view name) {
    uint64_t number = 0;
    std::from_chars(name.data(), name.data() + name.size(), number);
    return name == name_of_recording(number) ? number : 0;
}

}  // namespace wavetank
