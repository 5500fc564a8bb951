# A real server put together from its file, and what operators do with its data.
wavetank_layer(NAME core/service
    SOURCES cluster_numbers.cc command_guard.cc deployed.cc
            leader_command.cc no_leader.cc server_log.cc server_store.cc
            service.cc backups/cluster_backup.cc backups/cluster_state.cc backups/data_copy.cc backups/survivor.cc joining/announced.cc
            joining/join.cc joining/joined_server.cc joining/roster_client.cc joining/roster_files.cc
            joining/roster_keeper.cc
    DEPS core/application core/applications/election core/backup core/base core/client core/config
         core/discovery core/env core/http core/process core/server core/storage core/tcp core/tcp/client
         core/tls core/wire
    LIBS fmt::fmt)
