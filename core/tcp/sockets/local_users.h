// LocalUsers: who may use a loopback port that demands no certificate. These are the user of this
// process, root, and the users and groups that are named. Linux tells who owns the caller's socket
// (sock_diag(7)). It tells no groups, so those come from the user database.
#pragma once

#include <sys/types.h>

#include <mutex>
#include <optional>
#include <set>
#include <string>

#include "core/base/result.h"
#include "core/process/descriptor.h"
#include "core/tcp/sockets/asio.h"

namespace wavetank {

// All functions can be called from any thread.
class LocalUsers {
 public:
    // Each one is a name or a number.
    struct Allowed {
        std::set<std::string> users;
        std::set<std::string> groups;
    };
    // Replaces the earlier ones. Connections that were admitted stay open.
    void allow(Allowed allowed);

    // Why the caller of this accepted connection is refused: one line of at most 200 bytes, without
    // quotation marks. A caller that cannot be identified is refused, too.
    std::optional<Error> refusal(const tcp::socket& accepted);

 private:
    Result<uid_t> caller_of(const tcp::socket& accepted);

    std::mutex mutex_;
    Allowed allowed_;
    OwnedDescriptor kernel_;  // stays open, so that it works when the process is out of files
};

}  // namespace wavetank
