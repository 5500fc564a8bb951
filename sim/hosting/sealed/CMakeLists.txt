set(sources other_processors.cc)
if(CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
    set(sources descriptor_table.cc guest_process.cc indirect_calls.cc interface_calls.cc output_lines.cc
        path_calls.cc process.cc process_calls.cc process_files.cc processor.cc program_image.cc
        sealed_process.cc setting_calls.cc)
endif()
wavetank_layer(NAME sim/hosting/sealed
    SOURCES library_folders.cc machine_settings.cc process_table.cc real_files.cc ${sources}
    DEPS core/base core/process sim/hosting/linux
    LIBS fmt::fmt)
if(NOT CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
    return()
endif()

# The guest has no C library, so it gets none of the build's flags, such as those for sanitizers.
set(guest ${CMAKE_CURRENT_SOURCE_DIR}/guest)
set(bare ${CMAKE_CXX_COMPILER} -std=c++23 -O2 -I${PROJECT_SOURCE_DIR}
    -Wall -Wextra -Wshadow -Wconversion -Wno-missing-field-initializers ${WAVETANK_WERROR_FLAG}
    -nostdlib -mgeneral-regs-only -fno-builtin -fno-exceptions -fno-rtti -fno-stack-protector -fcf-protection=none
    -fno-strict-aliasing -fno-asynchronous-unwind-tables -fvisibility=hidden -U_FORTIFY_SOURCE -s -Wl,--build-id=none)
set(parts children host_calls host_link local_calls memory signals spinning start threads timers
    transfers)
list(TRANSFORM parts REPLACE ".+" "${guest}/\\0.cc")
file(GLOB headers ${guest}/*.h)
add_custom_command(OUTPUT guest_program.cc
    COMMAND ${bare} -fPIC -shared -Wl,-T,${guest}/vdso.lds,--hash-style=sysv,-soname,linux-vdso.so.1
            ${guest}/vdso.cc -o vdso.so
    COMMAND ${bare} -fpie -static -Wl,-Ttext-segment=0x680000000000,--no-relax,-z,noexecstack ${parts} -o guest
    COMMAND ${CMAKE_COMMAND} -DFROM=guest -DTO=guest_program.cc -P ${CMAKE_CURRENT_SOURCE_DIR}/embed.cmake
    DEPENDS ${parts} ${headers} ${guest}/vdso.cc ${guest}/vdso.lds channel.h slot_shape.h embed.cmake
            ../linux/call_table.h
    VERBATIM)
target_sources(wavetank_sim_hosting_sealed PRIVATE guest_program.cc)
set_source_files_properties(guest_program.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

if(TARGET sim_hosting_sealed_test)
    add_custom_command(OUTPUT probe
        COMMAND ${CMAKE_C_COMPILER} -O1 -Wall -Wextra ${WAVETANK_WERROR_FLAG} -pthread
                ${CMAKE_CURRENT_SOURCE_DIR}/test/probe.c ${CMAKE_CURRENT_SOURCE_DIR}/test/probe_like_linux.c -o probe
        DEPENDS test/probe.c test/probe_like_linux.c VERBATIM)
    target_sources(sim_hosting_sealed_test PRIVATE probe)
    target_compile_definitions(sim_hosting_sealed_test PRIVATE WAVETANK_PROBE="${CMAKE_CURRENT_BINARY_DIR}/probe")

    add_executable(sim_run_sealed test/run_sealed.cc)
    target_link_libraries(sim_run_sealed PRIVATE wavetank_sim_hosting_sealed)
    target_compile_definitions(sim_run_sealed PRIVATE WAVETANK_PROBE="${CMAKE_CURRENT_BINARY_DIR}/probe")
    add_test(NAME sealed_python_suite
             COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/python_suite.py $<TARGET_FILE:sim_run_sealed>)
    set_tests_properties(sealed_python_suite PROPERTIES LABELS slow TIMEOUT 1800 SKIP_RETURN_CODE 77)

    # Nothing builds this. It gives tools/lint the flags for files that no other target lists.
    add_library(sim_sealed_unlisted OBJECT EXCLUDE_FROM_ALL ${parts} guest/vdso.cc other_processors.cc test/probe.c
        test/probe_like_linux.c)
    target_link_libraries(sim_sealed_unlisted PRIVATE wavetank_options)
endif()
