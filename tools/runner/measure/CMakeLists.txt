wavetank_layer(NAME tools/runner/measure
    SOURCES measuring.cc
    DEPS core/base reports reports/measure scenarios/language tools/runner sim/record
    LIBS fmt::fmt)
