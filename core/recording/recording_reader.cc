// After the end every value is zero, so an item is read whole, and then dropped.
#include "core/recording/recording_reader.h"

#include <algorithm>
#include <array>
#include <type_traits>
#include <utility>

#include "core/base/bytes.h"
#include "core/wire/crc32c.h"
#include "core/wire/limits.h"
#include "core/wire/raft_codec.h"

namespace wavetank {
namespace {

Instant wrapped_sum(Instant at, int64_t nanos) {
    return {static_cast<int64_t>(static_cast<uint64_t>(at.nanos) + static_cast<uint64_t>(nanos))};
}

}  // namespace

RecordingReader::RecordingReader(const std::string& path, uint64_t bytes, const std::string& tail)
    : file_(path, std::ios::binary),
      tail_(tail),
      left_(bytes - std::min(bytes, RecordingHead::kBytes)) {
    file_.seekg(RecordingHead::kBytes);
}

void RecordingReader::refuse() {
    damaged_ |= !ended_;
    ended_ = true;
}

bool RecordingReader::read_block() {
    std::array<char, kRecordingBlockHeadBytes> head = {};
    if (left_ == 0 && source_ == &file_) {
        source_ = &tail_;
        left_ = tail_.str().size();
    }
    // A tail has only whole blocks.
    if (source_ == &tail_ && left_ > 0 && left_ < head.size()) refuse();
    ended_ |= left_ < head.size();
    if (ended_) return false;
    source_->read(head.data(), head.size());
    Decoder in({head.data(), head.size()});
    const uint32_t sizes = in.u32();
    const uint32_t size = sizes & UINT16_MAX;
    if (size == 0 || (size ^ sizes >> 16) != UINT16_MAX) refuse();
    if (source_ == &tail_ && left_ - head.size() < size) refuse();
    ended_ |= left_ - head.size() < size;
    if (ended_) return false;
    left_ -= head.size() + size;
    block_.resize(size);
    taken_ = 0;
    if (!source_->read(block_.data(), size) || crc32c(block_) != in.u32()) refuse();
    return !ended_;
}

uint8_t RecordingReader::byte() {
    if (ended_ || (taken_ == block_.size() && !read_block())) return 0;
    return static_cast<uint8_t>(block_[taken_++]);
}

uint64_t RecordingReader::number() {
    uint64_t value = 0;
    for (uint32_t shift = 0; shift < 64; shift += 7) {
        const uint8_t part = byte();
        value |= uint64_t{part & 0x7fU} << shift;
        if (part < 0x80) return value;
    }
    refuse();
    return 0;
}

uint32_t RecordingReader::small_number() {
    const uint64_t value = number();
    if (value > UINT32_MAX) refuse();
    return static_cast<uint32_t>(value);
}

int64_t RecordingReader::signed_number() {
    const uint64_t bits = number();
    return static_cast<int64_t>((bits & 1) != 0 ? ~(bits >> 1) : bits >> 1);
}

uint64_t RecordingReader::word() {
    uint64_t value = 0;
    for (uint32_t shift = 0; shift < 64; shift += 8) value |= uint64_t{byte()} << shift;
    return value;
}

std::string RecordingReader::bytes(uint64_t size) {
    std::string out;
    while (out.size() < size && !ended_ && (taken_ < block_.size() || read_block())) {
        const std::size_t count = std::min(size - out.size(), block_.size() - taken_);
        out.append(block_, taken_, count);
        taken_ += count;
    }
    return out;
}

Payload RecordingReader::payload() {
    const uint64_t twice = number();
    const uint64_t size = twice / 2;
    const bool absent = twice % 2 == 1;
    if (size > (absent ? kServerLimits.payload_bytes_max : UINT32_MAX)) refuse();
    if (size == 0 || ended_) return {};
    const uint64_t digest = word();
    const std::string content = absent ? std::string(size, '\0') : bytes(size);
    if (ended_) return {};
    const Payload whole = Payload::received(content, digest);
    return absent ? Payload::absent(whole) : whole;
}

ClockReading RecordingReader::reading() {
    ClockReading clock;
    clock.local.nanos = signed_number();
    clock.error.nanos = signed_number();
    clock.jumps.nanos = signed_number();
    return clock;
}

Configuration RecordingReader::members() {
    Configuration::Members members;
    for (std::vector<ServerId>* ids : {&members.voters, &members.outgoing, &members.learners}) {
        for (uint64_t left = number(); left > 0 && !ended_; --left) {
            ids->emplace_back(small_number());
        }
    }
    return Configuration(std::move(members));
}

LogBase RecordingReader::base() {
    return {
        .index = LogIndex(number()), .term = Term(number()), .chain = word(), .clock = reading()};
}

SnapshotMeta RecordingReader::snapshot() {
    return {.last = base(), .configuration = members(), .bytes = number(), .digest = word()};
}

// After their first index.
std::vector<Entry> RecordingReader::entries() {
    std::vector<Entry> all;
    Entry entry;
    for (uint64_t left = number(); left > 0 && !ended_; --left) {
        const uint8_t head = byte();
        entry.kind = static_cast<EntryKind>(head & ~kEntryAsBefore);
        if (entry.kind > EntryKind::Configuration) refuse();
        if ((head & kEntryAsBefore) == 0) {
            entry.term = Term(number());
            entry.error.nanos = signed_number();
        }
        entry.time = wrapped_sum(entry.time, signed_number());
        entry.payload = payload();
        all.push_back(entry);
    }
    return all;
}

EntryRange RecordingReader::range() {
    const LogIndex first(number());
    const std::vector<Entry> all = entries();
    if (all.size() > LogChunk::kEntries) refuse();
    return all.empty() || ended_ ? EntryRange() : EntryRange::of(first, all);
}

// An option that only another release has is left out. If it matters, the replay differs.
Options RecordingReader::options() {
    Options options;
    options.id = ServerId(small_number());
    for (uint64_t left = number(); left > 0 && !ended_; --left) {
        const std::string name = bytes(number());
        const uint64_t value = number();
        const auto set = [&]<class Value>(std::string_view known, Value Options::*member) {
            if (known != name) return;
            if constexpr (std::is_same_v<Value, Duration>) {
                (options.*member).nanos = static_cast<int64_t>(value);
            } else {
                options.*member = static_cast<Value>(value);
            }
        };
        list_fields(set, options);
        if (name == kKnownServerOption) {
            options.known_servers.emplace_back(static_cast<uint32_t>(value));
        }
    }
    const char* why = "";
    if (!options.valid(&why)) refuse();
    return options;
}

Recovered RecordingReader::recovered() {
    Recovered found;
    found.configuration = members();
    found.hard_state = {.current_term = Term(number()),
                        .voted_for = ServerId(small_number()),
                        .joined = byte() != 0,
                        .put_back = byte() != 0,
                        .unproven = byte() != 0};
    found.base = base();
    if (byte() != 0) found.snapshot = snapshot();
    if (byte() != 0) found.partial = Recovered::Partial{.meta = snapshot(), .bytes = number()};
    if (LogIndex(number()) != found.base.index.next()) refuse();
    found.entries = entries();
    return found;
}

std::optional<RecordedStart> RecordingReader::read_start() {
    RecordedStart start{.cluster = number(),
                        .build = bytes(number()),
                        .application = bytes(number()),
                        .clock_ahead = {signed_number()},
                        .clock = reading(),
                        .setup = {}};
    start.setup.seed = word();
    start.setup.options = options();
    const std::string encoded = bytes(number());
    Decoder limits(encoded);
    const std::optional<SessionLimits> sessions = decode_session_limits(limits);
    if (!sessions) refuse();
    start.setup.recovered = recovered();
    if (ended_) return std::nullopt;
    start.setup.sessions = *sessions;
    read_tag();
    return start;
}

Recv RecordingReader::message() {
    const ServerId from(small_number());
    const Payload encoded = Payload::copy_of(bytes(number()));
    Result<Message> decoded = decode_message(encoded, {0, encoded.size()});
    if (!decoded.ok()) {
        refuse();
        return {};
    }
    if (auto* append = std::get_if<AppendEntries>(&decoded.value())) append->entries = range();
    return {from, std::move(decoded.value())};
}

ClientRequest RecordingReader::request() {
    ClientRequest request{.client = ClientId(number()),
                          .request = number(),
                          .kind = static_cast<RequestKind>(byte()),
                          .session = SessionId(number()),
                          .sequence = number(),
                          .unacknowledged = number(),
                          .known_answer = number(),
                          .body = payload()};
    return request;
}

void RecordingReader::read_tag() {
    const auto tag = static_cast<RecordingTag>(byte());
    next_ = ended_ ? std::nullopt : std::optional(tag);
}

void RecordingReader::read_input(RecordedCall& call) {
    switch (call.tag) {
        case RecordingTag::Start:
        case RecordingTag::Release:
        case RecordingTag::Wake:
            call.input = Wake{};
            return;
        case RecordingTag::Request:
            call.input = Wake{};
            call.request = request();
            return;
        case RecordingTag::Recv:
            call.input = message();
            return;
        case RecordingTag::Read:
            call.input = Read{number()};
            return;
        case RecordingTag::Written:
            call.input = Written{WriteId(number())};
            return;
        case RecordingTag::WriteFailed:
            call.input = WriteFailed{WriteId(number())};
            return;
        case RecordingTag::Transfer:
            call.input = Transfer{number(), ServerId(small_number())};
            return;
        case RecordingTag::Receiving:
            call.input = Receiving{ServerId(small_number())};
            return;
        default:
            refuse();
    }
}

RecordedCall::Answer RecordingReader::read_answer() {
    switch (*next_) {
        case RecordingTag::Clock:
            return last_reading_ = reading();
        case RecordingTag::Later:
            last_reading_.local = wrapped_sum(last_reading_.local, signed_number());
            return last_reading_;
        case RecordingTag::Entries:
            return std::optional(range());
        case RecordingTag::NoEntries:
            return std::optional<EntryRange>();
        case RecordingTag::Piece:
            return std::optional(payload());
        case RecordingTag::NoPiece:
            return std::optional<Payload>();
        default:
            return number();
    }
}

bool RecordingReader::read_call(RecordedCall& call) {
    if (!next_) return false;
    call.tag = *std::exchange(next_, std::nullopt);
    if ((call.tag == RecordingTag::Start) == std::exchange(started_, true)) refuse();
    read_input(call);
    if (ended_) return false;
    call.answers.clear();
    call.digest.reset();
    read_tag();
    while (next_ >= RecordingTag::Clock && next_ <= RecordingTag::Syncs) {
        RecordedCall::Answer answer = read_answer();
        if (!ended_) call.answers.push_back(std::move(answer));
        read_tag();
    }
    if (call.ends_turn()) {
        if (next_ != RecordingTag::Digest) refuse();
        const uint64_t digest = word();
        if (!ended_) call.digest = digest;
        call.whole = !ended_;
        read_tag();
    } else {
        call.whole = !ended_;
    }
    return true;
}

}  // namespace wavetank
