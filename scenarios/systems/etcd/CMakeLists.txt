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
some_seed_fails(etcd_with_same_names_reads_old_values 16..1000 "^(read index|linearizability): "
                ${CMAKE_CURRENT_SOURCE_DIR}/late_reads.textproto --system ${PROJECT_BINARY_DIR}/systems/etcd_same_names.so)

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

# The thorough adapter shows the bugs of the unchanged library that README.md describes.
set(thorough ${PROJECT_BINARY_DIR}/systems/etcd_thorough.so)
function(etcd_fails test scenario seeds words)
    some_seed_fails(etcd_${test} ${seeds} ${words} ${CMAKE_CURRENT_SOURCE_DIR}/${scenario}.textproto --system ${thorough})
endfunction()
etcd_fails(campaigns_with_a_pending_snapshot pending_snapshot 1..200 "error getting unapplied entries")
etcd_fails(leaves_a_joint_configuration_twice joint_change 1..400 "leave a non-joint config")
etcd_fails(stays_in_a_joint_configuration joint_change 41..1000 "does not become a")
etcd_fails(elects_a_removed_server removed_target 1..400 "nil pointer")
etcd_fails(applies_a_change_after_a_snapshot snapshot_meets_change 761..8000 "config is already joint")
etcd_fails(loses_the_leader_of_two_members removed_leader_cut_off 1..50 "no leader")
etcd_fails(reads_old_values_at_a_demoted_leader demoted_leader_reads 1..100 "read index")
etcd_fails(reads_old_values_if_requests_repeat repeated_reads 22..1000 "read index")
add_test(NAME etcd_thorough_repeats COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/snapshot_crash.textproto
         --system ${thorough} --seeds 1..4 --jobs 1 --check-determinism)

# A Raft that promises to complete orders gets these three at the end of a run.
add_test(NAME etcd_gets_the_last_orders COMMAND wavetank replay 1 election_under_load --narrate 1..100000
         --system ${PROJECT_BINARY_DIR}/systems/etcd_thorough.so)
set_tests_properties(etcd_gets_the_last_orders PROPERTIES
    PASS_REGULAR_EXPRESSION "order WT_TRANSFER .*order WT_ADD_LEARNER .*order WT_ADD ")
