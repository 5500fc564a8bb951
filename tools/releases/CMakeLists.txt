# The promises of each pinned release are tests.
file(GLOB pinned CONFIGURE_DEPENDS */release.json)
set(check ${CMAKE_CURRENT_SOURCE_DIR}/check --build ${PROJECT_BINARY_DIR})
foreach(path ${pinned})
    cmake_path(GET path PARENT_PATH folder)
    cmake_path(GET folder FILENAME release)
    foreach(kind data scenarios plans)
        add_test(NAME release_${release}_${kind} COMMAND ${check} --release ${release} --kind ${kind})
        set_tests_properties(release_${release}_${kind} PROPERTIES TIMEOUT 900)
    endforeach()
    if(NOT release STREQUAL 82b04be)  # it could not run the programs of users
        add_test(NAME release_${release}_examples COMMAND ${check} --release ${release} --kind examples)
        set_tests_properties(release_${release}_examples PROPERTIES TIMEOUT 900
                             SKIP_REGULAR_EXPRESSION "NOT RUN: git lacks")
    endif()
endforeach()
# Not every release has a library, and interface and behaviour are observed once for all.
foreach(kind programs interface texts simulator servers shop)
    add_test(NAME release_${kind} COMMAND ${check} --kind ${kind})
    set_tests_properties(release_${kind} PROPERTIES TIMEOUT 900)
endforeach()
add_test(NAME release_version COMMAND sh -c [[
    test "$("$0" --version | grep -c 'with unreleased changes, commit')" = "$(grep -c '^## Unreleased' "$1")"
    ]] $<TARGET_FILE:wavetank> ${PROJECT_SOURCE_DIR}/CHANGELOG.md)

# The newest release's own tests, as released.NAME. The build finds those that differ from today's.
option(WAVETANK_RELEASED_TESTS "Also run the tests of the newest release; needs its commit in git" OFF)
if(WAVETANK_RELEASED_TESTS)
    add_custom_target(released_tests ALL COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/own-tests --build ${PROJECT_BINARY_DIR}
                      COMMENT "Taking the tests of the newest release from git" JOB_POOL go VERBATIM)
    set(tests ${PROJECT_BINARY_DIR}/released/tests.cmake)
    if(NOT EXISTS ${tests})
        file(WRITE ${tests} "add_test(released_tests_NOT_BUILT released_tests_NOT_BUILT)\n")
    endif()
    set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${tests})
endif()
add_test(NAME release_checks_can_fail COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test/checks_test.py)

# The cases compile these files themselves. The linter needs a command for them.
add_library(release_case_sources OBJECT EXCLUDE_FROM_ALL test/shop/shop.cc test/slow_sync.c)
target_link_libraries(release_case_sources PRIVATE Wavetank::application)
