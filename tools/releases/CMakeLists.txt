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
endforeach()
# Not every release has a library, and interface and behaviour are observed once for all.
foreach(kind programs interface simulator servers shop)
    add_test(NAME release_${kind} COMMAND ${check} --kind ${kind})
    set_tests_properties(release_${kind} PROPERTIES TIMEOUT 900)
endforeach()

# The cases compile these files themselves. The linter needs a command for them.
add_library(release_case_sources OBJECT EXCLUDE_FROM_ALL test/shop/shop.cc test/slow_sync.c)
target_link_libraries(release_case_sources PRIVATE Wavetank::application)
