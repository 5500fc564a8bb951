wavetank_layer(NAME core/http
    SOURCES connection.cc event_stream.cc gateway.cc json.cc lanes.cc metrics.cc open_metrics.cc
            process_figures.cc routes.cc target.cc web_pages.cc
    DEPS core/application core/base core/client core/env core/applications/key_value core/tcp core/tcp/client
    LIBS Boost::headers OpenSSL::Crypto Threads::Threads fmt::fmt nlohmann_json::nlohmann_json
    TEST_DEPS sim/storage)
if(WAVETANK_FUZZ)
    add_subdirectory(fuzz)
endif()
