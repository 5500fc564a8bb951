wavetank_layer(NAME tools/runner/shrink
    SOURCES demands.cc edits.cc needed_faults.cc reduce.cc shrink.cc situation.cc trials.cc what_if.cc
    DEPS core/base core/process reports scenarios/language tools/runner sim/fault sim/record sim/check/liveness sim/setup
    LIBS fmt::fmt)
