#include "sim/check/library/library_terms.h"

#include <algorithm>

#include "sim/record/oracles.h"

namespace wavetank {

void LibraryTerms::on_start(ServerId server) {
    Server& state = servers_[server];
    state.last = state.known;
    state.lowest = state.known.term;
    state.shown = Term();
}

void LibraryTerms::on_step(const LibraryStep& now) {
    Server& server = servers_[now.server];
    server.lowest = std::min(server.lowest, now.current_term);
    if (now.wins) leaders_.try_emplace(now.current_term, now.server);
    server.relearns |= now.has_received && server.shown && server.shown < server.last.term &&
                       server.shown < now.current_term;
    server.shown = now.syncs ? Term() : now.current_term;
    // A term that cannot be stored may be taken back.
    if (!now.speaks || !now.current_term || (now.syncs && now.disk_has_failed)) return;
    judge(now, server);
    server.relearns = false;
    if (now.current_term != server.last.term) {
        server.last = {now.current_term, {}, false};
        server.lowest = now.current_term;
    }
    if (now.syncs) return;
    if (now.vote) server.last.vote = now.vote;
    server.last.shows_vote = now.vote != ServerId();
    server.lowest = now.current_term;
    if (now.is_known) server.known = server.last;
}

void LibraryTerms::judge(const LibraryStep& now, const Server& server) {
    const Spoken& before = server.last;
    const bool shows_vote = now.current_term == before.term && !now.syncs;
    // A server that has lost its term soon learns it again from the others, but not its vote.
    const bool lost_vote = shows_vote && before.shows_vote && now.vote != before.vote;
    // Once a term has its leader, a vote for that one changes nothing.
    const auto leader = leaders_.find(now.current_term);
    const bool is_late = leader != leaders_.end() && leader->second == now.vote;
    if (now.current_term < before.term ||
        (server.lowest < before.term && (lost_vote || server.relearns))) {
        findings_.report(kMonotonic, "the term of server {} fell from {} to {}", now.server,
                         before.term, server.lowest);
    } else if (shows_vote && before.vote && now.vote && now.vote != before.vote && !is_late) {
        findings_.report(kVoteTruth,
                         "server {} votes for server {} and then for server {} in term {}",
                         now.server, before.vote, now.vote, now.current_term);
    }
}

}  // namespace wavetank
