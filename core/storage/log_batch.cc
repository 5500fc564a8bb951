// Encoding and decoding of batches.
#include "core/storage/log_batch.h"

#include "core/base/bytes.h"
#include "core/base/hash.h"

namespace wavetank {
namespace {

constexpr uint64_t kMagic = 0x31676f4c6b547657;  // "WvTkLog1"
constexpr uint32_t kInTransaction = 1;

std::string encode(const BatchHeader& header) {
    Encoder out;
    out.reserve(BatchHeader::kBytes).u64(kMagic).u64(header.number).u64(header.previous);
    out.u32(header.size).u32(header.in_transaction ? kInTransaction : 0).u64(header.digest);
    return out.take();
}

}  // namespace

std::optional<BatchHeader> read_header(std::string_view bytes, uint64_t key) {
    Decoder in(bytes.substr(0, BatchHeader::kBytes));
    if (in.u64() != kMagic) return std::nullopt;
    BatchHeader header;
    header.number = in.u64();
    header.previous = in.u64();
    header.size = in.u32();
    const uint32_t flags = in.u32();
    header.in_transaction = flags == kInTransaction;
    header.digest = in.u64();
    header.check = in.u64();
    const bool intact = in.finished() && flags <= kInTransaction &&
                        header.check == mix(key, hash_bytes(encode(header)));
    return intact ? std::optional(header) : std::nullopt;
}

uint64_t version_of_header(std::string_view bytes, uint64_t key) {
    const std::string magic = Encoder().u64(kMagic).take();
    const std::size_t digit = magic.size() - 1;
    if (bytes.size() <= digit || !bytes.starts_with(magic.substr(0, digit))) return 0;
    if (bytes[digit] == magic[digit]) return kLogFileVersion;
    const std::string repaired = magic + std::string(bytes.substr(magic.size()));
    if (bytes[digit] < '0' || bytes[digit] > '9' || read_header(repaired, key)) return 0;
    return static_cast<uint64_t>(bytes[digit] - '0');
}

std::optional<std::string_view> read_records(const BatchHeader& header, std::string_view bytes) {
    if (bytes.size() < header.bytes()) return std::nullopt;
    const std::string_view records = bytes.substr(BatchHeader::kBytes, header.size);
    if (hash_bytes(records) != header.digest) return std::nullopt;
    return records;
}

std::optional<LogRecord> next_record(std::string_view& records) {
    Decoder in(records);
    LogRecord record;
    const uint64_t first = in.u64();
    record.count = in.u32();
    if (record.count > 0) {
        record.first = LogIndex(first);
    } else {
        record.file_bytes = first;
    }
    record.bytes = in.bytes();
    records = in.rest();
    const bool possible = in.ok() && (record.count == 0 || record.first);
    return possible ? std::optional(record) : std::nullopt;
}

void BatchWriter::add(const LogRecord& record) {
    Encoder head;
    head.u64(record.count > 0 ? record.first.value() : record.file_bytes).u32(record.count);
    head.u32(static_cast<uint32_t>(record.bytes.size()));
    bytes_.append(head.view()).append(record.bytes);
}

void BatchWriter::add(const StoredState& state, uint64_t file_bytes) {
    add(LogRecord{.file_bytes = file_bytes, .bytes = wavetank::encode(state)});
}

void BatchWriter::add(const EntryRunWriter& run) {
    const uint64_t count = run.next().value() - run.first().value();
    add(LogRecord{
        .count = static_cast<uint32_t>(count), .first = run.first(), .bytes = run.bytes()});
}

std::string_view BatchWriter::finish(BatchHeader& header, uint64_t key) {
    CHECK(bytes_.size() - BatchHeader::kBytes <= UINT32_MAX);
    header.size = size();
    header.digest = hash_bytes(std::string_view(bytes_).substr(BatchHeader::kBytes));
    std::string head = encode(header);
    header.check = mix(key, hash_bytes(head));
    head.append(Encoder().u64(header.check).view());
    CHECK(head.size() == BatchHeader::kBytes);
    bytes_.replace(0, head.size(), head);
    bytes_.resize(header.bytes());
    return bytes_;
}

}  // namespace wavetank
