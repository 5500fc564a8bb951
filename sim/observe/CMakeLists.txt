wavetank_layer(NAME sim/observe
    SOURCES differences.cc findings.cc turn_parts.cc words.cc write_words.cc
    DEPS core/applications/key_value core/base core/env core/quorum core/raft sim/record sim/storage
    LIBS fmt::fmt)
