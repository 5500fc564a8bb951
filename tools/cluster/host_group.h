// HostGroup: the hosts of a cluster, with the addresses at which servers and clients reach them.
// Copies share their connections, which end with the last copy.
//
// A cluster that outlasts the command remembers its group in a file:
//
//   folder .wavetank/wavetank-cluster-1f0c...   on the hosts; each adds a hash of its own name
//   host db1=192.0.2.1                          a line for each host
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/base/ids.h"
#include "tools/cluster/server_host.h"

namespace wavetank {

// Splits and checks the value of --hosts, such as "db1,alice@db2,db3=10.0.0.3". Each host is a name
// for ssh, and perhaps "=" and the address of its servers.
Result<std::vector<std::string>> read_hosts(const std::string& text);

struct HostGroup {
    static constexpr Duration kPatience = seconds(20);
    struct Setup {
        std::vector<std::string> hosts;  // see read_hosts
        // The folder on the hosts for the program and the clusters; empty: .wavetank. It may be
        // relative to the home folder.
        std::string data = {};
        // Processes and files on the hosts end with the connections.
        bool temporary = false;
        Duration patience = kPatience;  // for a login
    };
    struct Member {
        std::shared_ptr<ServerHost> host;
        std::string address;  // an IP address
    };

    // Connects to all hosts at the same time. The error has a line for each one that is unusable.
    static Result<HostGroup> reach(const Setup& setup);
    // Reads a file with the text of `print`. Each host is connected when it is first used.
    static Result<HostGroup> load(const std::string& file, Duration patience);
    // The group of a cluster on this machine.
    // `program` runs its servers; empty: this one.
    static HostGroup here(const std::string& directory, const std::string& program = "");
    std::string print() const;

    bool remote() const { return !folder.empty(); }
    // False if the setup names other hosts, or another folder.
    bool matches(const Setup& setup) const;
    // Servers 1, 2, 3 and so on go round the hosts.
    const Member& in_turn(ServerId id) const { return members[(id.value() - 1) % members.size()]; }

    std::vector<Member> members;
    std::string folder = {};  // as in the file; empty for this machine
    bool temporary = false;
};

// Calls `work` with 0 to count - 1 at the same time. The error has a line for each different one.
std::optional<Error> in_parallel(std::size_t count,
                                 const std::function<std::optional<Error>(std::size_t)>& work);

struct HostFile {
    ServerHost& host;
    std::string path;
};
// Passes the first `bytes` of a file to `take`, in pieces.
std::optional<Error> read_pieces(const HostFile& file, uint64_t bytes,
                                 const std::function<std::optional<Error>(const FilePiece&)>& take);
// Copies a file, or all files below a folder. It is no error if there are none.
std::optional<Error> copy_files(const HostFile& from, const HostFile& to);

}  // namespace wavetank
