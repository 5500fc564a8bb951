// Keeps a copy of each server's log, and compares it after each step.
#include "sim/check/library/library_state.h"

#include <algorithm>
#include <string>
#include <utility>

#include "sim/record/oracles.h"

namespace wavetank {

void LibraryState::on_start(ServerId server) {
    const auto found = servers_.find(server);
    if (found == servers_.end()) return;
    Server& state = found->second;
    state.term = state.known_term;
    state.vote = state.known_vote;
    state.role = Role::Follower;
    state.commit = LogIndex();
    state.restarted = true;
}

void LibraryState::on_step(const LibraryStep& now) {
    Server& server = servers_[now.server];
    const bool changes = now.current_term != server.term || now.vote != server.vote;
    if (changes) judge_term(now, server);
    if (now.entry) {
        if (std::exchange(server.restarted, false)) forget_lost(now, server);
        follow_log(now, server);
        if (now.commit_index > server.commit) {
            judge_leader(now, server);
            judge_commits(now, server);
        }
    }
    // A vote is given for the whole term, also if the server forgets it.
    if (now.vote || now.current_term != server.term) server.vote = now.vote;
    server.term = now.current_term;
    if (now.is_known) {
        server.known_term = server.term;
        server.known_vote = server.vote;
    }
    server.role = now.role;
    server.commit = now.commit_index;
    if (server.voters == now.voters) return;
    server.former_voters = std::exchange(server.voters, now.voters);
    server.voters_index = now.voters_index ? now.voters_index : now.last_index;
}

void LibraryState::judge_term(const LibraryStep& now, const Server& before) {
    if (now.current_term < before.term) {
        findings_.report(kMonotonic, "the term of server {} fell from {} to {}", now.server,
                         before.term, now.current_term);
    }
    if (now.current_term == before.term && before.vote && now.vote && now.vote != before.vote) {
        findings_.report(kVoteTruth,
                         "server {} votes for server {} and then for server {} in term {}",
                         now.server, before.vote, now.vote, now.current_term);
    }
}

// A crash may lose entries that were not durable. If no other server has one, it is as if it had
// never existed. A single server may even lead the same term again, and write another one.
void LibraryState::forget_lost(const LibraryStep& now, const Server& server) {
    for (uint64_t at = server.log.size(); at-- > std::max<uint64_t>(now.first_index.value(), 1);) {
        const LogIndex index(at);
        const LibraryEntry& lost = server.log[at];
        if (index <= now.last_index && now.entry(index) == lost) return;
        const auto shows = [&](const auto& other) {
            return other.first != now.server && has(other.second, index, lost);
        };
        const bool elsewhere = std::any_of(servers_.begin(), servers_.end(), shows);
        if (!elsewhere) entries_.erase({index, lost.term});
    }
}

// Entries only change at the end of a log. So this goes back to the last entry that is still there.
void LibraryState::follow_log(const LibraryStep& now, Server& server) {
    const std::size_t known = server.log.size();
    server.first = now.first_index;
    server.log.resize(now.last_index.value() + 1);
    for (uint64_t at = now.last_index.value(); at > 0 && at >= now.first_index.value(); --at) {
        const LogIndex index(at);
        const LibraryEntry entry = now.entry(index);
        LibraryEntry& copy = server.log[at];
        if (at < known && copy == entry) return;
        copy = entry;
        const auto [found, first] =
            entries_.try_emplace({index, entry.term}, Known{now.server, findings_.event(), entry});
        const Known& other = found->second;
        if (first || other.entry == entry) continue;
        findings_.report(
            kLogMatching,
            {since(other.event, fact(other.server, "has entry {} of term {}", index, entry.term)),
             fact(now.server, "has another entry {} of term {}", index, entry.term)},
            "two different entries have the same index and term");
    }
}

// True also if the entry may have been replaced by a snapshot.
bool LibraryState::has(const Server& server, LogIndex index, const LibraryEntry& entry) const {
    if (index < server.first) return true;
    return index.value() < server.log.size() && server.log[index.value()] == entry;
}

std::vector<ServerId> LibraryState::holders(const std::vector<ServerId>& voters, LogIndex index,
                                            const LibraryEntry& entry) const {
    std::vector<ServerId> all;
    for (const ServerId voter : voters) {
        const auto found = servers_.find(voter);
        if (found != servers_.end() && has(found->second, index, entry)) all.push_back(voter);
    }
    return all;
}

void LibraryState::judge_leader(const LibraryStep& now, const Server& before) {
    const bool led = before.role == Role::Leader && before.term == now.current_term;
    if (!led || now.role != Role::Leader || before.voters != now.voters) return;
    const LogIndex commit = now.commit_index;
    if (commit < now.first_index || commit > now.last_index) return;
    const LibraryEntry entry = now.entry(commit);
    if (entry.term != now.current_term) {
        findings_.report(
            kCommitRule,
            {fact(now.server, "leads term {} and commits entry {} of term {}", now.current_term,
                  commit, entry.term)},
            "server {} commits an entry of an earlier term, which another leader may still replace",
            now.server);
        return;
    }
    const std::vector<ServerId> copies = holders(now.voters, commit, entry);
    if (copies.size() * 2 > now.voters.size()) return;
    const std::vector<ServerId>& former = before.former_voters;
    if (commit <= before.voters_index &&
        holders(former, commit, entry).size() * 2 > former.size()) {
        return;
    }
    std::string names;
    for (const ServerId id : copies)
        names += (names.empty() ? "" : ", ") + std::to_string(id.value());
    findings_.report(
        kDurableQuorum,
        {fact(now.server, "leads term {} and commits up to entry {}", now.current_term, commit),
         cluster_fact("has that entry only on {} of {} servers: {}", copies.size(),
                      now.voters.size(), names)},
        "server {} commits an entry that no majority has", now.server);
}

void LibraryState::judge_commits(const LibraryStep& now, const Server& before) {
    const LogIndex end = std::min(now.commit_index, now.last_index);
    for (LogIndex index = std::max(before.commit.next(), now.first_index); index <= end;
         index = index.next()) {
        const LibraryEntry entry = now.entry(index);
        const auto [found, first] =
            committed_.try_emplace(index, Known{now.server, findings_.event(), entry});
        const Known& other = found->second;
        if (first || other.entry == entry) continue;
        findings_.report(
            kDurableQuorum,
            {since(other.event,
                   fact(other.server, "commits entry {} of term {}", index, other.entry.term)),
             fact(now.server, "commits another entry {}, of term {}", index, entry.term)},
            "server {} commits another entry than the one that is already committed", now.server);
        return;
    }
}

}  // namespace wavetank
