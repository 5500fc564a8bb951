wavetank_layer(NAME core/backup
    SOURCES backup_file.cc claim.cc continuity.cc download.cc founding.cc origin.cc saved_state.cc
            store_commands.cc
    DEPS core/application core/base core/env core/process core/raft core/server core/storage
    LIBS fmt::fmt
    TEST_DEPS core/applications/key_value)
if(WAVETANK_FUZZ)
    add_subdirectory(fuzz)
endif()
