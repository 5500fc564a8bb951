wavetank_fuzz(storage_fuzz_database database_fuzz.cc corpus/database MORE_CORPUS corpus/version_1 BYTES_MAX 32768
    LIBS wavetank_core_storage GTest::gtest)
wavetank_fuzz(storage_fuzz_log log_fuzz.cc corpus/log BYTES_MAX 512 LIBS wavetank_core_storage wavetank_core_process)
