// Disasters: what `torture` does to a whole cluster, with the commands that an operator uses. First
// all servers lose their disks, and a backup is restored. Later all but one do, and that one is
// recovered. Each disaster is prepared under load, strikes, and is mended without load.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "tools/wavetank/base/subcommand.h"
#include "tools/wavetank/load/process_faults.h"

namespace wavetank {

enum class Disaster : uint8_t { AllDisks, Majority };

class Disasters {
 public:
    Disasters(const Program& program, LocalCluster& cluster, LinkCutter& cutter)
        : program_(program), cluster_(cluster), cutter_(cutter) {}

    // Ends with all servers killed. What was answered before the last call of `mark` must survive.
    // The state that survives is one that the cluster has had since then. Suspends.
    std::optional<Error> strike(Disaster disaster, ClientLoop::Lane& lane,
                                const std::function<void()>& mark);
    // Makes a new cluster of the same servers, and waits for its leader.
    std::optional<Error> mend(Disaster disaster);

 private:
    std::optional<Error> back_up(ClientLoop::Lane& lane, const std::function<void()>& mark);
    std::optional<Error> leave_one_behind(ClientLoop::Lane& lane,
                                          const std::function<void()>& mark);
    Result<bool> cut_off(ClientLoop::Lane& lane, const ServerStatus& leader);
    std::optional<Error> restore_all() const;
    std::optional<Error> recover_and_grow() const;
    // Runs a command of the program. The error has its output.
    std::optional<Error> command(const Subcommand& command,
                                 const std::vector<std::string>& words) const;
    std::string backup_path() const { return cluster_.directory() + "/torture.backup"; }

    const Program& program_;
    LocalCluster& cluster_;
    LinkCutter& cutter_;
    ServerId survivor_;
};

}  // namespace wavetank
