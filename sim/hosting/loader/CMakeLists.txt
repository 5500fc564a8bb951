wavetank_layer(NAME sim/hosting/loader
    SOURCES adapter_call.cc c_library_guard.cc cycle_counter_trap.cc dependencies.cc elf_file.cc kept_copies.cc
            library_copy.cc relocations.cc shared_code.cc system_call_trap.cc
    DEPS core/base core/process
    LIBS fmt::fmt ${CMAKE_DL_LIBS})
