wavetank_fuzz(snapshot_fuzz_state snapshot_fuzz.cc corpus/snapshot MORE_CORPUS corpus/commands
    LIBS wavetank_core_applications_key_value wavetank_core_server)
