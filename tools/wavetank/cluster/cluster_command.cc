// `wavetank cluster`: a cluster of processes on this machine, to try things out.
#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <filesystem>

#include "core/base/text.h"
#include "core/config/suggest.h"
#include "core/discovery/message.h"
#include "core/tcp/address.h"
#include "tools/wavetank/cluster/client_operators.h"
#include "tools/wavetank/cluster/cluster_call.h"
#include "tools/wavetank/cluster/commands.h"
#include "tools/wavetank/cluster/network_clusters.h"
#include "tools/wavetank/cluster/roster_client.h"

namespace wavetank {
namespace {

constexpr const char* kClusterHelp = R"(usage: wavetank cluster VERB --dir DIR [ID...] [OPTIONS]

Runs a cluster of server processes on this machine, with all files in DIR. The
servers keep running when this command ends. Without ID it is for all servers.

  start       start the servers; make the cluster first if DIR has none
  stop, kill  stop servers gracefully, or at once (kill -9)
  pause, resume
              freeze processes (SIGSTOP), and let them continue
  partition   cut the links between groups of servers, such as 1,2 3,4,5
  heal        restore all links
  status      show processes, roles, HTTP addresses and cut links
  find, ping  without --dir: look for clusters on the local network

examples:
  wavetank cluster start --dir /tmp/five --servers 5 --cuttable
  wavetank client --cluster /tmp/five/cluster.textproto status
  wavetank cluster kill --dir /tmp/five leader
  wavetank cluster partition --dir /tmp/five leader
  wavetank cluster stop --dir /tmp/five
)";

constexpr const char* kMoreClusterHelp = R"(
more verbs:
  reload         make servers read the cluster's file again (SIGHUP), for new
                 servers and new addresses
  find           list the clusters that are announced on the local network
  find NAME      print the file of this cluster, with the servers' addresses
  ping [NAME...] send a ping to the first cluster; each cluster replies, and
                 passes it on to another one that it knows, until all have it

options of start:
  --servers N    size of a new cluster; default 3
  --port P       port of the first server of a new cluster; the others follow;
                 default 7001. Each server answers HTTP at its port + 100
  --tls DIR      for a new cluster: use mutual TLS 1.3 with the certificates in
                 DIR (tools/test-ca): server-1, server-2, ..., and client for
                 these commands. Without it, everybody on this machine may do
                 everything
  --announce NAME
                 for a new cluster: announce it under this name, so that clients
                 find it with '--cluster find:NAME' (`announce` in its file)
  --spread       for a new cluster: followers serve clients, too (the options
                 `follower_reads` and `forward_proposals` in its file)
  --cuttable     put a relay process between the servers, so that links can be
                 cut; for a cluster that is not running. Changes of its file
                 then need a 'stop' and 'start' of all servers
  --join         a server that has lost its data waits to be added (see
                 'wavetank serve --help=all')
  --restore BACKUP
                 for a new cluster: begin with the state in this backup
  --while-leading COMMAND
                 these servers run a shell command while they lead (see
                 'wavetank serve --help=all')
  --timeout T    how long start and stop wait; default 20s

options of partition:
  --one-way      cut only what the first group sends to the others
  --how HOW      drop (default): bytes are lost and connections stay open
                 stall: bytes arrive when the link is restored
                 reset: connections are closed, and new ones are refused

Servers in no group keep all their links: after 'partition 1,2 4,5', server 3
connects both groups. A single group is cut off from all others. `leader` is the
present leader. Clients still reach all servers. Cuts add up until 'heal'.

To add server 4, append this line to DIR/cluster.textproto, with a free port:
  servers { id: 4 host: "127.0.0.1" port: 7004 role: SPARE }
Then type the following; with --cuttable, 'stop' and 'start', not 'reload':
  wavetank cluster reload --dir DIR
  wavetank cluster start --dir DIR 4
  wavetank client --cluster DIR/cluster.textproto member add 4

start waits until the servers answer and there is a leader. stop, kill and
resume also reach servers that are no longer in the cluster's file,
DIR/cluster.textproto. If it or a certificate is unusable, they only warn.

exit code: 0 done, 1 not done, 64 wrong usage
)";

constexpr uint32_t kLocalServersMax = 99;

// True if the call is for all servers of the cluster's file.
bool means_all(const ClusterCall& call, const LocalCluster& cluster) {
    const std::vector<ServerId> all = cluster.servers();
    return std::all_of(all.begin(), all.end(), [&](ServerId id) {
        return std::find(call.servers.begin(), call.servers.end(), id) != call.servers.end();
    });
}

