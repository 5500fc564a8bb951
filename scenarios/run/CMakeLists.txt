wavetank_layer(NAME scenarios/run
    SOURCES contract_check.cc event_watch.cc explain.cc failed_step.cc library_abilities.cc
            loaded_scenarios.cc merge_results.cc one_run.cc process_end.cc process_traces.cc run_plan.cc runner.cc
            scenario_libraries.cc selection.cc simulation_engine.cc varied_scenarios.cc
            worker_pool.cc worker_process.cc
    DEPS core/application core/applications/key_value core/base core/process core/text reports
         reports/export scenarios/generate scenarios/language sim sim/explain sim/kernel sim/library sim/record
         sim/fault sim/workload
    LIBS fmt::fmt
    PROTOS worker.proto)
