add_subdirectory(export)
add_subdirectory(measure)
add_subdirectory(page)
add_subdirectory(throughput)

wavetank_layer(NAME reports
    SOURCES causes.cc checks.cc event_digests.cc facts.cc failure_folder.cc json_list.cc junit.cc known_failures.cc
            narration.cc overview.cc overview_page.cc packed_runs.cc record_format.cc recorded_session.cc
            reproduction.cc result.cc seed_set.cc session.cc steps.cc summary.cc trace_file.cc
    DEPS core/base sim/record
    LIBS fmt::fmt pugixml::pugixml
    PROTOS run_record.proto)
