wavetank_layer(NAME scenarios/generate
    SOURCES clock_error.cc covering_array.cc draws.cc matrix.cc swarm.cc swarm_cluster.cc
            swarm_load.cc swarm_focus.cc swarm_past.cc swarm_conditions.cc
    DEPS core/base sim sim/kernel
    LIBS fmt::fmt)
