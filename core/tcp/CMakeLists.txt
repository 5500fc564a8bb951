wavetank_layer(NAME core/tcp
    SOURCES acceptor.cc connection.cc dialer.cc filling_directory.cc greetings.cc operator_log.cc peer.cc
            rivals.cc role_log.cc send_queue.cc server_recording.cc storage_worker.cc tcp_server.cc
            roster/members_gate.cc roster/roster.cc roster/roster_messages.cc roster/roster_service.cc
            sockets/address.cc sockets/address_race.cc sockets/asio.cc sockets/listener.cc
            sockets/descriptor_budget.cc sockets/name_lookup.cc sockets/stream.cc
    DEPS core/application core/backup core/base core/env core/process core/quorum core/raft core/recording core/server
         core/storage core/tls core/wire
    LIBS Boost::headers Threads::Threads fmt::fmt
    TEST_DEPS core/applications/key_value core/client sim/storage)
add_subdirectory(client)
