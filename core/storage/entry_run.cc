// Writing and reading of the format, and its checksums.
#include "core/storage/entry_run.h"

#include "core/base/inlining.h"

namespace wavetank {
namespace {

constexpr uint8_t kKindMask = 3;
constexpr uint8_t kAsBefore = 4;

uint64_t word(int64_t value) {
    return static_cast<uint64_t>(value);
}

// The start value of all checksums of a run, so that a damaged header is detected at the first
// entry.
uint64_t start_of(const RunHeader& header) {
    return mix(mix(header.first.value(), header.seal), header.chain);
}

// Covers everything that is read back (the decoded values, not the stored bytes) and the entry's
// position.
uint64_t checksum(uint64_t start, LogIndex index, const Entry& entry) {
    const uint64_t place =
        mix(mix(start, index.value()), mix(entry.term.value(), static_cast<uint64_t>(entry.kind)));
    const uint64_t clock = mix(word(entry.time.nanos), word(entry.error.nanos));
    return mix(mix(place, clock), entry.payload.digest());
}

}  // namespace

void EntryRunWriter::begin(const RunHeader& header) {
    header_ = header;
    start_ = start_of(header);
    chain_ = header.chain;
    count_ = 0;
    out_.clear();
    out_.u64(header.seal).u64(header.chain);
}

WAVETANK_FLATTEN void EntryRunWriter::append(const Entry& entry) {
    CHECK(count_ < LogChunk::kEntries);
    const bool as_before =
        count_ > 0 && entry.term == term_ && entry.time == time_ && entry.error == error_;
    CHECK(!entry.payload.is_absent());
    const auto kind = static_cast<uint8_t>(entry.kind);
    const auto size = static_cast<uint32_t>(entry.payload.size());
    const uint64_t check = checksum(start_, next(), entry);
    const auto put = [this](const auto& head) { out_.rest({head.data(), head.size()}); };
    if (as_before) {
        put(packed(static_cast<uint8_t>(kind | kAsBefore), size, check));
    } else {
        term_ = entry.term;
        time_ = entry.time;
        error_ = entry.error;
        put(packed(kind, term_.value(), word(time_.nanos), word(error_.nanos), size, check));
    }
    out_.rest(entry.payload.bytes());
    chain_ = chain_entry(chain_, entry);
    ++count_;
}

EntryRunReader::EntryRunReader(LogIndex first, std::string_view bytes)
    : rest_(bytes), size_(bytes.size()), index_(first) {
    Decoder in(rest_);
    header_.first = first;
    header_.seal = in.u64();
    header_.chain = in.u64();
    rest_ = in.rest();
    damaged_ = rest_.empty();  // a run holds at least one entry
    start_ = start_of(header_);
    chain_ = header_.chain;
}

std::optional<EntryRunReader::Raw> EntryRunReader::read() {
    if (damaged_ || rest_.empty()) return std::nullopt;
    Raw raw;
    Decoder in(rest_);
    raw.flags = in.u8();
    if ((raw.flags & kAsBefore) == 0) {
        before_.term = Term(in.u64());
        before_.time.nanos = static_cast<int64_t>(in.u64());
        before_.error.nanos = static_cast<int64_t>(in.u64());
    }
    raw.entry = before_;
    raw.entry.kind = static_cast<EntryKind>(raw.flags & kKindMask);
    const uint32_t size = in.u32();
    raw.check = in.u64();
    const std::string_view behind = in.rest();
    damaged_ = !in.ok() || size > behind.size() || (raw.flags & kKindMask) == kKindMask ||
               raw.flags > (kKindMask | kAsBefore);
    if (damaged_) return std::nullopt;
    raw.bytes = behind.substr(0, size);
    rest_ = behind.substr(size);
    return raw;
}

std::optional<Entry> EntryRunReader::next() {
    std::optional<Raw> raw = read();
    if (!raw) return std::nullopt;
    const uint64_t digest = raw->bytes.empty() ? 0 : hash_bytes(raw->bytes);
    raw->entry.payload = Payload::received(raw->bytes, digest);
    if (checksum(start_, index_, raw->entry) != raw->check) {
        damaged_ = true;
        end_known_ = true;
        return std::nullopt;
    }
    chain_ = chain_entry(chain_, raw->entry);
    index_ = index_.next();
    return std::move(raw->entry);
}

bool EntryRunReader::pass_over() {
    if (!end_known_) return false;
    damaged_ = false;
    end_known_ = false;
    index_ = index_.next();
    return true;
}

bool EntryRunReader::skip() {
    if (!read()) return false;
    index_ = index_.next();
    return true;
}

}  // namespace wavetank
