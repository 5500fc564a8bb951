wavetank_layer(NAME tools/runner/recorded
    SOURCES recorded_engine.cc replay_recordings.cc
    DEPS core/application core/base reports tools/runner sim/explain sim/record sim/replay
    LIBS fmt::fmt)
