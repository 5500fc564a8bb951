if(NOT wavetank_IS_TOP_LEVEL)
    return()
endif()
# For --system: systems/example_server.textproto.
set(server ${PROJECT_BINARY_DIR}/systems/example_server)
add_custom_command(OUTPUT ${server} COMMAND cc -O2 -Wall -Wextra -o ${server} ${CMAKE_CURRENT_SOURCE_DIR}/server.c
    DEPENDS server.c COMMENT "Building example_server" VERBATIM)
add_custom_target(example_server ALL DEPENDS ${server})
file(GENERATE OUTPUT ${server}.textproto CONTENT
     "story: \"The example.\" executable { command: \"'${server}' {id} {peers} {dir} {heartbeat_ms} {election_ms}\" read: \"${server}\" }\n")

foreach(part example bugs losses values saved mistakes starts features patterns project
        requirements silence waits known)
    add_test(NAME executable_${part}
             COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/executable_test.sh ${part} $<TARGET_FILE:wavetank>)
endforeach()
foreach(part rounds times entries steps)
    add_test(NAME executable_depth_${part}
             COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/depth_test.sh ${part} $<TARGET_FILE:wavetank>)
endforeach()
foreach(part verdicts workloads faults steps assertions)
    add_test(NAME executable_commands_${part}
             COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/commands_test.sh ${part} $<TARGET_FILE:wavetank>)
endforeach()
foreach(part swarm conditions saved)
    add_test(NAME executable_habits_${part}
             COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/habits_test.py $<TARGET_FILE:wavetank> ${part})
endforeach()
foreach(part limits hidden clocks dates repeats crashes)
    add_test(NAME executable_world_${part}
             COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/world_test.sh ${part} $<TARGET_FILE:wavetank>)
endforeach()
add_test(NAME packaged_etcd COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/../servers/etcd/test.sh $<TARGET_FILE:wavetank>)
set_tests_properties(packaged_etcd PROPERTIES SKIP_RETURN_CODE 77)
add_test(NAME packaged_log_rule COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/../servers/test/log_rule_test.py)
