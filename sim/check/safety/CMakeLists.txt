wavetank_layer(NAME sim/check/safety
    SOURCES commits.cc disks.cc elections.cc exactly_once.cc log_time.cc logs.cc membership.cc outcomes.cc
            reads.cc request_scope.cc restored_disks.cc roles.cc safety_oracles.cc sends.cc
            session_rules.cc snapshots.cc
    DEPS core/base core/env core/raft core/server sim/check/shadow sim/observe sim/record
    LIBS fmt::fmt)
