wavetank_layer(NAME tools/relay
    SOURCES control.cc cuts.cc pipe_pair.cc relay.cc
    DEPS core/base core/tcp core/wire
    LIBS Boost::headers fmt::fmt)
