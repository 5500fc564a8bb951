# Debian 12 has an older libstdc++ than the programs need. So, unless GCC is the system's own, its
# two libraries are installed with the programs, which find them wherever the installation is moved.

# wavetank_install_programs(FOLDER TARGET...)
function(wavetank_install_programs folder)
    install(TARGETS ${ARGN} RUNTIME DESTINATION ${folder})
    if(WAVETANK_GCC_IS_SYSTEMS)
        return()
    endif()
    file(RELATIVE_PATH libraries /${folder} /lib/wavetank)
    # Otherwise CMake pads the search path of the built program with empty entries, which mean ".".
    set_target_properties(${ARGN} PROPERTIES INSTALL_RPATH "$ORIGIN/${libraries}" BUILD_WITH_INSTALL_RPATH ON)
    foreach(name ${ARGN})
        # The compiler may have added a folder of the machine that has built the program.
        install(CODE "file(RPATH_SET FILE \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${folder}/${name}\"
            NEW_RPATH [[$ORIGIN/${libraries}]])")
    endforeach()
endfunction()

if(NOT WAVETANK_GCC_IS_SYSTEMS)
    set(copies ${PROJECT_BINARY_DIR}/installed/gcc)
    file(MAKE_DIRECTORY ${copies})
    foreach(name libstdc++.so.6 libgcc_s.so.1)
        wavetank_gcc_file(library ${name})
        execute_process(COMMAND ${CMAKE_STRIP} --strip-unneeded -o ${copies}/${name} ${library}
            COMMAND_ERROR_IS_FATAL ANY)
        install(FILES ${copies}/${name} DESTINATION lib/wavetank)
    endforeach()
endif()
