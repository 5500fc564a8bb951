wavetank_layer(NAME scenarios/reduce
    SOURCES demands.cc edits.cc needed_faults.cc reduce.cc shrink.cc situation.cc trials.cc what_if.cc
    DEPS core/base core/process reports scenarios/language scenarios/run sim/fault sim/record sim/run sim/setup
    LIBS fmt::fmt)
