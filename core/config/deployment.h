// A real cluster, as described in its file (deployment.proto).
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"
#include "core/config/http_settings.h"
#include "core/quorum/configuration.h"
#include "core/raft/options.h"
#include "core/server/session_limits.h"

namespace wavetank {

enum class DeployedRole : uint8_t { Voter, Learner, Spare };

struct DeployedServer {
    ServerId id;
    std::string host;
    uint16_t port = 0;
    DeployedRole role = DeployedRole::Voter;
    uint32_t priority = Options::kPriorityMax;
    uint16_t http_port = 0;  // zero: no HTTP gateway
};
WAVETANK_FIELDS(DeployedServer, id, host, port, http_port, role, priority);

struct Deployment {
    uint64_t cluster = 0;
    std::vector<DeployedServer> servers;
    Options options = defaults();  // without id
    SessionLimits sessions;
    uint32_t page_bytes = 8192;
    std::set<std::string> http_names;  // names of the HTTP gateways, besides the servers' hosts
    HttpSettings http;
    std::string tls;        // folder with certificates; empty: connections are not encrypted
    bool log_files = true;  // the log is in files of its own; false: in the database
    std::string announce;   // the name on the local network; empty: not announced
    // Who may use the loopback ports without a certificate, besides a server's own user and root.
    std::set<std::string> allowed_users;
    std::set<std::string> allowed_groups;
    // For the operator, a line each: what the file says, but is not done literally.
    std::vector<std::string> notices;

    static Options defaults();
    // Null if there is no such server.
    const DeployedServer* find(ServerId id) const;
    // The configuration with which the cluster is created.
    Configuration configuration() const;
    // Requires find(id).
    Options options_of(ServerId id) const;
};

// An error has a line for each mistake. `file_name` is used in messages.
Result<Deployment> parse_deployment(std::string_view text, std::string_view file_name);
// Reads and parses the file; for a folder, the file cluster.textproto in it. `tls` is changed from
// a path relative to the file's folder to one that includes this folder.
Result<Deployment> load_deployment(const std::string& path);
// Text that is parsed as the same deployment.
std::string print_deployment(const Deployment& deployment);

}  // namespace wavetank
