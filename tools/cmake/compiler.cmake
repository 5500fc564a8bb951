# Wavetank needs GCC 16. clang++ 22 can also compile it, with the standard library of that GCC.
set(least_GNU 16)
set(least_Clang 22)
if(CMAKE_CXX_COMPILER_VERSION VERSION_LESS "${least_${CMAKE_CXX_COMPILER_ID}}")
    message(FATAL_ERROR "Wavetank needs g++ ${least_GNU} or clang++ ${least_Clang}, but ${CMAKE_CXX_COMPILER} has "
        "the version ${CMAKE_CXX_COMPILER_VERSION}. docs/install.md tells how to get a newer compiler.")
endif()

# Sets `variable` to the path of a file of GCC.
function(wavetank_gcc_file variable name)
    set(gxx g++)
    if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
        set(gxx ${CMAKE_CXX_COMPILER})
    endif()
    execute_process(COMMAND ${gxx} -print-file-name=${name} OUTPUT_VARIABLE path
        OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
    set(${variable} ${path} PARENT_SCOPE)
endfunction()

wavetank_gcc_file(libgcc libgcc.a)
cmake_path(GET libgcc PARENT_PATH gcc_folder)
string(REGEX MATCH "^/usr/lib" WAVETANK_GCC_IS_SYSTEMS ${gcc_folder})
# By itself, clang looks only for the system's GCC.
set(WAVETANK_USE_GCC_LIBRARY --gcc-install-dir=${gcc_folder})
if(CMAKE_CXX_COMPILER_ID STREQUAL Clang)
    add_compile_options(${WAVETANK_USE_GCC_LIBRARY})
    add_link_options(${WAVETANK_USE_GCC_LIBRARY} LINKER:-rpath,${gcc_folder})
endif()
