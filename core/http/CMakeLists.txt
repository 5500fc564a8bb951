wavetank_layer(NAME core/http
    SOURCES connection.cc event_stream.cc gateway.cc header_fields.cc json.cc lanes.cc metrics.cc
            open_metrics.cc places.cc process_figures.cc routes.cc shared_watches.cc target.cc
            waiting_answers.cc web_pages.cc
    DEPS core/application core/base core/client core/config core/env core/applications/key_value core/tcp
         core/tcp/client
    LIBS Boost::headers OpenSSL::Crypto Threads::Threads fmt::fmt nlohmann_json::nlohmann_json
    TEST_DEPS sim/storage)
if(wavetank_IS_TOP_LEVEL)
    add_test(NAME http_behind_nginx
             COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/behind_nginx.py $<TARGET_FILE:job_queue>)
    set_tests_properties(http_behind_nginx PROPERTIES TIMEOUT 600)
endif()
if(WAVETANK_FUZZ)
    add_subdirectory(fuzz)
endif()
