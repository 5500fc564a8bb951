// LocalCluster: a cluster of `wavetank serve` processes on this machine, in one directory:
//
//   cluster.textproto   the cluster's file
//   1/, 2/, ...         the data of the servers
//   1.log, 2.log, ...   their output; if the log exists, the server was started before
//   1.pid, 2.pid, ...   their process ids, while they are believed to run
//
// If links can be cut, there is another process between the servers, the relay (tools/relay):
//
//   1.textproto, ...    the cluster's file for each server: it has the relay's addresses for the
//                       other servers, 127.1.FROM.TO with the port of the server TO
//   relay.log, .pid, .sock
//
// The processes continue when this one ends.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/base/time.h"
#include "core/env/administration.h"
#include "tools/relay/relay.h"
#include "tools/wavetank/cluster/deployed.h"
#include "tools/wavetank/cluster/kept_process.h"

namespace wavetank {

class LocalCluster {
 public:
    // The maximum number of servers.
    static constexpr uint16_t kHttpPortsAfter = 100;
    struct Size {
        uint32_t servers = 3;
        uint16_t first_port = 7001;
        std::string tls;       // folder with certificates for these servers; empty: without TLS
        std::string announce;  // its name on the local network; empty: not announced
        bool http = false;  // with an HTTP gateway for each, kHttpPortsAfter above its port; in TLS
        // only if the folder has a certificate for it
        bool whole_log = false;  // the servers take no snapshots by themselves
        bool spread = false;     // followers serve clients, too
    };
    // A new cluster on the loopback address. Its number is new, or the one in the certificates.
    static Result<Deployment> new_deployment(const Size& size);
    // Creates the directory and the cluster's file. An error if there is a cluster already, or if
    // one of its ports is in use.
    static Result<LocalCluster> create(const std::string& directory, const Size& size);
    // The same for a given cluster. `seen` has the configuration for each of its servers, in their
    // order.
    static Result<LocalCluster> create(const std::string& directory, const Deployment& deployment,
                                       const std::vector<Deployment>& seen);
    // Opens a directory made by `create`.
    static Result<LocalCluster> open(const std::string& directory);
    // The servers that were ever started in this directory, for when `open` fails. They have no
    // addresses, so they can only be sent signals. Nothing if there are none.
    static std::optional<LocalCluster> of_processes(const std::string& directory);
    bool has_addresses() const { return deployment_.servers.front().port != 0; }
    static std::string file_in(const std::string& directory) {
        return directory + "/cluster.textproto";
    }

    const Deployed& deployment() const { return deployment_; }
    const std::string& directory() const { return directory_; }
    std::string file() const { return file_in(directory_); }
    // Writes another number into the cluster's files. Requires that no server runs.
    std::optional<Error> renumber(uint64_t number);
    std::vector<ServerId> servers() const;
    KeptProcess process(ServerId id) const;
    std::string data_of(ServerId id) const { return place(id, ""); }
    // Servers that are running, but are no longer in the cluster's file.
    std::vector<ServerId> left_over() const;

    // Sets the environment in which servers start from now on. `inside` must call the given
    // function in the environment of that server. These servers end with this process.
    using Inside = std::function<std::optional<Error>(
        ServerId server, const std::function<std::optional<Error>()>& what)>;
    void surround_with(Inside inside) { inside_ = std::move(inside); }

    // Each server that starts from now on gets these variables, as "NAME=VALUE".
    using Variables = std::function<std::vector<std::string>()>;
    void set_variables(Variables variables) { variables_ = std::move(variables); }

    // Each server that starts from now on records what it gets, in recording_of(id).
    void record() { records_ = true; }
    std::string recording_of(ServerId id) const { return place(id, ".recording"); }

    // Starts the server. An error if it is running already, or if the system refuses. The first
    // start also creates its database: for a founding member or, if the cluster's file says SPARE,
    // for a server that waits to be added. Later starts do not: a server that has lost its database
    // may only start again with `joins`. It runs the shell command `while_leading`, if not empty.
    std::optional<Error> start(ServerId id, bool joins = false,
                               const std::string& while_leading = "") const;
    // Waits until the server answers. The error says how it ended, or that it does not answer.
    std::optional<Error> await_answer(ServerId id, Duration patience) const;
    // Waits until a server reports that it leads. The error says which server has ended, or that
    // there is no leader after this time.
    Result<ServerStatus> await_leader(Duration patience) const;

    // --- Links that can be cut ---

    bool cuttable() const;
    // From their next start on, the servers connect through the relay. An error if a server is
    // running without it. If nothing is running, the addresses of the relay are made again, because
    // the cluster's file may have changed.
    std::optional<Error> make_cuttable() const;
    KeptProcess relay() const;
    // Starts the relay if it is not running, and waits until it accepts commands. Requires
    // cuttable().
    std::optional<Error> start_relay() const;
    // The routes of the relay, and the path of its control socket.
    Result<Relay::Setup> relay_setup() const;
    // Sends a command to the relay (tools/relay/control.h).
    Result<Cuts> tell_relay(const std::string& order, const Cuts& cuts) const;

 private:
    LocalCluster(std::string directory, Deployed deployment)
        : directory_(std::move(directory)), deployment_(std::move(deployment)) {}
    std::string place(ServerId id, const char* ending) const;
    static std::optional<Error> check_ports(const Deployment& deployment);
    // The cluster's file for this server.
    std::string file_of(ServerId id) const;
    std::optional<Error> make_database(ServerId id) const;

    std::string directory_;  // an absolute path
    Deployed deployment_;
    Inside inside_;  // may be empty, like the next
    Variables variables_;
    bool records_ = false;
};

}  // namespace wavetank
