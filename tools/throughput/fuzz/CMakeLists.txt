# The whole layer would need the simulator and the cluster tools, which take long to build.
wavetank_fuzz(throughput_fuzz_files bench_fuzz.cc corpus BYTES_MAX 1024
    LIBS wavetank_core_config wavetank_core_process wavetank_reports_results wavetank_reports_throughput
         wavetank_tools_throughput_proto)
target_sources(throughput_fuzz_files PRIVATE ../plan.cc)
