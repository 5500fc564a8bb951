add_subdirectory(election)
add_subdirectory(key_value)
