# Optimization with a profile, and at link time. tools/tuned builds twice in one folder: first with
# WAVETANK_PROFILE=collect, and after a training with WAVETANK_PROFILE=use.
set(WAVETANK_PROFILE "" CACHE STRING "collect, use, or empty for neither; needs g++")
if(NOT WAVETANK_PROFILE MATCHES "^(collect|use|)$")
    message(FATAL_ERROR "WAVETANK_PROFILE must be collect, use or empty, not ${WAVETANK_PROFILE}")
endif()
if(WAVETANK_PROFILE AND NOT CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    message(FATAL_ERROR "WAVETANK_PROFILE needs g++")
endif()

# The layers that work at every event of a run, or at every request of a real server.
set(WAVETANK_PROFILED_LAYERS "^(core/(base|client|fiber|quorum|raft|server|storage|tcp(/client)?|wire|applications/key_value)|sim/(check(/(shadow|safety|conformance|clients|linearizability|liveness))?|disk|fault|kernel|network|observe|record|run|storage|timeline|workload|world))$")

function(wavetank_profile layer target)
    if(NOT layer MATCHES ${WAVETANK_PROFILED_LAYERS})
        return()
    endif()
    if(WAVETANK_PROFILE)
        target_compile_definitions(${target} PRIVATE WAVETANK_PROFILED)  # core/base/inlining.h
        set_target_properties(${target} PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)  # made with other flags
    endif()
    if(WAVETANK_PROFILE STREQUAL collect)
        target_compile_options(${target} PRIVATE -fprofile-generate)
    elseif(WAVETANK_PROFILE STREQUAL use)
        # The objects also have machine code, for the installed library. Code that the training has
        # not reached is optimized as without a profile. The build without a profile is the one that
        # has to be free of warnings.
        target_compile_options(${target} PRIVATE -fprofile-use -fprofile-correction
            -fprofile-partial-training -flto -ffat-lto-objects -w)
    endif()
endfunction()

if(WAVETANK_PROFILE STREQUAL collect)
    add_link_options(-fprofile-generate)
elseif(WAVETANK_PROFILE STREQUAL use)
    add_link_options(-flto=auto -w)
endif()
