wavetank_layer(NAME sim/hosting/library
    SOURCES fork_at_stop.cc library_command.cc library_disk.cc library_files.cc library_hold_ups.cc library_libc.cc
            library_linux.cc library_look.cc library_requests.cc library_server.cc library_words.cc
            loading_linux.cc machine_calls.cc plain_library.cc system_library.cc threaded_library.cc
    DEPS core/application core/applications/key_value core/base core/env core/quorum core/raft
         core/server core/system sim/disk sim/hosting/linux sim/hosting/loader sim/network sim/observe sim/record sim/hosting/threads sim/world
    LIBS fmt::fmt ${CMAKE_DL_LIBS}
    TEST_DEPS sim/fault)
