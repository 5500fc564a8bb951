wavetank_layer(NAME core/text
    SOURCES characters.cc quoting.cc text_file.cc
    DEPS core/base
    LIBS fmt::fmt PkgConfig::ISAL)
if(WAVETANK_FUZZ)
    add_subdirectory(fuzz)
endif()
