// Loads certificates that match the cluster, and runs clients for a single task.
#include "core/service/deployed.h"

#include <fmt/format.h>

#include "core/client/ask_status.h"
#include "core/process/standard_streams.h"
#include "core/service/joining/announced.h"
#include "core/service/no_leader.h"
#include "core/service/talk.h"

namespace wavetank {
namespace {

constexpr Duration kComplaintPatience = seconds(1);

// Loads the certificate NAME from the folder, and checks that it is for this cluster.
Result<std::shared_ptr<Credentials>> load_credentials(const Deployment& deployment,
                                                      const std::string& name) {
    const TlsFiles files = TlsFiles::in(deployment.tls, name);
    Result<std::shared_ptr<Credentials>> loaded = Credentials::load(files);
    if (!loaded.ok()) {
        return Error{fmt::format("{} (tools/test-ca makes such files)", loaded.error().message)};
    }
    const CertificateName& ours = loaded.value()->name();
    if (ours.cluster != ClusterId(deployment.cluster)) {
        return Error{fmt::format("{} is for cluster {}, not for {}", files.certificate,
                                 ours.cluster.value(), deployment.cluster)};
    }
    return loaded;
}

}  // namespace

Result<Deployed> load_deployed(const std::string& file, const OurCertificate& ours) {
    Result<Deployment> deployment =
        file.starts_with(kFindPrefix)
            ? find_deployment(file.substr(kFindPrefix.size()), !ours.folder.empty())
            : load_deployment(file);
    if (!deployment.ok()) return deployment.error();
    if (!ours.folder.empty()) deployment.value().tls = ours.folder;
    auto credentials = load_client_credentials(deployment.value(), ours.name);
    if (!credentials.ok()) return credentials.error();
    return Deployed{std::move(deployment.value()), std::move(credentials.value())};
}

Result<std::shared_ptr<Credentials>> load_client_credentials(const Deployment& deployment,
                                                             const std::string& certificate) {
    if (deployment.tls.empty()) return std::shared_ptr<Credentials>();
    auto credentials = load_credentials(deployment, certificate);
    if (!credentials.ok()) return credentials;
    const CertificateName& name = credentials.value()->name();
    if (!name.server) return credentials;
    return Error{fmt::format("{}/{}.pem is the certificate of {}, and a client needs its own",
                             deployment.tls, certificate, words_of(name))};
}

Result<std::shared_ptr<Credentials>> load_server_credentials(const Deployment& deployment,
                                                             ServerId server) {
    if (deployment.tls.empty()) return std::shared_ptr<Credentials>();
    const std::string name = fmt::format("server-{}", server.value());
    auto credentials = load_credentials(deployment, name);
    if (!credentials.ok()) return credentials;
    if (credentials.value()->name().server == server) return credentials;
    return Error{fmt::format("{}/{}.pem is the certificate of {}, not of server {}", deployment.tls,
                             name, words_of(credentials.value()->name()), server.value())};
}

Result<uint64_t> cluster_of_certificates(const std::string& folder) {
    const auto credentials = Credentials::load(TlsFiles::in(folder, "server-1"));
    if (!credentials.ok()) return credentials.error();
    return credentials.value()->name().cluster.value();
}

std::map<ServerId, Address> addresses_of(const Deployment& deployment) {
    std::map<ServerId, Address> addresses;
    for (const DeployedServer& server : deployment.servers) {
        addresses[server.id] = {server.host, server.port};
    }
    return addresses;
}

ClientLoop::Setup client_setup(const Deployed& deployed, OperatorLog log) {
    return {.cluster = ClusterId(deployed.cluster),
            .servers = addresses_of(deployed),
            .credentials = deployed.credentials,
            .log = std::move(log)};
}

void talk_to(const Deployed& deployed, Patience patience,
             const std::function<void(ClientSession&)>& talk) {
    const auto loop = ClientLoop::make(client_setup(deployed, [](const std::string&) {}));
    SharedSession shared;
    loop->add([&](ClientLoop::Lane& lane) {
        ClientSession session(lane, shared,
                              {.client = lane.id(),
                               .servers = loop->servers_from(0),
                               .request_timeout = patience.request,
                               .operation_timeout = patience.operation});
        talk(session);
        session.close();
    });
    loop->run();
}

std::optional<Error> talk_to(const std::string& cluster_file,
                             const std::function<void(ClientSession&)>& talk) {
    if (auto error = fill_closed_streams()) return error;
    const Result<Deployed> deployed = load_deployed(cluster_file);
    if (!deployed.ok()) return deployed.error();
    talk_to(deployed.value(), {}, talk);
    return std::nullopt;
}

std::optional<ServerStatus> status_of(const Deployed& deployed, ServerId server,
                                      Duration patience) {
    std::optional<ServerStatus> status;
    talk_to(deployed, {.request = patience, .operation = patience},
            [&](ClientSession& session) { status = ask_status(session, server); });
    return status;
}

void talk_to_each(const Deployed& deployed, const OperatorLog& log,
                  const std::function<void(ClientSession&, ServerId)>& talk) {
    const auto loop = ClientLoop::make(client_setup(deployed, log));
    SharedSession shared;
    for (const ServerId server : loop->servers_from(0)) {
        loop->add([&, server](ClientLoop::Lane& lane) {
            ClientSession session(lane, shared,
                                  {.client = lane.id(),
                                   .servers = {server},
                                   .request_timeout = kComplaintPatience,
                                   .operation_timeout = kComplaintPatience});
            talk(session, server);
        });
    }
    loop->run();
}

namespace {

struct Statuses {
    std::vector<ServerStatus> answers;
    bool has_last_copy = false;  // only such a server refuses its status
};

Statuses ask_all(const Deployed& deployed, const OperatorLog& log) {
    Statuses all;
    talk_to_each(deployed, log, [&](ClientSession& session, ServerId server) {
        if (auto status = ask_status(session, server)) all.answers.push_back(*std::move(status));
        if (session.refused().empty()) return;
        all.has_last_copy = true;
        log(session.refused());
    });
    return all;
}

}  // namespace

std::vector<ServerStatus> statuses_of(const Deployed& deployed, const OperatorLog& log) {
    return ask_all(deployed, log).answers;
}

std::string complaints_about(const Deployed& deployed, bool with_cause) {
    std::string lines;
    const Statuses all = ask_all(deployed, [&](const std::string& line) { lines += line + "\n"; });
    // The usual advice would end the last copy.
    return with_cause && !all.has_last_copy ? lines + why_no_leader(all.answers) : lines;
}

}  // namespace wavetank
