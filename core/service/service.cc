// Opens everything in the right order, and applies changes of the cluster's file.
#include "core/service/service.h"

#include <fmt/format.h>

#include <filesystem>

#include "core/backup/claim.h"
#include "core/process/ownership.h"
#include "core/service/backups/data_copy.h"
#include "core/service/deployed.h"
#include "core/service/joining/announced.h"
#include "core/service/joining/join.h"
#include "core/service/server_store.h"

namespace wavetank {
namespace {

Result<Deployment> read_cluster_file(const ServeRequest& request) {
    if (starts_by_discovery(request)) return discover_deployment(request);
    Result<Deployment> deployment = load_deployment(request.cluster_file);
    if (!deployment.ok()) return deployment;
    if (!request.tls.empty()) deployment.value().tls = request.tls;
    if (deployment.value().find(request.id) != nullptr) return deployment;
    return Error{fmt::format("the cluster has no server {}; see {}", request.id.value(),
                             request.cluster_file)};
}

// The address to listen at: `given` by an option, or the usual one.
Result<Address> choose(const std::string& given, const Address& usual) {
    if (given.empty()) return usual;
    Result<Address> address = parse_listen_address(given, usual.port);
    if (!address.ok() || address.value().port > 0) return address;
    return Error{fmt::format("\"{}\": at which port?", given)};
}

LocalUsers::Allowed allowed_by(const Deployment& deployment) {
    return {.users = deployment.allowed_users, .groups = deployment.allowed_groups};
}

// Describes new servers and new addresses in the file.
std::string news_of(const Deployment& before, const Deployment& now) {
    std::string news;
    for (const DeployedServer& server : now.servers) {
        const DeployedServer* known = before.find(server.id);
        if (known && known->host == server.host && known->port == server.port) continue;
        news += fmt::format("{}server {} is {} {}", news.empty() ? "" : ", ", server.id.value(),
                            known == nullptr ? "new, at" : "now at",
                            to_string(Address{server.host, server.port}));
    }
    for (const DeployedServer& server : before.servers) {
        if (now.find(server.id) != nullptr) continue;
        news += fmt::format("{}server {} is not there any more (its process is not ended by that)",
                            news.empty() ? "" : ", ", server.id.value());
    }
    if (before.http_names != now.http_names) {
        news += fmt::format("{}the HTTP gateway has other names", news.empty() ? "" : ", ");
    }
    if (before.http != now.http) {
        news += fmt::format("{}the HTTP gateway has other limits", news.empty() ? "" : ", ");
    }
    if (before.allowed_users != now.allowed_users || before.allowed_groups != now.allowed_groups) {
        news += fmt::format("{}other local users are admitted", news.empty() ? "" : ", ");
    }
    if (before.announce != now.announce) {
        news += fmt::format("{}the cluster is announced under another name, or no longer",
                            news.empty() ? "" : ", ");
    }
    return news;
}

}  // namespace

struct Service::Outside {
    std::shared_ptr<Credentials> credentials;  // null: without TLS
    std::shared_ptr<Credentials> gateway_credentials;
    Address listen;
    Listener listener;
    Address http_listen;
    Listener http;  // empty: no gateway
};

Result<std::shared_ptr<Service::Outside>> Service::ask_for(const ServeRequest& request,
                                                           const Deployment& deployment) {
    const DeployedServer& self = *deployment.find(request.id);
    const auto asked = std::make_shared<Outside>();
    Outside& outside = *asked;
    const Result<Address> listen = choose(request.listen, {self.host, self.port});
    if (!listen.ok()) return listen.error();
    outside.listen = listen.value();
    auto credentials = load_server_credentials(deployment, request.id);
    if (!credentials.ok()) return credentials.error();
    outside.credentials = std::move(credentials.value());
    const bool tls = outside.credentials != nullptr;
    if (!tls && !request.insecure && !is_loopback(outside.listen.host)) {
        return Error{fmt::format(
            "server {} would listen at {}, which other machines can reach, "
            "without encryption; give --tls DIR, or --insecure if that is what you want",
            request.id.value(), outside.listen.host)};
    }
    Result<Listener> listener = Listener::open(outside.listen);
    if (!listener.ok()) return listener.error();
    outside.listener = std::move(listener.value());
    if (self.http_port == 0 && request.http_listen.empty()) return asked;

    auto gateway = load_client_credentials(deployment, kGatewayCertificate);
    if (!gateway.ok()) {
        return Error{fmt::format(
            "{}; the HTTP gateway is a client with rights of its own, which are those of everybody "
            "who uses it: make that certificate, or leave http_port out",
            gateway.error().message)};
    }
    outside.gateway_credentials = std::move(gateway.value());
    const Result<Address> http_listen =
        choose(request.http_listen, {tls ? "127.0.0.1" : outside.listen.host, self.http_port});
    if (!http_listen.ok()) return http_listen.error();
    outside.http_listen = http_listen.value();
    if (!request.insecure && !is_loopback(outside.http_listen.host)) {
        return Error{fmt::format(
            "the HTTP gateway would listen at {}, which other machines can reach, without "
            "encryption; give --insecure if that is what you want",
            outside.http_listen.host)};
    }
    Result<Listener> http = Listener::open(outside.http_listen);
    if (!http.ok()) return http.error();
    outside.http = std::move(http.value());
    return asked;
}

Result<std::unique_ptr<Service>> Service::open(const ServeRequest& request, OperatorLog log) {
    Result<Deployment> deployment = read_cluster_file(request);
    if (!deployment.ok()) return deployment.error();
    Result<std::shared_ptr<Outside>> asked = ask_for(request, deployment.value());
    if (!asked.ok()) return asked.error();
    if (auto error = ServerRecording::prepare(request.record)) return *error;
    const bool by_discovery = starts_by_discovery(request);
    if (by_discovery) {
        if (auto refusal = ask_for_admission(request, deployment.value())) return *refusal;
    }
    std::unique_ptr<Service> service(new Service(request, std::move(deployment.value()), log));
    service->outside_ = std::move(asked.value());
    for (const Listener* each : {&service->outside_->listener, &service->outside_->http}) {
        if (*each) service->admit_users_at(each->users());
    }
    service->keeper_ = std::make_unique<RosterKeeper>(
        RosterKeeper::Setup{.self = request.id,
                            .data = request.data,
                            .by_discovery = by_discovery,
                            .credentials = service->outside_->credentials,
                            .log = std::move(log)},
        service->deployment_);
    return service;
}

void Service::admit_users_at(std::shared_ptr<LocalUsers> port) {
    port->allow(allowed_by(deployment_));
    ports_.push_back(std::move(port));
}

// With --adopt, the server may destroy the data of another application. So this keeps a copy.
static Result<OpenedStore> open_for(const ServeRequest& request,
                                    const std::function<Result<OpenedStore>()>& open,
                                    const OperatorLog& log) {
    Result<OpenedStore> opened = open();
    if (!opened.ok() || !request.adopt ||
        !refuse_foreign_data(*opened.value().store, opened.value().recovered, *request.machine()))
        return opened;
    opened.value().store.reset();
    const std::string& data = request.data;
    std::string name = "before-adopt";
    std::error_code unknown;
    for (int number = 2; std::filesystem::exists(data + "/" + name, unknown); ++number)
        name = fmt::format("before-adopt.{}", number);
    const OwnerKeeper owner(data);
    const DataCopy copy(data, name);
    if (auto error = copy.make()) return *error;
    if (auto error = copy.keep()) return *error;
    log(fmt::format("--adopt keeps the data as it was in {}", copy.path()));
    return open();
}

std::optional<Error> Service::load(MembersGuard guard) {
    if (auto error = keeper_->prepare()) return error;
    const std::shared_ptr<Outside> outside = std::move(outside_);
    StoreRequest wanted{request_.data, request_.id};
    if (request_.create) wanted.start = StoreRequest::Start::Create;
    if (request_.join) wanted.start = StoreRequest::Start::Join;
    wanted.payload_bytes_max = deployment_.options_of(request_.id).log_memory_bytes;
    Result<OpenedStore> opened = open_for(
        request_, [&] { return open_store(wanted, deployment_, log_); }, log_);
    if (!opened.ok()) return opened.error();
    OpenedStore& storage = opened.value();
    const bool had_log = !storage.recovered.entries.empty() || storage.recovered.snapshot;
    deployment_ = keeper_->current();

    log_(to_string(request_.build));
    for (const std::string& notice : deployment_.notices) log_(notice);
    log_(fmt::format("server {} of cluster {} listens at {}, with {} entries in {}",
                     request_.id.value(), deployment_.cluster, to_string(outside->listen),
                     storage.recovered.entries.size(), request_.data));
    if (outside->credentials) {
        log_("connections are mutual TLS 1.3; our certificate: " +
             outside->credentials->description());
        outside->credentials->on_renewal(log_);
    } else if (!is_loopback(outside->listen.host)) {
        log_("connections are plain, and whoever connects may do everything");
    }
    const Options options = deployment_.options_of(request_.id);
    if (!request_.while_leading.empty()) {
        leadership_ = std::make_unique<Leadership>(options.election_timeout_min);
    }
    recording_ = ServerRecording::begin({.folder = request_.record,
                                         .bytes_max = request_.record_bytes_max,
                                         .data = request_.data,
                                         .data_may_be_new = request_.create || request_.join,
                                         .build = request_.build,
                                         .log = log_},
                                        storage.recovered);
    server_ = TcpServer::make({.cluster = ClusterId(deployment_.cluster),
                               .options = options,
                               .sessions = deployment_.sessions,
                               .listener = std::move(outside->listener),
                               .credentials = std::move(outside->credentials),
                               .clock_error = request_.clock_error,
                               .store = std::move(storage.store),
                               .recovered = std::move(storage.recovered),
                               .machine = request_.machine(),
                               .log = log_,
                               .companion = leadership_.get(),
                               .members_guard = std::move(guard),
                               .roster = keeper_->roster(),
                               .adopt = request_.adopt,
                               .recording = recording_ ? recording_->file() : nullptr,
                               .directory = request_.data});
    server_->set_addresses(addresses_of(deployment_));
    if (leadership_) {
        command_ = std::make_unique<LeaderCommand>(*leadership_, request_.id,
                                                   request_.while_leading, log_);
    }
    reached_at_ = address_from_here(outside->listen);
    http_ = std::move(outside->http);
    if (http_) {
        log_("its HTTP gateway is at http://" + to_string(outside->http_listen));
        open_gateway(std::move(outside->gateway_credentials));
    }
    announce();
    return keeper_->start(had_log, [this] { follow_roster(); });
}

// Without announcements the server still does its work, so a problem is only logged.
void Service::announce() {
    announcer_.reset();
    if (deployment_.announce.empty()) return;
    auto opened = Announcer::open({.about = announcement_of(deployment_, request_.id),
                                   .leadership =
                                       [server = server_.get()] {
                                           const TcpServer::Counts counts = server->counts();
                                           return Announcer::Leadership{counts.term, counts.leader};
                                       },
                                   .log = log_});
    log_(opened.ok() ? fmt::format("the cluster is announced as {}", deployment_.announce)
                     : "the cluster is not announced: " + opened.error().message);
    if (opened.ok()) announcer_ = std::move(opened.value());
}

void Service::open_gateway(std::shared_ptr<Credentials> credentials) {
    Gateway::Setup setup{
        .client = client_setup({deployment_, std::move(credentials)}, [](const std::string&) {}),
        .self = request_.id,
        .listener = http_,
        .names = {.servers = {deployment_.find(request_.id)->host},
                  .others = deployment_.http_names},
        .text = request_.text,
        .server_counts = [server = server_.get()] { return server->counts(); },
        .log = log_};
    // From this host, the address in the file may not lead to this server.
    setup.client.servers[request_.id] = reached_at_;
    setup.set_limits(deployment_.http);
    setup.lanes.keep_alive = deployment_.sessions.expire_after / 3;
    const BuildInfo& build = request_.build;
    setup.build = {
        {"version", build.version}, {"commit", build.commit}, {"compiler", build.compiler}};
    gateway_ = Gateway::open(std::move(setup));
}

void Service::stop() {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    announcer_.reset();
    if (!command_) return stop_server();
    command_->stop([this] { stop_server(); });
}

void Service::stop_server() {
    http_ = Listener();  // so that the port is closed with the gateway's acceptor
    if (!gateway_) return server_->stop();
    gateway_->stop([this] { server_->stop(); });
}

void Service::reload() {
    if (starts_by_discovery(request_)) return log_("there is no cluster file to read again");
    const std::lock_guard lock(mutex_);
    const auto refuse = [this](const std::string& why) {
        log_(fmt::format("{} is not used, and nothing changes: {}", request_.cluster_file, why));
    };
    Result<Deployment> read = read_cluster_file(request_);
    if (!read.ok()) return refuse(read.error().message);
    if (read.value().cluster != deployment_.cluster) {
        return refuse(
            fmt::format("it is of cluster {}, not {}", read.value().cluster, deployment_.cluster));
    }
    const auto credentials = load_client_credentials(read.value(), kGatewayCertificate);
    if (http_ && !credentials.ok()) return refuse(credentials.error().message);
    keeper_->set_file(std::move(read.value()));
    use(keeper_->current(), request_.cluster_file + " was read again");
}

void Service::follow_roster() {
    const std::lock_guard lock(mutex_);
    Deployment now = keeper_->current();
    if (stopping_ || news_of(deployment_, now).empty()) return;
    use(std::move(now), "learned from other servers");
}

void Service::use(Deployment deployment, const std::string& cause) {
    const std::string news = news_of(deployment_, deployment);
    log_(fmt::format("{}: {}", cause, news.empty() ? "nothing is new" : news));
    if (news.empty()) return;
    deployment_ = std::move(deployment);
    for (const auto& port : ports_) port->allow(allowed_by(deployment_));
    server_->set_addresses(addresses_of(deployment_));
    announce();
    if (!http_) return;
    auto credentials = load_client_credentials(deployment_, kGatewayCertificate);
    if (!credentials.ok())
        return log_("the gateway stays as it is: " + credentials.error().message);
    // A client cannot change its list of servers, so a new gateway is created. The old one first
    // answers its current requests; new connections wait until then.
    gateway_.reset();
    open_gateway(std::move(credentials.value()));
}

}  // namespace wavetank
