// What a system under test can show and do: our own core, a library (core/system), an executable,
// or real servers. This is the only statement of it. All other code asks for a capability, not for
// the kind of the system. What a scenario needs is in sim/setup/needs.h.
#pragma once

namespace wavetank {

// What a library has done in a short run without faults (tools/runner/library_trial.h).
struct LibraryHabits {
    bool shows_term = false;
    bool shows_indexes = false;  // the last, the committed and the applied one
    bool syncs_files = false;    // these two: of the simulated Linux
    bool uses_sockets = false;

    static constexpr bool LibraryHabits::*kFields[] = {
        &LibraryHabits::shows_term, &LibraryHabits::shows_indexes, &LibraryHabits::syncs_files,
        &LibraryHabits::uses_sockets};
};

// What a library exports (core/system/wavetank_system.h).
struct LibraryExports {
    bool order = false;
    bool entry = false;
    bool operation = false;  // instead of wavetank_request: it is a whole key-value store
    bool cas = true;         // not WT_NO_CAS
    bool disk_errors = false;
    bool disk_damage = false;
    // It does not exclude these admin requests (wavetank_unsupported_orders).
    bool old_ids = true;
    bool transfers = true;
    bool leader_removal = true;
    bool demotion = true;
    bool indexes = true;  // not WT_SHOWS_ONLY_APPLIED
    bool learners = false;
    bool own_clocks = true;  // not WT_SHARES_CLOCK
    bool hold_ups = false;
    bool own_linux = false;  // it may make calls on the simulated Linux
    // Its promises (wavetank_traits).
    bool replaces_leaders = false;
    bool completes_orders = false;
    LibraryHabits habits = {};

    // What both libraries of an upgrade have.
    LibraryExports operator&(const LibraryExports& other) const {
        LibraryExports both;
        for (const auto field : kFields) both.*field = this->*field && other.*field;
        for (const auto field : LibraryHabits::kFields)
            both.habits.*field = habits.*field && other.habits.*field;
        return both;
    }
    static constexpr bool LibraryExports::*kFields[] = {&LibraryExports::order,
                                                        &LibraryExports::entry,
                                                        &LibraryExports::operation,
                                                        &LibraryExports::disk_errors,
                                                        &LibraryExports::disk_damage,
                                                        &LibraryExports::old_ids,
                                                        &LibraryExports::transfers,
                                                        &LibraryExports::leader_removal,
                                                        &LibraryExports::indexes,
                                                        &LibraryExports::learners,
                                                        &LibraryExports::own_clocks,
                                                        &LibraryExports::hold_ups,
                                                        &LibraryExports::replaces_leaders,
                                                        &LibraryExports::completes_orders,
                                                        &LibraryExports::demotion,
                                                        &LibraryExports::own_linux,
                                                        &LibraryExports::cas};
};

// What is known of an executable, from its command and from its trial run
// (tools/runner/executable/executable_trial.h). What they have not shown is false.
struct ExecutableTraits {
    // --- The lines that it prints ---
    bool shows_leaders = false;     // each win, with its term
    bool shows_candidates = false;  // each candidacy
    bool shows_followers = false;   // a pattern is for the end of these two roles,
    bool has_followed = false;      // and it has matched a line
    bool shows_votes = false;
    bool shows_commit = false;  // each new commit index, on each server
    bool reports = false;       // by the report line, which promises durable terms and votes
    bool shows_log = false;     // by entry lines, also after a restart

    // --- What it does ---
    bool cas = false;
    bool syncs_files = false;
    bool uses_sockets = false;
    bool replicates = false;              // each server sends data to another one
    bool takes_election_timeout = false;  // these two: its command has the placeholder
    bool takes_heartbeat_interval = false;
    bool lacks_clients = false;  // --client none
    bool asserts = false;        // with an Antithesis SDK

    static constexpr bool ExecutableTraits::*kFields[] = {
        &ExecutableTraits::shows_leaders,
        &ExecutableTraits::shows_candidates,
        &ExecutableTraits::shows_followers,
        &ExecutableTraits::has_followed,
        &ExecutableTraits::shows_votes,
        &ExecutableTraits::shows_commit,
        &ExecutableTraits::reports,
        &ExecutableTraits::shows_log,
        &ExecutableTraits::cas,
        &ExecutableTraits::syncs_files,
        &ExecutableTraits::uses_sockets,
        &ExecutableTraits::replicates,
        &ExecutableTraits::takes_election_timeout,
        &ExecutableTraits::takes_heartbeat_interval,
        &ExecutableTraits::lacks_clients,
        &ExecutableTraits::asserts};

