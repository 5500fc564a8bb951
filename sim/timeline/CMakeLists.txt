# The steps of a scenario: their order, their conditions, and what they measure.
wavetank_layer(NAME sim/timeline
    SOURCES backups.cc check_values.cc conditions.cc meter.cc note_rules.cc operator_requests.cc questions.cc
            server_questions.cc step_causes.cc step_checks.cc step_effects.cc step_log.cc step_notes.cc
            step_reasons.cc step_signature.cc timeline.cc timeline_advice.cc vacuous_conditions.cc
    DEPS core/applications/key_value core/backup core/base core/env core/client core/server sim/disk sim/fault
         sim/figures sim/observe sim/record sim/setup sim/workload sim/world
    LIBS fmt::fmt)
