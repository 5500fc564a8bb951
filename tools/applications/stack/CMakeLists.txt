wavetank_layer(NAME tools/applications/stack
    DEPS core/application
    TEST_DEPS core/http sim/storage)
wavetank_application(stack)
