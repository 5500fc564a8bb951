# The promises of each pinned release are tests.
file(GLOB pinned CONFIGURE_DEPENDS */release.json)
set(check ${CMAKE_CURRENT_SOURCE_DIR}/check --build ${PROJECT_BINARY_DIR})
foreach(path ${pinned})
    cmake_path(GET path PARENT_PATH folder)
    cmake_path(GET folder FILENAME release)
    foreach(kind data scenarios plans interface)
        add_test(NAME release_${release}_${kind} COMMAND ${check} --release ${release} --kind ${kind})
        set_tests_properties(release_${release}_${kind} PROPERTIES TIMEOUT 900)
    endforeach()
endforeach()
# Not every release has a library.
add_test(NAME release_programs COMMAND ${check} --kind programs)
set_tests_properties(release_programs PROPERTIES TIMEOUT 900)
