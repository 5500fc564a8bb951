# Programs on top of the library.
add_subdirectory(chat)
add_subdirectory(election)
add_subdirectory(files)
add_subdirectory(job_queue)
add_subdirectory(stack)
if(WAVETANK_FUZZ)
    add_subdirectory(fuzz)
endif()
