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
    SOURCES bisect_command.cc check_command.cc check_history_command.cc diff_command.cc explain_command.cc
            hunt_command.cc kept_failures.cc list_command.cc measure_command.cc new_command.cc progress_line.cc
            replay_command.cc report_files.cc run_command.cc run_request.cc
            run_session.cc runner_options.cc selection_options.cc shell.cc shrink_command.cc
            ${CMAKE_CURRENT_BINARY_DIR}/system_templates.cc
    DEPS core/base core/config core/process core/text reports reports/export reports/measure reports/page
         scenarios/generate scenarios/hunt scenarios/language scenarios/measure scenarios/recorded scenarios/reduce
         scenarios/run sim/check/linearizability sim/histories sim/record tools/wavetank/base
    LIBS fmt::fmt)
