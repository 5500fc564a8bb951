// Calls the oracles, and keeps the shadow up to date. The order within a step matters. First, the
// requests in the input are noted. Then term, vote and role are compared with the state before the
// step. Then the shadow of the log follows. Only after that can the log of a new leader, a commit
// or a configuration be checked. Then the shadow takes over the state after the step, and finally
// the results in the output are checked against it.
#include "sim/check/safety/safety_oracles.h"

#include <utility>

#include "core/base/check.h"
#include "sim/check/safety/commits.h"
#include "sim/check/safety/disks.h"
#include "sim/check/safety/elections.h"
#include "sim/check/safety/logs.h"
#include "sim/check/safety/membership.h"
#include "sim/check/safety/roles.h"
#include "sim/check/safety/sends.h"
#include "sim/check/safety/snapshots.h"

namespace wavetank {
namespace {

constexpr Duration kTick = microseconds(1);

bool tells_outcomes(const Output& output) {
    return !output.proposed.empty() || !output.outcomes.empty() || !output.changes.empty() ||
           !output.transfers.empty();
}

// True if term, vote and role did not change, and there were no events except commits. That is so
// for nearly all steps.
bool is_quiet(const MemoryShadow& before, const Observation& now) {
    return now.current_term == before.term && now.voted_for == before.vote &&
           now.role == before.role && only_commits(*now.output);
}

// True if the log and the indexes did not change, and the step has issued no write and loads no
// snapshot.
bool has_same_data(const MemoryShadow& before, const Observation& now) {
    return before.writes_to_check == 0 && now.commit_index == before.commit &&
           now.last_applied == before.announced_applied && now.snapshot == before.snapshot &&
           oracles::is_unchanged(before, *now.log) && !now.output->restore;
}

}  // namespace

SafetyOracles::SafetyOracles(Cluster cluster, Findings& findings)
    : findings_(findings),
      exactly_once_(findings),
      shadow_(std::move(cluster)),
      reads_(shadow_, findings),
      outcomes_(shadow_, findings),
      log_time_(shadow_, findings) {}

void SafetyOracles::on_start(const Options& options, const Recovered& recovered) {
    ServerShadow& server = shadow_.server(options.id);
    oracles::recovery(shadow_, findings_, server, recovered);
    const LogIndex contained = recovered.snapshot ? recovered.snapshot->index() : LogIndex();
    shadow_.start(server);
    server.options = options;
    server.disk.used = true;
    MemoryShadow& memory = server.memory;
    memory.term = recovered.hard_state.current_term;
    memory.vote = recovered.hard_state.voted_for;
    memory.commit = contained;
    memory.announced_applied = contained;
    memory.log = server.disk.log;
    memory.base = recovered.base.index;
    memory.snapshot = contained;
    memory.knows_initial = server.disk.has_initial || recovered.snapshot.has_value();
    memory.chain = shadow_.tree[memory.log.last()].chain;
}

void SafetyOracles::on_crash(ServerId id) {
    shadow_.server(id).memory = MemoryShadow();
}

void SafetyOracles::on_wiped(ServerId id) {
    ServerShadow& server = shadow_.server(id);
    CHECK(!server.memory.running);
    oracles::wiped(shadow_, findings_, server);
}

void SafetyOracles::on_write(ServerId id, const Write& write) {
    oracles::write_issued(shadow_, findings_, shadow_.server(id), write);
}

// Reads the server's clock, and checks that its error is within the bound that the server was
// given.
inline void SafetyOracles::read_clock(ServerShadow& server, const Observation& now) {
    MemoryShadow& memory = server.memory;
    const ClockReading before = std::exchange(memory.clock_reading, now.clock);
    const Instant local_before = before.local;
    const Duration passed = shadow_.now - std::exchange(memory.clock_read_at, shadow_.now);
    const bool first = memory.local_time == MemoryShadow::kNoTime;
    // If the clock is set back, the server's time continues from where it was.
    const Duration ran = first ? Duration{} : now.clock.local - local_before;
    memory.local_time = first ? now.clock.local : memory.local_time + std::max(ran, Duration{});
    if (ran < Duration{} || now.clock.jumps != before.jumps) {
        memory.lease = {};
        memory.jumped_after = memory.log.last_index();
        memory.jumped_in = memory.term;
    }
    if (!first) {
        log_time_.on_clock(std::max(ran - (now.clock.jumps - before.jumps), Duration{}), passed);
    }
    if (server.clock.broken) return;
    if (now.clock.bounded()) {
        const bool fits = now.clock.earliest() <= shadow_.now && shadow_.now <= now.clock.latest();
        if (!fits) server.clock = {true, false, shadow_.now, now.clock.local - shadow_.now};
    } else if (server.options.lease_duration.nanos > 0 && !first &&
               now.clock.local - local_before > passed * 2 + kTick) {
        // A clock without a bound may drift, but it must not jump: a new leader waits by it
        // (core/raft/lease.cc).
        server.clock = {true, true, shadow_.now, now.clock.local - local_before - passed};
    }
}

void SafetyOracles::on_step(const Observation& now) {
    ServerShadow& server = shadow_.server(now.server);
    if (note_input(server, now) && follow(server, now)) take_over(server, now);
}

bool SafetyOracles::note_input(ServerShadow& server, const Observation& now) {
    CHECK(server.memory.running);
    if (server.abandoned) return false;
    ++server.memory.steps;
    read_clock(server, now);
    if (asks_for_something(now)) {
        reads_.before_step(server, now);
        outcomes_.before_step(server, now);
        oracles::rejection_received(shadow_, server, now);
    }
    return true;
}

bool SafetyOracles::follow(ServerShadow& server, const Observation& now) {
    MemoryShadow& memory = server.memory;
    const EntryId last_before = memory.log.last();
    memory.before = {.term = memory.term,
                     .vote = memory.vote,
                     .role = memory.role,
                     .commit = memory.commit,
                     .more_to_apply = memory.more_to_apply,
                     .in_turn = memory.in_turn,
                     .last = last_before,
                     .configuration = shadow_.tree[last_before].configuration};
    const bool quiet = is_quiet(memory, now);
    const bool scanned = memory.steps >= memory.whole_scan_at;
    const bool changed = !quiet || scanned || !has_same_data(memory, now);
    memory.changed = changed;
    if (changed && !oracles::is_monotonic(server, now)) {
        oracles::report_not_monotonic(findings_, server, now);
    }
    if (!quiet) {
        oracles::role_edges(shadow_, findings_, server, now);
        oracles::vote_truth(shadow_, findings_, server, now);
    }
    if (std::holds_alternative<WriteFailed>(*now.input)) memory.write_failed = true;
    const auto* recv = std::get_if<Recv>(now.input);
    // Answers to a leader are frequent, and cannot come from a leader or a candidate.
    const bool answer =
        recv != nullptr && std::holds_alternative<AppendEntriesReply>(recv->message);
    if (recv != nullptr && !answer) oracles::leader_stickiness(shadow_, findings_, server, now);
    if (recv != nullptr) {
        oracles::later_terms_count(findings_, server, now);
    } else if (std::holds_alternative<Receiving>(*now.input) && now.part != StepPart::Drain) {
        oracles::part_received(shadow_, findings_, server, now);
    }

    if (changed && (scanned || !oracles::is_unchanged(memory, *now.log))) {
        oracles::follow_log(shadow_, findings_, server, now);
        if (server.abandoned) return false;
    }
    log_time_.on_step(server, now);
    if (recv != nullptr && !answer) oracles::note_verified(shadow_, server, now);
    if (changed) judge_changes(server, now, !quiet || scanned);
    return true;
}

void SafetyOracles::judge_changes(ServerShadow& server, const Observation& now, bool thorough) {
    const MemoryShadow& memory = server.memory;
    if (memory.writes_to_check > 0) oracles::writes_match_memory(shadow_, findings_, server);
    const ConfigurationId in_force = shadow_.tree[memory.log.last()].configuration;
    const bool commits = now.commit_index > memory.commit;
    if (thorough || commits || in_force != memory.configuration_checked) {
        oracles::configuration_is_active(shadow_, findings_, server, now);
    }
    if (thorough || now.output->restore) oracles::snapshot_events(findings_, server, now);

    const bool leads_anew = now.role == Role::Leader &&
                            (memory.role != Role::Leader || memory.term != now.current_term);
    if (leads_anew) oracles::election_won(shadow_, findings_, server, now.current_term);
    if (!commits) return;
    oracles::commit_advanced(shadow_, findings_, server, now);
    if (server.options.lease_duration.nanos > 0) reads_.committed(server, now);
}

void SafetyOracles::take_over(ServerShadow& server, const Observation& now) {
    MemoryShadow& memory = server.memory;
    memory.term = now.current_term;
    memory.vote = now.voted_for;
    memory.role = now.role;
    memory.commit = now.commit_index;
    memory.announced_applied = now.last_applied;
    memory.snapshot = now.snapshot;
    memory.more_to_apply = now.output->more_to_apply;
    memory.in_turn = !now.drained();
    if (reads_.waiting(server) > 0 || !now.output->reads.empty()) reads_.after_step(server, now);
    if (tells_outcomes(*now.output)) outcomes_.after_step(server, now);
}

void SafetyOracles::on_send(ServerId from, const Send& send) {
    ServerShadow& server = shadow_.server(from);
    if (server.abandoned) return;
    oracles::check_send(shadow_, findings_, server, send);
    const auto* append = std::get_if<AppendEntries>(&send.message);
    if (append != nullptr && append->entries.empty()) log_time_.on_heartbeat(server, *append);
}

void SafetyOracles::on_restored(ServerId id, const SnapshotMeta& snapshot,
                                uint64_t machine_digest) {
    oracles::restored(shadow_, findings_, shadow_.server(id), snapshot, machine_digest);
}

void SafetyOracles::on_apply(ServerId id, const AppliedEntry& application) {
    const bool first = application.index > shadow_.last_applied();
    oracles::state_machine_safety(shadow_, findings_, shadow_.server(id), application);
    if (!first) return;
    const bool in_session = exactly_once_.on_apply(application);
    if (shadow_.find_applied(application.index) == nullptr) return;  // a finding was reported
    shadow_.applied_at(application.index).in_session = in_session;
    log_time_.on_apply(shadow_.server(id), application);
}

void SafetyOracles::on_match(ServerId leader, ServerId peer, LogIndex match) {
    const ServerShadow& server = shadow_.server(leader);
    if (server.abandoned) return;
    oracles::ack_truth(shadow_, findings_, server, peer, match);
}

void SafetyOracles::on_durable(ServerId id, WriteId upto) {
    oracles::synced(shadow_, findings_, shadow_.server(id), upto);
}

void SafetyOracles::compare_log(ServerId id, const Log& log) {
    ServerShadow& server = shadow_.server(id);
    if (server.memory.running && !server.abandoned) {
        oracles::compare_whole_log(shadow_, findings_, server, log);
    }
}

void SafetyOracles::finish() {
    const LogIndex last = shadow_.chosen.last_index();
    for (ServerShadow& server : shadow_.servers()) {
        if (server.disk.log.has(last, shadow_.chosen.last())) continue;
        oracles::chosen_survives(shadow_, findings_, server, last);
        return;
    }
}

}  // namespace wavetank
