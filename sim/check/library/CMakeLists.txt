wavetank_layer(NAME sim/check/library
    SOURCES library_group.cc library_members.cc library_oracles.cc library_state.cc library_terms.cc
    DEPS core/env core/quorum core/server sim/observe sim/record
    LIBS fmt::fmt)
