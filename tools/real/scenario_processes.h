// The processes of one real run: a cluster in a folder, on free ports, with a relay between its
// servers. They end with this object, and with this process however it ends.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <thread>

#include "sim/setup/setup.h"
#include "tools/cluster/local_cluster.h"

namespace wavetank {

class ScenarioProcesses {
 public:
    // No server runs yet. `folder` must not exist.
    static Result<std::unique_ptr<ScenarioProcesses>> make(const Setup& setup,
                                                           const std::string& folder);
    ScenarioProcesses() = default;
    // Also removes the folder.
    ~ScenarioProcesses();
    ScenarioProcesses(const ScenarioProcesses&) = delete;
    ScenarioProcesses& operator=(const ScenarioProcesses&) = delete;

    LocalCluster& cluster() { return cluster_.value(); }
    // Ends the servers, and moves their logs and recordings to this folder.
    std::optional<Error> end_and_keep(const std::string& folder);

 private:
    Result<uint16_t> reserve_ports(uint32_t count);
    std::optional<Error> start_links();
    void kill_servers();

    std::string folder_;
    int reservation_ = -1;  // a socket
    std::optional<LocalCluster> cluster_;
    std::unique_ptr<Relay> relay_;  // null on other hosts, which have their own
    std::thread relay_thread_;
};

}  // namespace wavetank
