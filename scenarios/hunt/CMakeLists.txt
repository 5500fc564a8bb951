wavetank_layer(NAME scenarios/hunt
    SOURCES earlier_causes.cc hunt_results.cc search.cc
    DEPS core/base core/storage reports scenarios/generate scenarios/reduce scenarios/run sim/record
    LIBS fmt::fmt)
