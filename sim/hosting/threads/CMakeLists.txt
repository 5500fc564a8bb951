wavetank_layer(NAME sim/hosting/threads
    SOURCES atomic_calls.cc c_library_state.cc interpreter_files.cc linux_calls.cc lock_calls.cc process_calls.cc
            scheduler.cc server_memory.cc signal_calls.cc thread_calls.cc thread_words.cc threaded_server.cc
    DEPS core/base core/fiber core/system sim/hosting/linux sim/hosting/loader
    LIBS fmt::fmt)
