# The kit is installed also where Go is missing. Its package finds the header in its own folder.
if(wavetank_IS_TOP_LEVEL)
    set(installed share/wavetank/systems/go)
    install(DIRECTORY globals newer older overlay src DESTINATION ${installed} COMPONENT library)
    install(FILES prepare.sh DESTINATION ${installed} COMPONENT library)
    install(FILES ${PROJECT_SOURCE_DIR}/core/system/wavetank_system.h DESTINATION ${installed}/src/wavetank
            COMPONENT library)
    install(PROGRAMS build.sh DESTINATION ${installed} COMPONENT library)
    file(CREATE_LINK ../${installed}/build.sh ${CMAKE_CURRENT_BINARY_DIR}/wavetank_build_go SYMBOLIC)
    install(FILES ${CMAKE_CURRENT_BINARY_DIR}/wavetank_build_go DESTINATION bin COMPONENT library)
endif()

# go_system(NAME FOLDER [OPTIONS...]) builds the Go program in FOLDER as systems/NAME.so. OPTIONS are
# passed to `go build`. The variable go_packages is where Debian's Go libraries are; it is empty if Go is
# missing, or not 1.19, for which the seeds of the tests were chosen. `tools/toolchain go` tests the other versions.
set(go_packages "" PARENT_SCOPE)
find_program(GO_PROGRAM go HINTS /usr/lib/go-1.19/bin)
if(NOT wavetank_IS_TOP_LEVEL OR NOT GO_PROGRAM)
    return()
endif()
execute_process(COMMAND ${GO_PROGRAM} version OUTPUT_VARIABLE version ERROR_QUIET)
if(NOT version MATCHES "go1\\.19.* linux/amd64")
    return()
endif()
set(go_packages /usr/share/gocode/src PARENT_SCOPE)

function(go_system name folder)
    file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${folder}/*.go
        ${PROJECT_SOURCE_DIR}/scenarios/systems/go/*.go ${PROJECT_SOURCE_DIR}/scenarios/systems/go/*.c
        ${PROJECT_SOURCE_DIR}/scenarios/systems/go/overlay/*.in ${PROJECT_SOURCE_DIR}/scenarios/systems/go/prepare.sh)
    set(library ${PROJECT_BINARY_DIR}/systems/${name}.so)
    set(build ${PROJECT_SOURCE_DIR}/scenarios/systems/go/build.sh)
    add_custom_command(OUTPUT ${library}
        COMMAND ${CMAKE_COMMAND} -E env WAVETANK_GO=${GO_PROGRAM} ${build} ${folder} ${library} ${ARGN}
        DEPENDS ${sources} ${build} ${PROJECT_SOURCE_DIR}/core/system/wavetank_system.h
        COMMENT "Building ${name}.so with Go" JOB_POOL go VERBATIM)
    add_custom_target(${name}_system ALL DEPENDS ${library})
endfunction()

go_system(go_hangs ${CMAKE_CURRENT_SOURCE_DIR}/test)
add_test(NAME go_shows_what_goroutines_wait_for
         COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/../template/election.textproto --seed 1
         --system ${PROJECT_BINARY_DIR}/systems/go_hangs.so --timeout 5 --details)
set_tests_properties(go_shows_what_goroutines_wait_for PROPERTIES
    PASS_REGULAR_EXPRESSION "\\[semacquire\\].*server\\)\\.await")

go_system(go_journal ${CMAKE_CURRENT_SOURCE_DIR}/journal_test)
add_test(NAME go_journal_keeps_what_was_saved
         COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/journal_test/faults.textproto --seeds 1..20 --jobs 1
         --system ${PROJECT_BINARY_DIR}/systems/go_journal.so)

go_system(go_races ${CMAKE_CURRENT_SOURCE_DIR}/races_test)
add_test(NAME go_holds_up_goroutines COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/races_test/run.sh $<TARGET_FILE:wavetank>
         ${PROJECT_BINARY_DIR}/systems/go_races.so)

go_system(go_syncs ${CMAKE_CURRENT_SOURCE_DIR}/syncs_test)
add_test(NAME go_judges_whole_states COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/syncs_test/run.sh $<TARGET_FILE:wavetank>
         ${PROJECT_BINARY_DIR}/systems/go_syncs.so)

go_system(go_store ${CMAKE_CURRENT_SOURCE_DIR}/store_test)
foreach(name gets_only_its_operations gets_all_operations)
    add_test(NAME go_store_${name} COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/store_test/alone.textproto --seed 1
             --system ${PROJECT_BINARY_DIR}/systems/go_store.so)
endforeach()
set_tests_properties(go_store_gets_all_operations PROPERTIES
    ENVIRONMENT UNDECLARED=yes PASS_REGULAR_EXPRESSION "an unknown operation")

add_test(NAME go_installed_kit_repeats
         COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/installed_test.sh $<TARGET_FILE:wavetank> ${CMAKE_CURRENT_BINARY_DIR})
set_tests_properties(go_installed_kit_repeats PROPERTIES ENVIRONMENT WAVETANK_GO=${GO_PROGRAM})

add_test(NAME go_types_keep_their_sizes COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/sizes_test/run.sh)
add_test(NAME go_tells_habits_from_bugs COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/verdicts_test/run.sh $<TARGET_FILE:wavetank>)
set_tests_properties(go_types_keep_their_sizes go_tells_habits_from_bugs PROPERTIES ENVIRONMENT WAVETANK_GO=${GO_PROGRAM})

add_test(NAME go_sockets_example
         COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/machine_test/example.sh $<TARGET_FILE:wavetank> 8)
add_test(NAME go_sockets_example_many_seeds
         COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/machine_test/example.sh $<TARGET_FILE:wavetank> 1000)
set_tests_properties(go_sockets_example go_sockets_example_many_seeds PROPERTIES ENVIRONMENT WAVETANK_GO=${GO_PROGRAM})
set_tests_properties(go_sockets_example_many_seeds PROPERTIES LABELS slow TIMEOUT 3600)

# Debian: golang-golang-x-net-dev.
if(EXISTS /usr/share/gocode/src/golang.org/x/net/nettest)
    go_system(go_machine ${CMAKE_CURRENT_SOURCE_DIR}/machine_test)
    add_test(NAME go_sockets_and_files COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/machine_test/run.sh $<TARGET_FILE:wavetank>
             ${PROJECT_BINARY_DIR}/systems/go_machine.so)
endif()
