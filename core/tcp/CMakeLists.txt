wavetank_layer(NAME core/tcp
    SOURCES acceptor.cc backup_marks.cc connection.cc dialer.cc filling_directory.cc greetings.cc last_copy.cc operator_log.cc
            peer.cc rivals.cc role_log.cc send_queue.cc server_recording.cc storage_worker.cc tcp_server.cc
            roster/members_gate.cc roster/roster.cc roster/roster_messages.cc roster/roster_service.cc
            sockets/accept_loop.cc sockets/address.cc sockets/address_race.cc sockets/asio.cc sockets/listener.cc
            sockets/local_users.cc sockets/descriptor_budget.cc sockets/name_lookup.cc sockets/stream.cc
    DEPS core/application core/backup core/base core/env core/process core/quorum core/raft core/recording core/server
         core/storage core/tls core/wire
    LIBS Boost::headers Threads::Threads fmt::fmt
    TEST_DEPS core/applications/key_value core/client sim/storage)
add_subdirectory(client)

# The sanitizers of clang++ hang at the start under libfaketime.
if(wavetank_IS_TOP_LEVEL AND NOT WAVETANK_SANITIZE)
    foreach(shift +400d -400d)
        add_test(NAME timers_with_clock${shift} COMMAND faketime -m --exclude-monotonic -f ${shift}
            $<TARGET_FILE:core_tcp_test> --gtest_filter=Asio.ATimerThatIsAlreadyDueFires)
        set_tests_properties(timers_with_clock${shift} PROPERTIES TIMEOUT 60
            PASS_REGULAR_EXPRESSION "PASSED +. 1 test")
    endforeach()
endif()
