# A small Raft with its own sockets and files, and a planted bug for each fault of the simulated Linux.
if(NOT wavetank_IS_TOP_LEVEL)
    return()
endif()
add_library(machine_raft MODULE raft.c)
set_target_properties(machine_raft PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/systems)
target_include_directories(machine_raft PRIVATE ${PROJECT_BINARY_DIR}/library/include)
target_compile_options(machine_raft PRIVATE -Wall -Wextra ${WAVETANK_WERROR_FLAG})

set(system --system $<TARGET_FILE:machine_raft>)
add_test(NAME machine.Swarm COMMAND wavetank run --swarm ${system} --jobs 1 --seeds 1..40)

# The bug has this finding in the scenario `harsh`, and passes `mild`, which lacks only that fault. Without the bug,
# `harsh` passes.
function(machine_bug bug harsh mild finding)
    set(here ${CMAKE_CURRENT_SOURCE_DIR})
    set(run wavetank run ${system} --jobs 1 --seeds 1..10)
    some_seed_fails(machine.${bug}.IsCaught 1..50 ${finding} ${here}/${harsh}.textproto ${system})
    add_test(NAME machine.${bug}.NeedsItsFault COMMAND ${run} ${here}/${mild}.textproto)
    add_test(NAME machine.${bug}.CorrectHabitPasses COMMAND ${run} ${here}/${harsh}.textproto)
    set_tests_properties(machine.${bug}.IsCaught machine.${bug}.NeedsItsFault PROPERTIES ENVIRONMENT MACHINE_BUG=${bug})
endfunction()
machine_bug(trusts_what_it_finds kill_then_power_cut power_cuts "^(election safety|leader completeness|log matching)")
machine_bug(allows_sigpipe follower_is_killed follower_loses_power "SIGPIPE")
machine_bug(has_no_keepalive follower_loses_power follower_is_killed "^liveness")
machine_bug(ignores_short_sends small_buffers large_buffers "wrong checksum")
machine_bug(syncs_the_first_page power_cuts follower_is_killed "^(election safety|log matching)")
machine_bug(ignores_short_writes full_disks failed_syncs "leader completeness")
machine_bug(ignores_failed_syncs failed_syncs full_disks "leader completeness")