// The servers that are running although another one is not.
std::string others_of(const ClusterCall& call, const LocalCluster& cluster) {
    std::string others;
    for (const ServerId id : cluster.servers()) {
        if (!cluster.process(id).find()) continue;
        others += fmt::format("{}{}", others.empty() ? "" : ", ", id.value());
    }
    if (others.empty()) return "\nno server runs";
    return fmt::format("\nthese servers run on: {}; to end them: wavetank cluster stop --dir {}",
                       others, call.directory);
}

// The program may have its own command for this.
int restore_each(const Program& program, const ClusterCall& call, const LocalCluster& cluster) {
    const auto own = std::ranges::find_if(program.commands, [](const Subcommand* command) {
        return std::string_view(command->name) == kRestoreCommand.name;
    });
    for (const ServerId id : call.servers) {
        if (cluster.deployment().find(id)->role == DeployedRole::Spare) continue;
        const int code =
            run_command(own == program.commands.end() ? kRestoreCommand : **own, program,
                        {"--cluster", cluster.file(), "--id", std::to_string(id.value()), "--data",
                         cluster.data_of(id), "--", call.restore});
        if (code != kExitPassed) return code;
    }
    return kExitPassed;
}

int start(const Program& program, const ClusterCall& call, const LocalCluster& cluster) {
    if (!call.restore.empty()) {
        if (const int code = restore_each(program, call, cluster); code != kExitPassed) return code;
    }
    if (call.cuttable || cluster.cuttable()) {
        if (const auto problem = cluster.make_cuttable()) return not_done(program, *problem);
    }
    if (cluster.cuttable()) {
        if (const auto problem = cluster.start_relay()) return not_done(program, *problem);
    }
    for (const ServerId id : call.servers) {
        if (cluster.process(id).find()) continue;
        if (const auto problem = cluster.start(id, call.join, call.while_leading)) {
            return not_done(program, Error{problem->message + others_of(call, cluster)});
        }
    }
    // Also wait for servers that were running before: they may have another address than in the
    // file.
    for (const ServerId id : call.servers) {
        const auto problem = cluster.await_answer(id, call.timeout);
        if (problem) return not_done(program, Error{problem->message + others_of(call, cluster)});
    }
    const Result<ServerStatus> leader = cluster.await_leader(call.timeout);
    if (!leader.ok()) return not_done(program, leader.error());
    program.out << fmt::format("server {} leads term {}\n", leader.value().server.value(),
                               leader.value().term.value());
    return kExitPassed;
}

int send_signal(const Program& program, const ClusterCall& call, const LocalCluster& cluster,
                int signal) {
    int code = kExitPassed;
    for (const ServerId id : call.servers) {
        if (cluster.process(id).signal(signal)) continue;
        // A call for all servers only means those that are running.
        if (means_all(call, cluster)) continue;
        code = not_done(program, Error{fmt::format("server {} does not run", id.value())});
    }
    return code;
}

int end(const Program& program, const ClusterCall& call, const LocalCluster& cluster, int signal) {
    const int code = send_signal(program, call, cluster, signal);
    for (const ServerId id : call.servers) {
        const KeptProcess process = cluster.process(id);
        process.signal(SIGCONT);  // a paused server ends only when it goes on
        if (process.await_end(call.timeout)) continue;
        return not_done(program, Error{fmt::format("server {} still runs after {}", id.value(),
                                                   to_string(call.timeout))});
    }
    if (means_all(call, cluster)) {
        cluster.relay().signal(SIGKILL);  // it has no data to save
        cluster.relay().await_end(call.timeout);
    }
    return code;
}

int pause(const Program& program, const ClusterCall& call, const LocalCluster& cluster) {
    const int code = send_signal(program, call, cluster, SIGSTOP);
    for (const ServerId id : call.servers) {
        if (cluster.process(id).await_stop(call.timeout)) continue;
        return not_done(program, Error{fmt::format("server {} still runs after {}", id.value(),
                                                   to_string(call.timeout))});
    }
    return code;
}

std::string process_of(const KeptProcess& kept) {
    const auto process = kept.find();
    if (!process) return "not running";
    return fmt::format("{}{}", *process, kept.paused() ? " (paused)" : "");
}

