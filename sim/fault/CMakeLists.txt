wavetank_layer(NAME sim/fault
    SOURCES administration.cc bare_majority.cc campaigns.cc clocks.cc disk_faults.cc disk_health.cc drawn_faults.cc
            fault.cc fault_probes.cc faults.cc membership_changes.cc nemesis.cc nemesis_ambush.cc
            majority/faults.cc majority/plans.cc majority/requests.cc majority/rounds.cc majority/service.cc
            nemesis_commands.cc nemesis_disks.cc nemesis_past.cc ongoing_faults.cc own_commands.cc
            replacements.cc request_log.cc targets.cc
    DEPS core/applications/key_value core/base core/env core/quorum core/server sim/disk sim/kernel sim/observe
         sim/record sim/workload sim/world
    LIBS fmt::fmt)
