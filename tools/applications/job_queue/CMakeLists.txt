wavetank_layer(NAME tools/applications/job_queue
    SOURCES job_queue.cc metrics.cc
    DEPS core/application tools/applications/job_queue/beanstalk
    LIBS fmt::fmt
    TEST_DEPS core/applications/key_value core/tcp sim/storage)
add_subdirectory(beanstalk)

wavetank_application(job_queue)
target_sources(job_queue PRIVATE measure.cc)
target_link_libraries(job_queue PRIVATE wavetank_tools_applications_job_queue)

# A client that was written for beanstalkd, and a cluster of real processes.
add_test(NAME job_queue_beanstalk
         COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/beaneater $<TARGET_FILE:job_queue>)
set_tests_properties(job_queue_beanstalk PROPERTIES TIMEOUT 300 SKIP_RETURN_CODE 77)

foreach(name front_end side_by_side)
    add_test(NAME job_queue_${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/${name}_test.py)
    set_tests_properties(job_queue_${name} PROPERTIES
        ENVIRONMENT JOB_QUEUE=$<TARGET_FILE:job_queue> TIMEOUT 300 SKIP_RETURN_CODE 77)
endforeach()
