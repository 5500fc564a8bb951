add_subdirectory(generate)
add_subdirectory(language)
add_subdirectory(reduce)
add_subdirectory(systems)

# Without --seeds, each file runs with the seed that its first line names.
add_test(NAME regressions COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/library/regressions --jobs 1)
