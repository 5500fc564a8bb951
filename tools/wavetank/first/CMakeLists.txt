wavetank_layer(NAME tools/wavetank/first
    DEPS core/application core/applications/key_value core/base reports/export sim/histories sim/hosting
         tools/runner tools/wavetank/base tools/wavetank/simulate)

# It takes single files of their layer, so that the layers of other commands need not be built.
set(run_files executable_options kept_failures progress_line report_files run_command run_request run_session
    runner_options selection_options)
list(TRANSFORM run_files REPLACE ".+" "../simulate/\\0.cc")
add_executable(wavetank_first main.cc without_later_layers.cc ${run_files})
target_link_libraries(wavetank_first PRIVATE wavetank_tools_runner wavetank_tools_wavetank_base)
wavetank_compile_as(wavetank_first cold)
set_target_properties(wavetank_first PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0
                      RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})

add_test(NAME first_verdict COMMAND wavetank_first run ${PROJECT_SOURCE_DIR}/scenarios/library/elections --seed 1)
add_test(NAME first_program_refuses_other_rafts COMMAND wavetank_first run --swarm --system $<TARGET_FILE:student>)
set_tests_properties(first_program_refuses_other_rafts PROPERTIES
    PASS_REGULAR_EXPRESSION "--system: this needs the program `wavetank`")
