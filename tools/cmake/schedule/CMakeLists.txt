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

wavetank_tests_below(${PROJECT_SOURCE_DIR} tests)
file(WRITE ${CMAKE_CURRENT_BINARY_DIR}/tests.cmake
    "set(tests ${tests} \${released_tests})\nset(sanitizers ${WAVETANK_SANITIZE})\n")
set_property(DIRECTORY PROPERTY TEST_INCLUDE_FILES
    ${CMAKE_CURRENT_BINARY_DIR}/tests.cmake ${CMAKE_CURRENT_SOURCE_DIR}/needs.cmake)
