wavetank_layer(NAME tools/applications/chat
    SOURCES chat.cc
    DEPS core/application
    TEST_DEPS tools/throughput reports)
wavetank_application(chat)
target_sources(chat PRIVATE commands.cc measure.cc pull.cc talk.cc)
target_link_libraries(chat PRIVATE wavetank_tools_applications_chat)

# The tests with real servers run the program.
add_dependencies(tools_applications_chat_test chat)
target_compile_definitions(tools_applications_chat_test PRIVATE WAVETANK_STUB="$<TARGET_FILE:chat>")
