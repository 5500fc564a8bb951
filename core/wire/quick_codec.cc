#include "core/wire/quick_codec.h"

#include <bit>
#include <cstring>
#include <optional>
#include <utility>

#include "client.pb.h"
#include "core/base/bytes.h"
#include "core/base/inlining.h"
#include "core/raft/version_1_entry.h"
#include "core/wire/limits.h"
#include "raft.pb.h"

namespace wavetank::quick {
namespace {

constexpr std::size_t kHeadSizeBytes = 4;
constexpr std::size_t kFieldBytesMax = 11;
constexpr std::size_t kGapMax = 16;
constexpr int kVarint = 0, kFixed = 1, kNested = 2;

constexpr std::size_t varint_bytes(uint64_t value) {
    return value < 0x80 ? 1 : (static_cast<std::size_t>(std::bit_width(value)) + 6) / 7;
}
constexpr std::size_t nested_bytes(std::size_t bytes) {
    return 1 + varint_bytes(bytes) + bytes;
}
constexpr uint64_t zigzag(int64_t value) {
    return static_cast<uint64_t>(value) << 1 ^ static_cast<uint64_t>(value >> 63);
}

// The caller has made room.
struct Put {
    char* at;

    void number(uint64_t value) {
        for (; value >= 0x80; value >>= 7) *at++ = static_cast<char>(value | 0x80);
        *at++ = static_cast<char>(value);
    }
    template <class Word>
    void word(Word value) {
        value = little_endian(value);
        std::memcpy(at, &value, sizeof(value));
        at += sizeof(value);
    }
    void bytes(std::string_view value) {
        if (!value.empty()) std::memcpy(at, value.data(), value.size());
        at += value.size();
    }
    void tag(int field, int type) { *at++ = static_cast<char>(field << 3 | type); }
    void varint(int field, uint64_t value) {
        if (value == 0) return;
        tag(field, kVarint);
        number(value);
    }
    void fixed(int field, uint64_t value) {
        if (value == 0) return;
        tag(field, kFixed);
        word(value);
    }
    // Leaves room for the content, and returns its place.
    Put nested(int field, std::size_t size) {
        tag(field, kNested);
        number(size);
        return {std::exchange(at, at + size)};
    }
};

// Takes only the one encoding that Protobuf writes. Otherwise `finished` is false.
struct Get {
    const char* at = nullptr;
    const char* end = nullptr;
    bool wrong = false;

