wavetank_layer(NAME sim/replay
    SOURCES cluster_replay.cc recordings.cc replay.cc replay_judge.cc replayed_server.cc
    DEPS core/application core/base core/recording core/server sim/check sim/check/library
         sim/network sim/observe sim/record
    LIBS fmt::fmt
    TEST_DEPS core/applications/key_value sim/storage)
