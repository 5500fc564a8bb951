# Debian: golang-etcd-server-dev.
if(NOT go_packages OR NOT EXISTS ${go_packages}/go.etcd.io/etcd/raft/rawnode.go)
    return()
endif()
go_system(etcd ${CMAKE_CURRENT_SOURCE_DIR})
go_system(etcd_same_names ${CMAKE_CURRENT_SOURCE_DIR} -ldflags "-w -X main.variant=same_names")
go_system(etcd_thorough ${CMAKE_CURRENT_SOURCE_DIR} -ldflags "-w -X main.variant=thorough")
set(library ${PROJECT_BINARY_DIR}/systems/etcd.so)
add_test(NAME etcd_passes COMMAND wavetank run --swarm --system ${library} --seeds 1..50 --jobs 1)
add_test(NAME etcd_repeats COMMAND wavetank run --swarm --system ${library} --seeds 101..120 --jobs 1
         --check-determinism)

# Each server loses its disk, and a new one takes its place.
add_test(NAME etcd_replaces_servers COMMAND wavetank run lost_one_after_the_other --system ${library}
         --seeds 1..5 --jobs 1 WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})

# A read is answered with an old value if it is asked again with the same name.
add_test(NAME etcd_with_same_names_reads_old_values
         COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/late_reads.textproto
         --system ${PROJECT_BINARY_DIR}/systems/etcd_same_names.so --seeds 16..100 --stop-on-failure --jobs 1)
set_tests_properties(etcd_with_same_names_reads_old_values PROPERTIES
    PASS_REGULAR_EXPRESSION "linearizability")

# Mistakes that a loop around RawNode can make.
function(etcd_survives name seeds)
    add_test(NAME etcd_survives_${name} COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/${name}.textproto
             --system ${library} --seeds ${seeds} --jobs 1)
endfunction()
etcd_survives(first_start 1..20)
etcd_survives(snapshot_crash 1..5)
etcd_survives(removed_leader 1..3)
etcd_survives(waiting_change 1..3)
etcd_survives(removed_leader_ahead 1..3)

# This was a mistake of the simulator.
etcd_survives(lost_disks_and_changes 401..450)
