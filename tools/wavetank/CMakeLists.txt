add_subdirectory(base)
add_subdirectory(simulate)
add_subdirectory(cluster)
add_subdirectory(load)

wavetank_layer(NAME tools/wavetank
    SOURCES application_main.cc
    DEPS core/application core/applications/key_value tools/runner tools/wavetank/base tools/wavetank/cluster
         tools/wavetank/load tools/wavetank/simulate
    TEST_DEPS core/storage)

add_executable(wavetank main.cc)
target_link_libraries(wavetank PRIVATE wavetank_tools_wavetank)
add_executable(wavetank_simulator simulator_main.cc)
target_link_libraries(wavetank_simulator PRIVATE wavetank_tools_wavetank_simulate)
if(wavetank_IS_TOP_LEVEL)
    add_subdirectory(first)
    add_test(NAME quick_start_screen COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/three_uses_test.sh $<TARGET_FILE:wavetank>
             $<TARGET_FILE:student> $<TARGET_FILE:student_with_bug> WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
endif()
add_executable(wavetank_server server_main.cc)
target_link_libraries(wavetank_server PRIVATE wavetank_tools_wavetank_cluster)
# Not in a library: an application chooses its own allocator.
add_library(wavetank_block_cache INTERFACE)
if(NOT WAVETANK_SANITIZE)
    add_library(wavetank_block_cache_object OBJECT block_cache.cc sqlite_memory.cc)
    target_link_libraries(wavetank_block_cache_object PRIVATE wavetank_core_storage)
    target_link_libraries(wavetank_block_cache INTERFACE wavetank_core_storage)
    target_sources(wavetank_block_cache INTERFACE $<TARGET_OBJECTS:wavetank_block_cache_object>)
endif()
foreach(program wavetank wavetank_simulator wavetank_server)
    target_link_libraries(${program} PRIVATE wavetank_block_cache)
    wavetank_compile_as(${program} cold)
endforeach()
set_target_properties(wavetank wavetank_simulator wavetank_server PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})

# Runs the examples of docs/http.md with curl and a cluster of real processes.
add_test(NAME readme_over_http COMMAND ${CMAKE_SOURCE_DIR}/tools/readme --file docs/http.md
         --elsewhere --program $<TARGET_FILE:wavetank>)
set_tests_properties(readme_over_http PROPERTIES TIMEOUT 300)

# The same commands with an engine that crashes, hangs or gives changing results on request. The
# tests of the command line run this program.
if(wavetank_IS_TOP_LEVEL)
    add_executable(wavetank_stub test/stub_main.cc)
    target_link_libraries(wavetank_stub PRIVATE wavetank_tools_wavetank)
    wavetank_compile_as(wavetank_stub cold)
    add_dependencies(tools_wavetank_test wavetank_stub wavetank student student_with_bug
                     student_with_libc student_with_counter student_that_crashes
                     student_that_hangs)
    target_compile_definitions(tools_wavetank_test PRIVATE WAVETANK_STUB="$<TARGET_FILE:wavetank_stub>"
                               WAVETANK_PROGRAM="$<TARGET_FILE:wavetank>"
                               WAVETANK_STUDENT="$<TARGET_FILE:student>"
                               WAVETANK_STUDENT_WITH_BUG="$<TARGET_FILE:student_with_bug>"
                               WAVETANK_STUDENT_WITH_LIBC="$<TARGET_FILE:student_with_libc>"
                               WAVETANK_STUDENT_WITH_COUNTER="$<TARGET_FILE:student_with_counter>"
                               WAVETANK_STUDENT_THAT_CRASHES="$<TARGET_FILE:student_that_crashes>"
                               WAVETANK_STUDENT_THAT_HANGS="$<TARGET_FILE:student_that_hangs>")
    add_test(NAME explanations COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/explanations.sh $<TARGET_FILE:wavetank>)
    add_test(NAME help_has_all_options COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/help_has_all_options.sh
             $<TARGET_FILE:wavetank> $<TARGET_FILE:chat> $<TARGET_FILE:election> $<TARGET_FILE:files>
             $<TARGET_FILE:job_queue> $<TARGET_FILE:stack>)
    foreach(part lost_checks stripped_program json_of_files json_of_servers hints failures_on_a_terminal width)
        add_test(NAME output_${part} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/output_test.sh ${part} $<TARGET_FILE:wavetank>)
        set_tests_properties(output_${part} PROPERTIES TIMEOUT 300)
    endforeach()
    foreach(part pass first_pass failure interrupted)
        add_test(NAME short_output_${part} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/short_output_test.sh ${part}
                 $<TARGET_FILE:wavetank> ${PROJECT_BINARY_DIR}/systems)
        set_tests_properties(short_output_${part} PROPERTIES TIMEOUT 300)
    endforeach()
    add_test(NAME output_files COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/output_files_test.py $<TARGET_FILE:wavetank>)
    add_test(NAME foreign_text COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/foreign_text_test.py $<TARGET_FILE:wavetank>)
    add_executable(wavetank_embedded test/embedded_main.cc)
    target_include_directories(wavetank_embedded PRIVATE include)
    target_link_libraries(wavetank_embedded PRIVATE wavetank_tools_wavetank_cluster)
    wavetank_compile_as(wavetank_embedded cold)
    add_test(NAME embedded COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/embedded_test.py $<TARGET_FILE:wavetank_embedded>)
    set_tests_properties(output_files foreign_text embedded PROPERTIES TIMEOUT 300)
    if(NOT WAVETANK_SANITIZE)  # a sanitizer cannot start under a limit for memory
        add_test(NAME surroundings COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/surroundings_test.py $<TARGET_FILE:wavetank>)
    endif()
    foreach(part drawn reported entries_held_up gives_up one_instant)
        add_test(NAME slow_${part} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/slow_test.sh ${part} $<TARGET_FILE:wavetank>)
    endforeach()
    add_test(NAME slow_drawn_sweep COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/slow_test.sh drawn $<TARGET_FILE:wavetank> 1000)
    set_tests_properties(slow_drawn_sweep PROPERTIES LABELS slow TIMEOUT 900)
    foreach(part libraries earlier_releases new_process drawn_parts)
        add_test(NAME saved_${part} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/saved_failures_test.sh ${part}
                 $<TARGET_FILE:wavetank> $<TARGET_FILE:student>)
        set_tests_properties(saved_${part} PROPERTIES TIMEOUT 300)
    endforeach()
    add_test(NAME saved_application COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/saved_failures_test.sh application
             $<TARGET_FILE:wavetank> $<TARGET_FILE:student> $<TARGET_FILE:chat>)
    foreach(part upgrade disks store deadlines habits situation requests options)
        add_test(NAME verdict_${part} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/verdict_test.sh ${part}
                 $<TARGET_FILE:wavetank>)
    endforeach()
    foreach(part baselines stored_tables forgotten_rows other_servers by_servers simulated limits limits_of_files left_out real)
        add_test(NAME measure_${part} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/measure_test.sh ${part}
                 $<TARGET_FILE:wavetank> $<TARGET_FILE:student> $<TARGET_FILE:student_with_bug>)
        set_tests_properties(measure_${part} PROPERTIES TIMEOUT 300)
    endforeach()
endif()

# What the program of an application needs: the header <wavetank/application.h>, and all libraries.
add_library(wavetank_application INTERFACE)
target_include_directories(wavetank_application INTERFACE ${CMAKE_CURRENT_SOURCE_DIR}/include)
target_link_libraries(wavetank_application INTERFACE wavetank_tools_wavetank)
