wavetank_layer(NAME tools/throughput/load
    SOURCES histogram.cc load.cc measurement.cc statuses.cc
    DEPS core/application core/applications/key_value core/base core/client core/env core/tcp
         core/tcp/client core/tls core/wire sim/kernel sim/workload
    LIBS Threads::Threads fmt::fmt)
