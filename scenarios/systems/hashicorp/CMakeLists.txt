# Debian: golang-github-hashicorp-raft-dev.
if(NOT go_packages OR NOT EXISTS ${go_packages}/github.com/hashicorp/raft/raft.go)
    return()
endif()
go_system(hashicorp ${CMAKE_CURRENT_SOURCE_DIR})
go_system(hashicorp_slow_log ${CMAKE_CURRENT_SOURCE_DIR} -ldflags "-w -X main.variant=slow_log")
go_system(hashicorp_slow_heartbeats ${CMAKE_CURRENT_SOURCE_DIR}
          -ldflags "-w -X main.variant=slow_heartbeats")
go_system(hashicorp_tcp ${CMAKE_CURRENT_SOURCE_DIR} -ldflags "-w -X main.variant=tcp")
go_system(hashicorp_thorough ${CMAKE_CURRENT_SOURCE_DIR} -ldflags "-w -X main.variant=thorough")
# Built only on demand; ../stacks.sh tests it.
go_system(hashicorp_bolt ${CMAKE_CURRENT_SOURCE_DIR} -tags bolt -ldflags "-w -X main.variant=bolt")
set_target_properties(hashicorp_bolt_system PROPERTIES EXCLUDE_FROM_ALL TRUE)

# Version 1.1.2 has the bug that docs/bugs-found.md describes.
set(systems ${PROJECT_BINARY_DIR}/systems)
set(scenario ${CMAKE_CURRENT_SOURCE_DIR}/late_messages.textproto)
add_test(NAME hashicorp_term_falls COMMAND wavetank run ${scenario} --system ${systems}/hashicorp.so
         --seeds 1..20 --stop-on-failure --jobs 1)
set_tests_properties(hashicorp_term_falls PROPERTIES PASS_REGULAR_EXPRESSION "the term of server . fell")
add_test(NAME hashicorp_entries_differ COMMAND wavetank run ${scenario}
         --system ${systems}/hashicorp_slow_log.so --seeds 1..300 --stop-on-failure --jobs 1)
set_tests_properties(hashicorp_entries_differ PROPERTIES
    PASS_REGULAR_EXPRESSION "has two leaders|two different entries|commits another entry")
add_test(NAME hashicorp_with_slow_heartbeats_repeats COMMAND wavetank run ${scenario}
         --system ${systems}/hashicorp_slow_heartbeats.so --seeds 1..10 --jobs 1 --check-determinism)
function(hashicorp_stops name seeds)
    some_seed_fails(hashicorp_stops_after_${name} ${seeds} "the leader answered no client"
                    ${CMAKE_CURRENT_SOURCE_DIR}/${name}.textproto --system ${systems}/hashicorp_slow_heartbeats.so)
endfunction()
hashicorp_stops(snapshots 81..1000)
hashicorp_stops(transfers 7..300)
add_test(NAME hashicorp_replaces_servers COMMAND wavetank run lost_one_after_the_other --seeds 1..5
         --system ${systems}/hashicorp_slow_heartbeats.so --jobs 1 WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
some_seed_fails(hashicorp_commits_what_it_never_compared 17..500 "commits another entry"
                ${CMAKE_CURRENT_SOURCE_DIR}/failing_disks.textproto --system ${systems}/hashicorp_slow_heartbeats.so)
# The adapter must keep the library's contracts.
function(hashicorp_passes name seeds)
    add_test(NAME hashicorp_passes_${name} COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/${name}.textproto
             --system ${systems}/hashicorp_slow_heartbeats.so --seeds ${seeds} --jobs 1)
endfunction()
hashicorp_passes(old_answer 1..5)
hashicorp_passes(repeated_calls 1..30)
hashicorp_passes(slow_network 1..3)
hashicorp_passes(fast_network 1..3)
# This was a mistake of the simulator.
add_test(NAME hashicorp_new_member_starts_again COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/new_member.textproto
         --system ${systems}/hashicorp_slow_heartbeats.so --seeds 1..20 --jobs 1)
add_test(NAME hashicorp_with_tcp_repeats COMMAND wavetank run ${scenario} --system ${systems}/hashicorp_tcp.so
         --seeds 1..2 --jobs 1 --check-determinism)

# hashicorp_shows(NAME VARIANT SEEDS PATTERN): the scenario NAME shows a bug of the library; see README.md.
function(hashicorp_shows name variant seeds pattern)
    add_test(NAME hashicorp_shows_${name} COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/${name}.textproto
             --system ${systems}/${variant}.so --seeds ${seeds} --stop-on-failure --jobs 1)
    set_tests_properties(hashicorp_shows_${name} PROPERTIES PASS_REGULAR_EXPRESSION "${pattern}")
endfunction()
hashicorp_shows(hung_leader hashicorp 1..3 "waits for a stalled disk")
hashicorp_shows(late_confirmation hashicorp_thorough 1..60 ": (read index|linearizability): ")
hashicorp_shows(learner_confirms hashicorp_thorough 1..30 ": (read index|linearizability): ")
hashicorp_shows(unwritten_change hashicorp 1..5 "no majority")
hashicorp_shows(failed_append hashicorp 1..5 "log not found")
hashicorp_shows(cached_entry hashicorp_thorough 1..10 "gap in its log")
hashicorp_shows(long_backoff hashicorp_thorough 1..10 "waited 4s")
hashicorp_shows(transfer_under_load hashicorp_thorough 1..60 "to be a leader")
add_test(NAME hashicorp_starts_with_an_empty_log COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/empty_log.textproto
         --system ${systems}/hashicorp_thorough.so --seeds 1..10 --jobs 1 --check-determinism)
