# The ways in which users get Wavetank, each tried in a temporary folder.
set(here ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME install_prefix COMMAND ${here}/installed prefix ${PROJECT_BINARY_DIR})
add_test(NAME install_programs COMMAND ${here}/installed programs ${PROJECT_BINARY_DIR})
add_test(NAME install_package COMMAND ${here}/installed package ${PROJECT_BINARY_DIR})
add_test(NAME install_fetch_content COMMAND ${here}/fetch_content)
add_test(NAME build_setup COMMAND ${here}/build_setup)

# A user's project must be built with the library's compiler and sanitizers.
set(environment CXX=${CMAKE_CXX_COMPILER})
if(WAVETANK_SANITIZE)
    list(APPEND environment LDFLAGS=-fsanitize=${WAVETANK_SANITIZE})
endif()
set_tests_properties(install_prefix install_package build_setup PROPERTIES
    TIMEOUT 600 ENVIRONMENT "${environment}")
set_tests_properties(install_package PROPERTIES LABELS slow)
set_tests_properties(install_fetch_content PROPERTIES LABELS slow TIMEOUT 3600)
