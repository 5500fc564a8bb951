wavetank_layer(NAME sim/explain
    SOURCES cause_parts.cc inputs.cc library_parts.cc log_parts.cc message_parts.cc messages.cc moments.cc reasons.cc
            recording.cc shown_steps.cc passing_story.cc sources.cc story.cc teller.cc
    DEPS core/base core/env core/quorum core/raft core/server core/wire sim/network sim/observe sim/record sim/run
         sim/setup
    LIBS fmt::fmt)