int status(const Program& program, const ClusterCall& call, const LocalCluster& cluster) {
    std::vector<std::vector<std::string>> rows = {{"server", "process", "HTTP", "log file"}};
    for (const ServerId id : cluster.servers()) {
        const KeptProcess kept = cluster.process(id);
        const DeployedServer& server = *cluster.deployment().find(id);
        rows.push_back({fmt::to_string(id.value()), process_of(kept),
                        server.http_port == 0
                            ? ""
                            : "http://" + to_string(Address{server.host, server.http_port}),
                        kept.log});
    }
    if (cluster.cuttable()) {
        rows.push_back({"relay", process_of(cluster.relay()), "", cluster.relay().log});
    }
    for (const std::string& line : table_lines(rows)) program.out << line << "\n";
    for (const ServerId id : cluster.left_over()) {
        program.out << fmt::format(
            "server {} (process {}) is no longer in the cluster's file. To stop it:\n"
            "  wavetank cluster stop --dir {} {}\n",
            id.value(), process_of(cluster.process(id)), call.directory, id.value());
    }
    if (cluster.cuttable()) show_cuts(program, cluster);
    program.out << "\n";
    return show_status(program, with_joined_servers(cluster.deployment()));
}

struct Verb {
    const char* name;
    int (*run)(const Program&, const ClusterCall&, const LocalCluster&);
    // Applies to all running servers, whatever the cluster's file says, and also if it is unusable.
    bool needs_no_file = false;
};
constexpr Verb kVerbs[] = {
    {"start", start},
    {"stop",
     [](const Program& program, const ClusterCall& call, const LocalCluster& cluster) {
         return end(program, call, cluster, SIGTERM);
     },
     true},
    {"kill",
     [](const Program& program, const ClusterCall& call, const LocalCluster& cluster) {
         return end(program, call, cluster, SIGKILL);
     },
     true},
    {"pause", pause},
    {"resume",
     [](const Program& program, const ClusterCall& call, const LocalCluster& cluster) {
         return send_signal(program, call, cluster, SIGCONT);
     },
     true},
    {"reload",
     [](const Program& program, const ClusterCall& call, const LocalCluster& cluster) {
         return send_signal(program, call, cluster, SIGHUP);
     }},
    {"partition", partition},
    {"heal", heal},
    {"status", status},
    {"relay", run_relay},
};

const Verb* find_verb(const std::string& name) {
    for (const Verb& verb : kVerbs) {
        if (name == verb.name) return &verb;
    }
    return nullptr;
}

Error unknown_verb(const std::string& word) {
    std::vector<std::string> names = {"find", "ping"};
    for (const Verb& verb : kVerbs) {
        if (verb.run != run_relay) names.emplace_back(verb.name);  // users do not type this one
    }
    const std::string meant = nearest(word, names);
    return Error{meant.empty()
                     ? fmt::format("there is no verb '{}'", word)
                     : fmt::format("there is no verb '{}'; did you mean '{}'?", word, meant)};
}

Result<ClusterCall> read_cluster_call(const Arguments& given) {
    ClusterCall call{.directory = given.text("dir"), .size = {.http = true}};
    if (call.directory.empty()) return Error{"--dir is missing"};
    if (auto error =
            read_option(given, "servers", &call.size.servers, {.min = 1, .max = kLocalServersMax}))
        return *error;
    if (auto error = read_option(
            given, "port", &call.size.first_port,
            {.min = 1, .max = UINT16_MAX - LocalCluster::kHttpPortsAfter - kLocalServersMax}))
        return *error;
    call.size.tls = given.text("tls");
    call.size.announce = given.text("announce");
    if (given.has("announce") && !is_cluster_name(call.size.announce)) {
        return Error{"--announce needs a name of 1 to 63 letters, digits, '.', '_' or '-'"};
    }
    if (auto error = read_option(given, "timeout", &call.timeout)) return *error;
    call.size.spread = given.has("spread");
    call.cuttable = given.has("cuttable");
    call.restore = given.text("restore");
    call.join = given.has("join");
    call.one_way = given.has("one-way");
    call.while_leading = given.text("while-leading");
    if (given.has("how")) {
        const Result<Cut> how = parse_cut(given.text("how"));
        if (!how.ok()) return how.error();
        call.how = how.value();
    }
    call.words.assign(given.words.begin() + 1, given.words.end());
    return call;
}

