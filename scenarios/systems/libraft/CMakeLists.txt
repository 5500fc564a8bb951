# Debian: libraft-dev.
find_path(LIBRAFT_INCLUDE_DIR raft.h)
find_library(LIBRAFT_LIBRARY raft)
if(NOT wavetank_IS_TOP_LEVEL OR NOT LIBRAFT_INCLUDE_DIR OR NOT LIBRAFT_LIBRARY)
    return()
endif()
function(libraft_adapter target name source)
    add_library(${target} MODULE ${source})
    set_target_properties(${target} PROPERTIES OUTPUT_NAME ${name} CXX_STANDARD 20
        LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/systems)
    target_include_directories(${target} PRIVATE ../kits ${PROJECT_BINARY_DIR}/library/include ${LIBRAFT_INCLUDE_DIR})
    target_link_libraries(${target} PRIVATE ${LIBRAFT_LIBRARY})
endfunction()
libraft_adapter(libraft_system raft_adapter adapter.cc)
# Does not show its log. So a run goes on when a commit breaks a rule, until it does harm.
libraft_adapter(libraft_without_log_system raft_adapter_without_log adapter.cc)
target_compile_definitions(libraft_without_log_system PRIVATE LIBRAFT_HIDES_ITS_LOG)
# Draws libraft's settings, uses all of its interface, and makes Wavetank's two promises.
libraft_adapter(libraft_thorough_system raft_adapter_thorough thorough.cc)
# With libraft's own transport and storage.
find_library(LIBUV_LIBRARY uv)
if(LIBUV_LIBRARY AND CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
    libraft_adapter(libraft_uv_system raft_adapter_uv with_libuv.cc)
    target_link_libraries(libraft_uv_system PRIVATE ${LIBUV_LIBRARY})
    add_test(NAME libraft_runs_on_libuv COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/power_cuts.textproto
             --system $<TARGET_FILE:libraft_uv_system> --seeds 1..3 --jobs 1 --check-determinism)
    add_test(NAME stack_libraft COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test_uv.sh $<TARGET_FILE:wavetank>
             ${PROJECT_BINARY_DIR}/library/include 1000)
    set_tests_properties(stack_libraft PROPERTIES LABELS slow TIMEOUT 7200)
endif()

# Version 0.15 has the bugs that docs/bugs-found.md describes.
function(libraft_bug name scenario finding target)
    add_test(NAME libraft_${name} COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/${scenario}.textproto
             --system $<TARGET_FILE:${target}> --seeds 1..50 --jobs 1 --details)
    set_tests_properties(libraft_${name} PROPERTIES PASS_REGULAR_EXPRESSION ${finding})
endfunction()
libraft_bug(counts_entries_that_were_not_compared pauses "commits an entry that no majority has" libraft_system)
libraft_bug(counts_copies_of_old_entries rough "commits an entry of an earlier term" libraft_system)
libraft_bug(applies_different_entries several_pauses "have different entries at index" libraft_without_log_system)
libraft_bug(forgets_its_members members "Segmentation fault|AddressSanitizer: SEGV" libraft_without_log_system)
libraft_bug(removes_entries_twice failing_disks "killed by signal 11|AddressSanitizer: SEGV" libraft_system)
libraft_bug(has_two_leaders two_leaders "has two leaders" libraft_system)
libraft_bug(loses_a_follower lost_follower "killed by signal|AddressSanitizer" libraft_system)
libraft_bug(has_no_leader_after_a_removal removed_voter "no leader 14s after" libraft_system)
libraft_bug(votes_twice second_vote "votes for server . and then for server" libraft_system)
libraft_bug(changes_members_too_early early_change "lacks the committed entry" libraft_system)
libraft_bug(misses_a_change early_campaign "expected voters to be at least 4" libraft_system)
libraft_bug(keeps_a_replaced_change members_at_start "waited 5s for commit" libraft_system)
libraft_bug(refuses_changes_after_a_snapshot members_in_snapshot "expected voters to be at most 2" libraft_system)
libraft_bug(deadlocks_in_pre_votes pre_vote_term "waited 10s for a leader" libraft_system)
libraft_bug(skips_pre_votes rising_term "expected term since the mark" libraft_system)
libraft_bug(deposes_leaders_after_a_transfer lasting_disruption "expected a leader all the time" libraft_system)
libraft_bug(transfers_too_early early_transfer "waited 200ms for" libraft_system)
libraft_bug(crashes_in_a_failed_campaign failed_campaign "killed by signal|AddressSanitizer" libraft_system)
libraft_bug(waits_for_a_hung_leader hung_leader "waited 5s for commit" libraft_system)
libraft_bug(counts_a_hung_follower hung_follower "waited 10s for server 3" libraft_system)
libraft_bug(learner_does_not_vote no_vote "no leader 5s after" libraft_thorough_system)
libraft_bug(demoted_leader_counts_itself own_contact "waited 5s for server 2" libraft_thorough_system)
libraft_bug(replies_to_server_0 unknown_leader "sends a message to server 0" libraft_thorough_system)
# This was a mistake of the simulator.
add_test(NAME libraft_waiting_server_starts_again COMMAND wavetank run
         ${CMAKE_CURRENT_SOURCE_DIR}/waiting_server_restarts.textproto --seed 21005
         --system $<TARGET_FILE:libraft_without_log_system>)
