add_subdirectory(linearizability)

wavetank_layer(NAME sim/check
    SOURCES acknowledged_writes.cc admission.cc answers.cc bounds.cc client_requests.cc commits.cc
            disk_shadow.cc disks.cc elections.cc entry_tree.cc exactly_once.cc findings.cc
            leader_requests.cc leader_votes.cc leaders.cc
            library_oracles.cc library_state.cc logs.cc membership.cc outcomes.cc raft_oracles.cc
            reads.cc repetition.cc replies.cc watches.cc required_actions.cc restored_disks.cc roles.cc sends.cc session_rules.cc shadow.cc
            snapshots.cc status_answers.cc timers.cc transfers.cc
    DEPS core/application core/base core/env core/quorum core/raft core/server sim/record
    LIBS fmt::fmt
    TEST_DEPS sim/storage)
