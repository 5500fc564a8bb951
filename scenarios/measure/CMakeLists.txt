wavetank_layer(NAME scenarios/measure
    SOURCES measuring.cc
    DEPS core/base reports reports/measure scenarios/language scenarios/run sim/record
    LIBS fmt::fmt)
