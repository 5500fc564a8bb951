wavetank_layer(NAME tools/runner
    SOURCES contract_check.cc explain.cc library_trial.cc load_system.cc loaded_scenarios.cc
            merge_results.cc new_process.cc one_run.cc run_plan.cc runner.cc saved_failures.cc
            scenario_libraries.cc selection.cc simulation_engine.cc varied_scenarios.cc wanted_runs.cc
            executable/client_trial.cc executable/executable_trial.cc executable/saved_executable.cc
            executable/system_file.cc executable/time_trial.cc executable/trial_date.cc
            workers/event_watch.cc workers/process_end.cc workers/process_traces.cc
            workers/worker_pool.cc workers/worker_process.cc
    DEPS core/application core/applications/key_value core/base core/process core/text reports reports/export
         scenarios/generate scenarios/language sim/explain sim/fault sim/hosting sim/kernel
         sim/observe sim/record sim/run sim/setup sim/workload
    LIBS OpenSSL::Crypto fmt::fmt
    PROTOS worker.proto)
add_subdirectory(recorded)
add_subdirectory(measure)
add_subdirectory(shrink)
add_subdirectory(hunt)
if(wavetank_IS_TOP_LEVEL)
    add_subdirectory(test/systems)
endif()
