// A deployed cluster, as the commands use it: the addresses of its servers, and a client for one
// task.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/client/session.h"
#include "core/config/deployment.h"
#include "core/env/administration.h"
#include "core/tcp/client/client_loop.h"
#include "core/tcp/sockets/address.h"
#include "core/tls/credentials.h"

namespace wavetank {

// The content of the cluster's file, and the credentials that prove our identity to its servers.
struct Deployed : Deployment {
    std::shared_ptr<Credentials> credentials;  // null: connections are not encrypted
};

// The certificate used by the HTTP gateways, which are clients of the cluster.
inline constexpr const char* kGatewayCertificate = "gateway";

// The certificate that this process uses.
struct OurCertificate {
    std::string name = "client";  // name of the files in the folder
    std::string folder;           // empty: the folder in the cluster's file
};
// Reads the cluster's file, or searches the local network if `file` is "find:NAME"
// (network_clusters.h). If there is a folder with certificates, also reads the client's
// certificate. The error says which file cannot be used, or that the certificate does not belong to
// a client of this cluster.
Result<Deployed> load_deployed(const std::string& file, const OurCertificate& ours = {});
// Loads the client's certificate `certificate`.pem and .key from the folder that `deployment`
// names. Null if it names none.
Result<std::shared_ptr<Credentials>> load_client_credentials(const Deployment& deployment,
                                                             const std::string& certificate);
// The same for a server. The certificate must be for this server of this cluster. Null if
// `deployment` names no folder.
Result<std::shared_ptr<Credentials>> load_server_credentials(const Deployment& deployment,
                                                             ServerId server);
// The number of the cluster for which these certificates were made, read from the certificate of
// server 1.
Result<uint64_t> cluster_of_certificates(const std::string& folder);

std::map<ServerId, Address> addresses_of(const Deployment& deployment);
// The setup for a client of the cluster. `log` receives messages about failed connections.
ClientLoop::Setup client_setup(const Deployed& deployed, OperatorLog log);

// Runs `talk` as a client of the cluster, with a session that is closed at the end. Failed
// connections are not reported; the missing reply shows them.
struct Patience {
    Duration request = seconds(1);     // for one server
    Duration operation = seconds(10);  // for the whole operation
};
void talk_to(const Deployed& deployed, Patience patience,
             const std::function<void(ClientSession&)>& talk);

// Runs `talk` for all servers at once, each with a session that waits a second for that server.
void talk_to_each(const Deployed& deployed, const OperatorLog& log,
                  const std::function<void(ClientSession&, ServerId)>& talk);

// The status that this server reports; nothing if it does not answer within `patience`.
std::optional<ServerStatus> status_of(const Deployed& deployed, ServerId server, Duration patience);
// The same of all servers that answer within a second. `log` gets the reasons of the others.
std::vector<ServerStatus> statuses_of(
    const Deployed& deployed, const OperatorLog& log = [](const std::string&) {});
// The reasons why servers cannot be reached, one line for each server, and why there is no leader.
// Takes at most a second.
std::string complaints_about(const Deployed& deployed, bool with_cause = true);

}  // namespace wavetank
