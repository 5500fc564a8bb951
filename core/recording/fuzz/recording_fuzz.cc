// A libFuzzer target for recordings. The input is read as a head and as blocks. Random bytes never
// pass the check of a block, so the input is also read as the content of a correct one.
#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/recording/recording_reader.h"
#include "core/wire/crc32c.h"

namespace wavetank {
namespace {

void try_as_blocks(const std::string& blocks) {
    RecordingReader reader("", 0, blocks);
    if (!reader.read_start()) return;
    RecordedCall call;
    for (std::size_t calls = 0; reader.read_call(call); ++calls) CHECK(calls < blocks.size());
}

std::string block_of(std::string_view content) {
    const auto size = static_cast<uint32_t>(content.size());
    CHECK(size <= kRecordingBlockBytesMax);
    return std::string(Encoder().u32(size | ~size << 16).u32(crc32c(content)).view())
        .append(content);
}

}  // namespace
}  // namespace wavetank

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
    const std::string bytes(reinterpret_cast<const char*>(data), size);
    if (size >= wavetank::RecordingHead::kBytes) {
        (void)wavetank::decode_recording_head(bytes.substr(0, wavetank::RecordingHead::kBytes), "");
    }
    wavetank::try_as_blocks(bytes);
    wavetank::try_as_blocks(wavetank::block_of(bytes));
    return 0;
}
