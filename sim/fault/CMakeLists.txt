wavetank_layer(NAME sim/fault
    SOURCES administration.cc bare_majority.cc campaigns.cc clocks.cc disk_faults.cc disk_health.cc drawn_faults.cc
            fault.cc fault_probes.cc faults.cc membership_changes.cc nemesis.cc nemesis_ambush.cc
            nemesis_disks.cc nemesis_past.cc ongoing_faults.cc replacements.cc request_log.cc targets.cc
    DEPS core/base core/env core/quorum core/server sim/disk sim/record sim/world
    LIBS fmt::fmt)
