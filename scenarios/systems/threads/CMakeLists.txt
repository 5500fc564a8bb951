# <wavetank/threads.h>, which is installed with the other headers, and a Raft with threads.
set(headers ${PROJECT_BINARY_DIR}/library/include)
configure_file(${PROJECT_SOURCE_DIR}/core/system/wavetank_threads.h ${headers}/wavetank/threads.h COPYONLY)
if(NOT wavetank_IS_TOP_LEVEL)
    return()
endif()
install(FILES raft.cc race.cc race.h DESTINATION share/doc/wavetank/scenarios/systems/threads COMPONENT manual)
if(NOT CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
    add_test(NAME threads COMMAND sh -c "echo threads are simulated only on x86-64; exit 77")
    set_tests_properties(threads PROPERTIES SKIP_RETURN_CODE 77)
    return()
endif()

# These libraries have their own heap and stacks, which sanitizers do not know.
set_directory_properties(PROPERTIES COMPILE_OPTIONS "-Wall;-Wextra;${WAVETANK_WERROR_FLAG}" LINK_OPTIONS "")
include_directories(${headers})
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(CMAKE_LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/systems)

add_library(threaded_raft_code OBJECT raft.cc)
function(threaded_raft name)
    add_library(${name} MODULE race.cc $<TARGET_OBJECTS:threaded_raft_code>)
    target_compile_definitions(${name} PRIVATE ${ARGN})
endfunction()
threaded_raft(threaded_raft)
foreach(race DoubleVote DeposedLeader LockOrder LostWakeUp StampsAndMeasures)
    threaded_raft(threaded_raft_${race} RACE=${race})
endforeach()
threaded_raft(threaded_raft_calm RACE=DoubleVote SCHEDULER=WT_NO_SWITCHES+WT_NO_HOLD_UPS)
add_library(threaded_raft_WallClockTimers MODULE raft.cc race.cc)
target_compile_definitions(threaded_raft_WallClockTimers PRIVATE TIMERS_ON_WALL_CLOCK)

add_library(threads_dependency SHARED test/dependency.c)
target_compile_definitions(threads_dependency PRIVATE _GNU_SOURCE)
target_compile_options(threads_dependency PRIVATE -O1 -fsanitize=thread $<$<C_COMPILER_ID:GNU>:-mtls-dialect=gnu2>)
add_library(threads_calls MODULE test/calls.cc)
target_compile_options(threads_calls PRIVATE -O0)
target_link_libraries(threads_calls PRIVATE threads_dependency)
add_library(threads_own_linux MODULE test/own_linux.cc)
target_compile_options(threads_own_linux PRIVATE -O0)
add_library(threads_second SHARED test/without_threads.c)
target_compile_definitions(threads_second PRIVATE SECOND_LIBRARY)
add_library(threads_without MODULE test/without_threads.c)
target_link_libraries(threads_without PRIVATE threads_second)

set(here ${CMAKE_CURRENT_SOURCE_DIR}/test)
add_test(NAME threads_raft_passes_and_repeats COMMAND wavetank run --swarm --system $<TARGET_FILE:threaded_raft>
         --seeds 1..100 --jobs 1 --check-determinism)
add_test(NAME threads_race_needs_the_scheduler COMMAND wavetank run --swarm
         --system $<TARGET_FILE:threaded_raft_calm> --seeds 1..50 --jobs 1)
# A deposed leader cuts its log while its threads keep Wavetank from seeing its new role.
add_test(NAME threads_old_role_is_not_judged COMMAND wavetank run --swarm --system $<TARGET_FILE:threaded_raft>
         --seeds 126,398,400,624 --jobs 1)
function(threads_race race words)
    add_test(NAME threads_race_${race} COMMAND ${here}/race.sh $<TARGET_FILE:wavetank>
             $<TARGET_FILE:threaded_raft_${race}> $<TARGET_FILE:threaded_raft> ${words})
endfunction()
threads_race(DoubleVote "votes for server . and then for server|term . has two leaders")
threads_race(DeposedLeader "entries have the same index and term|lacks the committed entry")
threads_race(LockOrder "deadlock of 2 threads.*.applier. waits for a mutex, held by thread")
threads_race(LostWakeUp "has applied.*.applier. waits for a condition variable in Server::run_applier")

# Only a step of the wall clock shows timers that use it. Another Raft uses both clocks rightly.
some_seed_fails(threads_timers_on_the_wall_clock 1..10 "there is no leader" ${here}/wall_clock.textproto
                --system $<TARGET_FILE:threaded_raft_WallClockTimers>)
add_test(NAME threads_wall_clock_for_stamps_passes COMMAND wavetank run ${here}/wall_clock.textproto ${here}/healthy.textproto
         --system $<TARGET_FILE:threaded_raft_StampsAndMeasures> --seeds 1..10 --jobs 1)
add_test(NAME threads_wall_clock_timers_pass_without_a_step COMMAND wavetank run crashes_in_elections
         --system $<TARGET_FILE:threaded_raft_WallClockTimers> --seeds 1..3 --jobs 1)

add_test(NAME threads_calls_of_c_and_cpp COMMAND wavetank run ${here}/calls.textproto
         --system $<TARGET_FILE:threads_calls> --seeds 1..20 --jobs 1 --check-determinism)
add_test(NAME threads_reach_the_simulated_linux COMMAND ${here}/own_linux.sh $<TARGET_FILE:wavetank>
         $<TARGET_FILE:threads_own_linux>)
add_test(NAME each_library_has_the_machine COMMAND ${here}/machine.sh $<TARGET_FILE:wavetank>)
add_test(NAME loader_isolates_libraries COMMAND ${here}/loader.sh $<TARGET_FILE:wavetank>)
add_test(NAME threads_calls_of_rust COMMAND ${here}/rust.sh $<TARGET_FILE:wavetank>)
set_tests_properties(threads_calls_of_rust PROPERTIES SKIP_RETURN_CODE 77)

# The command of wavetank prints these words.
function(threads_show name words)
    add_test(NAME threads_${name} COMMAND wavetank ${ARGN})
    set_tests_properties(threads_${name} PROPERTIES PASS_REGULAR_EXPRESSION ${words})
endfunction()
function(threads_trouble trouble words)
    threads_show(library_that_${trouble} ${words} run ${here}/healthy.textproto --seed 1 --details
                 --system $<TARGET_FILE:threads_calls> ${ARGN})
    set_tests_properties(threads_library_that_${trouble} PROPERTIES ENVIRONMENT TROUBLE=${trouble})
endfunction()
threads_trouble(waits "troubled. waits for a condition variable.*in wait_for_nobody")
threads_trouble(spins "troubled. does not stop in spin_for_ever" --timeout 1)
threads_trouble(spins_at_entry "does not stop in spin_at_entry.*, from make_trouble" --timeout 1)
threads_trouble(throws "crash: +what..: +nobody catches this")
threads_trouble(frees_twice "memory is freed twice.* in make_trouble")
threads_show(are_named_by_replay "thread . .elections.: term 1.*thread . .flusher. continues"
             replay ${here}/healthy.textproto --set duration=1s --seed 1 --narrate all
             --system $<TARGET_FILE:threaded_raft>)
threads_show(are_named_by_stories "came about.*thread [0-9]+ .(wavetank_receive|replicator)"
             run --swarm --seeds 1..200 --jobs 1 --system $<TARGET_FILE:threaded_raft_DoubleVote>)
threads_show(second_library_is_simulated "PASS"
             run --swarm --system $<TARGET_FILE:threads_without> --seeds 1..5 --check-determinism --quiet)
