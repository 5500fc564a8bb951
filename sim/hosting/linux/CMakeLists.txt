wavetank_layer(NAME sim/hosting/linux
    SOURCES any_socket.cc epoll.cc event_files.cc file_locks.cc file_system.cc mappings.cc open_file.cc
            regular_file.cc sim_linux.cc socket.cc tcp.cc tcp_segment.cc unix_socket.cc unsynced_names.cc
            datagrams/datagram_socket.cc datagrams/name_server.cc datagrams/netlink_socket.cc datagrams/udp.cc
            datagrams/unix_datagram_socket.cc
            calls/clock_calls.cc calls/descriptor_calls.cc calls/kernel_aio.cc calls/machine_files.cc
            calls/path_calls.cc calls/path_walk.cc calls/process_queries.cc calls/socket_calls.cc
            calls/waiting_calls.cc
    DEPS core/base sim/disk
    LIBS fmt::fmt
    TEST_DEPS core/process)

# The names of all system calls, for the message about one that is not simulated.
execute_process(COMMAND ${CMAKE_CXX_COMPILER} -E -dM -include sys/syscall.h -x c++ /dev/null OUTPUT_VARIABLE macros)
string(REGEX MATCHALL "define __NR_[a-z0-9_]+ [0-9]+" names "${macros}")
list(TRANSFORM names REPLACE "define __NR_([a-z0-9_]+) ([0-9]+)" "{\\2, \"\\1\"},\n")
string(JOIN "" names ${names})
file(CONFIGURE OUTPUT system_call_names.inc CONTENT "${names}")
target_include_directories(wavetank_sim_hosting_linux PRIVATE ${CMAKE_CURRENT_BINARY_DIR})

add_test(NAME real_linux_sweep
    COMMAND sim_hosting_linux_test --gtest_also_run_disabled_tests --gtest_filter=RealLinux.DISABLED_*)
set_tests_properties(real_linux_sweep PROPERTIES LABELS slow TIMEOUT 900)
