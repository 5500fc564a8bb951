wavetank_layer(NAME scenarios/recorded
    SOURCES recorded_engine.cc replay_recordings.cc
    DEPS core/application core/base reports scenarios/run sim/explain sim/record sim/replay
    LIBS fmt::fmt)
