wavetank_layer(NAME core/wire
    SOURCES body.cc client_codec.cc frame.cc frame_reader.cc handshake.cc quick_codec.cc
        raft_decode.cc raft_encode.cc
    DEPS core/base core/env core/raft
    LIBS fmt::fmt PkgConfig::ISAL
    PROTOS client.proto raft.proto)
if(WAVETANK_FUZZ)
    add_subdirectory(fuzz)
endif()
