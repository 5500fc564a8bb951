# Measures other systems under the same load. Only this folder needs their packages
# (bench/compare/packages). Without them wavetank_compare is not built, and a message says so.
pkg_check_modules(NGHTTP2 QUIET IMPORTED_TARGET libnghttp2)
pkg_check_modules(LIBRAFT QUIET IMPORTED_TARGET raft)
pkg_check_modules(LIBUV QUIET IMPORTED_TARGET libuv)
if(NOT (NGHTTP2_FOUND AND LIBRAFT_FOUND AND LIBUV_FOUND))
    message(STATUS "bench/compare is left out: libnghttp2-dev, libraft-dev or libuv1-dev is missing")
    return()
endif()

protobuf_generate_cpp(etcd_sources etcd_headers etcd.proto)
add_library(wavetank_etcd_proto STATIC ${etcd_sources})
target_include_directories(wavetank_etcd_proto SYSTEM PUBLIC ${CMAKE_CURRENT_BINARY_DIR} ${Protobuf_INCLUDE_DIRS})
target_link_libraries(wavetank_etcd_proto PUBLIC protobuf::libprotobuf)

add_executable(wavetank_compare etcd_system.cc grpc_channel.cc libraft_system.cc main.cc
    pipelined_wavetank.cc server_processes.cc socket.cc)
target_link_libraries(wavetank_compare PRIVATE wavetank_tools_throughput wavetank_tools_wavetank
    wavetank_etcd_proto PkgConfig::NGHTTP2)
set_target_properties(wavetank_compare PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})

add_executable(wavetank_libraft_server libraft_server.cc)
target_link_libraries(wavetank_libraft_server PRIVATE wavetank_core_config wavetank_core_server
    wavetank_core_applications_key_value wavetank_block_cache PkgConfig::LIBRAFT PkgConfig::LIBUV)
add_executable(wavetank_skeleton_server skeleton_server.cc)
target_link_libraries(wavetank_skeleton_server PRIVATE wavetank_core_base)
set_target_properties(wavetank_libraft_server wavetank_skeleton_server PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
foreach(target wavetank_compare wavetank_libraft_server wavetank_skeleton_server)
    wavetank_compile_as(${target} normal)
endforeach()
# The programs that it starts.
add_dependencies(wavetank_compare wavetank wavetank_libraft_server wavetank_skeleton_server)
add_test(NAME libraft_snapshots COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/libraft_snapshots_test.py
    $<TARGET_FILE:wavetank_libraft_server>)
set_tests_properties(libraft_snapshots PROPERTIES TIMEOUT 120)

# etcd is a program and not a library, so the rest can be built without it.
find_program(ETCD etcd)
if(ETCD)
    add_test(NAME compare_smoke COMMAND ${CMAKE_COMMAND}
        -DPROGRAM=$<TARGET_FILE:wavetank_compare> -DPLAN=${CMAKE_CURRENT_SOURCE_DIR}/smoke.textproto
        -DFOLDER=${CMAKE_CURRENT_BINARY_DIR}/smoke -P ${CMAKE_CURRENT_SOURCE_DIR}/smoke.cmake)
    set_tests_properties(compare_smoke PROPERTIES TIMEOUT 120)
endif()
