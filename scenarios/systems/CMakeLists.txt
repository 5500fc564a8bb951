# Raft implementations that are not ours, each as a shared library for `wavetank run --system`.
# One build of Go at a time: two would both compile the packages that they have in common.
set_property(GLOBAL APPEND PROPERTY JOB_POOLS go=1)
# Within these seeds, `wavetank run` with the further arguments has a finding that matches the pattern.
function(some_seed_fails name seeds pattern)
    add_test(NAME ${name} COMMAND ${PROJECT_SOURCE_DIR}/scenarios/systems/test/some_seed_fails.py
             ${seeds} ${pattern} $<TARGET_FILE:wavetank> ${ARGN})
endfunction()

add_subdirectory(kits)
add_subdirectory(student)
add_subdirectory(habits)
add_subdirectory(threads)
add_subdirectory(machine)
add_subdirectory(libraft)
add_subdirectory(own_server)
add_subdirectory(go)
add_subdirectory(etcd)
add_subdirectory(etcd_server)
add_subdirectory(hashicorp)
add_subdirectory(mit_labs)
add_subdirectory(maelstrom)
add_subdirectory(pysyncobj)
add_subdirectory(executables)

if(NOT wavetank_IS_TOP_LEVEL)
    return()
endif()
# stacks.sh builds these adapters itself.
function(test_stack name package)
    if(go_packages AND EXISTS ${go_packages}/${package})
        add_test(NAME stack_${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/stacks.sh ${name} $<TARGET_FILE:wavetank> 1000)
    else()
        add_test(NAME stack_${name} COMMAND sh -c "echo Go 1.19 or ${package} is not installed; exit 77")
    endif()
    set_tests_properties(stack_${name} PROPERTIES
        LABELS slow TIMEOUT 7200 SKIP_RETURN_CODE 77 ENVIRONMENT WAVETANK_GO=${GO_PROGRAM})
endfunction()
test_stack(etcd go.etcd.io/etcd/etcdserver)
test_stack(bolt github.com/hashicorp/raft-boltdb)

add_library(single_store MODULE test/single_store.c)
target_include_directories(single_store PRIVATE ${PROJECT_SOURCE_DIR})
