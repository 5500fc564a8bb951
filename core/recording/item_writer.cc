// Structs are read with structured bindings, so a new field does not compile until it is recorded.
#include "core/recording/item_writer.h"

#include <type_traits>
#include <utility>
#include <vector>

#include "core/recording/turn_digest.h"

namespace wavetank {
namespace {

// Times from other servers may be any number, so this may wrap around.
int64_t nanos_between(Instant from, Instant to) {
    return static_cast<int64_t>(static_cast<uint64_t>(to.nanos) -
                                static_cast<uint64_t>(from.nanos));
}

}  // namespace

void ItemWriter::signed_number(int64_t value) {
    const auto bits = static_cast<uint64_t>(value);
    file_.number(value < 0 ? ~(bits << 1) : bits << 1);
}

void ItemWriter::text(std::string_view text) {
    file_.number(text.size());
    file_.bytes(text);
}

void ItemWriter::put(const Payload& payload) {
    file_.number(payload.size() * 2 + (payload.is_absent() ? 1 : 0));
    if (payload.size() == 0) return;
    file_.word(payload.digest());
    file_.bytes(payload.bytes());
}

void ItemWriter::put(const ClockReading& clock) {
    const auto& [local, error, jumps] = clock;
    for (const int64_t nanos : {local.nanos, error.nanos, jumps.nanos}) signed_number(nanos);
}

void ItemWriter::put(const Configuration& configuration) {
    const auto& [voters, outgoing, learners] = configuration.members();
    for (const std::vector<ServerId>* ids : {&voters, &outgoing, &learners}) {
        file_.number(ids->size());
        for (const ServerId id : *ids) file_.number(id.value());
    }
}

void ItemWriter::put(const LogBase& base) {
    const auto& [index, term, chain, clock] = base;
    file_.number(index.value());
    file_.number(term.value());
    file_.word(chain);
    put(clock);
}

void ItemWriter::put(const SnapshotMeta& snapshot) {
    const auto& [last, configuration, bytes, digest] = snapshot;
    put(last);
    put(configuration);
    file_.number(bytes);
    file_.word(digest);
}

template <class Entries>
void ItemWriter::put_entries(LogIndex first, const Entries& entries) {
    file_.number(first.value());
    file_.number(entries.size());
    const Entry none;
    const Entry* before = &none;
    for (decltype(entries.size()) i = 0; i < entries.size(); ++i) {
        const auto& [term, kind, payload, time, error] = entries[i];
        const bool as_before = term == before->term && error == before->error;
        file_.byte(static_cast<uint8_t>(kind) | (as_before ? kEntryAsBefore : uint8_t{0}));
        if (!as_before) {
            file_.number(term.value());
            signed_number(error.nanos);
        }
        signed_number(nanos_between(before->time, time));
        put(payload);
        before = &entries[i];
    }
}

void ItemWriter::put(const Options& options) {
    std::vector<std::pair<std::string_view, uint64_t>> values;
    const auto add = [&](std::string_view name, auto member) {
        if constexpr (std::is_same_v<decltype(member), Duration Options::*>) {
            values.emplace_back(name, (options.*member).nanos);
        } else {
            values.emplace_back(name, options.*member);
        }
    };
    list_fields(add, options);
    for (const ServerId server : options.known_servers) {
        values.emplace_back(kKnownServerOption, server.value());
    }
    file_.number(options.id.value());
    file_.number(values.size());
    for (const auto& [name, value] : values) {
        text(name);
        file_.number(value);
    }
}

void ItemWriter::put(const Recovered& recovered) {
    const auto& [configuration, hard_state, entries, base, snapshot, partial] = recovered;
    const auto& [term, vote, joined, put_back, unproven] = hard_state;
    put(configuration);
    file_.number(term.value());
    file_.number(vote.value());
    for (const bool flag : {joined, put_back, unproven}) file_.byte(flag);
    put(base);
    file_.byte(snapshot.has_value());
    if (snapshot) put(*snapshot);
    file_.byte(partial.has_value());
    if (partial) {
        put(partial->meta);
        file_.number(partial->bytes);
    }
    put_entries(base.index.next(), entries);
}

void ItemWriter::start(const RecordedStart& start) {
    const auto& [options, recovered, seed, sessions] = start.setup;
    file_.number(start.cluster);
    text(start.build);
    text(start.application);
    signed_number(start.clock_ahead.nanos);
    put(start.clock);
    file_.word(seed);
    put(options);
    text(encode_session_limits(sessions));
    put(recovered);
}

void ItemWriter::put(const Recv& recv) {
    const EntryRange* entries = encode_without_entries(recv.message, encoded_);
    file_.number(recv.from.value());
    text(encoded_);
    if (entries != nullptr) put_entries(entries->first_index(), *entries);
}

void ItemWriter::input(const Input& input) {
    if (const auto* recv = std::get_if<Recv>(&input)) {
        tag(RecordingTag::Recv);
        put(*recv);
    } else if (const auto* written = std::get_if<Written>(&input)) {
        tag(RecordingTag::Written);
        file_.number(written->upto.value());
    } else if (std::holds_alternative<Wake>(input)) {
        tag(RecordingTag::Wake);
    } else if (const auto* read = std::get_if<Read>(&input)) {
        tag(RecordingTag::Read);
        file_.number(read->ticket);
    } else if (const auto* failed = std::get_if<WriteFailed>(&input)) {
        tag(RecordingTag::WriteFailed);
        file_.number(failed->id.value());
    } else if (const auto* transfer = std::get_if<Transfer>(&input)) {
        tag(RecordingTag::Transfer);
        file_.number(transfer->ticket);
        file_.number(transfer->target.value());
    } else if (const auto* receiving = std::get_if<Receiving>(&input)) {
        tag(RecordingTag::Receiving);
        file_.number(receiving->from.value());
    } else {
        file_.give_up(RecordingEnd::Failed, "the format has no place for one of its inputs");
    }
}

void ItemWriter::request(const ClientRequest& request) {
    const auto& [client, number, kind, session, sequence, unacknowledged, known, body] = request;
    tag(RecordingTag::Request);
    file_.number(client.value());
    file_.number(number);
    file_.number(static_cast<uint64_t>(kind));
    file_.number(session.value());
    file_.number(sequence);
    file_.number(unacknowledged);
    file_.number(known);
    put(body);
}

void ItemWriter::answer(const ClockReading& reading) {
    if (reading.error == last_reading_.error && reading.jumps == last_reading_.jumps) {
        tag(RecordingTag::Later);
        signed_number(nanos_between(last_reading_.local, reading.local));
    } else {
        tag(RecordingTag::Clock);
        put(reading);
    }
    last_reading_ = reading;
}

void ItemWriter::answer(const std::optional<EntryRange>& entries) {
    tag(entries ? RecordingTag::Entries : RecordingTag::NoEntries);
    if (entries) put_entries(entries->first_index(), *entries);
}

void ItemWriter::answer(const std::optional<Payload>& piece) {
    tag(piece ? RecordingTag::Piece : RecordingTag::NoPiece);
    if (piece) put(*piece);
}

void ItemWriter::answer(uint64_t syncs) {
    tag(RecordingTag::Syncs);
    file_.number(syncs);
}

void ItemWriter::digest(uint64_t digest) {
    tag(RecordingTag::Digest);
    file_.word(digest);
}

}  // namespace wavetank