    std::size_t left() const { return static_cast<std::size_t>(end - at); }
    bool finished() const { return at == end && !wrong; }
    uint64_t fail() {
        wrong = true;
        at = end;
        return 0;
    }
    [[gnu::always_inline]] uint64_t number() {
        if (at == end) return fail();
        uint64_t value = static_cast<uint8_t>(*at++);
        if (value < 0x80) return value;
        value &= 0x7f;
#pragma GCC unroll 9
        for (unsigned shift = 7; shift < 64; shift += 7) {
            if (at == end) break;
            const auto byte = static_cast<uint8_t>(*at++);
            value |= uint64_t{byte & 0x7fU} << shift;
            if (byte >= 0x80) continue;
            return byte == 0 || (shift == 63 && byte > 1) ? fail() : value;
        }
        return fail();
    }
    template <class Word>
    Word word() {
        if (left() < sizeof(Word)) return static_cast<Word>(fail());
        Word value;
        std::memcpy(&value, std::exchange(at, at + sizeof(Word)), sizeof(Word));
        return little_endian(value);
    }
    Get part(uint64_t size) {
        if (size > left()) size = fail();
        const char* begin = std::exchange(at, at + size);
        return {begin, at, wrong};
    }
    bool tag(int field, int type) {
        if (at == end || *at != static_cast<char>(field << 3 | type)) return false;
        ++at;
        return true;
    }
    uint64_t given(uint64_t value) {
        return value == 0 ? fail() : value;
    }
    [[gnu::always_inline]] uint64_t varint(int field, uint64_t most = UINT64_MAX) {
        const uint64_t value = tag(field, kVarint) ? given(number()) : 0;
        return value > most ? fail() : value;
    }
    uint64_t fixed(int field) {
        return tag(field, kFixed) ? given(word<uint64_t>()) : 0;
    }
    Get list(int field) {
        return part(tag(field, kNested) ? number() : fail());
    }
};

// A body with a head of at most `kFields` numbers.
template <std::size_t kFields, class Fill>
bool append_flat(std::size_t gap, std::string_view payload, std::string& out, const Fill& fill) {
    constexpr std::size_t kSmall = 64;
    if (payload.size() > kClientLimits.payload_bytes_max) return false;
    CHECK(gap <= kGapMax);
    char bytes[kGapMax + kHeadSizeBytes + kFields * kFieldBytesMax + kSmall];
    std::memset(bytes, 0, kGapMax);
    char* const begin = bytes + gap + kHeadSizeBytes;
    Put head{begin};
    fill(head);
    Put{bytes + gap}.word(static_cast<uint32_t>(head.at - begin));
    if (payload.size() <= kSmall) head.bytes(std::exchange(payload, {}));
    out.append(bytes, static_cast<std::size_t>(head.at - bytes));
    if (!payload.empty()) out.append(payload);
    return true;
}

struct Body {
    Get head;
    Get payloads;
};
Body split(const Payload& received, Payload::Part part, BodyLimits limits) {
    CHECK(part.offset <= received.size() && part.size <= received.size() - part.offset);
    const char* begin = received.bytes().data() + part.offset;
    Get rest{begin, begin + part.size};
    Get head = rest.part(rest.word<uint32_t>());
    if (head.left() > kHeadBytesMax || rest.left() > limits.payload_bytes_max) head.fail();
    return {head, rest};
}

Payload take_payload(const Payload& received, Get& from, uint64_t bytes, uint64_t digest) {
    const Get part = from.part(bytes);
    if (bytes == 0 && digest != 0) from.fail();
    if (from.wrong) return {};
    if (bytes < kSliceBytesMin) return Payload::received({part.at, bytes}, digest);
    const auto offset = static_cast<std::size_t>(part.at - received.bytes().data());
    return Payload::received_slice(received, {offset, bytes}, digest);
}

static_assert(wire::ENTRY_KIND_EMPTY == 1 + static_cast<int>(EntryKind::Empty));
static_assert(wire::ENTRY_KIND_COMMAND == 1 + static_cast<int>(EntryKind::Command));
static_assert(wire::ENTRY_KIND_CONFIGURATION == 1 + static_cast<int>(EntryKind::Configuration));

struct ListBytes {
    std::size_t terms = 0, errors = 0, sizes = 0;
};
// Nothing if a payload is only on the disk.
std::optional<ListBytes> list_bytes_of(const EntryRange& entries) {
    ListBytes bytes;
    for (uint32_t i = 0; i < entries.size(); ++i) {
        const Entry& entry = entries[i];
        if (entry.payload.is_absent()) return std::nullopt;
        bytes.terms += varint_bytes(entry.term.value());
        bytes.errors += varint_bytes(zigzag(entry.error.nanos));
        bytes.sizes += varint_bytes(entry.payload.size());
    }
    return bytes;
}

// Small payloads are gathered once, and then copied in one piece for each follower.
bool are_small(const EntryRange& entries) {
    return entries.payload_bytes() <= uint64_t{256} * entries.size();
}

// Requires entries. A chunk never changes its entries, so their place names them.
bool encode_range(const EntryRange& entries, EncodedRange& to) {
    using Range = wire::EntryRange;
    const std::size_t count = entries.size();
    const uint64_t first = entries.first_index().value();
    if (to.entries.size() == count && &to.entries[0] == &entries[0] &&
        to.entries.first_index().value() == first)
        return true;
    const std::optional<ListBytes> lists = list_bytes_of(entries);
    if (!lists || entries.payload_bytes() > kServerLimits.payload_bytes_max) return false;
    const std::size_t range_bytes = (first == 0 ? 0 : 1 + varint_bytes(first)) +
                                    nested_bytes(count) + nested_bytes(lists->terms) +
                                    nested_bytes(lists->errors) + nested_bytes(lists->sizes) +
                                    2 * nested_bytes(8 * count);
    const bool gathers = are_small(entries);
    to.entries = entries;
    to.field_bytes = nested_bytes(range_bytes);
    const std::size_t size = to.field_bytes + (gathers ? entries.payload_bytes() : 0);
    if (to.buffer.size() < size) to.buffer.resize(size);
    Put payloads{to.buffer.data() + to.field_bytes};
    Put range = Put{to.buffer.data()}.nested(wire::AppendEntries::kEntriesFieldNumber, range_bytes);
    range.varint(Range::kFirstIndexFieldNumber, first);
    Put kinds = range.nested(Range::kKindsFieldNumber, count);
    Put terms = range.nested(Range::kTermsFieldNumber, lists->terms);
    Put times = range.nested(Range::kTimesFieldNumber, 8 * count);
    Put errors = range.nested(Range::kErrorsFieldNumber, lists->errors);
    Put sizes = range.nested(Range::kPayloadBytesFieldNumber, lists->sizes);
    Put digests = range.nested(Range::kPayloadDigestsFieldNumber, 8 * count);
    CHECK(range.at == payloads.at);
    for (uint32_t i = 0; i < count; ++i) {
        const auto& [term, kind, payload, at, error] = entries[i];
        const std::string_view bytes = payload.bytes();
        digests.word(payload.digest());
        kinds.word(static_cast<uint8_t>(1 + static_cast<int>(kind)));
        terms.number(term.value());
        times.word(static_cast<uint64_t>(at.nanos));
        errors.number(zigzag(error.nanos));
        sizes.number(bytes.size());
        if (gathers) payloads.bytes(bytes);
    }
    return true;
}

bool encode_append(const AppendEntries& message, std::size_t gap, std::string& out,
                   EncodedRange& range) {
    using Head = wire::AppendEntries;
    const auto& [term, prev_log_index, prev_log_term, leader_commit, round, entries, epoch,
                 prev_chain, acknowledged, gives_vote, time] = message;
    if (!entries.empty() && !encode_range(entries, range)) return false;
    const std::string_view field(range.buffer.data(), entries.empty() ? 0 : range.field_bytes);

    char numbers[10 * kFieldBytesMax];
    Put put{numbers};
    put.varint(Head::kTermFieldNumber, term.value());
    put.varint(Head::kPrevLogIndexFieldNumber, prev_log_index.value());
    put.varint(Head::kPrevLogTermFieldNumber, prev_log_term.value());
    put.varint(Head::kLeaderCommitFieldNumber, leader_commit.value());
    put.varint(Head::kRoundFieldNumber, round);
    put.varint(Head::kEpochFieldNumber, epoch);
    const std::string_view before(numbers, put.at);
    put.fixed(Head::kPrevChainFieldNumber, prev_chain);
    put.varint(Head::kAcknowledgedFieldNumber, acknowledged.value());
    put.fixed(Head::kGivesVoteFieldNumber, gives_vote);
    put.fixed(Head::kTimeFieldNumber, static_cast<uint64_t>(time.nanos));
    const std::string_view after(numbers + before.size(), put.at);

    const std::size_t append_bytes = before.size() + field.size() + after.size();
    char start[kGapMax + kHeadSizeBytes + kFieldBytesMax] = {};
    CHECK(gap <= kGapMax);
    Put head{start + gap};
    head.word(static_cast<uint32_t>(nested_bytes(append_bytes)));
    head.tag(wire::RaftMessage::kAppendEntriesFieldNumber, kNested);
    head.number(append_bytes);
    out.reserve(out.size() + sizeof(start) + append_bytes + entries.payload_bytes());
    out.append(std::string_view(start, head.at)).append(before).append(field).append(after);
    if (!are_small(entries)) {
        for (uint32_t i = 0; i < entries.size(); ++i) out.append(entries[i].payload.bytes());
    } else {
        out.append(range.buffer, field.size(), entries.payload_bytes());
    }
    return true;
}

bool decode_range(const Payload& received, Get range, Get& payloads, EntryRange& entries) {
    using Range = wire::EntryRange;
    const uint64_t first = range.varint(Range::kFirstIndexFieldNumber, kOrdinalMax - 256);
    Get kinds = range.list(Range::kKindsFieldNumber);
    Get terms = range.list(Range::kTermsFieldNumber);
    Get times = range.list(Range::kTimesFieldNumber);
    Get errors = range.list(Range::kErrorsFieldNumber);
    Get sizes = range.list(Range::kPayloadBytesFieldNumber);
    Get digests = range.list(Range::kPayloadDigestsFieldNumber);
    const std::size_t count = kinds.left();
    if (!range.finished() || count == 0 || count > LogChunk::kEntries) return false;
    ChunkRef chunk = ChunkRef::make();
    for (std::size_t i = 0; i < count; ++i) {
        const auto kind = static_cast<uint8_t>(kinds.word<uint8_t>() - 1);
        const uint64_t term = terms.number();
        const uint64_t folded = errors.number();
        const Duration error{static_cast<int64_t>(folded >> 1 ^ (0 - (folded & 1)))};
        if (kind > static_cast<uint8_t>(EntryKind::Configuration) || term > kOrdinalMax ||
            error < kClockErrorOfVersion1) {
            return false;
        }
        const uint64_t size = sizes.number();
        chunk->append(Entry{Term(term), static_cast<EntryKind>(kind),
                            take_payload(received, payloads, size, digests.word<uint64_t>()),
                            Instant{static_cast<int64_t>(times.word<uint64_t>())}, error},
                      0);
    }
    entries = EntryRange(std::move(chunk), 0, static_cast<uint32_t>(count), LogIndex(first));
    return terms.finished() && times.finished() && errors.finished() && sizes.finished() &&
           digests.finished();
}

bool decode_append(const Payload& received, Get head, Get& payloads, AppendEntries& to) {
    using Head = wire::AppendEntries;
    to.term = Term(head.varint(Head::kTermFieldNumber, kOrdinalMax));
    to.prev_log_index = LogIndex(head.varint(Head::kPrevLogIndexFieldNumber, kOrdinalMax));
    to.prev_log_term = Term(head.varint(Head::kPrevLogTermFieldNumber, kOrdinalMax));
    to.leader_commit = LogIndex(head.varint(Head::kLeaderCommitFieldNumber, kOrdinalMax));
    to.round = head.varint(Head::kRoundFieldNumber);
    to.epoch = head.varint(Head::kEpochFieldNumber);
    if (head.tag(Head::kEntriesFieldNumber, kNested)) {
        if (!decode_range(received, head.part(head.number()), payloads, to.entries)) return false;
        if (to.entries.first_index() != to.prev_log_index.next()) return false;
    }
    to.prev_chain = head.fixed(Head::kPrevChainFieldNumber);
    to.acknowledged = LogIndex(head.varint(Head::kAcknowledgedFieldNumber, kOrdinalMax));
    to.gives_vote = head.fixed(Head::kGivesVoteFieldNumber);
    to.time = Instant{static_cast<int64_t>(head.fixed(Head::kTimeFieldNumber))};
    return head.finished();
}

// Only a success.
bool encode_acknowledgement(const AppendEntriesReply& reply, std::size_t gap, std::string& out) {
    using Head = wire::AppendEntriesReply;
    const auto& [term, success, match, rejected, hint, hint_term, round, epoch, no_vote, never] =
        reply;
    if (!success || rejected || hint || hint_term || no_vote != 0 || never) return false;
    return append_flat<6>(gap, {}, out, [&reply](Put& head) {
        head.tag(wire::RaftMessage::kAppendEntriesReplyFieldNumber, kNested);
        char* const size = head.at++;  // five fields have fewer than 128 bytes
        head.varint(Head::kTermFieldNumber, reply.term.value());
        head.varint(Head::kSuccessFieldNumber, 1);
        head.varint(Head::kMatchIndexFieldNumber, reply.match_index.value());
        head.varint(Head::kRoundFieldNumber, reply.round);
        head.varint(Head::kEpochFieldNumber, reply.epoch);
        *size = static_cast<char>(head.at - size - 1);
    });
}

bool decode_acknowledgement(Get head, AppendEntriesReply& to) {
    using Head = wire::AppendEntriesReply;
    to.term = Term(head.varint(Head::kTermFieldNumber, kOrdinalMax));
    to.success = head.varint(Head::kSuccessFieldNumber, 1) == 1;
    to.match_index = LogIndex(head.varint(Head::kMatchIndexFieldNumber, kOrdinalMax));
    to.round = head.varint(Head::kRoundFieldNumber);
    to.epoch = head.varint(Head::kEpochFieldNumber);
    return head.finished();
}

}  // namespace

bool encode(const Message& message, std::size_t gap, std::string& out, EncodedRanges* last) {
    if (const auto* append = std::get_if<AppendEntries>(&message)) {
        EncodedRange own;
        const uint64_t chunk = append->prev_log_index.value() / LogChunk::kEntries;
        return encode_append(*append, gap, out,
                             last != nullptr ? (*last)[chunk % last->size()] : own);
    }
    const auto* reply = std::get_if<AppendEntriesReply>(&message);
    return reply != nullptr && encode_acknowledgement(*reply, gap, out);
}

bool decode(const Payload& received, Payload::Part part, Message& message) {
    auto [head, payloads] = split(received, part, kServerLimits);
    bool good = false;
    if (head.tag(wire::RaftMessage::kAppendEntriesFieldNumber, kNested)) {
        good = decode_append(received, head.part(head.number()), payloads,
                             message.emplace<AppendEntries>());
    } else if (head.tag(wire::RaftMessage::kAppendEntriesReplyFieldNumber, kNested)) {
        good =
            decode_acknowledgement(head.part(head.number()), message.emplace<AppendEntriesReply>());
    }
    return good && head.finished() && payloads.finished();
}

// Only a command.
bool encode(const ClientRequest& request, std::size_t gap, std::string& out) {
    using Head = wire::ClientRequest;
    if (request.kind != RequestKind::Command || request.known_answer != 0) return false;
    return append_flat<8>(gap, request.body.bytes(), out, [&request](Put& head) {
        const auto& [client, number, kind, session, sequence, unacknowledged, known, body] =
            request;
        head.varint(Head::kKindFieldNumber, wire::REQUEST_KIND_COMMAND);
        head.varint(Head::kClientFieldNumber, client.value());
        head.varint(Head::kRequestFieldNumber, number);
        head.varint(Head::kSessionFieldNumber, session.value());
        head.varint(Head::kSequenceFieldNumber, sequence);
        head.varint(Head::kUnacknowledgedFieldNumber, unacknowledged);
        head.varint(Head::kBodyBytesFieldNumber, body.size());
        head.fixed(Head::kBodyDigestFieldNumber, body.digest());
    });
}

WAVETANK_FLATTEN bool decode(const Payload& received, Payload::Part part, ClientRequest& request) {
    using Head = wire::ClientRequest;
    auto [head, payloads] = split(received, part, kClientLimits);
    if (head.varint(Head::kKindFieldNumber) != wire::REQUEST_KIND_COMMAND) return false;
    request.kind = RequestKind::Command;
    request.client = ClientId(head.varint(Head::kClientFieldNumber));
    request.request = head.varint(Head::kRequestFieldNumber);
    request.session = SessionId(head.varint(Head::kSessionFieldNumber));
    request.sequence = head.varint(Head::kSequenceFieldNumber);
    request.unacknowledged = head.varint(Head::kUnacknowledgedFieldNumber);
    const uint64_t bytes = head.varint(Head::kBodyBytesFieldNumber);
    request.body =
        take_payload(received, payloads, bytes, head.fixed(Head::kBodyDigestFieldNumber));
    return head.finished() && payloads.finished();
}

// Only a success.
bool encode(const ClientReply& reply, std::size_t gap, std::string& out) {
    using Head = wire::ClientReply;
    if (reply.status != ReplyStatus::Ok) return false;
    return append_flat<6>(gap, reply.body, out, [&reply](Put& head) {
        const auto& [client, request, status, leader, session, body] = reply;
        head.varint(Head::kStatusFieldNumber, wire::REPLY_STATUS_OK);
        head.varint(Head::kClientFieldNumber, client.value());
        head.varint(Head::kRequestFieldNumber, request);
        head.varint(Head::kLeaderFieldNumber, leader.value());
        head.varint(Head::kSessionFieldNumber, session.value());
        head.varint(Head::kBodyBytesFieldNumber, body.size());
    });
}

WAVETANK_FLATTEN bool decode(const Payload& received, Payload::Part part, ClientReply& reply) {
    using Head = wire::ClientReply;
    auto [head, payloads] = split(received, part, kClientLimits);
    if (head.varint(Head::kStatusFieldNumber) != wire::REPLY_STATUS_OK) return false;
    reply.status = ReplyStatus::Ok;
    reply.client = ClientId(head.varint(Head::kClientFieldNumber));
    reply.request = head.varint(Head::kRequestFieldNumber);
    reply.leader =
        ServerId(static_cast<uint32_t>(head.varint(Head::kLeaderFieldNumber, UINT32_MAX)));
    reply.session = SessionId(head.varint(Head::kSessionFieldNumber));
    const Get body = payloads.part(head.varint(Head::kBodyBytesFieldNumber));
    if (!head.finished() || !payloads.finished()) return false;
    reply.body.append(body.at, body.left());
    return true;
}

}  // namespace wavetank::quick
