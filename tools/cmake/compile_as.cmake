# wavetank_compile_as(TARGET KIND): how much the C++ files of a target are optimized, and which
# precompiled header they use. Most of the compile time goes into headers and their templates.
#
#   hot     works at every event or request
#   normal
#   warm    is called often, but has under a fiftieth of a profile
#   cold    nobody notices its speed
#   test    a test; the code under test is optimized, the test itself is not
#
# A target that uses sockets gets a header that also has Asio. A header that the compiler cannot use
# gives a warning, which is an error in CI.
include(CheckLinkerFlag)

set(standard_headers algorithm array chrono deque filesystem functional list map memory mutex optional set span
    sstream string thread unordered_map variant vector fmt/format.h fmt/ranges.h)
list(TRANSFORM standard_headers REPLACE ".+" "<\\0>")
set(test_headers <gmock/gmock.h> <gtest/gtest.h>)
set(asio_header ${PROJECT_SOURCE_DIR}/core/tcp/sockets/asio.h)

# clang++ compiles a test in about half the time of g++. CMake has one compiler for a project, so ccache
# swaps it. The code under test stays with g++. Only this pair of versions is known to link together.
if(PROJECT_IS_TOP_LEVEL AND CCACHE AND NOT WAVETANK_SANITIZE AND NOT CMAKE_CXX_FLAGS AND NOT WAVETANK_PROFILE
   AND CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION MATCHES "^16\\.")
    find_program(WAVETANK_TEST_COMPILER clang++-22 DOC "Compiles the tests; OFF leaves them to g++")
    set(test_compiler ${WAVETANK_TEST_COMPILER})
endif()
# Further arguments go before the compiler's command.
function(wavetank_use_test_compiler target)
    if(test_compiler)
        set_property(TARGET ${target} PROPERTY CXX_COMPILER_LAUNCHER
            ${ARGN} env CCACHE_COMPILER=${test_compiler} ${CMAKE_CXX_COMPILER_LAUNCHER})
        target_compile_options(${target} PRIVATE
            ${WAVETANK_USE_GCC_LIBRARY} -Qunused-arguments -fdebug-default-version=4 -fpch-instantiate-templates
            "SHELL:-Xclang -fno-pch-timestamp")
    endif()
endfunction()

function(wavetank_precompiled name optimization)
    set(empty ${PROJECT_BINARY_DIR}/precompiled/${name}.cc)
    file(CONFIGURE OUTPUT ${empty} CONTENT "")
    add_library(wavetank_precompiled_${name} OBJECT EXCLUDE_FROM_ALL ${empty})
    target_link_libraries(wavetank_precompiled_${name} PRIVATE wavetank_options)
    target_compile_options(wavetank_precompiled_${name} PRIVATE ${optimization})
    target_precompile_headers(wavetank_precompiled_${name} PRIVATE ${standard_headers} ${ARGN})
endfunction()

set(WAVETANK_OPTIMIZE_normal "")
# Sanitized code is slow to optimize, so the preset clang-asan optimizes only the hot layers.
set(WAVETANK_OPTIMIZE_hot "${WAVETANK_OPTIMIZE_HOT_SANITIZED}")
set(WAVETANK_OPTIMIZE_cold "$<$<CONFIG:Release>:${WAVETANK_OPTIMIZE_COLD}>")
set(WAVETANK_OPTIMIZE_warm "")
set(WAVETANK_OPTIMIZE_test -O0)
if(NOT WAVETANK_SANITIZE AND NOT WAVETANK_PROFILE)
    set(WAVETANK_OPTIMIZE_warm "$<$<CONFIG:Release>:-O1;$<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>>")
endif()
if(NOT WAVETANK_SANITIZE)
    set(WAVETANK_OPTIMIZE_hot "$<$<CONFIG:Release>:${WAVETANK_OPTIMIZE_HOT}>")
endif()

if(WAVETANK_PRECOMPILE)
    # g++ takes the limits of inlining from the precompiled header, so hot code has its own.
    wavetank_precompiled(hot "${WAVETANK_OPTIMIZE_hot}")
    wavetank_precompiled(warm "${WAVETANK_OPTIMIZE_warm}")
    foreach(kind normal cold)
        wavetank_precompiled(${kind} "${WAVETANK_OPTIMIZE_${kind}}")
        wavetank_precompiled(${kind}_asio "${WAVETANK_OPTIMIZE_${kind}}" ${asio_header})
    endforeach()
    if(PROJECT_IS_TOP_LEVEL)
        wavetank_precompiled(test -O0 ${test_headers})
        wavetank_precompiled(test_asio -O0 ${test_headers} ${asio_header})
        foreach(header wavetank_precompiled_test wavetank_precompiled_test_asio)
            target_link_libraries(${header} PRIVATE GTest::gmock)
            wavetank_use_test_compiler(${header} ${CMAKE_CURRENT_LIST_DIR}/without_old_output)
        endforeach()
    endif()
endif()

# Linking the many test programs takes a fifth of their time with the usual linker.
if(PROJECT_IS_TOP_LEVEL AND NOT WAVETANK_PROFILE)
    check_linker_flag(CXX -fuse-ld=mold WAVETANK_HAS_MOLD)
endif()

function(wavetank_compile_as target kind)
    cmake_parse_arguments(ARG "ASIO" "" "" ${ARGN})
    target_compile_options(${target} PRIVATE "${WAVETANK_OPTIMIZE_${kind}}")
    if(kind STREQUAL test)
        wavetank_use_test_compiler(${target})
    endif()
    if(WAVETANK_HAS_MOLD)
        target_link_options(${target} PRIVATE -fuse-ld=mold)
    endif()
    if(WAVETANK_PRECOMPILE)
        set(header ${kind})
        if(ARG_ASIO)
            string(APPEND header _asio)
        endif()
        target_precompile_headers(${target} REUSE_FROM wavetank_precompiled_${header})
    endif()
endfunction()
