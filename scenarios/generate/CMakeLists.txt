wavetank_layer(NAME scenarios/generate
    SOURCES clock_error.cc covering_array.cc draws.cc matrix.cc swarm.cc swarm_additions.cc swarm_cluster.cc
            swarm_commands.cc swarm_conditions.cc swarm_focus.cc swarm_load.cc swarm_operator.cc swarm_past.cc swarm_profiles.cc
            swarm_rounds.cc swarm_scale.cc swarm_times.cc
    DEPS core/base sim/check/liveness sim/kernel sim/setup
    TEST_DEPS sim/run
    LIBS fmt::fmt)
