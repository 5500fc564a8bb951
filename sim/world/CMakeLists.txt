wavetank_layer(NAME sim/world
    SOURCES drive.cc held_messages.cc member_history.cc log_watch.cc members.cc node.cc own_server.cc pair_coverage.cc past.cc
            processor.cc world.cc world_commands.cc world_disks.cc world_libraries.cc world_operators.cc write_probes.cc
    DEPS core/application core/applications/key_value core/base core/env core/quorum core/raft
         core/server core/storage sim/disk sim/kernel sim/network sim/observe sim/record
         sim/storage
    LIBS fmt::fmt)
