# Measures the throughput of clusters: plans, measured systems, results.
add_subdirectory(load)
wavetank_layer(NAME tools/throughput
    SOURCES calibration.cc child_process.cc database.cc delayed_links.cc machine.cc plan.cc result_file.cc
            runner.cc server_processes.cc sitting.cc wavetank_system.cc
    DEPS tools/throughput/load core/base core/config core/tcp core/text core/tls reports reports/throughput
         tools/relay
    LIBS fmt::fmt SQLite::SQLite3
    PROTOS bench.proto)
