wavetank_fuzz(scenario_fuzz_text scenario_fuzz.cc ../../library MORE_CORPUS corpus BYTES_MAX 4096
              LIBS wavetank_scenarios_language)
wavetank_fuzz(scenario_fuzz_settings settings_fuzz.cc settings BYTES_MAX 512
              LIBS wavetank_core_process wavetank_scenarios_language)
