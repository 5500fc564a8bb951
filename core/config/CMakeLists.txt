wavetank_layer(NAME core/config
    SOURCES block.cc corrections.cc deployment.cc foreign_marks.cc host.cc literals.cc server_options.cc
            suggest.cc text_format.cc tokens.cc tree.cc
    DEPS core/base core/quorum core/raft core/server core/text
    TEST_DEPS core/wire
    LIBS fmt::fmt
    PROTOS rules.proto server_options.proto deployment.proto)
if(WAVETANK_FUZZ)
    add_subdirectory(fuzz)
endif()
