# What a run is made of, and the world that is built from it.
wavetank_layer(NAME sim/setup
    SOURCES limits.cc needs.cc regions.cc rule_needs.cc setup.cc start.cc systems.cc
    DEPS core/application core/applications/key_value core/backup core/base core/raft core/server
         sim/check/linearizability sim/check/shadow sim/fault sim/figures sim/hosting sim/observe sim/record
         sim/workload sim/world
    LIBS fmt::fmt)