    // Only the new command of an upgrade has it, so clients cannot use it.
    bool gains_cas = false;

    // What both commands of an upgrade have.
    ExecutableTraits upgraded_to(const ExecutableTraits& later) const {
        ExecutableTraits both{.gains_cas = !cas && later.cas};
        for (const auto field : kFields) both.*field = this->*field && later.*field;
        return both;
    }
};

// All are false until a system says otherwise, so a scenario that needs a new one is refused.
struct Capabilities {
    // --- Its world ---
    // Its time, network, disks, clocks and processors are simulated, so a scenario can choose them
    // and a run repeats.
    bool simulated = false;
    bool own_clocks = false;  // each server reads a simulated clock of its own
    bool hold_ups = false;    // it has goroutines that a scenario can hold up
    bool sockets = false;     // its servers talk over simulated TCP
    // Faults of files have an effect (DiskChangeFacts::needs_sqlite).
    bool has_files = false;
    bool disk_errors = false;  // it survives a disk that fails or is full
    bool disk_damage = false;  // it notices changed bits
    // Changed bits stay on its disk. Otherwise they are only read wrongly, until a Mend.
    bool keeps_damage = false;
    // It notices a disk that loses data, or holds an older or foreign copy.
    bool lost_data = false;
    // It can come back under its id with an empty disk. Otherwise a lost disk is its end.
    bool starts_empty = false;
    bool initial_state = false;  // it can begin with a given log
    bool runs_commands = false;  // the user's own (command_runner.h); steps also see its output

    // --- What it shows ---
    // Its core and what it has stored can be read: HostedServer::replica and disk.
    bool shows_core = false;
    bool shows_state = false;       // each leader, with its term
    bool shows_candidates = false;  // otherwise ServerFacts takes a candidate for a follower
    bool shows_followers = false;   // otherwise a former leader seems to go on leading
    bool shows_votes = false;
    bool shows_durable_terms = false;  // a term or vote that it has shown survives a crash
    bool shows_indexes = false;        // the last, the committed and the applied one
    bool shows_leader = false;         // whom a server takes for the leader
    bool shows_log = false;
    bool shows_only_applied = false;  // its commit and last index are copies of the applied one
    bool shows_only_commit = false;   // its last and applied index are copies of the commit index
    bool shows_life = false;          // HostedServer::last_message

    // --- What it has of Raft ---
    // It replicates our state machines. Otherwise it is a whole key-value store with fewer
    // operations.
    bool uses_our_machine = false;
    bool serves_clients = false;  // those of Wavetank
    bool cas = false;
    bool applications = false;  // other ones than the key-value store, with their watches
    // The replies of an application can be judged without the whole log of a server.
    bool application_snapshots = false;
    bool local_data = false;      // this process can reach its data, for backups and logs
    bool admin_requests = false;  // membership changes, leadership transfers and snapshots
    // It answers every admin request, and refuses one that is repeated or out of date.
    bool guards_admin_requests = false;
    // Admin requests that it may get: to add a server that was removed before, to transfer the
    // leadership, and to remove itself.
    bool old_ids = false;
    bool transfers = false;
    bool own_removal = false;
    bool learners = false;
    bool demotion = false;      // of a voter to a learner
    bool member_roles = false;  // witnesses, joint configurations, and any first members
    bool lease_reads = false;
    bool backups = false;  // also restore and recovery

