wavetank_fuzz(applications_fuzz_commands applications_fuzz.cc corpus BYTES_MAX 1024
    LIBS wavetank_tools_applications_chat wavetank_tools_applications_files wavetank_tools_applications_job_queue
         wavetank_core_service)
target_sources(applications_fuzz_commands PRIVATE ../chat/peers_file.cc)
target_include_directories(applications_fuzz_commands PRIVATE ${PROJECT_SOURCE_DIR}/tools/wavetank/include)
