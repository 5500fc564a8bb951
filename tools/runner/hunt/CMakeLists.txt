wavetank_layer(NAME tools/runner/hunt
    SOURCES earlier_causes.cc hunt_results.cc search.cc
    DEPS core/base core/storage reports scenarios/generate tools/runner/shrink tools/runner sim/hosting sim/record
    LIBS fmt::fmt)
