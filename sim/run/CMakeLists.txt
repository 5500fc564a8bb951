# One run: its phases, and its verdict.
wavetank_layer(NAME sim/run
    SOURCES command_phases.cc judge.cc run_limits.cc simulation.cc unmet_settings.cc verdict.cc
    DEPS core/base core/env core/server sim/check sim/check/clients sim/check/library
         sim/check/linearizability sim/check/liveness sim/check/safety sim/fault sim/figures
         sim/histories sim/hosting sim/network sim/observe sim/record sim/setup
         sim/timeline sim/workload sim/world
    LIBS fmt::fmt)
