wavetank_layer(NAME sim/world
    SOURCES library_command.cc library_disk.cc library_libc.cc library_requests.cc library_server.cc
            members.cc node.cc node_disk.cc past.cc system_library.cc world.cc world_disks.cc
            world_libraries.cc world_operators.cc
    DEPS core/application core/applications/key_value core/base core/env core/quorum core/raft
         core/server core/storage core/system sim/disk sim/kernel sim/network sim/observe sim/record
         sim/storage
    LIBS fmt::fmt ${CMAKE_DL_LIBS})
