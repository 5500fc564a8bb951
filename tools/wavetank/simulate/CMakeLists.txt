# The files of `wavetank new system` become strings of the program.
foreach(file core/system/wavetank_system.h scenarios/systems/template/election.textproto
        scenarios/systems/template/raft.c scenarios/systems/template/raft.cpp scenarios/systems/template/raft.go
        scenarios/systems/template/raft.rs scenarios/systems/template/wavetank_system.rs)
    get_filename_component(name ${file} NAME)
    file(READ ${PROJECT_SOURCE_DIR}/${file} TEMPLATE_${name})
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/${file})
endforeach()
configure_file(system_templates.cc.in ${CMAKE_CURRENT_BINARY_DIR}/system_templates.cc @ONLY)

wavetank_layer(NAME tools/wavetank/simulate
    SOURCES bisect_command.cc check_command.cc check_history_command.cc contract_check.cc demands.cc
            diff_command.cc explain.cc explain_command.cc hunt_command.cc hunt_results.cc
            loaded_scenarios.cc merge_results.cc needed_faults.cc new_command.cc one_run.cc
            progress_line.cc replay_command.cc run_command.cc run_request.cc run_session.cc shell.cc
            shrink.cc shrink_command.cc trials.cc what_if.cc scenario_libraries.cc selection.cc
            simulation_engine.cc system_option.cc ${CMAKE_CURRENT_BINARY_DIR}/system_templates.cc
            worker_pool.cc worker_process.cc
    DEPS core/application core/applications/key_value core/base core/storage reports reports/export
         reports/page scenarios/generate scenarios/language scenarios/reduce sim
         sim/check/linearizability sim/explain sim/histories sim/kernel sim/library sim/record
         sim/workload tools/wavetank/base
    LIBS fmt::fmt)