std::optional<Error> read_servers(const LocalCluster& cluster, const Verb& verb,
                                  ClusterCall* call) {
    std::vector<ServerId> left_over;
    if (verb.needs_no_file) left_over = cluster.left_over();
    for (const std::string& word : call->words) {
        const auto found = std::find_if(left_over.begin(), left_over.end(), [&](ServerId id) {
            return std::to_string(id.value()) == word;
        });
        const Result<ServerId> id =
            found != left_over.end() ? *found : read_server(*call, cluster, word);
        if (!id.ok()) return id.error();
        call->servers.push_back(id.value());
    }
    if (!call->servers.empty()) return std::nullopt;
    call->servers = cluster.servers();
    call->servers.insert(call->servers.end(), left_over.begin(), left_over.end());
    return std::nullopt;
}

// An error if the options ask for a new cluster of some size, but there is a cluster already.
std::optional<Error> check_size(const Arguments& given, const ClusterCall& call,
                                const LocalCluster& cluster) {
    const std::vector<DeployedServer>& servers = cluster.deployment().servers;
    const bool same =
        (!given.has("servers") || servers.size() == call.size.servers) &&
        (!given.has("port") || servers.front().port == call.size.first_port) &&
        (!given.has("announce") || cluster.deployment().announce == call.size.announce);
    if (same) return std::nullopt;
    return Error{
        fmt::format("{} holds a cluster already, of {} servers from port {} on; --servers, "
                    "--port and --announce are for a new one",
                    call.directory, servers.size(), servers.front().port)};
}

Result<LocalCluster> find_cluster(const Program& program, const Verb& verb, const ClusterCall& call,
                                  const Arguments& given) {
    const bool there = std::filesystem::exists(LocalCluster::file_in(call.directory));
    if (!call.size.tls.empty() && (there || verb.run != start)) {
        return Error{"--tls is for a new cluster; one that is there has it in its file, or not"};
    }
    if (!there && verb.run == start) return LocalCluster::create(call.directory, call.size);
    Result<LocalCluster> cluster = LocalCluster::open(call.directory);
    if (!cluster.ok()) {
        auto processes = LocalCluster::of_processes(call.directory);
        if (!verb.needs_no_file || !processes) return cluster;
        program.err << fmt::format("{}\nwarning: going on with the process ids in {}\n",
                                   cluster.error().message, call.directory);
        return *std::move(processes);
    }
    const auto& credentials = cluster.value().deployment().credentials;
    const std::string flaw = credentials ? credentials->flaw() : "";
    if (!flaw.empty()) program.err << "warning: " << flaw << "\n";
    if (auto wrong = check_size(given, call, cluster.value())) return *wrong;
    return cluster;
}

Result<int> run_cluster(const Program& program, const Arguments& arguments) {
    if (arguments.words.empty()) return Error{"which verb? For example: start, status or stop"};
    if (is_network_verb(arguments.words.front())) return run_network_verb(program, arguments);
    const Verb* verb = find_verb(arguments.words.front());
    if (verb == nullptr) return unknown_verb(arguments.words.front());
    Result<ClusterCall> call = read_cluster_call(arguments);
    if (!call.ok()) return call.error();
    const bool is_new = !std::filesystem::exists(LocalCluster::file_in(call.value().directory));
    const Result<LocalCluster> cluster = find_cluster(program, *verb, call.value(), arguments);
    if (!cluster.ok()) return cluster.error();
    for (const std::string& notice : cluster.value().deployment().notices) {
        program.err << notice << "\n";
    }
    if (verb->run != partition) {
        const auto wrong = read_servers(cluster.value(), *verb, &call.value());
        if (wrong) return *wrong;
        for (std::size_t i = 0; i < call.value().words.size(); ++i) {
            if (call.value().words[i] != "leader") continue;
            program.out << fmt::format("the leader is server {}\n",
                                       call.value().servers[i].value());
        }
    }
    const int code = verb->run(program, call.value(), cluster.value());
    // A backup was refused. Without the new file, the corrected command can make another one.
    std::error_code ignored;
    if (is_new && code != kExitPassed && !call.value().restore.empty() &&
        !std::filesystem::exists(cluster.value().data_of(call.value().servers.front()))) {
        std::filesystem::remove(cluster.value().file(), ignored);
    }
    return code;
}

}  // namespace

const Subcommand kClusterCommand{.name = "cluster",
                                 .summary = "start and stop a real cluster on this machine",
                                 .options =
                                     "dir= restore= servers= port= timeout= how= tls= "
                                     "while-leading= announce= cuttable join one-way "
                                     "spread",
                                 .run = run_cluster,
                                 .help = kClusterHelp,
                                 .more_help = [] { return std::string(kMoreClusterHelp); }};

}  // namespace wavetank
