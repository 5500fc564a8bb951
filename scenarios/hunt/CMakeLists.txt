wavetank_layer(NAME scenarios/hunt
    SOURCES hunt_results.cc
    DEPS core/base core/storage reports scenarios/generate sim/record
    LIBS fmt::fmt)
