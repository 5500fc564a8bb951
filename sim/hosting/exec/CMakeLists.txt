wavetank_layer(NAME sim/hosting/exec
    SOURCES assertion_lines.cc client_connections.cc command_line.cc command_machines.cc etcd_protocol.cc
            executable_plan.cc executable_server.cc executable_system.cc http_message.cc http_protocol.cc
            line_protocol.cc maelstrom/maelstrom_node.cc plain_word.cc printed_log.cc printed_status.cc
            program.cc spare_machine.cc text_pattern.cc
    DEPS core/base core/system sim/hosting/library sim/hosting/linux sim/hosting/sealed sim/record sim/world
    LIBS Boost::headers OpenSSL::Crypto fmt::fmt nlohmann_json::nlohmann_json)
