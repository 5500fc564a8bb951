wavetank_layer(NAME core/server
    SOURCES absent_payloads.cc own_data.cc pending_commands.cc replica.cc replica_administration.cc replica_clients.cc
            replica_snapshots.cc replicated_state.cc session_command.cc session_limits.cc sessions.cc sessions_saving.cc
            version_1_state.cc
    DEPS core/base core/env core/application core/raft
    TEST_DEPS core/applications/key_value)
if(WAVETANK_FUZZ)
    add_subdirectory(fuzz)
endif()
