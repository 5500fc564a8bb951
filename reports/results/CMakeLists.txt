wavetank_layer(NAME reports/results
    SOURCES result_file.cc
    DEPS core/base core/storage reports/throughput
    LIBS fmt::fmt SQLite3::SQLite3)
