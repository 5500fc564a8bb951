add_subdirectory(shadow)
add_subdirectory(safety)
add_subdirectory(conformance)
add_subdirectory(clients)
add_subdirectory(library)
add_subdirectory(linearizability)
add_subdirectory(liveness)

wavetank_layer(NAME sim/check
    SOURCES raft_oracles.cc
    DEPS core/base sim/check/clients sim/check/conformance sim/check/safety sim/observe sim/record
    LIBS fmt::fmt
    TEST_DEPS sim/check/library sim/storage)
