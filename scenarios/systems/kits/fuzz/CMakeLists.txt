wavetank_fuzz(kit_fuzz_journal journal_fuzz.cc corpus BYTES_MAX 256 LIBS wavetank_options)
target_include_directories(kit_fuzz_journal SYSTEM PRIVATE ${PROJECT_BINARY_DIR}/library/include)
