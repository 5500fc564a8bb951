// The last part of the way of a client's operation, from the node to the server's process.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include "core/system/wavetank_system.h"
#include "sim/hosting/exec/client_protocol.h"

namespace wavetank {

class ServerLink {
 public:
    // `kind` is that of the operation.
    using OnAnswer = std::function<void(uint64_t request, int kind, const ServerAnswer& answer)>;
    virtual ~ServerLink() = default;

    // False if the server takes no requests now, so that the operation has had no effect.
    virtual bool ask(uint64_t request, const wt_operation& operation) = 0;
    // Sends and receives what is possible now. True if that may have woken a process.
    virtual bool exchange() = 0;

    // For a line of the server's standard output. False if it belongs to its log.
    virtual bool take_output(std::string_view) { return false; }
    // For a message that the link of another server has sent with wt_send.
    virtual void receive(std::string_view) {}
};

}  // namespace wavetank
