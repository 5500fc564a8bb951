add_subdirectory(export)
add_subdirectory(measure)
add_subdirectory(page)
add_subdirectory(throughput)

wavetank_layer(NAME reports
    SOURCES causes.cc checks.cc event_digests.cc facts.cc failure_folder.cc junit.cc narration.cc packed_runs.cc record_format.cc
            reproduction.cc result.cc session.cc summary.cc trace_file.cc
            steps.cc
    DEPS core/base sim/record
    LIBS fmt::fmt pugixml::pugixml
    PROTOS run_record.proto)
