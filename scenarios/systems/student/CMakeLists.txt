if(NOT wavetank_IS_TOP_LEVEL)
    return()
endif()
function(student_system name source)
    add_library(${name} MODULE ${source})
    set_target_properties(${name} PROPERTIES C_STANDARD 99 C_EXTENSIONS OFF
        LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/systems)
    target_include_directories(${name} PRIVATE ${PROJECT_BINARY_DIR}/library/include)
    target_compile_options(${name} PRIVATE -Wall -Wextra -pedantic ${WAVETANK_WERROR_FLAG})
    target_compile_definitions(${name} PRIVATE ${ARGN})
endfunction()
student_system(student raft.c)
student_system(student_with_bug raft.c STUDENT_VOTES_FOR_ANYONE)
student_system(student_that_ignores_disk_errors raft.c STUDENT_IGNORES_DISK_ERRORS)
student_system(student_that_refuses_too_late raft.c STUDENT_REFUSES_TOO_LATE)
student_system(student_with_libc with_libc.c _DEFAULT_SOURCE)
student_system(student_with_counter with_libc.c _DEFAULT_SOURCE STUDENT_READS_COUNTER)
student_system(student_that_crashes that_ends.c)
student_system(student_that_hangs that_ends.c STUDENT_HANGS)
student_system(student_that_misses_a_file that_misses_a_file.c)
student_system(student_that_goes_on that_goes_on.c)
student_system(student_that_retries that_retries.c)
student_system(student_that_storms that_storms.c)
student_system(student_that_spins that_storms.c STUDENT_SPINS)
student_system(student_without_empty_entry raft.c STUDENT_WITHOUT_EMPTY_ENTRY)
student_system(student_that_feigns_transfers that_feigns_transfers.c)
student_system(student_with_size_limit with_size_limit.c)
student_system(student_with_witness with_witness.c)
student_system(student_without_transfers without_transfers.c)
student_system(student_with_promises with_promises.c)
student_system(student_that_keeps_leading with_promises.c STUDENT_KEEPS_LEADING)
student_system(student_that_only_transfers with_promises.c STUDENT_TAKES_ORDERS=1)
student_system(student_that_transfers_by_chance with_promises.c STUDENT_TAKES_ORDERS=0)
student_system(student_that_renames that_renames.c)
student_system(student_that_renames_too_early that_renames.c STUDENT_RENAMES_TOO_EARLY)

add_test(NAME student_system COMMAND wavetank run --swarm --system $<TARGET_FILE:student> --seeds 1..500 --jobs 1)
add_test(NAME student_without_effect COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/no_effect.sh $<TARGET_FILE:wavetank>
         $<TARGET_FILE:student_that_goes_on>)
add_test(NAME student_size_limit COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/size_limit.sh $<TARGET_FILE:wavetank>
         $<TARGET_FILE:student_with_size_limit>)
add_test(NAME student_shrunk_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/shrunk_tests.sh $<TARGET_FILE:wavetank> votes_for_anyone)
add_test(NAME student_all_shrunk_tests COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/shrunk_tests.sh $<TARGET_FILE:wavetank>)
set_tests_properties(student_all_shrunk_tests PROPERTIES LABELS slow TIMEOUT 3600)
add_test(NAME student_witness COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/witness.sh $<TARGET_FILE:wavetank>
         $<TARGET_FILE:student_with_witness>)
foreach(part retry_loop refused_request early_findings)
    add_test(NAME student_${part} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/stuck.sh ${part} $<TARGET_FILE:wavetank>
             ${PROJECT_BINARY_DIR}/systems)
endforeach()

# Seeds with which a bug of the student is found.
function(student_bug name seeds finding)
    some_seed_fails(student_${name} ${seeds} ${finding} --swarm --system $<TARGET_FILE:student_that_${name}>)
endfunction()
student_bug(ignores_disk_errors 1..200 "the term of server . fell")
student_bug(refuses_too_late 1..60 "refuses a request that is")
student_bug(keeps_leading 1..200 "service: no client is served within 6[0-9]")
add_test(NAME student_keeps_its_promise COMMAND wavetank run --swarm --system $<TARGET_FILE:student_with_promises>
         --seeds 1..100 --jobs 1)
