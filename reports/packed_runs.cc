// A run is: the number of its checks, its real time, its counts, and the size of the rest of its
// record, as varints; then that rest in the binary format of records; then its evidence as varints.
#include "reports/packed_runs.h"

#include <google/protobuf/io/coded_stream.h>

#include <algorithm>
#include <array>
#include <utility>

#include "core/base/check.h"
#include "core/base/hash.h"
#include "reports/checks.h"
#include "reports/stored/record_format.h"
#include "sim/record/evidence.h"

namespace wavetank {
namespace {

constexpr std::size_t kPackedBlockBytes = 64 << 10;

void append_varint(uint64_t value, std::string& out) {
    std::array<uint8_t, 10> bytes{};
    uint8_t* const end =
        google::protobuf::io::CodedOutputStream::WriteVarint64ToArray(value, bytes.data());
    out.append(bytes.data(), end);
}

uint64_t take_varint(google::protobuf::io::CodedInputStream& in) {
    uint64_t value = 0;
    const bool is_there = in.ReadVarint64(&value);
    CHECK(is_there);
    return value;
}

// The number of `value` in `values`, where it is added if its key is new.
template <class Key, class Value>
uint32_t number_of(const Key& key, Value value, std::map<Key, uint32_t>& numbers,
                   std::vector<Value>& values) {
    const auto [place, is_new] = numbers.try_emplace(key, static_cast<uint32_t>(values.size()));
    if (is_new) values.push_back(std::move(value));
    return place->second;
}

// Calls `f` with each number of a check that may differ from run to run.
template <class F>
void for_each_amount(CheckEvidence& check, const F& f) {
    const auto visit = [&](ValueRange& range) {
        uint64_t width = range.max - range.min;
        f(range.min);
        f(width);
        range.max = range.min + width;
    };
    f(check.rounds);
    for (const auto range : kEvidenceRanges) visit(check.*range);
    if (check.margin) f(*check.margin);
    for (ValueRange& range : check.causes) {
        if (range.max > 0) visit(range);
    }
    for (std::size_t kind = 0; kind < kInForceKinds; ++kind) {
        if (check.ever_in_force[kind]) visit(check.time_in_force[kind]);
    }
}

// Moves these numbers to `bytes`. What is left is the same for most runs.
std::string without_amounts(TimelineEvidence evidence, std::string& bytes) {
    for (CheckEvidence& check : evidence.checks) {
        const auto causes = check.causes;
        for_each_amount(check,
                        [&](uint64_t& amount) { append_varint(std::exchange(amount, 0), bytes); });
        for (std::size_t kind = 0; kind < kCauseKinds; ++kind)
            check.causes[kind].max = causes[kind].max > 0 ? 1 : 0;
    }
    RunRecord rest;
    rest.evidence = std::make_shared<const TimelineEvidence>(std::move(evidence));
    return encode_record(rest);
}

}  // namespace

uint64_t digest_of(const std::vector<Check>& checks) {
    Digest digest;
    for (const Check& check : checks) digest.add_bytes(check.what).add_bytes(why_missing(check));
    return digest.value();
}

void PackedRuns::add(RunEntry entry) {
    RunRecord& record = entry.record;
    const Origin origin{std::exchange(record.scenario, {}), entry.file, entry.selection};
    const uint64_t seed = std::exchange(record.seed, 0);
    const uint64_t checks = digest_of(record.checks);
    std::string bytes;
    append_varint(number_of(checks, std::exchange(record.checks, {}), check_numbers_, checks_),
                  bytes);
    append_varint(static_cast<uint64_t>(entry.wall.nanos), bytes);
    for (const RunCount& count : kRunCounts)
        append_varint(std::exchange(record.*count.value, 0), bytes);
    const std::shared_ptr<const TimelineEvidence> evidence =
        std::exchange(record.evidence, nullptr);
    const std::string rest = encode_record(record);
    append_varint(rest.size(), bytes);
    bytes += rest;
    std::string amounts;
    const std::string words = evidence ? without_amounts(*evidence, amounts) : "";
    append_varint(number_of(words, words, word_numbers_, words_), bytes);
    bytes += amounts;
    if (blocks_.empty() || blocks_.back().size() + bytes.size() > kPackedBlockBytes) {
        blocks_.emplace_back().reserve(kPackedBlockBytes);
    }
    places_.push_back({.seed = seed,
                       .origin = number_of(origin, origin, origin_numbers_, origins_),
                       .block = static_cast<uint32_t>(blocks_.size() - 1),
                       .offset = static_cast<uint32_t>(blocks_.back().size())});
    blocks_.back() += bytes;
}

void PackedRuns::sort() {
    const auto key = [this](const Place& place) {
        const Origin& origin = origins_[place.origin];
        return std::tie(std::get<0>(origin), std::get<1>(origin), place.seed);
    };
    std::sort(places_.begin(), places_.end(), [&](const Place& a, const Place& b) {
        return a.origin == b.origin ? a.seed < b.seed : key(a) < key(b);
    });
}

RunEntry PackedRuns::operator[](std::size_t position) const {
    const Place& place = places_[position];
    const std::string_view bytes = std::string_view(blocks_[place.block]).substr(place.offset);
    google::protobuf::io::CodedInputStream in(reinterpret_cast<const uint8_t*>(bytes.data()),
                                              static_cast<int>(bytes.size()));
    const uint64_t checks = take_varint(in);
    const Duration wall{static_cast<int64_t>(take_varint(in))};
    RunCounts counts;
    for (const RunCount& count : kRunCounts) counts.*count.value = take_varint(in);
    const uint64_t size = take_varint(in);
    Result<RunRecord> rest =
        decode_record(bytes.substr(static_cast<std::size_t>(in.CurrentPosition()), size));
    const auto& [scenario, file, selection] = origins_[place.origin];
    RunEntry entry{
        .file = file, .selection = selection, .record = std::move(rest.value()), .wall = wall};
    for (const RunCount& count : kRunCounts) entry.record.*count.value = counts.*count.value;
    entry.record.scenario = scenario;
    entry.record.seed = place.seed;
    entry.record.checks = checks_[checks];
    in.Skip(static_cast<int>(size));
    const std::string& words = words_[take_varint(in)];
    if (words.empty()) return entry;
    TimelineEvidence evidence = *decode_record(words).value().evidence;
    for (CheckEvidence& check : evidence.checks) {
        for_each_amount(check, [&](uint64_t& amount) { amount = take_varint(in); });
        check.nearest_seed = place.seed;
    }
    entry.record.evidence = std::make_shared<const TimelineEvidence>(std::move(evidence));
    return entry;
}

}  // namespace wavetank
