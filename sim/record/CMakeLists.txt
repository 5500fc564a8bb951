wavetank_layer(NAME sim/record
    SOURCES evidence.cc history.cc known_failure.cc run_end.cc run_record.cc trace.cc verdict.cc
    DEPS core/applications/key_value core/base core/env sim/figures)
