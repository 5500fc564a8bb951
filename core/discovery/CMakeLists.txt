wavetank_layer(NAME core/discovery
    SOURCES announcer.cc message.cc neighbours.cc search.cc udp.cc
    DEPS core/base core/process core/tcp core/wire
    LIBS Threads::Threads fmt::fmt)
