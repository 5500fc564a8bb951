wavetank_layer(NAME scenarios/run
    SOURCES contract_check.cc explain.cc loaded_scenarios.cc merge_results.cc one_run.cc scenario_libraries.cc
            selection.cc simulation_engine.cc worker_pool.cc worker_process.cc
    DEPS core/process reports reports/export scenarios/generate scenarios/language sim sim/story tools/wavetank/base
    LIBS fmt::fmt)
