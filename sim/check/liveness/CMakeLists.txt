# Whether the cluster serves its clients: while faults last, and after they have ended.
wavetank_layer(NAME sim/check/liveness
    SOURCES client_limits.cc recovery_check.cc recovery_time.cc retry_loops.cc service.cc service_probe.cc
            slow_work.cc standstill.cc throughput_check.cc
    DEPS core/base sim/check/clients sim/fault sim/kernel sim/network sim/observe
         sim/record sim/setup sim/timeline sim/workload sim/world
    LIBS fmt::fmt)
