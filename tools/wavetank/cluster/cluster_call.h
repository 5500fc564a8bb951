// The arguments for the subcommands of `wavetank cluster`, and the subcommands that deal with
// links and files.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/cluster/local_cluster.h"
#include "tools/relay/cuts.h"
#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

struct ClusterCall {
    std::string directory;
    std::vector<std::string> words;  // after the verb
    std::vector<ServerId> servers;   // servers named by these words; all if none is named
    bool for_all = false;  // these were all servers of the file, before hosts were found missing
    LocalCluster::Size size;
    Duration timeout = seconds(20);
    bool cuttable = false;
    bool join = false;
    bool one_way = false;
    std::optional<std::string> while_leading = {};  // nothing: as at the last start
    Cut how = Cut::Drop;
    std::string restore = {};     // a backup
    std::string data = {};        // the folder on the hosts
    std::string* json = nullptr;  // see run_with_json
};

// Prints the reason and returns the exit code.
int not_done(const Program& program, const Error& why);
// Parses the id of a server of the cluster, or `leader`, for which it may have to wait.
Result<ServerId> read_server(const ClusterCall& call, const LocalCluster& cluster,
                             const std::string& word);

int partition(const Program& program, const ClusterCall& call, const LocalCluster& cluster);
int heal(const Program& program, const ClusterCall& call, const LocalCluster& cluster);
// Runs the relay until a signal arrives.
int run_relay(const Program& program, const ClusterCall& call, const LocalCluster& cluster);
void show_cuts(const Program& program, const LocalCluster& cluster);

// The command of --while-leading is kept in the cluster's folder: for all servers, or for one.
std::optional<Error> remember_job(const ClusterCall& call, const LocalCluster& cluster);
// Empty if the server has none.
Result<std::string> job_of(const ClusterCall& call, ServerId server);

// The file that exists if the cluster was to begin with a backup.
std::string restore_note(const ClusterCall& call);
// An error if the start would create servers that may elect a leader without the cluster's data.
std::optional<Error> refuse_empty_founders(const ClusterCall& call, const LocalCluster& cluster);

int print_logs(const Program& program, const ClusterCall& call, const LocalCluster& cluster);
// Removes the files of a stopped cluster from its hosts.
int remove_files(const Program& program, const ClusterCall& call, const LocalCluster& cluster);

}  // namespace wavetank
