wavetank_layer(NAME core/base
    SOURCES bytes_hash.cc check.cc demangle.cc hash.cc output_file.cc payload.cc sometimes.cc
            streams/inert_output.cc text.cc time.cc units.cc
    DEPS
    LIBS fmt::fmt PkgConfig::XXHASH)
