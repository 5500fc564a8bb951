wavetank_layer(NAME sim/check/conformance
    SOURCES admission.cc answers.cc bounds.cc client_requests.cc leader_requests.cc leader_votes.cc
            leaders.cc limits.cc repetition.cc required_actions.cc status_answers.cc timers.cc
            transfers.cc
    DEPS core/base core/env sim/check/safety sim/check/shadow sim/observe sim/record
    LIBS fmt::fmt)
