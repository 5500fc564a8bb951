# Runs and operates real clusters. It must not depend on the simulator; tools/tidy checks that.
wavetank_layer(NAME tools/wavetank/cluster
    SOURCES client_command.cc client_operators.cc client_text.cc cluster_command.cc cluster_links.cc deployed.cc
            inspect_command.cc kept_process.cc leader_command.cc local_cluster.cc local_relay.cc network_clusters.cc
            serve_command.cc service.cc
            command_guard.cc server_log.cc
            join.cc joined_server.cc roster_client.cc roster_files.cc roster_keeper.cc
            backup_command.cc data_copy.cc no_leader.cc recover_command.cc restore_command.cc server_store.cc
    DEPS core/backup core/base core/client core/config core/discovery core/env core/http core/application core/applications/election core/applications/key_value core/server core/storage core/tcp
         core/tcp/client core/tls tools/relay tools/wavetank/base
    LIBS fmt::fmt)

# The tests with real servers run the smallest program that has them.
if(wavetank_IS_TOP_LEVEL)
    add_dependencies(tools_wavetank_cluster_test wavetank_server)
    target_compile_definitions(tools_wavetank_cluster_test PRIVATE WAVETANK_STUB="$<TARGET_FILE:wavetank_server>")
endif()
