# Runs scenarios on real servers: the simulator's timeline and clients, and a cluster of processes.
wavetank_layer(NAME tools/real
    SOURCES judge_by_log.cc new_cluster.cc process_server.cc real_cluster.cc real_engine.cc real_links.cc
            real_needs.cc scenario_processes.cc server_numbers.cc torture/server_networks.cc
            torture/skewed_clocks.cc torture/torture.cc torture/torture_run.cc torture/torture_stage.cc
    DEPS core/application core/backup core/base core/config core/env core/process core/raft core/server
         core/service core/storage core/tcp core/tcp/client reports tools/runner/recorded tools/runner
         sim/check/clients sim/kernel sim/network sim/observe sim/record sim/run sim/setup sim/world
         tools/cluster tools/relay
    LIBS fmt::fmt)

if(wavetank_IS_TOP_LEVEL)
    add_test(NAME real_runs COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/real_runs.sh $<TARGET_FILE:wavetank>
             ${PROJECT_SOURCE_DIR}/scenarios/library $<TARGET_FILE:stack>)
    set_tests_properties(real_runs PROPERTIES TIMEOUT 600)
endif()
