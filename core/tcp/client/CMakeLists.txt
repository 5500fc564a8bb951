wavetank_layer(NAME core/tcp/client
    SOURCES client_loop.cc joined_leader.cc loop_thread.cc pipe.cc text_connection.cc text_listener.cc
    DEPS core/base core/client core/env core/fiber core/process core/tcp core/tls core/wire
    LIBS Boost::headers Threads::Threads fmt::fmt
    TEST_DEPS core/application core/applications/key_value core/raft sim/storage)
