if(NOT wavetank_IS_TOP_LEVEL)
    return()
endif()
set(here ${CMAKE_CURRENT_SOURCE_DIR})
set(raft ${PROJECT_BINARY_DIR}/systems/maelstrom_raft.so)
add_custom_command(OUTPUT ${raft} COMMAND ${here}/build.sh ${raft} ${here}/raft.py DEPENDS build.sh VERBATIM)
add_custom_target(maelstrom_raft_system ALL DEPENDS ${raft})

# Runs `wavetank` in this folder with the further arguments, and the node that this command starts.
function(maelstrom_test name command)
    add_test(NAME maelstrom_${name} COMMAND wavetank ${ARGN} --exec ${command} --client maelstrom
             WORKING_DIRECTORY ${here})
endfunction()
function(maelstrom_says name pattern)
    set_tests_properties(maelstrom_${name} PROPERTIES PASS_REGULAR_EXPRESSION "${pattern}")
endfunction()

add_test(NAME maelstrom_raft COMMAND wavetank run --swarm --system ${raft} --read ${here} --seeds 1..5 --jobs 1 --check-determinism)
add_test(NAME maelstrom_environment COMMAND ${here}/test/environment.sh $<TARGET_FILE:wavetank> run --swarm
         --system ${raft} --read ${here} --seed 1)
maelstrom_test(dirty_reads "./raft.py --dirty-reads" run partitions.textproto --seeds 1..5 --stop-on-failure --jobs 1)
maelstrom_says(dirty_reads "linearizability at ")
add_test(NAME maelstrom_wrong_read COMMAND ${here}/test/wrong_read.sh $<TARGET_FILE:wavetank> run partitions.textproto
         --details --exec "./raft.py --dirty-reads" --client maelstrom --seeds 1..5 --stop-on-failure --jobs 1
         WORKING_DIRECTORY ${here})
maelstrom_test(messages_in_words ./raft.py replay partitions.textproto --seed 1 --narrate all)
maelstrom_says(messages_in_words "sends to .: [a-z_]+{[^}]*term:1")
set_tests_properties(maelstrom_messages_in_words PROPERTIES FAIL_REGULAR_EXPRESSION "a message of [0-9]+ bytes")
maelstrom_test(wrong_type ./test/wrong.py run --swarm --seed 1)
maelstrom_says(wrong_type "writes what is no message.*in_reply_to")

# This node has its store in memory. A written crash erases it, and the swarm has none. It only
# finds that the others cannot do without the first node.
maelstrom_test(real_crash "./test/demanding.py plain" run test/crash.textproto)
maelstrom_says(real_crash "linearizability at ")
maelstrom_test(no_drawn_crash "./test/demanding.py plain" run --swarm --seeds 1..10 --jobs 1)
maelstrom_says(no_drawn_crash "FAILED swarm[^\n]*: service: ")
set_tests_properties(maelstrom_no_drawn_crash PROPERTIES FAIL_REGULAR_EXPRESSION "linearizability")

# Correct nodes that rely on what Maelstrom does.
function(maelstrom_case case scenario)
    maelstrom_test(${case} "./test/demanding.py ${case}" run test/${scenario}.textproto --seed 1)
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
    maelstrom_says(${case} "${message}")
endfunction()
maelstrom_mistake(no_in_reply_to "has no[ \n]+in_reply_to")
maelstrom_mistake(other_in_reply_to "has not[ \n]+sent that")
maelstrom_mistake(no_ok "must[ \n]+be[ \n]+(read|write|cas)_ok")
maelstrom_mistake(no_newline "newline")
maelstrom_mistake(spins "loop")
maelstrom_mistake(storms "a storm of messages.*request_vote")
maelstrom_mistake(no_flush "flush")
maelstrom_mistake(log_on_stdout "standard[ \n]+error")

# Messages that multiply may be a burst that ends, so they break no rule.
maelstrom_case(bursts two_nodes)
maelstrom_says(bursts "(^|\n)UNKNOWN.*a[ \n]+storm[ \n]+of[ \n]+messages")

# Nodes with threads.
set(twice --seeds 1..2 --jobs 1 --check-determinism)
find_program(RUBY_PROGRAM ruby)
if(RUBY_PROGRAM)
    maelstrom_test(ruby ./test/with_threads.rb run partitions.textproto ${twice})
endif()
find_program(NODE_PROGRAM node)
if(NODE_PROGRAM)
    maelstrom_test(node "node test/random_delays.cjs" run test/one_client.textproto ${twice})
endif()
find_program(JAVA_COMPILER javac)
if(JAVA_COMPILER)
    set(file ${PROJECT_BINARY_DIR}/systems/maelstrom_java.so)
    add_custom_command(OUTPUT ${file}
        COMMAND ${JAVA_COMPILER} -d ${file}.classes ${here}/test/WithThreads.java
        COMMAND ${CMAKE_COMMAND} -E env WAVETANK_FIRST_NODE=n1
                ${here}/build.sh ${file} java -cp ${file}.classes WithThreads
        DEPENDS test/WithThreads.java build.sh
        COMMENT "Building the Maelstrom node in Java" VERBATIM)
    add_custom_target(maelstrom_java_system ALL DEPENDS ${file})
    add_test(NAME maelstrom_java COMMAND wavetank run ${here}/partitions.textproto --system ${file} --read ${here} --read ${PROJECT_BINARY_DIR}/systems ${twice})
endif()

if(go_packages)
    set(file ${PROJECT_BINARY_DIR}/systems/maelstrom_go.so)
    add_custom_command(OUTPUT ${file}
        COMMAND ${CMAKE_COMMAND} -E env WAVETANK_GO=${GO_PROGRAM} ${here}/build_go.sh ${file} ${here}/example
        DEPENDS build_go.sh build.sh example/main.go
        COMMENT "Building the Maelstrom node in Go" JOB_POOL go VERBATIM)
    add_custom_target(maelstrom_go_system ALL DEPENDS ${file})
    add_test(NAME maelstrom_go COMMAND wavetank run --swarm --system ${file} --read ${here} --read ${PROJECT_BINARY_DIR}/systems --seeds 1..5 --jobs 1 --check-determinism)
endif()
