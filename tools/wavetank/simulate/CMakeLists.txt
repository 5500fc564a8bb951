include(system_templates.cmake)

wavetank_layer(NAME tools/wavetank/simulate
    SOURCES baseline_options.cc
            bisect_command.cc check_command.cc check_history_command.cc diff_command.cc executable_options.cc
            explain_command.cc hunt_command.cc kept_failures.cc list_command.cc
            measure_command.cc new_command.cc
            progress_line.cc reach_of_file.cc replay_command.cc report_files.cc run_command.cc run_request.cc run_session.cc
            runner_options.cc selection_options.cc shrink_command.cc
            ${CMAKE_CURRENT_BINARY_DIR}/system_templates.cc
    DEPS core/base core/config core/process core/text reports reports/export reports/measure reports/page reports/results
         scenarios/generate tools/runner/hunt scenarios/language tools/runner/measure tools/runner/recorded
         tools/runner/shrink tools/runner sim/check/linearizability sim/histories sim/hosting sim/record
         tools/wavetank/base
    LIBS fmt::fmt nlohmann_json::nlohmann_json)
