wavetank_layer(NAME core/config
    SOURCES block.cc deployment.cc host.cc server_options.cc suggest.cc text_format.cc tokens.cc tree.cc
    DEPS core/base core/quorum core/raft core/server
    TEST_DEPS core/wire
    LIBS fmt::fmt
    PROTOS rules.proto server_options.proto deployment.proto)
