// Keeps a copy of each server's log, and compares it after each step.
#include "sim/check/library/library_state.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include "sim/record/oracles.h"

namespace wavetank {
namespace {

constexpr std::size_t kEntryBytesKept = 1024;

// For example ", with '...term=7\x00' from byte 12". It shows where `bytes` differ from `other`.
std::string words_of_difference(std::string_view bytes, std::string_view other) {
    constexpr std::size_t kBytesBefore = 10;
    constexpr std::size_t kBytesShown = 24;
    if (bytes == other)
        return bytes.empty() ? "" : fmt::format(", with the same first {} bytes", bytes.size());
    const auto same =
        static_cast<std::size_t>(std::ranges::mismatch(bytes, other).in1 - bytes.begin());
    const std::size_t from = same - std::min(same, kBytesBefore);
    std::string shown;
    for (const char byte : bytes.substr(from, kBytesShown)) {
        const bool is_plain = byte >= ' ' && byte <= '~' && byte != '\\';
        shown +=
            is_plain ? std::string(1, byte) : fmt::format("\\x{:02x}", static_cast<uint8_t>(byte));
    }
    return fmt::format(", with '{}' from byte {}", shown, from);
}

}  // namespace

void LibraryState::on_start(ServerId server) {
    const auto found = servers_.find(server);
    if (found == servers_.end()) return;
    Server& state = found->second;
    state.spoken_term = Term();
    state.role = Role::Follower;
    state.commit = LogIndex();
    state.restarted = true;
    state.removal.reset();
}

void LibraryState::on_step(const LibraryStep& now) {
    Server& server = servers_[now.server];
    // Its start may not have read the disk yet.
    if (server.restarted && !now.current_term && !now.last_index) return;
    server.is_hidden = false;
    const bool restarted = std::exchange(server.restarted, false);
    if (restarted) forget_lost(now, server);
    const LogIndex from = first_change(now, server);
    // After a failed write, a server may remove what it could not store.
    if (!restarted && !now.disk_has_failed) note_removal(now, server, from);
    follow_log(now, server, from);
    if (now.speaks_when_settled()) judge_removal(now, server);
    // A server may show only the entries that it has stored, and have more in its memory.
    if (now.role == Role::Leader && !(now.syncs && server.syncs)) judge_completeness(now, server);
    // A follower may raise its commit index first, and then replace and sync the entries.
    const bool shows_commit = now.role == Role::Leader || !now.syncs;
    if (shows_commit && now.commit_index > server.commit) {
        judge_leader(now, server);
        judge_commits(now, server);
    }
    server.term = now.current_term;
    if (now.speaks_when_settled()) server.spoken_term = now.current_term;
    server.role = now.role;
    if (shows_commit) server.commit = now.commit_index;
    server.syncs = now.syncs;
    if (server.voters == now.voters) return;
    server.former_voters = std::exchange(server.voters, now.voters);
    server.voters_index = now.voters_index ? now.voters_index : now.last_index;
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

// Entries change at the end of a log, so this goes back to the last entry that is still there. Only
// a defect leaves the entries of an earlier term behind one that it has overwritten.
LogIndex LibraryState::first_change(const LibraryStep& now, const Server& server) const {
    const auto is_same = [&](LogIndex index) {
        return index.value() < server.log.size() && server.log[index.value()] == now.entry(index);
    };
    LogIndex same = now.last_index;
    while (same >= now.first_index && !is_same(same)) same = same.previous();
    const bool keeps_old_end = same == now.last_index && same >= now.first_index &&
                               server.log[same.value()].term < now.current_term;
    if (!now.has_written || !keeps_old_end) return same.next();
    LogIndex index = std::max({server.commit.next(), server.first, now.first_index});
    while (index < same && is_same(index)) index = index.next();
    return index < same ? index : same.next();
}

// Keeps the last committed entry, because the earlier ones may come back before the server speaks.
void LibraryState::note_removal(const LibraryStep& now, Server& server, LogIndex from) const {
    const bool leads = server.role == Role::Leader && server.term == now.current_term;
    std::optional<Removal>& kept = server.removal;
    for (LogIndex index = std::max({from, now.first_index, now.loaded.next()});
         index.value() < server.log.size(); index = index.next()) {
        const auto committed = committed_.find(index);
        const bool is_committed = committed != committed_.end() &&
                                  committed->second.term <= server.spoken_term &&
                                  has(server, index, committed->second.entry);
        const bool matters = is_committed ? !kept || kept->led || kept->index < index
                                          : leads && !kept && index >= server.first;
        if (!matters) continue;
        const LibraryEntry had = is_committed ? committed->second.entry : server.log[index.value()];
        if (index <= now.last_index && now.entry(index) == had) continue;
        kept = Removal{index, had, findings_.event(), is_committed ? Term() : server.term};
    }
}

void LibraryState::follow_log(const LibraryStep& now, Server& server, LogIndex from) {
    // Compacted entries come back if a crash loses the snapshot. They may never have been shown.
    if (now.first_index < server.first) from = now.first_index;
    server.first = now.first_index;
    server.loaded = now.loaded;
    server.log.resize(now.last_index.value() + 1);
    for (LogIndex index = std::max(from, now.first_index); index <= now.last_index;
         index = index.next()) {
        const LibraryEntry entry = server.log[index.value()] = now.entry(index);
        const bool follows = index > now.first_index && index.previous() > now.loaded;
        const Term before = follows ? server.log[index.value() - 1].term : Term();
        const Known own{now.server, findings_.event(), entry, before};
        const std::string_view bytes =
            now.entry_bytes == nullptr ? "" : now.entry_bytes->substr(0, kEntryBytesKept);
        const auto [found, is_first] = entries_.try_emplace({index, entry.term}, own);
        if (is_first) found->second.bytes = bytes;
        const Known& other = found->second;
        if (other.entry != entry) {
            findings_.report(
                kLogMatching,
                {since(other.event, fact(other.server, "has entry {} of term {}{}", index,
                                         entry.term, words_of_difference(other.bytes, bytes))),
                 fact(now.server, "has another entry {} of term {}{}", index, entry.term,
                      words_of_difference(bytes, other.bytes))},
                "two different entries have the same index and term");
        } else if (before && other.term && before != other.term) {
            const auto has_it = [&](ServerId who, Term term) {
                return fact(who, "has entry {} of term {} after entry {} of term {}", index,
                            entry.term, index.previous(), term);
            };
            findings_.report(
                kLogMatching,
                {since(other.event, has_it(other.server, other.term)), has_it(now.server, before)},
                "two logs differ before an entry that both have");
        }
    }
}

void LibraryState::judge_removal(const LibraryStep& now, Server& server) {
    const std::optional<Removal> removal = std::exchange(server.removal, std::nullopt);
    if (!removal || now.disk_has_failed || has(server, removal->index, removal->entry)) return;
    const LogIndex index = removal->index;
    const Fact removes = since(removal->event, fact(now.server, "removes entry {} of term {}",
                                                    index, removal->entry.term));
    const bool leads = now.role == Role::Leader && server.role == Role::Leader &&
                       now.current_term == (removal->led ? removal->led : server.spoken_term);
    if (leads) {
        findings_.report(kLeaderAppendOnly, {removes},
                         "server {} removes entry {} from its log while it leads term {}",
                         now.server, index, now.current_term);
    } else if (!removal->led) {
        const Known& commit = committed_.at(index);
        findings_.report(
            kTruncation,
            {since(commit.event,
                   fact(commit.server, "commits entry {} of term {}", index, commit.entry.term)),
             removes},
            "server {} removes the committed entry {} from its log", now.server, index);
    }
}

// If the last of these entries is there, log matching covers the others.
void LibraryState::judge_completeness(const LibraryStep& now, const Server& server) {
    const auto later = last_committed_in_.lower_bound(now.current_term);
    if (later == last_committed_in_.begin()) return;
    const LogIndex index = std::prev(later)->second;
    const Known& commit = committed_.at(index);
    if (has(server, index, commit.entry)) return;
    findings_.report(kLeaderCompleteness,
                     {since(commit.event, fact(commit.server, "commits entry {} of term {}", index,
                                               commit.entry.term)),
                      fact(now.server, "leads term {} without that entry", now.current_term)},
                     "server {} leads term {}, but lacks the committed entry {}", now.server,
                     now.current_term, index);
}

// True also if the entry may have been replaced by a snapshot.
bool LibraryState::has(const Server& server, LogIndex index, const LibraryEntry& entry) const {
    if (index < server.first || index <= server.loaded) return true;
    return index.value() < server.log.size() && server.log[index.value()] == entry;
}

std::vector<ServerId> LibraryState::holders(const std::vector<ServerId>& voters, LogIndex index,
                                            const LibraryEntry& entry) const {
    std::vector<ServerId> all;
    for (const ServerId voter : voters) {
        const auto found = servers_.find(voter);
        if (found == servers_.end()) continue;
        if (found->second.is_hidden || has(found->second, index, entry)) all.push_back(voter);
    }
    return all;
}

void LibraryState::judge_leader(const LibraryStep& now, const Server& before) {
    const bool led = before.role == Role::Leader && before.term == now.current_term;
    if (!led || now.role != Role::Leader || before.voters != now.voters) return;
    const LogIndex commit = now.commit_index;
    if (commit < now.first_index || commit > now.last_index) return;
    const LibraryEntry entry = now.entry(commit);
    // It may have learned this before its election, and show it only now.
    if (entry.term != now.current_term && committed_.contains(commit)) return;
    const std::vector<ServerId> copies = holders(now.voters, commit, entry);
    // Paper 5.4.2: no leader can replace an entry that all servers have.
    if (entry.term != now.current_term && copies.size() < now.voters.size()) {
        findings_.report(
            kCommitRule,
            {fact(now.server, "leads term {} and commits entry {} of term {}", now.current_term,
                  commit, entry.term)},
            "server {} commits an entry of an earlier term, which another leader may still replace",
            now.server);
        return;
    }
    if (copies.size() * 2 > now.voters.size()) return;
    const auto has_majority = [&](const std::vector<ServerId>& voters) {
        return holders(voters, commit, entry).size() * 2 > voters.size();
    };
    if (commit <= before.voters_index && has_majority(before.former_voters)) return;
    if (!now.halves.empty() && std::ranges::all_of(now.halves, has_majority)) return;
    std::string names;
    for (const ServerId id : copies)
        names += (names.empty() ? "" : ", ") + std::to_string(id.value());
    findings_.report(
        kDurableQuorum,
        {fact(now.server, "leads term {} and commits up to entry {}", now.current_term, commit),
         cluster_fact("has that entry only on {} of {} servers: {}", copies.size(),
                      now.voters.size(), names),
         cluster_fact("is judged by the logs that the adapter shows; a copy that is updated only "
                      "after the reply is sent can cause this, too")},
        "server {} commits an entry that no majority has", now.server);
}

// A server may commit and compact between two steps. Only a leader's own entries are surely still
// those of our copy, and a single server may have led the same term before a crash (forget_lost).
void LibraryState::judge_commits(const LibraryStep& now, const Server& before) {
    const LogIndex end = std::min(now.commit_index, now.last_index);
    const bool has_led = before.role == Role::Leader && now.role == Role::Leader &&
                         before.term == now.current_term && before.voters.size() > 1;
    for (LogIndex index = std::max(before.commit.next(), has_led ? LogIndex() : now.first_index);
         index <= end; index = index.next()) {
        const bool is_compacted = index < now.first_index;
        const LibraryEntry entry = is_compacted ? before.log[index.value()] : now.entry(index);
        if (is_compacted && (!entry.term || entry.term != now.current_term)) continue;
        const Term term = std::max(now.current_term, entry.term);
        const auto [found, first] =
            committed_.try_emplace(index, Known{now.server, findings_.event(), entry, term});
        if (first) last_committed_in_[term] = std::max(last_committed_in_[term], index);
        const Known& other = found->second;
        if (first || other.entry == entry) continue;
        findings_.report(
            kStateMachineSafety,
            {since(other.event,
                   fact(other.server, "commits entry {} of term {}", index, other.entry.term)),
             fact(now.server, "commits another entry {}, of term {}", index, entry.term)},
            "server {} commits another entry than the one that is already committed", now.server);
        return;
    }
}

}  // namespace wavetank
