wavetank_layer(NAME sim/network
    SOURCES message_digest.cc network.cc payloads.cc round_trip.cc storm_watch.cc
    DEPS core/base core/env core/raft core/wire sim/kernel sim/observe
    LIBS fmt::fmt)
