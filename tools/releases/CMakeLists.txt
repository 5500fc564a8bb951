# The two promises: stored data of each release opens, and the manual of the last one still works.
file(GLOB pinned CONFIGURE_DEPENDS */release.json)
foreach(path ${pinned})
    cmake_path(GET path PARENT_PATH folder)
    cmake_path(GET folder FILENAME release)
    add_test(NAME release_${release}_data
             COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/stored-data --build ${PROJECT_BINARY_DIR} ${release})
    set_tests_properties(release_${release}_data PROPERTIES TIMEOUT 900)
endforeach()
# The manual links its examples without sanitizers. It also calls the build, which would disturb other tests.
if(NOT WAVETANK_SANITIZE)
    add_test(NAME release_manual COMMAND ${PROJECT_SOURCE_DIR}/tools/last-manual --build ${PROJECT_BINARY_DIR})
    set_tests_properties(release_manual PROPERTIES TIMEOUT 3000 RUN_SERIAL ON SKIP_RETURN_CODE 77)
endif()
add_test(NAME release_manual_can_fail COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/last_manual_test.py)
add_test(NAME release_version COMMAND sh -c [[
    test "$("$0" --version | grep -c 'with unreleased changes, commit')" = "$(grep -c '^## Unreleased' "$1")"
    ]] $<TARGET_FILE:wavetank> ${PROJECT_SOURCE_DIR}/CHANGELOG.md)
