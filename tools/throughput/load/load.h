// Puts a load on a cluster of Wavetank. A *lane* is a client that sends one message at a time and
// waits for its answer. All lanes share a thread and one connection to each server. The results are
// those that clients see, over real sockets.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/ids.h"
#include "core/base/result.h"
#include "core/tcp/operator_log.h"
#include "core/tcp/sockets/address.h"
#include "core/tls/credentials.h"
#include "core/wire/handshake.h"
#include "tools/throughput/load/measurement.h"

namespace wavetank {

// The cluster that gets the load.
struct LoadTarget {
    ClusterId cluster;
    std::map<ServerId, Address> servers;
    std::shared_ptr<Credentials> credentials;  // null for connections without TLS
    // What an application understands (Application::examples). `{unique}` then is as long as the
    // payload. Empty for the key-value store, which gets puts.
    std::vector<std::string> examples;
    uint32_t lanes_per_session = 1;  // at least 1
    // Keys that no user has, unless the cluster was made for the load. They are the same each time,
    // so that repeated loads do not make the state grow.
    std::string key_prefix = "~wavetank-bench-7c1e/";
};

// Puts the load on the cluster. `edge` is called at the start and at the end of the measured time.
// Returns an error if the load cannot begin, because no session could be opened in time. Requires
// at least one server.
Result<LoadOutcome> run_load(const LoadTarget& target, const Load& load, const OperatorLog& log,
                             const std::function<void()>& edge);

}  // namespace wavetank
