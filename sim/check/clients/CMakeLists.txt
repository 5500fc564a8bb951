wavetank_layer(NAME sim/check/clients
    SOURCES acknowledged_writes.cc client_duties.cc client_rules.cc lineage.cc replies.cc watches.cc
    DEPS core/application core/base core/env core/raft core/server sim/check/safety
         sim/observe sim/record
    LIBS fmt::fmt)
