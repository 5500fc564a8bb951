wavetank_layer(NAME sim/explain
    SOURCES cause_parts.cc fault_parts.cc followed_write.cc inputs.cc links.cc log_facts.cc log_parts.cc
            message_parts.cc messages.cc moments.cc passing_story.cc recording.cc shown_steps.cc sources.cc story.cc
            stuck_parts.cc teller.cc wrong_step.cc
    DEPS core/applications/key_value core/base core/env core/quorum core/raft core/server sim/network sim/observe
         sim/record sim/run sim/setup sim/world
    LIBS fmt::fmt)
