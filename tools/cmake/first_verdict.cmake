# The preset `first`: a program that is built as soon as possible, for the first verdict of
# tools/quickstart. It is not optimized, and runs about fifteen times slower.
set(CMAKE_CXX_COMPILER_LAUNCHER "")  # a cache only costs time in the first build
if(NOT CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    return()
endif()

# No warnings, no checks of format strings, and no garbage collection in the compiler below 1 GB.
set(first_flags -w -pipe -DFMT_SHARED -DFMT_CONSTEVAL= --param=ggc-min-heapsize=1000000)

# A target whose flags do not fit the precompiled header reads its text instead.
set(common ${PROJECT_BINARY_DIR}/common.h)
set(headers fmt/format.h fmt/ranges.h algorithm array chrono deque filesystem functional list map memory optional
    set span sstream string unordered_map variant vector)
list(TRANSFORM headers REPLACE ".+" "#include <\\0>\n")
list(JOIN headers "" text)
file(CONFIGURE OUTPUT ${common} CONTENT "${text}")
execute_process(COMMAND ${CMAKE_CXX_COMPILER} -std=c++20 -ffp-contract=off ${first_flags} -x c++-header ${common}
                RESULT_VARIABLE has_failed ERROR_QUIET)
if(NOT has_failed)
    list(APPEND first_flags --include=${common})
endif()
add_compile_options("$<$<COMPILE_LANGUAGE:CXX>:${first_flags}>")
