// LocalCluster: a cluster of `wavetank serve` processes that is operated from one directory:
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
//   1.born, ...         when these processes began, to find them after the folder was renamed
//   relay.log, .pid, .sock
//
// If the servers run on other hosts (host_group.h), each host has such a folder for its own
// servers, and its own relay. The directory here keeps the cluster's files, and:
//
//   cluster.hosts       the hosts, unless the cluster ends with this process
//   tls/                the certificates, unless the user has others
//   1.host, ...         the server's host; if this file exists, the server was started before
//
// The processes continue when this one ends, except those of `create_on`.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/base/time.h"
#include "core/env/administration.h"
#include "core/service/deployed.h"
#include "tools/cluster/host_group.h"
#include "tools/cluster/kept_process.h"
#include "tools/relay/relay.h"

namespace wavetank {

class LocalCluster {
 public:
    // A server's HTTP port is this much above its port.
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
        // See read_hosts. The servers go round them, and use TLS. Empty: this machine.
        std::vector<std::string> hosts = {};
    };
    // A new cluster on the loopback address. Its number is new, or the one in the certificates.
    static Result<Deployment> new_deployment(const Size& size);
    // An error if one of its ports is in use on this machine.
    static std::optional<Error> check_ports(const Deployment& deployment);
    // Creates the directory and the cluster's file. An error if there is a cluster already, or if
    // one of its ports is in use.
    static Result<LocalCluster> create(const std::string& directory, const Size& size);
    // The same for a given cluster. `seen` has the configuration for each of its servers, in their
    // order.
    static Result<LocalCluster> create(const std::string& directory, const Deployment& deployment,
                                       const std::vector<Deployment>& seen);
    // The same with new certificates.
    static Result<LocalCluster> create_with_tls(const std::string& directory, Deployment deployment,
                                                std::vector<Deployment> seen);
    // The same for servers that end with the starting thread. `program` runs them; empty: this one.
    static Result<LocalCluster> create_temporary(const std::string& directory,
                                                 const Deployment& deployment,
                                                 const std::vector<Deployment>& seen = {},
                                                 const std::string& program = "");
    // The same on these hosts. The servers get the addresses of their hosts, and other ports if
    // theirs are in use there. Without `tls` they get new certificates, and no HTTP gateways. Their
    // processes and files there end with this process, with the last copy of the result, or with
    // the connection. Without hosts, the processes run here, and end with the starting thread.
    static Result<LocalCluster> create_on(const std::vector<std::string>& hosts,
                                          const std::string& directory,
                                          const Deployment& deployment);
    // The same on hosts that are reached already. The group says whether the cluster is temporary.
    enum class Ports : uint8_t { AsGiven, OrNextFree };
    static Result<LocalCluster> create_in(const HostGroup& hosts, const std::string& directory,
                                          Deployment deployment, Ports ports);
    // Removes the files of `create`. Requires that no server was started.
    void undo_creation() const;
    // Opens a directory made by `create`. `patience` is for the login to a host.
    static Result<LocalCluster> open(const std::string& directory,
                                     Duration patience = HostGroup::kPatience);
    // The servers that were ever started in this directory, for when `open` fails. They have no
    // addresses, so they can only be sent signals. Nothing if there are none.
    static std::optional<LocalCluster> of_processes(const std::string& directory,
                                                    Duration patience = HostGroup::kPatience);
    bool has_addresses() const { return deployment_.servers.front().port != 0; }
    static std::string file_in(const std::string& directory) {
        return directory + "/cluster.textproto";
    }

    const Deployed& deployment() const { return deployment_; }
    const std::string& directory() const { return directory_; }
    std::string file() const { return file_in(directory_); }
    // Writes another number into the cluster's files. Requires that no server runs, and
    // that the certificates, if there are any, are those of `create_with_tls`.
    std::optional<Error> renumber(uint64_t number);
    std::vector<ServerId> servers() const;
    KeptProcess process(ServerId id) const;
    // With hosts, data that is put there goes to the host at the server's first start.
    std::string data_of(ServerId id) const { return place(id, ""); }
    // Removes the server's data, wherever it runs. Requires that it is not running.
    std::optional<Error> remove_data(ServerId id) const;
    bool was_started(ServerId id) const;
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

    // Each server that starts from now on gets --insecure. Only for a user who has given that.
    void pass_on_insecure() { insecure_ = true; }

    // Each server that starts from now on records what it gets, in recording_of(id). Zero: up to
    // the usual limit.
    void record(uint64_t bytes_max = 0) {
        records_ = true;
        record_bytes_max_ = bytes_max;
    }
    std::string recording_of(ServerId id) const { return place(id, ".recording"); }

