# Measures the throughput of clusters: plans, measured systems, results.
add_subdirectory(load)
wavetank_layer(NAME tools/throughput
    SOURCES bench_hosts.cc calibration.cc delayed_links.cc machine.cc plan.cc prediction.cc
            runner.cc sitting.cc wavetank_system.cc
    DEPS core/base core/config core/tcp core/text core/tls reports reports/results reports/throughput
         tools/runner sim/setup tools/cluster tools/relay tools/throughput/load
    LIBS fmt::fmt
    PROTOS bench.proto)
if(WAVETANK_FUZZ)
    add_subdirectory(fuzz)
endif()
