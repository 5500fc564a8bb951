# What a program knows about its own process: its signals, and where it is installed.
wavetank_layer(NAME core/process
    SOURCES installation.cc signal_guard.cc
    DEPS core/base)
