wavetank_fuzz(cluster_fuzz_messages messages_fuzz.cc corpus BYTES_MAX 1500
    LIBS wavetank_core_service wavetank_tools_relay)
