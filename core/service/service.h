// Service: everything that `wavetank serve` runs: one server of a cluster, and its HTTP gateway.
//
// First it checks everything that may fail on this host: certificates, names, ports. Only then it
// creates files. So if the first start fails, the same command can be repeated.
#pragma once

#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "core/application/machine.h"
#include "core/applications/election/leadership.h"
#include "core/base/build_info.h"
#include "core/base/result.h"
#include "core/config/deployment.h"
#include "core/discovery/announcer.h"
#include "core/env/environment.h"
#include "core/http/gateway.h"
#include "core/service/joining/roster_keeper.h"
#include "core/service/leader_command.h"
#include "core/tcp/server_recording.h"
#include "core/tcp/tcp_server.h"

namespace wavetank {

struct ServeRequest {
    ServerId id;
    std::string cluster_file;  // or "find:NAME"; see join.h
    std::string tls;           // replaces the folder in the cluster's file, if not empty
    std::string data;
    // "ADDRESS[:PORT]"; replace those in the cluster's file, if not empty.
    std::string listen;
    std::string http_listen;
    Duration clock_error = ClockReading::kUnknown;
    bool create = false;
    bool join = false;
    bool insecure = false;
    MakeMachine machine = nullptr;
    bool text = false;           // the commands are text (Program::examples)
    std::string while_leading;   // a shell command; see leader_command.h
    std::string advertise = {};  // with "find:NAME": our address, if it is not `listen`
    bool adopt = false;          // see TcpServer::Setup
    std::string record = {};     // the folder for recordings; empty: none
    uint64_t record_bytes_max = uint64_t{1} << 30;
    BuildInfo build = {};  // of the program
};

class Service {
 public:
    // Reads the cluster's file and the certificates, and starts to listen. The error says what is
    // wrong.
    static Result<std::unique_ptr<Service>> open(const ServeRequest& request, OperatorLog log);
    // Opens and verifies the database. After an error, starting again only helps when somebody has
    // solved the problem. Call this once, before the functions below.
    std::optional<Error> load(MembersGuard guard = {});
    // The cluster, with the servers that have joined. Can be called before `load`.
    Deployment deployment() const { return keeper_->current(); }
    // Makes a port admit the users that the cluster's file names, now and after each `reload`.
    void admit_users_at(std::shared_ptr<LocalUsers> port);

    // Answers requests until `stop`, or until the server cannot continue; then it returns an error.
    Result<bool> run() { return server_->run(); }
    // Makes `run` end normally. Before that, the shell command ends while this server still leads,
    // and the gateway while the cluster still answers it.
    void stop();
    // Reads the cluster's file again, and applies new servers and new addresses. If the file has an
    // error, it is logged and nothing changes. Call this and `stop` from the same thread.
    void reload();
    TcpServer::Counts counts() const { return server_->counts(); }

 private:
    struct Outside;  // ports and certificates
    Service(ServeRequest request, Deployment deployment, OperatorLog log)
        : request_(std::move(request)), deployment_(std::move(deployment)), log_(std::move(log)) {}
    static Result<std::shared_ptr<Outside>> ask_for(const ServeRequest& request,
                                                    const Deployment& deployment);
    void open_gateway(std::shared_ptr<Credentials> credentials);
    void announce();
    void follow_roster();
    void use(Deployment deployment, const std::string& cause);
    void stop_server();

    const ServeRequest request_;
    Deployment deployment_;  // as last read, with the servers that have joined
    const OperatorLog log_;
    std::shared_ptr<Outside> outside_;  // used until load()
    Address reached_at_;                // the address of our server from this host
    Listener http_;                     // empty: no gateway
    std::vector<std::shared_ptr<LocalUsers>> ports_;
    std::unique_ptr<Leadership> leadership_;      // null if there is no shell command
    std::unique_ptr<ServerRecording> recording_;  // null if nothing is recorded
    std::unique_ptr<TcpServer> server_;
    std::unique_ptr<Gateway> gateway_;      // reads metrics from `server_`
    std::unique_ptr<Announcer> announcer_;  // null: the cluster is not announced
    std::unique_ptr<LeaderCommand> command_;
    std::mutex mutex_;  // for `stop`, `reload` and the keeper's thread
    bool stopping_ = false;
    std::unique_ptr<RosterKeeper> keeper_;  // its thread uses all of the above
};

}  // namespace wavetank
