# Language, warnings, sanitizers and the external libraries that layers may use.
include(compiler)
set(CMAKE_C_STANDARD 23)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # there are none, and a scan defeats ccache
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
if(NOT CMAKE_BUILD_TYPE)
    set(CMAKE_BUILD_TYPE Release)
endif()
# Vectorized copies of small structs are slower than plain ones. Assertions (CHECK) are on in every
# build. Even the line tables of -g1 cost a fifth of the compile time; profiles and stack traces have the
# names of functions without them.
set(WAVETANK_OPTIMIZE "-O2 -fno-tree-vectorize" CACHE STRING "Flags of the Release build type")
set(CMAKE_CXX_FLAGS_RELEASE "${WAVETANK_OPTIMIZE}")
# For code whose speed nobody notices: half the compile time. With it, g++ gives false warnings
# about optional members.
set(WAVETANK_OPTIMIZE_COLD -Og $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>
    CACHE STRING "Further flags of the Release build type for cold layers")

# For the code that runs at every event. It has many small functions, and g++ inlines few of them.
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    set(WAVETANK_OPTIMIZE_HOT --param=max-inline-insns-auto=80 --param=max-inline-insns-single=300
        --param=inline-unit-growth=100 --param=early-inlining-insns=20)
endif()

set(WAVETANK_SANITIZE "" CACHE STRING "Comma-separated sanitizers: address,undefined or thread")

# Each new compiler has new warnings, so they are errors only in our own CI. The environment variable
# is not cached: it counts for one configuration only.
option(WAVETANK_WERROR "Warnings are errors; also on while the environment has WAVETANK_WERROR=1" OFF)
set(WAVETANK_WERROR_FLAG)
if(WAVETANK_WERROR OR (PROJECT_IS_TOP_LEVEL AND "$ENV{WAVETANK_WERROR}" STREQUAL "1"))
    set(WAVETANK_WERROR_FLAG -Werror)
endif()

option(WAVETANK_FUZZ "Build the libFuzzer programs (needs clang++)" OFF)

# The files of a layer are compiled as one, because most of the compile time is spent on headers.
option(WAVETANK_UNITY "Compile the files of a layer together" ON)

option(WAVETANK_PRECOMPILE "Use precompiled headers (compile_as.cmake)" ON)

# The first setting lets ccache work with precompiled headers. With the second, it does not preprocess
# each file once more.
find_program(CCACHE ccache)
if(CCACHE)
    set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_SLOPPINESS=pch_defines,time_macros CCACHE_DEPEND=1 ${CCACHE})
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    # The compiler collects no garbage below 1 GB. No file needs much more than that.
    add_compile_options("$<$<COMPILE_LANGUAGE:CXX>:-pipe;--param=ggc-min-heapsize=1000000>")
else()
    add_compile_options("$<$<COMPILE_LANGUAGE:CXX>:SHELL:-Xclang -fno-pch-timestamp>")  # for ccache
endif()

find_package(Threads REQUIRED)
find_package(Boost 1.74 CONFIG REQUIRED COMPONENTS context program_options)
# Protobuf 22 and later need Abseil, which only Protobuf's own CMake package declares. Most
# distributions have an older Protobuf without that package; CMake's module finds it.
set(protobuf_MODULE_COMPATIBLE ON)  # for protobuf_generate_cpp
set(WAVETANK_PROTOBUF_MODE CONFIG)
set(Protobuf_FOUND OFF)
if(NOT TARGET protobuf::libprotobuf)  # the package fails if an outer project has used the module
    find_package(Protobuf CONFIG QUIET)
endif()
if(NOT Protobuf_FOUND)
    set(WAVETANK_PROTOBUF_MODE MODULE)
    find_package(Protobuf MODULE REQUIRED)
endif()
find_package(fmt REQUIRED)
find_package(pugixml REQUIRED)
find_package(SQLite3 REQUIRED)
find_package(OpenSSL 3.0 REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(XXHASH REQUIRED IMPORTED_TARGET libxxhash)
pkg_check_modules(ISAL REQUIRED IMPORTED_TARGET libisal)
if(PROJECT_IS_TOP_LEVEL)
    find_package(GTest REQUIRED)
    find_package(benchmark REQUIRED)
endif()

add_library(wavetank_options INTERFACE)
target_include_directories(wavetank_options INTERFACE ${PROJECT_SOURCE_DIR})
target_compile_options(wavetank_options INTERFACE
    -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wnon-virtual-dtor
    -Wold-style-cast -Woverloaded-virtual -Wimplicit-fallthrough ${WAVETANK_WERROR_FLAG}
    -Wno-missing-field-initializers  # designated initializers omit fields that have a default
    $<$<CXX_COMPILER_ID:Clang>:-Wno-deprecated-declarations>  # it reports those in Boost's templates
    -ffp-contract=off)
# All targets have the same macros, because a precompiled header is only used if they are equal.
# The parts of Asio that are no templates are compiled once, in core/tcp/sockets/asio.cc.
target_link_libraries(wavetank_options INTERFACE Boost::headers fmt::fmt)
target_compile_definitions(wavetank_options INTERFACE BOOST_ASIO_SEPARATE_COMPILATION)
# --merge tells programs apart by their build id, which only some compilers add by themselves.
target_link_options(wavetank_options INTERFACE LINKER:--build-id)
if(WAVETANK_SANITIZE)
    target_compile_options(wavetank_options INTERFACE -fno-omit-frame-pointer)  # for their stack traces
    # g++ gives false warnings about uninitialized variants and std::functions in instrumented
    # code.
    target_compile_options(wavetank_options INTERFACE
        $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
    add_compile_options(-fsanitize=${WAVETANK_SANITIZE} -fno-sanitize-recover=all)
    add_link_options(-fsanitize=${WAVETANK_SANITIZE})
    # The sanitizers do not detect reading an empty optional, or an index beyond the end of a vector
    # but within its capacity. The library's own checks do.
    add_compile_definitions(_GLIBCXX_ASSERTIONS)
    if(WAVETANK_SANITIZE MATCHES thread)
        # ThreadSanitizer does not support fences. Asio only uses them together with mutexes, which
        # it supports.
        add_compile_definitions(BOOST_ASIO_DISABLE_FENCED_BLOCK)
    endif()
endif()
if(WAVETANK_FUZZ)
    if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
        message(FATAL_ERROR "WAVETANK_FUZZ needs clang++: use the preset fuzz")
    endif()
    add_compile_options(-fsanitize=fuzzer-no-link)
    add_link_options(-fsanitize=fuzzer-no-link)
endif()
