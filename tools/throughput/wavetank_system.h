// Wavetank as a measured system: real servers with TCP and SQLite, loaded by tools/throughput/load.
// The servers are either a new LocalCluster for each measurement, here or on hosts, or a cluster
// that already runs, and is described by its file.
#pragma once

#include <string>
#include <vector>

#include "core/config/deployment.h"
#include "core/tls/credentials.h"
#include "tools/cluster/local_cluster.h"
#include "tools/throughput/delayed_links.h"
#include "tools/throughput/load/load.h"
#include "tools/throughput/system.h"

namespace wavetank::bench {

class LocalWavetank : public SystemUnderLoad {
 public:
    struct Setup {
        std::string program;    // the `wavetank` program, which has the command `serve`
        std::string directory;  // for the servers' data and the cluster file; must exist
        uint32_t page_bytes = Deployment().page_bytes;
        bool log_files = true;  // see Deployment
        // A folder with certificates of these servers, and of a client named "client" that may
        // write. The certificates determine the cluster id. If empty, connections do not use TLS.
        std::string tls;
        std::vector<std::string> examples;  // see LoadTarget
        Duration delay = {};                // of each message between two servers
        // Temporary ones, for servers with TLS and without a delay. Nothing: this machine.
        std::optional<HostGroup> hosts = {};
        std::optional<uint16_t> first_port =
            {};  // there; nothing: free ones from the usual port on
        std::string name = "wavetank";
        Options options = Deployment().options;
        SessionLimits sessions = Deployment().sessions;
    };
    explicit LocalWavetank(Setup setup) : setup_(std::move(setup)) {}
    LocalWavetank(const LocalWavetank&) = delete;
    LocalWavetank& operator=(const LocalWavetank&) = delete;
    ~LocalWavetank() override;

    std::string name() const override { return setup_.name; }
    std::string description() const override;
    std::optional<Error> start(uint32_t servers) override;
    Result<LoadOutcome> drive(const Load& load, const std::function<void()>& edge) override;
    Usage usage() override;
    void stop() override;

 protected:
    const LoadTarget& target() const { return target_; }

 private:
    std::string directory() const { return setup_.directory + "/cluster"; }
    Result<LocalCluster> create(uint32_t servers);
    std::optional<Error> start_servers() const;

    Setup setup_;
    std::unique_ptr<DelayedLinks> links_;  // null without a delay
    std::optional<LocalCluster> cluster_;  // nothing while it is stopped
    LoadTarget target_;
};

// A cluster that already runs. It is not started or stopped, and keeps its data between
// measurements.
class DeployedWavetank : public SystemUnderLoad {
 public:
    // `credentials` are those of a client that may write. Without them, connections do not use TLS.
    DeployedWavetank(const Deployment& deployment, std::shared_ptr<Credentials> credentials,
                     std::vector<std::string> examples);

    std::string name() const override { return "wavetank"; }
    std::string description() const override;
    // Returns an error if the cluster has a different number of servers, or does not answer.
    std::optional<Error> start(uint32_t servers) override;
    Result<LoadOutcome> drive(const Load& load, const std::function<void()>& edge) override;
    // Contains only what the servers report, because they may run on other machines.
    Usage usage() override;
    void stop() override {}

 private:
    LoadTarget target_;
    std::size_t members_;  // without spare servers
};

}  // namespace wavetank::bench
