wavetank_layer(NAME sim/check/shadow
    SOURCES disk_shadow.cc entry_tree.cc shadow.cc
    DEPS core/base core/quorum core/raft sim/observe
    LIBS fmt::fmt)
