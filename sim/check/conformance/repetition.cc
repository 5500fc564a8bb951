// Compares where each message with entries begins with the end of the one before it.
#include "sim/check/conformance/repetition.h"

#include <algorithm>

#include "sim/record/oracles.h"

namespace wavetank {

void RepetitionOracle::before_step(const ServerShadow& server, const Observation& now) {
    const auto* recv = std::get_if<Recv>(now.input);
    if (recv == nullptr || server.memory.role != Role::Leader) return;
    const auto* reply = std::get_if<AppendEntriesReply>(&recv->message);
    if (reply == nullptr || reply->success) return;
    if (const ServerShadow* peer = shadow_.find_server(recv->from)) {
        streams_.of(server, *peer).next = Next::Probe;
    }
}

void RepetitionOracle::on_send(const ServerShadow& from, const ServerShadow& to, const Send& send) {
    const auto* append = std::get_if<AppendEntries>(&send.message);
    const uint64_t count =
        append == nullptr ? 0 : std::max(append->entries.size(), send.entries_to_fetch);
    const bool snapshot = std::holds_alternative<InstallSnapshot>(send.message);
    if (count == 0 && !snapshot) return;
    Stream& stream = streams_.of(from, to);
    if (snapshot) {
        stream.next = std::min(stream.next, Next::First);
        return;
    }
    if (stream.term != append->term || stream.epoch != append->epoch) {
        stream = Stream{.term = append->term, .epoch = append->epoch};
    }
    const LogIndex prev = append->prev_log_index;
    if (stream.next == Next::Follow && prev < stream.end) {
        findings_.report(
            kRepetition,
            "server {}, leader of term {}, sends server {} the entries from index {} on again, "
            "although it has sent everything up to {} and nothing was rejected since",
            from.id, from.memory.term, send.to, prev.next(), stream.end);
    }
    stream.next = stream.next == Next::Probe ? Next::First : Next::Follow;
    stream.end = prev.plus(count);
}

}  // namespace wavetank
