if(NOT wavetank_IS_TOP_LEVEL)
    return()
endif()
set(adapter ${CMAKE_CURRENT_BINARY_DIR}/adapter.o)
add_custom_command(OUTPUT ${adapter} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/build.sh --adapter ${adapter}
    DEPENDS build.sh adapter.cc clients.h complaints.h message_words.h settings.h storm.h trial.h node_time.h
            ${PROJECT_SOURCE_DIR}/core/system/wavetank_system.h
    COMMENT "Building the adapter for Maelstrom nodes" VERBATIM)
add_custom_target(maelstrom_adapter DEPENDS ${adapter})
set(maelstrom_sources maelstrom_adapter ${adapter} node_time.c node_time.h node_threads.c node_threads.h)
set(with_adapter ${CMAKE_COMMAND} -E env WAVETANK_MAELSTROM_ADAPTER=${adapter})
# A program as systems/NAME.so. A relative path begins in this folder.
function(maelstrom_system name program)
    cmake_path(ABSOLUTE_PATH program)
    set(library ${PROJECT_BINARY_DIR}/systems/${name}.so)
    set(build ${CMAKE_CURRENT_SOURCE_DIR}/build.sh)
    add_custom_command(OUTPUT ${library}
        COMMAND ${with_adapter} ${build} ${library} ${program} ${ARGN}
        DEPENDS ${build} ${maelstrom_sources}
        COMMENT "Building ${name}.so" VERBATIM)
    add_custom_target(${name}_system ALL DEPENDS ${library})
endfunction()
maelstrom_system(maelstrom_raft raft.py)
maelstrom_system(maelstrom_dirty_reads raft.py --dirty-reads)
maelstrom_system(maelstrom_wrong_type test/wrong.py)

add_test(NAME maelstrom_raft COMMAND wavetank run --swarm --system ${PROJECT_BINARY_DIR}/systems/maelstrom_raft.so
         --seeds 1..5 --jobs 1 --check-determinism)
add_test(NAME maelstrom_dirty_reads COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/partitions.textproto
         --system ${PROJECT_BINARY_DIR}/systems/maelstrom_dirty_reads.so --seeds 1..5 --stop-on-failure --jobs 1)
set_tests_properties(maelstrom_dirty_reads PROPERTIES PASS_REGULAR_EXPRESSION "linearizability at ")

add_test(NAME maelstrom_environment COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/environment.sh $<TARGET_FILE:wavetank> run --swarm
         --system ${PROJECT_BINARY_DIR}/systems/maelstrom_raft.so --seed 1)
add_test(NAME maelstrom_random_sources COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/random_sources.sh
         ${PROJECT_BINARY_DIR}/systems/maelstrom_raft.so.node_time)
add_test(NAME maelstrom_wrong_read COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/wrong_read.sh $<TARGET_FILE:wavetank> run
         ${CMAKE_CURRENT_SOURCE_DIR}/partitions.textproto --details
         --system ${PROJECT_BINARY_DIR}/systems/maelstrom_dirty_reads.so --seed 1)
add_test(NAME maelstrom_messages_in_words COMMAND wavetank replay ${CMAKE_CURRENT_SOURCE_DIR}/partitions.textproto
         --system ${PROJECT_BINARY_DIR}/systems/maelstrom_raft.so --seed 1 --narrate all)
set_tests_properties(maelstrom_messages_in_words PROPERTIES PASS_REGULAR_EXPRESSION "sends to .: [a-z_]+{[^}]*term:1"
                     FAIL_REGULAR_EXPRESSION "a message of [0-9]+ bytes")
add_test(NAME maelstrom_wrong_type COMMAND wavetank run --swarm
         --system ${PROJECT_BINARY_DIR}/systems/maelstrom_wrong_type.so --seed 1)
set_tests_properties(maelstrom_wrong_type PROPERTIES PASS_REGULAR_EXPRESSION "writes what is no message.*in_reply_to")

# Correct nodes that rely on what Maelstrom does. All cases share one library, which finds its node in PATH.
set(library ${PROJECT_BINARY_DIR}/systems/maelstrom_from_path.so)
add_custom_command(OUTPUT ${library}
    COMMAND ${with_adapter} ${CMAKE_CURRENT_SOURCE_DIR}/build.sh ${library} env node_under_test
    DEPENDS build.sh ${maelstrom_sources} ${PROJECT_SOURCE_DIR}/core/system/wavetank_system.h
    COMMENT "Building maelstrom_from_path.so" VERBATIM)
