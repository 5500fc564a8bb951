// Follows the changes of a log and checks each of them. The core's chain digests show where a
// change begins; the search goes back from the end. The new entries are then read from the log
// itself. An entry that is the same after the step does not count as a change, even if the core
// removed it and added it again. Entries that are only in storage are applied, so they do not
// change; their terms are still compared.
#include "sim/check/safety/logs.h"

#include <algorithm>

#include "core/base/inlining.h"
#include "sim/check/safety/membership.h"
#include "sim/check/safety/snapshots.h"
#include "sim/record/oracles.h"

namespace wavetank::oracles {
namespace {

constexpr uint64_t kStepsBetweenScans = 1 << 14;

// The last index that is not in memory.
LogIndex floor_of(const Log& log) {
    return log.in_memory_from().previous();
}

// The last index up to which `log` equals the shadow, by the core's chain digests.
LogIndex unchanged_by_chain(const Shadow& shadow, const ServerShadow& server, const Log& log) {
    LogIndex common = std::min(server.memory.log.last_index(), log.last_index());
    while (common > floor_of(log) &&
           shadow.tree[server.memory.log.at(common)].chain != log.chain_at(common)) {
        common = common.previous();
    }
    return common;
}

// The last index up to which `log` equals the shadow, by the entries themselves.
WAVETANK_RARE LogIndex unchanged_by_content(const Shadow& shadow, const ServerShadow& server,
                                            const Log& log) {
    const LogIndex end = std::min(server.memory.log.last_index(), log.last_index());
    const LogIndex floor = floor_of(log);
    LogIndex common = log.base().index;
    for (LogIndex i = common.next(); i <= end; i = i.next()) {
        const EntryTree::Node& node = shadow.tree[server.memory.log.at(i)];
        const bool same = i <= floor ? node.term == log.term_at(i)
                                     : node.content == EntryTree::content_of(log.entry_at(i)) &&
                                           node.chain == log.chain_at(i);
        if (!same) break;
        common = i;
    }
    return common;
}

// Entries from `from` on are about to be removed. `replacement` takes the place of the first one;
// zero if nothing does.
WAVETANK_RARE void judge_removal(Shadow& shadow, Findings& findings, const ServerShadow& server,
                                 const Observation& now, LogIndex from, EntryId replacement) {
    const Described removed = shadow.tree.describe(server.memory.log.at(from));
    if (server.memory.role == Role::Leader && now.role == Role::Leader) {
        findings.report(kLeaderAppendOnly,
                        "server {}, leader of term {}, removes entries from its own log: {}, and "
                        "everything up to index {}",
                        server.id, now.current_term, removed, server.memory.log.last_index());
    }
    if (from <= server.memory.commit) {
        const Described with =
            replacement ? described(" and replaces it by {}", shadow.tree.describe(replacement))
                        : Described();
        findings.report(
            kTruncation,
            {shadow.committed(from), fact(server.id, "removes {} from its log{}", removed, with)},
            "server {} removes an entry although its commit index is {}", server.id,
            server.memory.commit);
    }
    if (!replacement) {
        findings.report(kTruncation,
                        "server {} (term {}) cuts its log from index {} back to {}, although no "
                        "other entry replaces {}",
                        server.id, now.current_term, server.memory.log.last_index(),
                        from.previous(), removed);
    }
}

// If the time of an entry has an error bound, that bound is true.
void judge_time(Findings& findings, const ServerShadow& server, const Observation& now,
                LogIndex index, Instant true_time) {
    const Log& log = *now.log;
    const ClockReading clock = log.entry_at(index).clock();
    if (!clock.bounded() || server.clock.broken) return;
    if (clock.earliest() <= true_time && true_time <= clock.latest()) return;
    findings.report(kEntryTime,
                    "server {}, leader of term {}, appends index {} with time {} and error {}, "
                    "which is wrong, although its clock is right",
                    server.id, now.current_term, index, to_string(clock.local),
                    to_string(clock.error));
}

void judge_appended(Shadow& shadow, Findings& findings, const ServerShadow& server,
                    const Observation& now, EntryId id) {
    const EntryTree::Node& node = shadow.tree[id];
    const bool leads = now.role == Role::Leader;
    if (leads && node.term != now.current_term) {
        findings.report(kLeaderAppendOnly, "server {}, leader of term {}, appends {}", server.id,
                        now.current_term, shadow.tree.describe(id));
    }
    const Term term_before = shadow.tree[node.before].term;
    if (node.term < term_before || node.term > now.current_term) {
        findings.report(kLogMatching,
                        "server {} in term {} appends {} after an entry of term {}; terms in a log "
                        "must not decrease, nor exceed the server's term",
                        server.id, now.current_term, shadow.tree.describe(id), term_before);
    }
    if (leads) judge_time(findings, server, now, node.index, shadow.now);
    if (leads && node.kind == EntryKind::Configuration) {
        configuration_appended(shadow, findings, server, now, id);
    }
    if (node.origin) return;
    if (!leads || node.term != now.current_term) {
        findings.report(kNoPhantom,
                        "server {} ({}, term {}) has {}, which was never in the log of any leader",
                        server.id, name_of(now.role), now.current_term, shadow.tree.describe(id));
    }
    shadow.tree.set_origin(id, server.id, findings.event());
}

struct ChainAt {
    LogIndex index;
    uint64_t chain;
};
void judge_chain(const Shadow& shadow, Findings& findings, const ServerShadow& server,
                 const ChainAt& shown, EntryId id) {
    if (shadow.tree[id].chain == shown.chain) return;
    findings.report(kLogMatching,
                    "server {} has {} at index {}, but the digest of its log up to there does not "
                    "match its entries",
                    server.id, shadow.tree.describe(id), shown.index);
}

// The log has changed after `common`. Copies the change into the shadow, entry by entry.
void follow_change(Shadow& shadow, Findings& findings, ServerShadow& server, const Observation& now,
                   LogIndex common) {
    MemoryShadow& memory = server.memory;
    const Log& log = *now.log;
    EntryId before = memory.log.at(common);
    bool appended = false;
    for (LogIndex i = common.next(); i <= log.last_index(); i = i.next()) {
        const EntryId id =
            intern(shadow, findings, server, {before, log.entry_at(i), "in its memory"});
        before = id;
        judge_chain(shadow, findings, server, {i, log.chain_at(i)}, id);
        if (memory.log.has(i, id)) continue;
        if (i <= memory.log.last_index()) {
            judge_removal(shadow, findings, server, now, i, id);
            memory.log.truncate_from(i);
        }
        memory.log.push(id);
        judge_appended(shadow, findings, server, now, id);
        appended = true;
    }
    const LogIndex beyond = log.last_index().next();
    if (beyond <= memory.log.last_index()) {
        judge_removal(shadow, findings, server, now, beyond, EntryId());
        memory.log.truncate_from(beyond);
    }
    if (!appended) return;
    LeadershipRecord* leadership = shadow.leaderships.find(now.current_term);
    if (now.role == Role::Leader) {
        if (leadership != nullptr && leadership->server == server.id) leadership->last = before;
    } else if (!shadow.leader_has(now.current_term, before)) {
        findings.report(kNoPhantom,
                        {shadow.leader_of(now.current_term),
                         fact(server.id, "appends {}", shadow.tree.describe(before))},
                        "server {} ({}) appends an entry that its leader does not have", server.id,
                        name_of(now.role));
    }
}

}  // namespace

void judge_new_entry(Shadow& shadow, Findings& findings, const ServerShadow& server,
                     const Sighting& sighting, EntryId id) {
    const EntryId rival = shadow.tree.rival_of(id);
    if (!rival) return;
    const auto with_content = [&](EntryId entry) {
        const EntryTree::Node& node = shadow.tree[entry];
        return described("{} with content {}, after {}", shadow.tree.describe(entry),
                         fmt::format("{:08x}", node.content >> 32),
                         shadow.tree.describe(node.before));
    };
    const EntryTree::Node& known = shadow.tree[rival];
    findings.report(kLogMatching,
                    {since(known.event, fact(known.origin, "has {}", with_content(rival))),
                     fact(server.id, "has {}, {}{}", with_content(id), sighting.where,
                          shadow.tree.difference(sighting.entry, rival))},
                    "two different entries have the same index and term");
}

void follow_log(Shadow& shadow, Findings& findings, ServerShadow& server, const Observation& now) {
    MemoryShadow& memory = server.memory;
    const Log& log = *now.log;
    const LogIndex last = log.last_index();
    const bool scan = memory.steps >= memory.whole_scan_at;
    if (scan) {
        memory.whole_scan_at = memory.steps + std::max(kStepsBetweenScans, 2 * last.value());
    }
    if (log.base().index != memory.base) follow_base(shadow, findings, server, now);
    if (floor_of(log) > memory.log.last_index()) {
        findings.report(kLogMatching,
                        "server {} (term {}) has removed entries up to index {} from memory, but "
                        "its log ended at index {}, and only applied entries may be removed",
                        server.id, now.current_term, floor_of(log), memory.log.last_index());
        server.abandoned = true;
    }
    if (server.abandoned) return;
    const LogIndex common =
        scan ? unchanged_by_content(shadow, server, log) : unchanged_by_chain(shadow, server, log);
    if (common < floor_of(log)) {
        compare_whole_log(shadow, findings, server, log);
        server.abandoned = true;
        return;
    }
    if (common < std::max(last, memory.log.last_index())) {
        follow_change(shadow, findings, server, now, common);
    }
    memory.chain = log.last_chain();
}

void compare_whole_log(Shadow& shadow, Findings& findings, ServerShadow& server, const Log& log) {
    // Of entries that are no longer in memory, the log only keeps the terms.
    for (LogIndex index = log.first_index(); index < log.in_memory_from(); index = index.next()) {
        const EntryId entry = server.memory.log.find(index);
        if (log.term_at(index) == shadow.tree[entry].term) continue;
        findings.report(kLogMatching, "server {} remembers term {} for {}", server.id,
                        log.term_at(index), shadow.tree.describe(entry));
        return;
    }
    const LogIndex common = unchanged_by_content(shadow, server, log);
    if (common == server.memory.log.last_index() && common == log.last_index()) return;
    findings.report(kLogMatching,
                    "server {} (term {}) has a log up to index {} that differs from the changes it "
                    "has reported: by these its log ends with {}; both agree up to index {}",
                    server.id, server.memory.term, log.last_index(),
                    shadow.tree.describe(server.memory.log.last()), common);
}

}  // namespace wavetank::oracles
