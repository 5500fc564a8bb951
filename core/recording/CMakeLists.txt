wavetank_layer(NAME core/recording
    SOURCES crash_guard.cc format.cc item_writer.cc recorded_replica.cc recording_file.cc recording_reader.cc
            recording_tail.cc turn_digest.cc
    DEPS core/base core/env core/process core/server core/wire
    LIBS fmt::fmt)
if(WAVETANK_FUZZ)
    add_subdirectory(fuzz)
endif()
