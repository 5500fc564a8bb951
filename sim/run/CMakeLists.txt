# One run: its phases, and its verdict.
wavetank_layer(NAME sim/run
    SOURCES client_limits.cc judge.cc recovery_check.cc recovery_time.cc retry_loops.cc
            run_limits.cc service_probe.cc simulation.cc slow_work.cc standstill.cc throughput_check.cc
            unmet_settings.cc verdict.cc
    DEPS core/base core/env core/server sim/check sim/check/clients sim/check/library
         sim/check/linearizability sim/check/safety sim/exec sim/fault sim/figures sim/kernel sim/library
         sim/network sim/observe sim/record sim/setup sim/timeline sim/workload sim/world
    LIBS fmt::fmt)
