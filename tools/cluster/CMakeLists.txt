# Clusters of server processes, on this machine or on hosts that ssh reaches.
wavetank_layer(NAME tools/cluster
    SOURCES certificates.cc host_agent.cc host_channel.cc host_group.cc hosted_cluster.cc kept_process.cc
            local_cluster.cc local_relay.cc ports.cc program_copy.cc ssh_host.cc this_machine.cc
    DEPS core/base core/config core/env core/process core/service core/storage core/tcp core/tls tools/relay
    LIBS OpenSSL::SSL fmt::fmt)
if(WAVETANK_FUZZ)
    add_subdirectory(fuzz)
endif()
