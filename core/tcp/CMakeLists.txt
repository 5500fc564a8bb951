wavetank_layer(NAME core/tcp
    SOURCES acceptor.cc address.cc connection.cc dialer.cc filling_directory.cc listener.cc operator_log.cc peer.cc
            role_log.cc send_queue.cc stream.cc storage_worker.cc tcp_server.cc
            address_race.cc greetings.cc name_lookup.cc
            members_gate.cc roster.cc roster_messages.cc roster_service.cc server_recording.cc
    DEPS core/backup core/base core/quorum core/env core/application core/raft core/recording core/server core/storage core/tls core/wire
    LIBS Boost::headers Threads::Threads fmt::fmt
    TEST_DEPS core/applications/key_value core/client sim/storage)
add_subdirectory(client)
