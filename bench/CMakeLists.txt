# Programs that measure speed. The normal build includes them, but they are run by hand (README.md).
# The tests only check that they start.
if(NOT wavetank_IS_TOP_LEVEL)
    return()
endif()

add_library(wavetank_bench_setup STATIC cluster.cc conditions.cc)
target_link_libraries(wavetank_bench_setup PUBLIC wavetank_tools_throughput wavetank_sim_run wavetank_tools_wavetank)

add_executable(wavetank_bench main.cc kernel_bench.cc simulation_bench.cc)
target_link_libraries(wavetank_bench PRIVATE wavetank_bench_setup wavetank_block_cache benchmark::benchmark)
set_target_properties(wavetank_bench PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
add_test(NAME bench_smoke
    COMMAND wavetank_bench --benchmark_min_time=0.01 --benchmark_filter=^queue_hold/16$)
set_tests_properties(bench_smoke PROPERTIES TIMEOUT 60)

add_executable(wavetank_training training.cc)
target_link_libraries(wavetank_training PRIVATE wavetank_scenarios_generate wavetank_sim_run)
set_target_properties(wavetank_training PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})

# The core without a simulator. The program counts all memory allocations of its process.
add_executable(core_bench core_bench.cc core_trio.cc main.cc)
target_link_libraries(core_bench PRIVATE wavetank_bench_setup benchmark::benchmark)
# g++ inlines our operators new and delete, and wrongly warns about malloc and free in them.
set_source_files_properties(core_bench.cc PROPERTIES COMPILE_OPTIONS -Wno-mismatched-new-delete)
set_target_properties(core_bench PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
add_test(NAME core_bench_smoke
    COMMAND core_bench --benchmark_min_time=0.01 --benchmark_filter=^entries_through_trio/batch:64)
set_tests_properties(core_bench_smoke PROPERTIES TIMEOUT 60)

# Encoding and decoding of messages, with and without frames.
add_executable(wire_bench main.cc wire_bench.cc)
target_link_libraries(wire_bench PRIVATE wavetank_bench_setup wavetank_core_wire benchmark::benchmark)
set_target_properties(wire_bench PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
add_test(NAME wire_bench_smoke
    COMMAND wire_bench --benchmark_min_time=0.01 --benchmark_filter=/entries:1/bytes:16$)
set_tests_properties(wire_bench_smoke PROPERTIES TIMEOUT 60)

# Commits to SQLite, with syncs of the real disk.
add_executable(storage_bench main.cc storage_bench.cc)
target_link_libraries(storage_bench PRIVATE wavetank_bench_setup wavetank_core_storage benchmark::benchmark)
set_target_properties(storage_bench PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
add_test(NAME storage_bench_smoke
    COMMAND storage_bench --benchmark_filter=/entries:64/bytes:200/page:16384/)
set_tests_properties(storage_bench_smoke PROPERTIES TIMEOUT 60)

# Debian's libraft-dev has its own simulated cluster. It is used for comparison, and is optional.
add_executable(raft_fixture_bench raft_fixture_bench.cc)
target_link_libraries(raft_fixture_bench PRIVATE wavetank_bench_setup)
set_target_properties(raft_fixture_bench PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
pkg_check_modules(LIBRAFT QUIET IMPORTED_TARGET raft)
if(LIBRAFT_FOUND)
    find_path(LIBRAFT_FIXTURE raft/fixture.h HINTS ${LIBRAFT_INCLUDE_DIRS})
endif()
if(LIBRAFT_FOUND AND LIBRAFT_FIXTURE)
    target_sources(raft_fixture_bench PRIVATE raft_fixture.cc)
    target_link_libraries(raft_fixture_bench PRIVATE PkgConfig::LIBRAFT)
    target_compile_definitions(raft_fixture_bench PRIVATE WAVETANK_HAVE_LIBRAFT)
endif()

# One load on a cluster that is running, with one line of results.
add_executable(cluster_load cluster_load.cc)
target_link_libraries(cluster_load PRIVATE wavetank_tools_throughput_load wavetank_tools_wavetank_base
    wavetank_core_service)
set_target_properties(cluster_load PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})

foreach(target wavetank_bench_setup wavetank_bench wavetank_training core_bench wire_bench storage_bench
        raft_fixture_bench cluster_load)
    wavetank_compile_as(${target} normal)
endforeach()

# Plans, options and programs of earlier releases, with real servers.
add_test(NAME bench_with_servers COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/with_servers_test.py
    $<TARGET_FILE:wavetank> $<TARGET_FILE:cluster_load>)
add_test(NAME figures_page COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/figures_page_test.py)
add_test(NAME headline_figures COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/headline_test.py)
set_tests_properties(bench_with_servers figures_page PROPERTIES TIMEOUT 300)

add_subdirectory(compare)
