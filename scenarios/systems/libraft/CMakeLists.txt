# Debian: libraft-dev.
find_path(LIBRAFT_INCLUDE_DIR raft.h)
find_library(LIBRAFT_LIBRARY raft)
if(NOT wavetank_IS_TOP_LEVEL OR NOT LIBRAFT_INCLUDE_DIR OR NOT LIBRAFT_LIBRARY)
    return()
endif()
function(libraft_adapter target name)
    add_library(${target} MODULE adapter.cc)
    set_target_properties(${target} PROPERTIES OUTPUT_NAME ${name} CXX_STANDARD 20
        LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/systems)
    target_include_directories(${target} PRIVATE ../kits ${PROJECT_BINARY_DIR}/library/include ${LIBRAFT_INCLUDE_DIR})
    target_link_libraries(${target} PRIVATE ${LIBRAFT_LIBRARY})
endfunction()
libraft_adapter(libraft_system raft_adapter)
# Does not show its log. So a run goes on when a commit breaks a rule, until it does harm.
libraft_adapter(libraft_without_log_system raft_adapter_without_log)
target_compile_definitions(libraft_without_log_system PRIVATE LIBRAFT_HIDES_ITS_LOG)
# Draws libraft's settings, uses all of its interface, and makes Wavetank's two promises.
libraft_adapter(libraft_thorough_system raft_adapter_thorough)
target_compile_definitions(libraft_thorough_system PRIVATE LIBRAFT_THOROUGH)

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
# This was a mistake of the simulator.
add_test(NAME libraft_waiting_server_starts_again COMMAND wavetank run
         ${CMAKE_CURRENT_SOURCE_DIR}/waiting_server_restarts.textproto --seed 21005
         --system $<TARGET_FILE:libraft_without_log_system>)
