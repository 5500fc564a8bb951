// Takes the state of a running cluster for a backup, and makes a server of a new cluster from one.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "core/backup/backup_file.h"
#include "core/backup/founding.h"
#include "core/config/deployment.h"
#include "core/service/backups/cluster_state.h"

namespace wavetank {

// What an application adds if it keeps data beside its replicated state.
// The data consists of named parts that never change. All three functions are set, or none.
struct DataBeside {
    using Names = std::vector<std::string>;
    // Adds the parts that `state` needs and that the backup lacks. Returns those that no server
    // has.
    std::function<Result<Names>(const Deployed& cluster, const Machine& state,
                                BackupWriter& backup)>
        save;
    // Returns the function that makes a part durable in this data directory.
    std::function<EachPart(const std::string& data)> restorer;
    // The parts that `state` needs and that this data directory lacks.
    std::function<Names(const std::string& data, const Machine& state)> lacking;
};

struct GatheredState {
    ClusterState found;
    DataBeside::Names lost;  // parts that it needs, and that no server has
};
// Downloads a state that `machine` can load, and adds its parts to `writer`. For `earlier`, see
// state_for_backup.
Result<GatheredState> gather_state(MakeMachine machine, const Deployed& cluster, Duration patience,
                                   const DataBeside& beside, BackupWriter& writer,
                                   LogIndex earlier = {});

struct RestoreCall {
    std::string backup;  // its path
    Deployment deployment;
    std::string data;
    ServerId server;
};

// Makes the data directory of a first member. It can be repeated after an interruption.
std::optional<Error> restore_server(MakeMachine machine, const RestoreCall& call,
                                    const Backup& backup, const DataBeside& beside);

// The system's clock, for the terms of a new cluster.
Instant time_of_founding();
// The wait after its founding that keeps later clusters above this one.
void wait_for_terms(const NewCluster& cluster);

}  // namespace wavetank