add_test(NAME student_passes_any_raft COMMAND wavetank run any_raft --system $<TARGET_FILE:student_with_promises>
         --seeds 1..5 --jobs 1)

# Only the crash rules of a rename tell these two apart.
set(crashes run ${CMAKE_CURRENT_SOURCE_DIR}/crashes_in_elections.textproto --seeds 1..30 --jobs 1)
add_test(NAME student_renames_after_a_sync COMMAND wavetank ${crashes} --system $<TARGET_FILE:student_that_renames>)
add_test(NAME student_renames_too_early COMMAND wavetank ${crashes} --details
         --system $<TARGET_FILE:student_that_renames_too_early>)
set_tests_properties(student_renames_too_early PROPERTIES PASS_REGULAR_EXPRESSION "the term of server . fell from [0-9]+ to 0")
add_test(NAME student_story_names_the_lost_file COMMAND wavetank ${crashes}
         --system $<TARGET_FILE:student_that_renames_too_early>)
set_tests_properties(student_story_names_the_lost_file PROPERTIES PASS_REGULAR_EXPRESSION "crashes, which loses writes to")
add_test(NAME student_renames_too_early_on_a_kind_disk COMMAND wavetank ${crashes} --set disk.on_crash=LOSE_ALL
         --system $<TARGET_FILE:student_that_renames_too_early>)

add_test(NAME student_has_time_for_an_election COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/long_election_timeout.textproto
         --system $<TARGET_FILE:student> --seed 3296)
add_test(NAME student_needs_no_empty_entry COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/leader_after_last_write.textproto
         --system $<TARGET_FILE:student_without_empty_entry> --seeds 1..10 --jobs 1)
some_seed_fails(student_with_a_short_log_is_told_so 76..300 "1 behind, the log of server . ends at"
    ${CMAKE_CURRENT_SOURCE_DIR}/short_log_after_disk_errors.textproto --system $<TARGET_FILE:student_that_ignores_disk_errors>)

function(student_shows name library scenario words)
    add_test(NAME student_${name} COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/${scenario}.textproto
             --system $<TARGET_FILE:student_${library}> --seed 1 --details)
    set_tests_properties(student_${name} PROPERTIES PASS_REGULAR_EXPRESSION ${words})
endfunction()
student_shows(storm that_storms second_leads "a storm of messages.*busiest sender is server 2")
student_shows(place_of_crash that_crashes random_transfers "Aborted. in wavetank_wake")
student_shows(loss_before_a_start that_misses_a_file restart_at_once "its crash loses[^\n]*'note'.*starts from its disk")
student_shows(standstill that_spins second_leads "the time stands still.*verdict fail")
student_shows(feigned_transfer that_feigns_transfers transfer_is_done "transfer.*verdict fail")
student_shows(gets_no_random_transfer without_transfers random_transfers "does not support transfer.*1 passed.*verdict unknown")
student_shows(gets_no_transfer without_transfers transfer "line 2: the system does not support.*verdict unknown")
student_shows(no_promise that_goes_on second_leads "declare[ \n]+WT_REPLACES_USELESS_LEADERS")
student_shows(slow_transfer that_transfers_by_chance second_leads "not[ \n]+transferred.*verdict fail")
student_shows(missing_change that_only_transfers second_leads "is[ \n]+not[ \n]+removed.*verdict fail")
student_shows(outage that_keeps_leading deaf_leader "service at.*verdict fail")
student_shows(no_outage with_promises deaf_leader "verdict pass")
student_shows(slow_follower with_promises far_follower "how long the recovery takes.*verdict pass")
add_test(NAME student_misses_a_written_bound COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/far_follower.textproto
         --system $<TARGET_FILE:student> --seed 1 --set liveness.caught_up_within=20s)
set_tests_properties(student_misses_a_written_bound PROPERTIES PASS_REGULAR_EXPRESSION "not become equal")
add_test(NAME student_story_has_the_wrong_vote COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/wrong_vote.textproto
         --system $<TARGET_FILE:student_with_bug> --seed 1)
set_tests_properties(student_story_has_the_wrong_vote PROPERTIES
    PASS_REGULAR_EXPRESSION "leader completeness at.*server 1 +votes for server 2")
