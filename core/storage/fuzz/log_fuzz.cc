// A libFuzzer target for the files of a log. Random bytes never pass their checks, so the input is
// a list of steps. They write any records with correct checks, and damage the files. The reader
// must report damage, or return a log that continues at its base and can be read by index.
#include <algorithm>
#include <filesystem>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/text.h"
#include "core/process/temporary_folder.h"
#include "core/storage/files/system_directory.h"
#include "core/storage/log_recovery.h"

namespace wavetank {
namespace {

constexpr uint64_t kKey = 7;

class LogSteps {
 public:
    explicit LogSteps(std::string_view input) : in_(input) {
        while (in_.ok()) step(static_cast<char>(in_.u8()));
    }
    const std::vector<std::string>& files() const { return files_; }
    LogPlace known() const { return known_; }
    LogIndex base_max() const { return base_max_; }

 private:
    void step(char letter) {
        std::string& file = files_[file_];
        if (letter == 's') add_state();
        if (letter == 'd') add_with_digest(in_.bytes());
        if (letter == 'e') add_entries();
        if (letter == 'r') records_.rest(in_.bytes());
        if (letter == 'b') file += finish_batch();
        if (letter == 'k') known_ = last_;
        if (letter == 'n') last_.number = number();
        if (letter == 'f') file_ = in_.u8() % files_.size();
        if (letter == 't') file.resize(in_.u32() % (file.size() + 1));
        if (letter == 'x' && !file.empty()) ++file[in_.u32() % file.size()];
    }

    // A small number, or one of the largest.
    uint64_t number() {
        const uint64_t byte = in_.u8();
        return byte < 240 ? byte : byte - 256;
    }

    void add_state() {
        StoredState state;
        state.base.index = LogIndex(number());
        state.log_end = LogIndex(number());
        base_max_ = std::max(base_max_, state.base.index);
        records_.u64(number() * BatchHeader::kSectorBytes).u32(0).bytes(encode(state));
    }

    // The database has records of this form, too.
    void add_with_digest(std::string_view fields) {
        const std::string record = Encoder().u64(hash_bytes(fields)).rest(fields).take();
        if (const auto state = decode_state(record)) {
            CHECK(decode_state(encode(*state)) == state);
            base_max_ = std::max(base_max_, state->base.index);
        }
        if (const auto identity = decode_identity(record))
            CHECK(decode_identity(encode(*identity)));
        (void)decode_version_1({.identity = encode(StoredIdentity{}), .state = record});
        records_.u64(0).u32(0).bytes(record);
    }

    void add_entries() {
        EntryRunWriter run;
        run.begin({.first = LogIndex(number())});
        const uint32_t count = in_.u8() % 8U;
        for (uint32_t i = 0; i < count; ++i) {
            const std::string text = std::to_string(++entries_);
            run.append({.term = Term(number()),
                        .kind = EntryKind::Command,
                        .payload = Payload::received(text, hash_bytes(text))});
        }
        records_.u64(run.first().value()).u32(count).bytes(run.bytes());
    }

    std::string finish_batch() {
        const BatchHeader header{.size = static_cast<uint32_t>(records_.view().size())};
        Encoder out;
        out.rest("WvTkLog1").u64(++last_.number).u64(last_.check).u32(header.size);
        out.u32(in_.u8() % 3U).u64(hash_bytes(records_.view()));
        last_.check = mix(kKey, hash_bytes(out.view()));
        std::string batch = out.u64(last_.check).rest(records_.view()).take();
        batch.resize(header.bytes());
        records_.clear();
        return batch;
    }

    Decoder in_;
    std::vector<std::string> files_ = {"", "", ""};
    std::size_t file_ = 0;
    Encoder records_;  // of the next batch
    LogPlace last_;
    LogPlace known_;
    LogIndex base_max_;
    uint64_t entries_ = 0;
};

void try_as_log(const TemporaryFolder& folder, std::string_view input) {
    const LogSteps steps(input);
    for (std::size_t i = 0; i < steps.files().size(); ++i) {
        const std::string path = folder.path_of("log-" + std::to_string(i));
        std::filesystem::remove(path);  // much faster than a truncation
        if (!steps.files()[i].empty()) CHECK(!write_file(path, steps.files()[i]));
    }
    SystemDirectory directory(folder.path(), SystemDirectory::Access::ReadOnly);
    const Result<LogContent> read =
        read_log({.directory = directory, .key = kKey, .known = steps.known()});
    CHECK(read.ok());
    const LogContent& log = read.value();
    if (log.damage || log.newer) return;
    CHECK(log.last.number >= steps.known().number);
    LogIndex index = log.state.base.index;
    for (const Entry& entry : log.entries) {
        index = index.next();
        if (index <= steps.base_max()) continue;
        const std::optional<EntryRange> again = log.runs->read_entries(index, 1);
        CHECK(again);
        CHECK((*again)[0] == entry);
    }
    CHECK(index == log.state.log_end);
}

}  // namespace
}  // namespace wavetank

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
    static const auto folder = wavetank::TemporaryFolder::make("fuzz");
    CHECK(folder.ok());
    wavetank::try_as_log(folder.value(), {reinterpret_cast<const char*>(data), size});
    return 0;
}
