# A correct Raft whose habits are drawn from the seed. Each of these tests must pass.
if(NOT wavetank_IS_TOP_LEVEL)
    return()
endif()
include_directories(${PROJECT_BINARY_DIR}/library/include)
add_compile_options(-Wall -Wextra ${WAVETANK_WERROR_FLAG})
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(CMAKE_LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/systems)

add_library(habits_code OBJECT raft.cc storage.cc election.cc replication.cc requests.cc)
set_target_properties(habits_code PROPERTIES UNITY_BUILD ON)

function(habits_library name forced)
    add_library(${name} MODULE habits.cc $<TARGET_OBJECTS:habits_code>)
    target_compile_definitions(${name} PRIVATE FORCED_HABITS="${forced}")
    set(run wavetank run --system $<TARGET_FILE:${name}> --jobs 1)
    add_test(NAME ${name}.Swarm COMMAND ${run} --swarm --seeds 1..60)
    add_test(NAME ${name}.AnyRaft COMMAND ${run} any_raft --seeds 1..2)
    add_test(NAME ${name}.SwarmWithManySeeds COMMAND ${run} --swarm --seeds 61..360)
    add_test(NAME ${name}.AnyRaftWithManySeeds COMMAND ${run} any_raft --seeds 3..12)
endfunction()
habits_library(habits "")
habits_library(habits_without_promises "no_promises no_demotion")

# A former wrong FAIL, with the habits that met it.
function(habits_case name forced)
    add_test(NAME habits.${name} COMMAND wavetank run --system $<TARGET_FILE:habits> --jobs 1 ${ARGN})
    set_tests_properties(habits.${name} PROPERTIES ENVIRONMENT "HABITS=${forced}")
endfunction()
set(here ${CMAKE_CURRENT_SOURCE_DIR})
set(any_raft ${PROJECT_SOURCE_DIR}/scenarios/library/any_raft)
habits_case(JointWithOldVoters "only async_disk shows_old" ${here}/joint_removal.textproto --seeds 1..6)
habits_case(JointWithUnion "only async_disk joint" ${here}/joint_removal.textproto --seeds 1..6)
habits_case(StoredLog "only async_disk delayed_sync shows_stored_log" ${any_raft}/leader_removes_itself.textproto
    --seeds 1..6)
habits_case(NoDemotion "only no_demotion" --swarm --seeds 1..10)
habits_case(BusyDeposedLeader "only no_check_quorum limits_uncommitted" diverged_leader_returns --seeds 1..10)

# Progress is owed only after random faults, so no step of a file that has them may wait for it.
add_test(NAME habits.AnyRaftWaitsForNothingUnderRandomFaults WORKING_DIRECTORY ${any_raft}
    COMMAND sh -c "files=$(grep -l '^nemesis' *.textproto) && ! grep 'when {' $files")
