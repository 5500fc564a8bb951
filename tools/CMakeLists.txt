add_subdirectory(relay)
add_subdirectory(releases)
add_subdirectory(wavetank)
include(${CMAKE_CURRENT_SOURCE_DIR}/tidy_tests.cmake)
add_test(NAME slurm COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/slurm/test $<TARGET_FILE:wavetank>)
set_tests_properties(slurm PROPERTIES LABELS slow TIMEOUT 600 SKIP_RETURN_CODE 77)
add_test(NAME slurm_verdicts COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/slurm/verdicts_test $<TARGET_FILE:wavetank>)
# Another project can have Wavetank as a part. Only configures, because building takes minutes.
add_test(NAME subdirectory COMMAND ${CMAKE_COMMAND}
    -S ${CMAKE_CURRENT_SOURCE_DIR}/examples/subdirectory -B ${PROJECT_BINARY_DIR}/subdirectory)
if(PROJECT_IS_TOP_LEVEL)
    add_subdirectory(applications)
    add_subdirectory(cmake/test)
endif()
