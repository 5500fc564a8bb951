# This folder is added last, so that ctest knows all tests when it reads needs.cmake.
function(wavetank_tests_below folder result)
    get_property(tests DIRECTORY ${folder} PROPERTY TESTS)
    get_property(targets DIRECTORY ${folder} PROPERTY BUILDSYSTEM_TARGETS)
    list(FILTER targets INCLUDE REGEX "_test$")
    list(TRANSFORM targets REPLACE ".+" "\${\\0_TESTS}")  # GoogleTest's names, which only ctest knows
    list(APPEND tests ${targets})
    get_property(folders DIRECTORY ${folder} PROPERTY SUBDIRECTORIES)
    foreach(inner ${folders})
        wavetank_tests_below(${inner} more)
        list(APPEND tests ${more})
    endforeach()
    set(${result} ${tests} PARENT_SCOPE)
endfunction()

# Adds the targets of `all` to the target short_tests, except for those that only long tests need.
function(wavetank_build_for_short_tests folder)
    get_property(targets DIRECTORY ${folder} PROPERTY BUILDSYSTEM_TARGETS)
    list(JOIN targets_of_long_tests "|" pattern)
    list(FILTER targets EXCLUDE REGEX "^(${pattern})$")
    foreach(target ${targets})
        get_target_property(is_excluded ${target} EXCLUDE_FROM_ALL)
        if(NOT is_excluded)
            add_dependencies(short_tests ${target})
        endif()
    endforeach()
    get_property(folders DIRECTORY ${folder} PROPERTY SUBDIRECTORIES)
    list(REMOVE_ITEM folders ${PROJECT_SOURCE_DIR}/bench)
    foreach(inner ${folders})
        wavetank_build_for_short_tests(${inner})
    endforeach()
endfunction()

include(long.cmake)
add_custom_target(short_tests)
wavetank_build_for_short_tests(${PROJECT_SOURCE_DIR})

wavetank_tests_below(${PROJECT_SOURCE_DIR} tests)
include(short_forms.cmake)
file(WRITE ${CMAKE_CURRENT_BINARY_DIR}/tests.cmake
    "set(tests ${tests})\nset(sanitizers ${WAVETANK_SANITIZE})\n")
set_property(DIRECTORY PROPERTY TEST_INCLUDE_FILES
    ${CMAKE_CURRENT_BINARY_DIR}/tests.cmake ${CMAKE_CURRENT_SOURCE_DIR}/long.cmake ${CMAKE_CURRENT_SOURCE_DIR}/needs.cmake)
