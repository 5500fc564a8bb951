wavetank_layer(NAME core/client
    SOURCES ask_status.cc members_change.cc patience.cc session.cc
    DEPS core/base core/env core/raft)
