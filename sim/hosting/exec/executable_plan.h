// What the user has typed about an executable, checked and ready for use.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "sim/hosting/exec/client_protocol.h"
#include "sim/hosting/exec/text_pattern.h"
#include "sim/hosting/executable.h"
#include "sim/hosting/sealed/real_files.h"

namespace wavetank {

struct ExecutablePlan {
    // These three have placeholders, which are valid.
    std::string command;
    std::string client_command;  // empty: none
    std::string port;

    std::unique_ptr<ClientProtocol> protocol;  // null: it has no clients, or is a node of Maelstrom
    bool is_maelstrom = false;
    uint32_t first_node = 0;  // the number in the name of Maelstrom's first node
    std::vector<TextPattern> status;
    std::vector<ReadablePath> readable;
};

// The error begins with the option that is wrong. It starts no process.
Result<ExecutablePlan> plan_of(const Executable& executable);

// The port of this host's server; an error if its number is too high.
Result<uint16_t> port_of(const ExecutablePlan& plan, const wt_host& host);

}  // namespace wavetank
