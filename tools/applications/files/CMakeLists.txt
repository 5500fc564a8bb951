add_subdirectory(chunks)
wavetank_layer(NAME tools/applications/files
    SOURCES catalogue.cc local_file.cc source.cc target.cc
    DEPS core/base core/application tools/applications/files/chunks
    LIBS fmt::fmt
    TEST_DEPS core/tcp core/tcp/client core/tls tools/cluster reports)

wavetank_application(files)
target_sources(files PRIVATE backup.cc commands.cc get.cc put.cc serve.cc)
target_link_libraries(files PRIVATE wavetank_tools_applications_files)

# The tests with real servers run the program.
add_dependencies(tools_applications_files_test files wavetank_server)
target_compile_definitions(tools_applications_files_test PRIVATE WAVETANK_STUB="$<TARGET_FILE:files>"
                           WAVETANK_SERVER="$<TARGET_FILE:wavetank_server>")
