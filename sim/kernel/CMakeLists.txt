wavetank_layer(NAME sim/kernel
    SOURCES bandwidth.cc latency.cc node_clock.cc quantiles.cc ratio.cc
    DEPS core/base
    LIBS fmt::fmt)
