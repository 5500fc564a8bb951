// A stopped server of a cluster whose majority is gone, and its recovery: it becomes the only
// member of a new cluster.
#pragma once

#include <string>

#include "core/service/backups/cluster_backup.h"
#include "core/storage/inspection.h"

namespace wavetank {

// Of two logs, that with the higher pair is the newer one.
struct LogEnd {
    Term term;
    LogIndex index;
    friend bool operator==(const LogEnd&, const LogEnd&) = default;
};

struct Survivor {
    Inspection disk;
    LogEnd end;
    ServerId id() const { return disk.identity->server; }
    uint64_t cluster() const { return disk.identity->cluster; }
    Configuration members() const {
        if (disk.configuration) return disk.configuration->configuration;
        const auto& snapshot = disk.state->snapshot;
        return snapshot ? snapshot->meta.configuration : disk.identity->configuration;
    }
};

// Changes nothing. An error if the data directory is in use, damaged or empty.
Result<Survivor> look_at_survivor(const std::string& data);

// The parts beside the state that the survivor lacks. `next` is the new cluster.
Result<DataBeside::Names> lacking_parts(MakeMachine machine, const std::string& data,
                                        const Survivor& survivor, const Deployment& next,
                                        const DataBeside& beside);

// Returns the path of a copy of the old data. It can be repeated after an interruption.
Result<std::string> recover_server(MakeMachine machine, const std::string& data,
                                   const Survivor& survivor, const Deployment& next);

// The state after the last entry of the stopped server that has this folder.
Result<SavedState> state_in(const std::string& data, MakeMachine machine,
                            const Deployment& deployment);

}  // namespace wavetank
