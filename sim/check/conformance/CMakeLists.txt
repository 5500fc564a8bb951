wavetank_layer(NAME sim/check/conformance
    SOURCES admission.cc answers.cc arrivals.cc bounds.cc broadcasts.cc client_requests.cc flow.cc
            leader_requests.cc leader_votes.cc leaders.cc limits.cc local_work.cc piece_flow.cc
            repetition.cc required_actions.cc status_answers.cc timers.cc transfers.cc
    DEPS core/base core/env core/raft core/server sim/check/safety sim/check/shadow sim/observe
         sim/record
    LIBS fmt::fmt)
