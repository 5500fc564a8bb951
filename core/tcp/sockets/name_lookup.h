// NameLookup: finds the addresses of host names. The system's look-up blocks and cannot be
// cancelled, so each name gets a thread that nobody waits for, also not at the end of the process.
// All who ask for a name at the same time share its thread. The last answer for a name is kept.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/tcp/sockets/asio.h"

namespace wavetank {

using IpAddresses = std::vector<asio::ip::address>;

// Asks the system, and blocks until it answers. There is at least one address. The error is the
// system's reason alone.
Result<IpAddresses> resolve_name(const std::string& name);

// Copies share their threads and answers. All functions can be called from any thread.
class NameLookup {
 public:
    using Resolve = std::function<Result<IpAddresses>(const std::string& name)>;
    using OnAnswer = std::function<void(const Result<IpAddresses>& answer)>;
    // The answer is delivered only while this exists.
    using Interest = std::shared_ptr<void>;

    explicit NameLookup(Resolve resolve);
    // The one that asks the system. A process has only one, so that clients that are created again
    // and again leave no more than one thread for each name.
    static NameLookup of_process();

    // Returns at once. `on_answer` is called once, in any thread, and must not call this object.
    [[nodiscard]] Interest ask(const std::string& name, OnAnswer on_answer) const;
    // The result of the last look-up of this name that succeeded; empty if there is none.
    IpAddresses last_answer(const std::string& name) const;

 private:
    struct Shared;
    std::shared_ptr<Shared> shared_;
};

}  // namespace wavetank