    // Starts the server. An error if it is running already, or if the system refuses. The first
    // start also creates its database: for a founding member or, if the cluster's file says SPARE,
    // for a server that waits to be added. Later starts do not: a server that has lost its database
    // may only start again with `joins`. It runs the shell command `while_leading`, if not empty.
    std::optional<Error> start(ServerId id, bool joins = false,
                               const std::string& while_leading = "") const;
    // Nothing if the server is running. Otherwise the end of its log, or what happened to its host.
    std::optional<Error> why_not_running(ServerId id) const;
    // Waits until the server answers. The error says how it ended, or that it does not answer.
    std::optional<Error> await_answer(ServerId id, Duration patience) const;
    // Waits until a server reports that it leads. The error says which server has ended, or that
    // there is no leader after this time.
    Result<ServerStatus> await_leader(Duration patience) const;

    // --- Hosts; for a cluster on this machine, these change nothing ---

    bool on_hosts() const { return hosts_.remote(); }
    const HostGroup& hosts() const { return hosts_; }
    // "server 2", or "server 2 on host db2".
    std::string name_of_server(ServerId id) const;
    // Asks the hosts of these servers. The error names those that cannot be reached. Their
    // processes seem to have ended, so check this before you blame a server.
    std::optional<Error> check_hosts(const std::vector<ServerId>& servers) const;
    // Copies the cluster's file and the server's certificates to its host. `start` does so, too.
    std::optional<Error> send_files(ServerId id) const;
    // Copies the recordings to recording_of(id), and the logs to log_of(id).
    std::optional<Error> fetch_recordings() const;
    std::string log_of(ServerId id) const { return place(id, ".log"); }
    // Kills the servers and relays, and removes their files from the hosts.
    std::optional<Error> clear_hosts() const;
    // The same for a cluster of `create_on`: a host that is lost does this by itself.
    void remove_from_hosts() const { (void)clear_hosts(); }

    // --- Links that can be cut ---

    bool cuttable() const;
    // From their next start on, the servers connect through the relay. An error if a server is
    // running without it. If nothing is running, the addresses of the relay are made again, because
    // the cluster's file may have changed.
    std::optional<Error> make_cuttable() const;
    // One for each host with servers. It carries the connections that these servers open.
    std::vector<KeptProcess> relays() const;
    KeptProcess relay() const { return relays().front(); }
    // Starts the relay if it is not running, and waits until it accepts commands. Requires
    // cuttable().
    std::optional<Error> start_relay() const;
    // The routes of the relay, and the path of its control socket.
    Result<Relay::Setup> relay_setup() const;
    // The routes from these servers, according to their files in `directory`.
    static Result<std::vector<Relay::Route>> relay_routes(const std::string& directory,
                                                          const Deployment& deployment,
                                                          const std::vector<ServerId>& servers);
    // Sends a command to the relays (tools/relay/control.h).
    Result<Cuts> tell_relay(const std::string& order, const Cuts& cuts) const;

 private:
    LocalCluster(std::string directory, Deployed deployment, HostGroup hosts)
        : directory_(std::move(directory)),
          deployment_(std::move(deployment)),
          hosts_(std::move(hosts)) {}
    static Result<LocalCluster> write_and_open(const std::string& directory,
                                               const Deployment& deployment,
                                               const std::vector<Deployment>& seen);
    static Result<LocalCluster> with_its_hosts(const std::string& directory, Deployed deployment,
                                               Duration patience);
    static std::string hosts_file_in(const std::string& directory) {
        return directory + "/cluster.hosts";
    }
    // A file of the server in the directory, or in the folder on its host.
    std::string place(ServerId id, const char* ending) const;
    std::string place_on_host(ServerId id, const char* ending) const;
    // Null if the group lacks the server's host; then `host_of` gives one on which it does not run.
    const HostGroup::Member* find_host(ServerId id) const;
    const std::shared_ptr<ServerHost>& host_of(ServerId id) const;
    std::vector<ServerId> servers_on(const ServerHost& host) const;
    // Replaces the certificates that this object has made by some for its present number.
    std::optional<Error> renew_certificates();
    // The cluster's file for this server.
    std::string file_of(ServerId id) const;
    std::optional<Error> make_database(ServerId id) const;
    // These make what the server needs for its start, and return its options for that place.
    Result<std::vector<std::string>> prepare_here(ServerId id, bool joins) const;
    Result<std::vector<std::string>> prepare_host(ServerId id, bool joins) const;
    std::optional<Error> start_relay_on(const KeptProcess& relay) const;
    Result<Cuts> tell_one_relay(const KeptProcess& relay, const std::string& order,
                                const Cuts& cuts) const;

    std::string directory_;  // an absolute path
    Deployed deployment_;
    HostGroup hosts_;
    bool made_certificates_ = false;  // when this object was created
    Inside inside_;                   // may be empty, like the next
    Variables variables_;
    bool insecure_ = false;
    bool records_ = false;
    uint64_t record_bytes_max_ = 0;
};

}  // namespace wavetank
