wavetank_layer(NAME tools/applications/files/chunks
    SOURCES chunk.cc chunk_guard.cc chunk_list.cc chunk_service.cc chunk_store.cc remote_chunks.cc transfer.cc
    DEPS core/application core/base core/client core/process core/tcp core/tcp/client core/tls
    LIBS Boost::headers OpenSSL::Crypto fmt::fmt)