add_custom_target(maelstrom_from_path_system ALL DEPENDS ${library})
function(maelstrom_case case scenario)
    add_test(NAME maelstrom_${case} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/with_case.sh ${case}
             $<TARGET_FILE:wavetank> run ${CMAKE_CURRENT_SOURCE_DIR}/test/${scenario}.textproto
             --system ${library} --seed 1)
endfunction()
foreach(case null_for_missing_key own_message_ids names_from_n0 names_from_n1 slow_init)
    maelstrom_case(${case} several_clients)
endforeach()
foreach(case error_13 error_20 error_21 error_22 error_30)
    maelstrom_case(${case} one_client)
endforeach()
maelstrom_case(steady_clock odd_clocks)

# Nodes whose output is not understood are told why.
function(maelstrom_mistake case message)
    maelstrom_case(${case} several_clients)
    set_tests_properties(maelstrom_${case} PROPERTIES PASS_REGULAR_EXPRESSION "${message}")
endfunction()
maelstrom_mistake(no_in_reply_to "has no[ \n]+in_reply_to")
maelstrom_mistake(other_in_reply_to "has not[ \n]+sent that")
maelstrom_mistake(no_ok "must[ \n]+be[ \n]+(read|write|cas)_ok")
maelstrom_mistake(no_newline "no[ \n]+newline")
maelstrom_mistake(spins "node[ \n]+n.[ \n]+runs[ \n]+without")
maelstrom_mistake(storms "a storm of messages.*request_vote")
maelstrom_mistake(no_flush "flush")
maelstrom_mistake(log_on_stdout "standard[ \n]+error")

# Nodes with threads.
function(maelstrom_repeats name)
    add_test(NAME ${name} COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/partitions.textproto
             --system ${PROJECT_BINARY_DIR}/systems/${name}.so --seeds 1..2 --jobs 1 --check-determinism)
endfunction()
find_program(RUBY_PROGRAM ruby)
if(RUBY_PROGRAM)
    maelstrom_system(maelstrom_ruby test/with_threads.rb)
    maelstrom_repeats(maelstrom_ruby)
endif()
find_program(NODE_PROGRAM node)
if(NODE_PROGRAM)
    maelstrom_system(maelstrom_node ${NODE_PROGRAM} ${CMAKE_CURRENT_SOURCE_DIR}/test/random_delays.cjs)
    add_test(NAME maelstrom_node COMMAND wavetank run ${CMAKE_CURRENT_SOURCE_DIR}/test/one_client.textproto
             --system ${PROJECT_BINARY_DIR}/systems/maelstrom_node.so --seed 1 --check-determinism)
endif()
find_program(JAVA_COMPILER javac)
if(JAVA_COMPILER)
    set(library ${PROJECT_BINARY_DIR}/systems/maelstrom_java.so)
    add_custom_command(OUTPUT ${library}
        COMMAND ${JAVA_COMPILER} -d ${library}.classes ${CMAKE_CURRENT_SOURCE_DIR}/test/WithThreads.java
        COMMAND ${with_adapter} WAVETANK_FIRST_NODE=n1
                ${CMAKE_CURRENT_SOURCE_DIR}/build.sh ${library} java -cp ${library}.classes WithThreads
        DEPENDS test/WithThreads.java build.sh ${maelstrom_sources} ${PROJECT_SOURCE_DIR}/core/system/wavetank_system.h
        COMMENT "Building maelstrom_java.so" VERBATIM)
    add_custom_target(maelstrom_java_system ALL DEPENDS ${library})
    maelstrom_repeats(maelstrom_java)
endif()

if(go_packages)
    set(library ${PROJECT_BINARY_DIR}/systems/maelstrom_go.so)
    file(GLOB_RECURSE overlay CONFIGURE_DEPENDS ../go/overlay/*)
    add_custom_command(OUTPUT ${library}
        COMMAND ${with_adapter} WAVETANK_GO=${GO_PROGRAM}
                ${CMAKE_CURRENT_SOURCE_DIR}/build_go.sh ${library} ${CMAKE_CURRENT_SOURCE_DIR}/example
        DEPENDS build_go.sh build.sh ${maelstrom_sources} example/main.go ${overlay} ../go/prepare.sh
                ${PROJECT_SOURCE_DIR}/core/system/wavetank_system.h
        COMMENT "Building maelstrom_go.so with Go" JOB_POOL go VERBATIM)
    add_custom_target(maelstrom_go_system ALL DEPENDS ${library})
    add_test(NAME maelstrom_go COMMAND wavetank run --swarm --system ${library} --seeds 1..5 --jobs 1
             --check-determinism)
endif()
