wavetank_layer(NAME sim/check/library
    SOURCES library_group.cc library_oracles.cc library_state.cc
    DEPS core/server sim/observe sim/record
    LIBS fmt::fmt)
