wavetank_layer(NAME core/env
    SOURCES administration.cc backup_messages.cc
    DEPS core/base core/quorum core/raft)
