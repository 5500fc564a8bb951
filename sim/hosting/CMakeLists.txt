add_subdirectory(linux)
add_subdirectory(sealed)
add_subdirectory(loader)
add_subdirectory(threads)
add_subdirectory(library)
add_subdirectory(exec)

# The headers of this folder are all that the rest of the source may include (tools/tidy).
wavetank_layer(NAME sim/hosting
    SOURCES crash_place.cc host_process.cc hosted_system.cc trial.cc
    DEPS core/base core/system sim/hosting/exec sim/hosting/library sim/hosting/linux sim/hosting/loader
         sim/hosting/sealed sim/world
    LIBS fmt::fmt ${CMAKE_DL_LIBS})
