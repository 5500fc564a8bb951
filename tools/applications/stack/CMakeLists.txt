wavetank_layer(NAME tools/applications/stack
    DEPS core/application
    TEST_DEPS core/http sim/storage)
wavetank_application(stack)
add_test(NAME stack_client COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/client_test.py $<TARGET_FILE:stack>)
set_tests_properties(stack_client PROPERTIES TIMEOUT 300)
