wavetank_layer(NAME tools/applications/election
    DEPS core/applications/election core/client
    TEST_DEPS tools/cluster reports sim/world tools/relay)

wavetank_application(election)
target_link_libraries(election PRIVATE wavetank_core_applications_election)
add_executable(scheduler example.cc)
target_link_libraries(scheduler PRIVATE wavetank_application)
wavetank_compile_as(scheduler cold)
set_target_properties(scheduler PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/applications)
foreach(words "" "1" "x folder" "4 folder" "1 folder old")
    string(MAKE_C_IDENTIFIER "scheduler_usage_${words}" name)
    separate_arguments(words)
    add_test(NAME ${name} COMMAND scheduler ${words})
    set_tests_properties(${name} PROPERTIES PASS_REGULAR_EXPRESSION "^usage: scheduler" TIMEOUT 60)
endforeach()

# The tests with real servers run the program.
add_dependencies(tools_applications_election_test election)
target_compile_definitions(tools_applications_election_test PRIVATE WAVETANK_STUB="$<TARGET_FILE:election>")

# Its constants have the names of local ones in headers that the other tests include.
set_source_files_properties(test/election_test.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
