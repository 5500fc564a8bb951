#include "sim/check/library/library_terms.h"

#include <algorithm>

#include "sim/record/oracles.h"

namespace wavetank {

void LibraryTerms::on_start(ServerId server) {
    Server& state = servers_[server];
    state.last = state.known;
    state.last.may_decide = false;
    state.lowest = state.known.term;
    state.shown = Term();
}

void LibraryTerms::on_step(const LibraryStep& now) {
    Server& server = servers_[now.server];
    server.lowest = std::min(server.lowest, now.current_term);
    if (server.voters != now.voters) server.voters = now.voters;
    if (now.wins) leaders_.try_emplace(now.current_term, now.server);
    if (now.vote && !leaders_.contains(now.current_term)) {
        Candidacy& candidacy = candidacies_[{now.current_term, now.vote}];
        candidacy.votes.insert(now.server);
        if (candidacy.voters.empty() || now.vote == now.server) candidacy.voters = now.voters;
    }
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
    server.last.may_decide |= now.vote && now.is_known && !leaders_.contains(now.current_term);
    server.last.shows_vote = now.vote != ServerId();
    server.lowest = now.current_term;
    if (now.is_known) server.known = server.last;
}

void LibraryTerms::judge(const LibraryStep& now, const Server& server) {
    const Spoken& before = server.last;
    const bool shows_vote = now.current_term == before.term && !now.syncs;
    // A server that has lost its term soon learns it again from the others, but not its vote.
    const bool lost_vote = shows_vote && before.shows_vote && now.vote != before.vote;
    if (now.current_term < before.term ||
        (server.lowest < before.term && (lost_vote || server.relearns))) {
        findings_.report(kMonotonic, "the term of server {} fell from {} to {}", now.server,
                         before.term, server.lowest);
    } else if (shows_vote && before.vote && now.vote && now.vote != before.vote &&
               !has_won_without(now)) {
        findings_.report(kVoteTruth,
                         "server {} votes for server {} and then for server {} in term {}",
                         now.server, before.vote, now.vote, now.current_term);
    } else if (lost_vote && forgets_vote(now, before)) {
        findings_.report(kVoteTruth, "server {} forgets its vote for server {} in term {}",
                         now.server, before.vote, now.current_term);
    }
}

// A vote for the winner of a term changes nothing. A winner may send messages before it shows its
// role, for example while it waits for its disk, so the votes of the others count, too.
bool LibraryTerms::has_won_without(const LibraryStep& now) const {
    const auto leader = leaders_.find(now.current_term);
    if (leader != leaders_.end()) return leader->second == now.vote;
    const Candidacy& candidacy = candidacies_.at({now.current_term, now.vote});
    const auto has_majority_of = [&](const std::vector<ServerId>& voters) {
        const auto votes = std::ranges::count_if(voters, [&](ServerId voter) {
            return voter == now.vote || (voter != now.server && candidacy.votes.contains(voter));
        });
        return 2 * static_cast<std::size_t>(votes) > voters.size();
    };
    if (has_majority_of(candidacy.voters)) return true;
    // If the winner has not even shown its term, those were the voters of a follower, which may
    // lag.
    const auto winner = servers_.find(now.vote);
    return !candidacy.votes.contains(now.vote) && winner != servers_.end() &&
           has_majority_of(winner->second.voters);
}

// A vote no longer matters if its candidate has lost or given up. A vote that cannot be stored may
// be taken back.
bool LibraryTerms::forgets_vote(const LibraryStep& now, const Spoken& before) const {
    if (now.vote || !before.may_decide || now.disk_has_failed) return false;
    const auto leader = leaders_.find(now.current_term);
    return leader == leaders_.end() ? before.vote != now.server : leader->second == before.vote;
}

}  // namespace wavetank
