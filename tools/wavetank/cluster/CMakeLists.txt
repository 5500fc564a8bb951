# Runs and operates real clusters. It must not depend on the simulator; tools/tidy checks that.
wavetank_layer(NAME tools/wavetank/cluster
    SOURCES announced.cc backup_command.cc certificates.cc client_command.cc client_operators.cc
            client_text.cc cluster_backup.cc cluster_command.cc cluster_files.cc cluster_links.cc
            command_guard.cc data_copy.cc deployed.cc host_agent.cc host_channel.cc host_group.cc
            hosted_cluster.cc inspect_command.cc join.cc joined_server.cc kept_process.cc leader_command.cc
            local_cluster.cc local_relay.cc network_clusters.cc no_leader.cc program_copy.cc
            recover_command.cc restore_command.cc roster_client.cc roster_files.cc roster_keeper.cc
            serve_command.cc server_log.cc server_store.cc service.cc ssh_host.cc survivor.cc this_machine.cc
    DEPS core/application core/applications/election core/applications/key_value core/backup core/base
         core/client core/config core/discovery core/env core/http core/process core/server core/storage
         core/tcp core/tcp/client core/tls tools/relay tools/wavetank/base
    LIBS OpenSSL::SSL fmt::fmt)

# The tests with real servers run the smallest program that has them.
if(wavetank_IS_TOP_LEVEL)
    add_dependencies(tools_wavetank_cluster_test wavetank_server)
    target_compile_definitions(tools_wavetank_cluster_test PRIVATE WAVETANK_STUB="$<TARGET_FILE:wavetank_server>")

    # Real sshd in network namespaces. The program is wavetank_server with one more command.
    add_executable(hosted_cluster_user test/hosted_cluster_user.cc)
    target_link_libraries(hosted_cluster_user PRIVATE wavetank_tools_wavetank_cluster)
    target_compile_options(hosted_cluster_user PRIVATE -O0)
    foreach(part cluster refusals temporary bench scenario silent_link)
        add_test(NAME hosts_${part} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test/hosts_test.sh ${part}
                 $<TARGET_FILE:wavetank> $<TARGET_FILE:hosted_cluster_user>)
        set_tests_properties(hosts_${part} PROPERTIES TIMEOUT 300 SKIP_RETURN_CODE 77)
    endforeach()
    set_tests_properties(hosts_silent_link PROPERTIES LABELS slow)
endif()
