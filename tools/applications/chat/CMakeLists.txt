wavetank_layer(NAME tools/applications/chat
    SOURCES chat.cc exchange.cc links.cc
    DEPS core/application core/base core/client core/process
    LIBS fmt::fmt
    TEST_DEPS tools/cluster reports)
wavetank_application(chat)
target_sources(chat PRIVATE blocking_client.cc commands.cc fetch.cc link.cc measure.cc peers_file.cc pull.cc
               screen.cc serve.cc talk.cc)
target_link_libraries(chat PRIVATE wavetank_tools_applications_chat)

# The tests with real servers run the program.
add_dependencies(tools_applications_chat_test chat)
target_compile_definitions(tools_applications_chat_test PRIVATE WAVETANK_STUB="$<TARGET_FILE:chat>")