    // --- How it behaves ---
    // Its servers are told these options of the scenario.
    bool takes_election_timeout = false;
    bool takes_heartbeat_interval = false;
    bool takes_other_options = false;  // the longest election timeout, and when to take snapshots
    bool known_timeouts = false;       // it has no others than those of the scenario
    // It serves clients while a majority works, so it replaces a leader that cannot.
    bool replaces_leaders = false;
    bool completes_admin_requests = false;  // in a healthy cluster
    // A new leader may leave old entries as they are until a client writes (paper figure 2).
    bool may_wait_for_write = false;
    // It may keep an input until its disk is done, and then calls World::begin_input itself.
    bool queues_inputs = false;
};

// A disk in memory has no files (Node::Setup::disk).
constexpr Capabilities capabilities_of_own_core(bool has_files = true) {
    return {.simulated = true,
            .own_clocks = true,
            .has_files = has_files,
            .disk_errors = true,
            .disk_damage = true,
            .keeps_damage = true,
            .lost_data = true,
            .starts_empty = true,
            .initial_state = true,
            .shows_core = true,
            .shows_state = true,
            .shows_candidates = true,
            .shows_followers = true,
            .shows_votes = true,
            .shows_durable_terms = true,
            .shows_indexes = true,
            .shows_leader = true,
            .shows_log = true,
            .uses_our_machine = true,
            .serves_clients = true,
            .cas = true,
            .applications = true,
            .application_snapshots = true,
            .local_data = true,
            .admin_requests = true,
            .guards_admin_requests = true,
            .old_ids = true,
            .transfers = true,
            .own_removal = true,
            .learners = true,
            .demotion = true,
            .member_roles = true,
            .lease_reads = true,
            .backups = true,
            .takes_election_timeout = true,
            .takes_heartbeat_interval = true,
            .takes_other_options = true,
            .known_timeouts = true,
            .replaces_leaders = true,
            .completes_admin_requests = true};
}

constexpr Capabilities capabilities_of_library(const LibraryExports& has) {
    const bool must_show = !has.operation || has.entry;
    const bool shows_state = must_show || has.habits.shows_term;
    return {.simulated = true,
            .own_clocks = has.own_clocks,
            .hold_ups = has.hold_ups,
            .sockets = has.habits.uses_sockets,
            .has_files = true,
            .disk_errors = has.disk_errors || has.habits.syncs_files,
            .disk_damage = has.disk_damage,
            .shows_state = shows_state,
            .shows_candidates = shows_state,
            .shows_followers = shows_state,
            .shows_votes = shows_state,
            .shows_durable_terms = shows_state,
            .shows_indexes = must_show || (has.habits.shows_term && has.habits.shows_indexes),
            .shows_log = has.entry,
            .shows_only_applied = !has.indexes,
            .uses_our_machine = !has.operation,
            .serves_clients = true,
            .cas = !has.operation || has.cas,
            .admin_requests = has.order,
            .old_ids = has.old_ids,
            .transfers = has.transfers,
            .own_removal = has.leader_removal,
            .learners = has.order && has.learners,
            .demotion = has.order && has.learners && has.demotion,
            .takes_election_timeout = true,
            .takes_heartbeat_interval = true,
            .takes_other_options = true,
            .replaces_leaders = has.replaces_leaders,
            .completes_admin_requests = has.order && has.completes_orders,
            .may_wait_for_write = true,
            .queues_inputs = true};
}

constexpr Capabilities capabilities_of_executable(const ExecutableTraits& has) {
    return {.simulated = true,
            .own_clocks = true,
            .sockets = has.uses_sockets,
            .has_files = true,
            .disk_errors = has.syncs_files,
            .runs_commands = true,
            .shows_state = has.shows_leaders,
            .shows_candidates = has.shows_candidates,
            .shows_followers = has.shows_followers,
            .shows_votes = has.shows_votes,
            .shows_durable_terms = has.reports,
            .shows_indexes = has.shows_commit,
            .shows_log = has.shows_log,
            .shows_only_commit = !has.shows_log,
            // Some Rafts are silent until a client writes.
            .shows_life = has.replicates && !has.lacks_clients,
            .serves_clients = !has.lacks_clients,
            .cas = has.cas,
            .old_ids = true,
            .transfers = true,
            .own_removal = true,
            .takes_election_timeout = has.takes_election_timeout,
            .takes_heartbeat_interval = has.takes_heartbeat_interval,
            .may_wait_for_write = true,
            .queues_inputs = true};
}

// They show only their status.
constexpr Capabilities capabilities_of_real_servers(bool on_this_machine) {
    return {.shows_state = true,
            .shows_candidates = true,
            .shows_followers = true,
            .shows_indexes = true,
            .shows_leader = true,
            .uses_our_machine = true,
            .serves_clients = true,
            .cas = true,
            .applications = true,
            .local_data = on_this_machine,
            .admin_requests = true,
            .old_ids = true,
            .transfers = true,
            .own_removal = true,
            .learners = true,
            .demotion = true,
            .member_roles = true,
            .backups = true,
            .takes_election_timeout = true,
            .takes_heartbeat_interval = true,
            .takes_other_options = true,
            .known_timeouts = true,
            .replaces_leaders = true,
            .completes_admin_requests = true};
}

}  // namespace wavetank
