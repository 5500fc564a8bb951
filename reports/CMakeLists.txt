add_subdirectory(export)
add_subdirectory(measure)
add_subdirectory(page)
add_subdirectory(results)
add_subdirectory(throughput)

wavetank_layer(NAME reports
    SOURCES causes.cc checks.cc evidence_text.cc facts.cc known_failures.cc limits.cc narration.cc packed_runs.cc
            recorded_session.cc tally.cc unmet_in_runs.cc
            reproduction.cc result.cc seed_set.cc session.cc steps.cc summary.cc ci/junit.cc ci/overview.cc
            ci/overview_page.cc stored/event_digests.cc stored/evidence_format.cc
            stored/failure_folder.cc stored/json_list.cc
            stored/record_format.cc stored/trace_file.cc
    DEPS core/base sim/figures sim/record
    LIBS fmt::fmt pugixml::pugixml
    PROTOS run_record.proto)
if(WAVETANK_FUZZ)
    add_subdirectory(fuzz)
endif()
