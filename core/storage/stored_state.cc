// Encoding and decoding of the records.
#include "core/storage/stored_state.h"

#include "core/base/bytes.h"
#include "core/base/hash.h"
#include "core/quorum/witnesses.h"
#include "core/raft/log_base_bytes.h"

namespace wavetank {
namespace {

// Flags of a hard state.
constexpr uint8_t kJoined = 1;
constexpr uint8_t kPutBack = 2;
constexpr uint8_t kUnproven = 4;  // release b4c874ca ignores it

void put(Encoder& out, const Configuration& configuration) {
    out.bytes(configuration.all().empty() ? std::string() : encode(configuration));
}

void put(Encoder& out, const std::optional<StoredSnapshot>& snapshot) {
    out.u8(snapshot ? 1 : 0);
    if (!snapshot) return;
    put_log_base(out, snapshot->meta.last);
    put(out, snapshot->meta.configuration);
    out.u64(snapshot->meta.bytes).u64(snapshot->meta.digest);
    out.u64(snapshot->start).u64(snapshot->bytes);
}

// If any field cannot be decoded, finished() is false.
class Reader {
 public:
    enum class Form : uint8_t { Newest, Version1 };
    explicit Reader(std::string_view bytes, Form form = Form::Newest) : in_(bytes), form_(form) {}

    Decoder& raw() { return in_; }
    Configuration configuration() {
        const std::string_view bytes = in_.bytes();
        if (!first_configuration_) first_configuration_ = bytes;
        if (bytes.empty()) return Configuration();
        std::optional<Configuration> found = decode_configuration(bytes);
        if (!found) ok_ = false;
        return found ? *std::move(found) : Configuration();
    }
    LogBase base() { return read_log_base(in_); }
    std::optional<StoredSnapshot> snapshot() {
        const uint8_t there = in_.u8();
        if (there > 1) ok_ = false;
        if (there != 1) return std::nullopt;
        StoredSnapshot snapshot;
        snapshot.meta.last = base();
        snapshot.meta.configuration = configuration();
        snapshot.meta.bytes = in_.u64();
        snapshot.meta.digest = in_.u64();
        snapshot.start = form_ == Form::Version1 ? uint64_t{in_.u32()} << 62 : in_.u64();
        snapshot.bytes = in_.u64();
        if (snapshot.start > kPlaceMax || snapshot.bytes > kPlaceMax - snapshot.start) ok_ = false;
        if (!snapshot.meta.is_draft() && snapshot.bytes > snapshot.meta.bytes) ok_ = false;
        return snapshot;
    }
    bool finished() const { return ok_ && in_.finished(); }
    // Those of the first configuration that was read.
    std::vector<ServerId> witnesses() const {
        return decode_witnesses(first_configuration_.value_or(""));
    }

 private:
    Decoder in_;
    Form form_;
    std::optional<std::string_view> first_configuration_;
    bool ok_ = true;
};

std::string with_digest(const Encoder& out) {
    return Encoder().u64(hash_bytes(out.view())).rest(out.view()).take();
}

// The bytes after the digest, if the digest matches.
std::optional<std::string_view> verified(std::string_view record) {
    Decoder in(record);
    const uint64_t digest = in.u64();
    const std::string_view rest = in.rest();
    if (!in.ok() || hash_bytes(rest) != digest) return std::nullopt;
    return rest;
}

std::optional<StoredIdentity> identity_from(Reader& in) {
    StoredIdentity identity;
    identity.cluster = in.raw().u64();
    identity.server = ServerId(in.raw().u32());
    identity.configuration = in.configuration();
    if (!in.finished()) return std::nullopt;
    return identity;
}

std::optional<StoredState> state_from(Reader& in) {
    StoredState state;
    state.seal = in.raw().u64();
    state.hard_state.current_term = Term(in.raw().u64());
    state.hard_state.voted_for = ServerId(in.raw().u32());
    const uint8_t flags = in.raw().u8();
    state.hard_state.joined = (flags & kJoined) != 0;
    state.hard_state.put_back = (flags & kPutBack) != 0;
    state.hard_state.unproven = (flags & kUnproven) != 0;
    state.base = in.base();
    state.log_end = LogIndex(in.raw().u64());
    state.chain_end = in.raw().u64();
    state.snapshot = in.snapshot();
    state.collecting = in.snapshot();
    if (!in.finished()) {
        const uint64_t number = in.raw().u64();
        state.log_files = LogPlace{number, in.raw().u64()};
        state.log_key = in.raw().u64();
    }
    if (!in.finished()) return std::nullopt;
    return state;
}

}  // namespace

std::string encode(const StoredIdentity& identity) {
    Encoder out;
    out.u64(identity.cluster).u32(identity.server.value());
    put(out, identity.configuration);
    return with_digest(out);
}

std::optional<StoredIdentity> decode_identity(std::string_view bytes) {
    const auto rest = verified(bytes);
    if (!rest) return std::nullopt;
    Reader in(*rest);
    return identity_from(in);
}

std::string encode(const StoredState& state) {
    Encoder out;
    out.u64(state.seal);
    out.u64(state.hard_state.current_term.value()).u32(state.hard_state.voted_for.value());
    const int flags = (state.hard_state.joined ? kJoined : 0) |
                      (state.hard_state.put_back ? kPutBack : 0) |
                      (state.hard_state.unproven ? kUnproven : 0);
    out.u8(static_cast<uint8_t>(flags));
    put_log_base(out, state.base);
    out.u64(state.log_end.value()).u64(state.chain_end);
    put(out, state.snapshot);
    put(out, state.collecting);
    if (state.log_files) {
        out.u64(state.log_files->number).u64(state.log_files->check).u64(state.log_key);
    }
    return with_digest(out);
}

std::optional<StoredState> decode_state(std::string_view bytes) {
    const auto rest = verified(bytes);
    if (!rest) return std::nullopt;
    Reader in(*rest);
    return state_from(in);
}

std::string encode_application(std::string_view name) {
    return with_digest(Encoder().rest(name));
}

std::optional<std::string> decode_application(std::string_view bytes) {
    const auto name = verified(bytes);
    return name ? std::optional<std::string>(*name) : std::nullopt;
}

std::optional<RecordsOfVersion1> decode_version_1(const RecordBytes& bytes) {
    Reader identity_in(verified(bytes.identity).value_or(""), Reader::Form::Version1);
    Reader state_in(verified(bytes.state).value_or(""), Reader::Form::Version1);
    const std::optional<StoredIdentity> identity = identity_from(identity_in);
    const std::optional<StoredState> state = state_from(state_in);
    if (!identity || !state) return std::nullopt;
    return RecordsOfVersion1{*identity, *state,
                             (state->snapshot ? state_in : identity_in).witnesses()};
}

}  // namespace wavetank
