add_subdirectory(kernel)
add_subdirectory(record)
add_subdirectory(figures)
add_subdirectory(storage)
add_subdirectory(histories)
add_subdirectory(observe)
add_subdirectory(check)
add_subdirectory(network)
add_subdirectory(replay)
add_subdirectory(disk)
add_subdirectory(world)
add_subdirectory(loader)
add_subdirectory(threads)
add_subdirectory(library)
add_subdirectory(fault)
add_subdirectory(workload)
add_subdirectory(explain)

wavetank_layer(NAME sim
    SOURCES backups.cc client_limits.cc idle_faults.cc judge.cc meter.cc operator_requests.cc questions.cc
            recovery_time.cc regions.cc simulation.cc start.cc systems.cc timeline.cc timeline_advice.cc
            server_questions.cc step_log.cc step_reasons.cc
    DEPS core/application core/applications/key_value core/backup core/base core/client core/env core/raft
         core/server sim/check sim/check/clients sim/check/library sim/check/linearizability sim/check/safety
         sim/check/shadow sim/fault sim/figures sim/kernel sim/library sim/network sim/observe sim/record
         sim/workload sim/world
    LIBS fmt::fmt)
