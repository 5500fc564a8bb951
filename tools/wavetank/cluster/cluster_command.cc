// `wavetank cluster`: a cluster of processes on this machine, or on hosts that ssh reaches.
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>

#include "core/base/text.h"
#include "core/client/ask_status.h"
#include "core/config/suggest.h"
#include "core/discovery/message.h"
#include "core/process/deadline.h"
#include "core/process/durable_file.h"
#include "core/service/joining/roster_client.h"
#include "core/tcp/sockets/address.h"
#include "tools/cluster/host_agent.h"
#include "tools/wavetank/base/json_output.h"
#include "tools/wavetank/cluster/client_operators.h"
#include "tools/wavetank/cluster/cluster_call.h"
#include "tools/wavetank/cluster/commands.h"
#include "tools/wavetank/cluster/network_clusters.h"

namespace wavetank {
namespace {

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
        if (cluster.on_hosts() && cluster.was_started(id)) {
            return not_done(program, Error{cluster.name_of_server(id) +
                                           " was started before; --restore is for a new cluster"});
        }
        const int code = run_command(
            own == program.commands.end() ? *subcommand_of<kRestoreCommand>() : **own, program,
            {"--cluster", cluster.file(), "--id", std::to_string(id.value()), "--dir",
             cluster.data_of(id), "--", call.restore});
        if (code != kExitPassed) return code;
    }
    return kExitPassed;
}

// The words of the first running server of the call that has lost its disk.
std::optional<Error> lost_disk(const ClusterCall& call, const LocalCluster& cluster) {
    std::optional<Error> loss;
    for (const ServerId id : call.servers) {
        const DeployedServer* server = cluster.deployment().find(id);
        if (loss || server == nullptr || server->port == 0 || !cluster.process(id).find()) continue;
        talk_to(cluster.deployment(), {.operation = seconds(1)}, [&](ClientSession& session) {
            if (!ask_status(session, id) && !session.refused().empty())
                loss = Error{session.refused()};
        });
    }
    return loss;
}

// Until then, the next server must not stop. One that hears no leader would never catch up.
bool await_catch_up(const LocalCluster& cluster, ServerId id, const ServerStatus& leader,
                    const Deadline& deadline) {
    bool done = !leader.configuration.contains(id);
    const Deadline contact(cluster.deployment().options.election_timeout_max);
    talk_to(cluster.deployment(), {.operation = seconds(2)}, [&](ClientSession& session) {
        while (!done && !deadline.passed()) {
            const auto status = ask_status(session, id);
            if (status && !status->leader && contact.passed()) return;
            done = status && has_caught_up(*status, leader);
            if (!done) session.rest(milliseconds(20));
        }
    });
    return done;
}

int start(const Program& program, const ClusterCall& call, const LocalCluster& cluster) {
    if (!call.restore.empty()) {
        if (const int code = restore_each(program, call, cluster); code != kExitPassed) return code;
    }
    if (const auto loss = lost_disk(call, cluster)) return not_done(program, *loss);
    if (const auto problem = refuse_empty_founders(call, cluster))
        return not_done(program, *problem);
    if (call.cuttable || cluster.cuttable()) {
        if (const auto problem = cluster.make_cuttable()) return not_done(program, *problem);
    }
    if (cluster.cuttable()) {
        if (const auto problem = cluster.start_relay()) return not_done(program, *problem);
    }
    for (const ServerId id : call.servers) {
        if (cluster.process(id).find()) {
            if (!call.while_leading) continue;
            program.err << fmt::format(
                "server {} runs already, so --while-leading applies from its next start on\n",
                id.value());
            continue;
        }
        const Result<std::string> job = job_of(call, id);
        if (!job.ok()) return not_done(program, job.error());
        if (const auto problem = cluster.start(id, call.join, job.value())) {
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
    const Deadline deadline(call.timeout);
    for (const ServerId id : call.servers) {
        if (await_catch_up(cluster, id, leader.value(), deadline)) continue;
        program.err << fmt::format("warning: server {} has not caught up; stop no other one yet\n",
                                   id.value());
    }
    program.out << fmt::format("server {} leads term {}\n", leader.value().server.value(),
                               leader.value().term.value());
    return kExitPassed;
}

bool refuses_signals(const KeptProcess& process) {
    return !process.signal(0) && process.find();
}

int send_signal(const Program& program, const ClusterCall& call, const LocalCluster& cluster,
                int signal) {
    int code = kExitPassed;
    for (const ServerId id : call.servers) {
        if (cluster.process(id).signal(signal)) continue;
        const bool runs = refuses_signals(cluster.process(id));
        // A call for all servers only means those that are running.
        if (call.for_all && !runs) continue;
        code = not_done(
            program, Error{fmt::format("server {} {}", id.value(),
                                       runs ? "runs as another user; give the command as that user"
                                            : "does not run")});
    }
    return code;
}

int end(const Program& program, const ClusterCall& call, const LocalCluster& cluster, int signal) {
    // A paused server ends only when it goes on. SIGCONT comes first, because during the exit it
    // can cancel the stop that LeakSanitizer waits for.
    if (signal != SIGKILL) {
        for (const ServerId id : call.servers) cluster.process(id).signal(SIGCONT);
        const auto loss = lost_disk(call, cluster);
        if (loss && (call.for_all || !cluster.await_leader(seconds(3)).ok()))
            return not_done(program, Error{loss->message +
                                           "\nTo end it all the same, write kill instead of stop"});
    }
    const int code = send_signal(program, call, cluster, signal);
    for (const ServerId id : call.servers) {
        const KeptProcess process = cluster.process(id);
        if (code != kExitPassed && refuses_signals(process)) return code;
        if (process.await_end(call.timeout)) continue;
        return not_done(program, Error{fmt::format("server {} still runs after {}", id.value(),
                                                   to_string(call.timeout))});
    }
    if (!call.for_all) return code;
    for (const KeptProcess& relay : cluster.relays()) {
        relay.signal(SIGKILL);  // it has no data to save
        relay.await_end(call.timeout);
    }
    return code;
}

int reload(const Program& program, const ClusterCall& call, const LocalCluster& cluster) {
    if (cluster.cuttable()) {
        return not_done(program, Error{"the relay of a cuttable cluster reads the cluster's file "
                                       "only at its start; use 'stop' and 'start'"});
    }
    for (const ServerId id : call.servers) {
        if (const auto problem = cluster.send_files(id)) return not_done(program, *problem);
    }
    return send_signal(program, call, cluster, SIGHUP);
}

int pause(const Program& program, const ClusterCall& call, const LocalCluster& cluster) {
    const int code = send_signal(program, call, cluster, SIGSTOP);
    for (const ServerId id : call.servers) {
        if (code != kExitPassed && refuses_signals(cluster.process(id))) return code;
        if (cluster.process(id).await_stop(call.timeout)) continue;
        return not_done(program, Error{fmt::format("server {} still runs after {}", id.value(),
                                                   to_string(call.timeout))});
    }
    return code;
}

std::string process_of(const KeptProcess& kept) {
    const Result<ProcessState> state = kept.look();
    if (!state.ok()) return "unknown";
    if (state.value().id == 0) return "not running";
    return fmt::format("{}{}", state.value().id, state.value().paused ? " (paused)" : "");
}

int status(const Program& program, const ClusterCall& call, const LocalCluster& cluster) {
    std::vector<std::vector<std::string>> rows = {{"server", "process", "HTTP", "log file"}};
    if (cluster.on_hosts()) rows[0].insert(rows[0].begin() + 1, "host");
    const auto add = [&](const std::string& name, const KeptProcess& kept,
                         const std::string& http) {
        rows.push_back({name, process_of(kept), http, kept.look().ok() ? kept.log : ""});
        if (cluster.on_hosts()) rows.back().insert(rows.back().begin() + 1, kept.host->name());
    };
    for (const ServerId id : cluster.servers()) {
        const DeployedServer& server = *cluster.deployment().find(id);
        // With TLS, a gateway answers only on its own host.
        const Address http{cluster.deployment().tls.empty() ? server.host : "127.0.0.1",
                           server.http_port};
        add(fmt::to_string(id.value()), cluster.process(id),
            http.port == 0 ? "" : "http://" + to_string(http));
    }
    if (cluster.cuttable()) {
        for (const KeptProcess& relay : cluster.relays()) add("relay", relay, "");
    }
    for (const std::string& line : table_lines(rows)) program.out << line << "\n";
    for (const ServerId id : cluster.left_over()) {
        program.out << fmt::format(
            "server {} (process {}) is no longer in the cluster's file. To stop it:\n"
            "  wavetank cluster stop --dir {} {}\n",
            id.value(), process_of(cluster.process(id)), call.directory, id.value());
    }
    for (const ServerId id : cluster.servers()) {
        const Result<std::string> job = job_of(call, id);
        if (!job.ok()) program.err << job.error().message << "\n";
        if (!job.ok() || job.value().empty()) continue;
        program.out << fmt::format("server {} starts with --while-leading {}\n", id.value(),
                                   shell_quoted(job.value()));
    }
    if (cluster.cuttable()) show_cuts(program, cluster);
    program.out << "\n";
    return show_status(program, with_joined_servers(cluster.deployment()), call.json);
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
    {"reload", reload},
    {"logs", print_logs, true},
    {"remove", remove_files, true},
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
    ClusterCall call{.directory = option::kDir.text(given), .size = {.http = true}};
    if (call.directory.empty()) return Error{"--dir is missing"};
    if (option::kHosts.in(given)) {
        const Result<std::vector<std::string>> hosts = read_hosts(option::kHosts.text(given));
        if (!hosts.ok()) return hosts.error();
        call.size.hosts = hosts.value();
        call.size.servers = static_cast<uint32_t>(hosts.value().size());
    }
    call.data = option::kHostDir.text(given);
    option::kServers.read(given, &call.size.servers);
    option::kPort.read(given, &call.size.first_port);
    call.size.tls = option::kTls.text(given);
    call.size.announce = option::kAnnounce.text(given);
    if (option::kAnnounce.in(given) && !is_cluster_name(call.size.announce)) {
        return Error{"--announce needs a name of 1 to 63 letters, digits, '.', '_' or '-'"};
    }
    option::kTimeout.read(given, &call.timeout);
    call.size.spread = option::kSpread.in(given);
    call.cuttable = option::kCuttable.in(given);
    call.restore = option::kRestore.text(given);
    call.join = option::kJoin.in(given);
    call.one_way = option::kOneWay.in(given);
    if (option::kWhileLeading.in(given)) call.while_leading = option::kWhileLeading.text(given);
    if (option::kHow.in(given)) {
        const Result<Cut> how = parse_cut(option::kHow.text(given));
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
    if (option::kHosts.in(given) &&
        !cluster.hosts().matches({.hosts = call.size.hosts, .data = call.data})) {
        return Error{fmt::format(
            "{} holds a cluster already, {}; --hosts and --host-dir are for a new one",
            call.directory, cluster.on_hosts() ? "in another place" : "on this machine")};
    }
    const std::vector<DeployedServer>& servers = cluster.deployment().servers;
    const bool same =
        (!option::kServers.in(given) || servers.size() == call.size.servers) &&
        (!option::kPort.in(given) || servers.front().port == call.size.first_port) &&
        (!option::kAnnounce.in(given) || cluster.deployment().announce == call.size.announce);
    if (same) return std::nullopt;
    return Error{
        fmt::format("{} holds a cluster already, of {} servers from port {} on; --servers, "
                    "--port and --announce are for a new one",
                    call.directory, servers.size(), servers.front().port)};
}

// The cluster that the options ask for. An error is one of usage.
Result<Deployment> plan_cluster(const ClusterCall& call) {
    Result<Deployment> deployment = LocalCluster::new_deployment(call.size);
    if (!deployment.ok() || !call.size.hosts.empty()) return deployment;
    if (auto problem = LocalCluster::check_ports(deployment.value())) return *problem;
    return deployment;
}

Result<LocalCluster> create_cluster(const ClusterCall& call, const Deployment& deployment) {
    if (call.size.hosts.empty()) return LocalCluster::create(call.directory, deployment, {});
    const Result<HostGroup> hosts =
        HostGroup::reach({.hosts = call.size.hosts, .data = call.data, .patience = call.timeout});
    if (!hosts.ok()) return hosts.error();
    return LocalCluster::create_in(hosts.value(), call.directory, deployment,
                                   LocalCluster::Ports::AsGiven);
}

// The process ids are private, and without them all servers would seem to be stopped. Servers that
// root starts would not admit the cluster's owner, and would leave files that this user cannot
// read.
std::optional<Error> refuse_foreign_folder(const std::string& directory, bool starts) {
    std::error_code failure;
    bool is_closed = false;
    for (const auto& file : std::filesystem::directory_iterator(directory, failure)) {
        const std::filesystem::path& path = file.path();
        is_closed |= path.extension() == ".pid" && ::access(path.c_str(), R_OK) != 0;
        struct stat about {};
        const bool is_log = path.extension() == ".log" && ::stat(path.c_str(), &about) == 0;
        if (!starts || !is_log || about.st_uid == ::geteuid()) continue;
        return Error{fmt::format("the cluster in {} runs as user {}; start it as that user",
                                 directory, about.st_uid)};
    }
    if (!is_closed && failure != std::errc::permission_denied) return std::nullopt;
    return Error{
        fmt::format("no permission to read {}; if its cluster runs as another user, give the "
                    "command as that user",
                    directory)};
}

Result<LocalCluster> find_cluster(const Program& program, const Verb& verb, const ClusterCall& call,
                                  const Arguments& given) {
    if (!call.size.tls.empty()) {
        return Error{"--tls is for a new cluster; one that is there has it in its file, or not"};
    }
    Result<LocalCluster> cluster = LocalCluster::open(call.directory, call.timeout);
    if (!cluster.ok()) {
        auto processes = LocalCluster::of_processes(call.directory, call.timeout);
        if (!verb.needs_no_file || !processes) return cluster;
        program.err << fmt::format("{}\nwarning: going on with the process ids in {}\n",
                                   cluster.error().message, call.directory);
        return *std::move(processes);
    }
    const auto& credentials = cluster.value().deployment().credentials;
    const std::string flaw = credentials ? credentials->flaw() : "";
    if (!flaw.empty()) program.err << "warning: " << flaw << "\n";
    const Options& options = cluster.value().deployment().options;
    if (call.size.spread && !(options.follower_reads && options.forward_proposals)) {
        program.err << "warning: --spread is for a new cluster, and has no effect; set "
                       "follower_reads and forward_proposals in the cluster's file\n";
    }
    if (auto wrong = check_size(given, call, cluster.value())) return *wrong;
    return cluster;
}

// Does the verb for the servers whose hosts answer, and names the other hosts.
int run_where_reached(const Program& program, const Verb& verb, ClusterCall call,
                      const LocalCluster& cluster) {
    call.for_all = means_all(call, cluster);
    if (verb.run == start) {
        if (const auto problem = remember_job(call, cluster)) return not_done(program, *problem);
    }
    // These name the hosts of their relays themselves.
    if (verb.run == partition || verb.run == heal) return verb.run(program, call, cluster);
    const std::optional<Error> unreached = cluster.check_hosts(call.servers);
    if (unreached) {
        not_done(program, *unreached);
        std::erase_if(call.servers, [&](ServerId id) { return cluster.check_hosts({id}); });
        if (call.servers.empty() && verb.run != status && verb.run != remove_files)
            return kExitFailed;
    }
    const int code = verb.run(program, call, cluster);
    if (const auto lost = cluster.check_hosts(call.servers)) return not_done(program, *lost);
    return unreached ? kExitFailed : code;
}

Result<int> be_agent() {
    const Result<bool> began = run_agent();
    if (!began.ok()) return began.error();
    return began.value() ? kExitPassed : kExitFailed;
}

Result<int> be_host_relay(const Arguments& arguments) {
    std::vector<ServerId> servers;
    for (std::size_t i = 1; i < arguments.words.size(); ++i) {
        const auto id = read_number("a server", arguments.words[i], {.min = 1, .max = UINT32_MAX});
        if (!id.ok()) return id.error();
        servers.emplace_back(static_cast<uint32_t>(id.value()));
    }
    if (auto error = run_host_relay(option::kDir.text(arguments), servers)) return *error;
    return kExitPassed;
}

Result<int> run_verb(const Program& program, const Arguments& arguments, std::string* json) {
    if (arguments.words.empty()) return Error{"which verb? For example: start, status or stop"};
    if (is_network_verb(arguments.words.front())) return run_network_verb(program, arguments);
    if (arguments.words.front() == kAgentVerb) return be_agent();
    if (arguments.words.front() == kHostRelayVerb) return be_host_relay(arguments);
    const Verb* verb = find_verb(arguments.words.front());
    if (verb == nullptr) return unknown_verb(arguments.words.front());
    Result<ClusterCall> call = read_cluster_call(arguments);
    if (!call.ok()) return call.error();
    call.value().json = json;
    if (auto problem = refuse_foreign_folder(call.value().directory, verb->run == start))
        return not_done(program, *problem);
    const bool is_new = verb->run == start &&
                        !std::filesystem::exists(LocalCluster::file_in(call.value().directory));
    const Result<Deployment> planned = is_new ? plan_cluster(call.value()) : Deployment();
    if (!planned.ok()) return planned.error();
    Result<LocalCluster> cluster = is_new ? create_cluster(call.value(), planned.value())
                                          : find_cluster(program, *verb, call.value(), arguments);
    if (!cluster.ok() && is_new) return not_done(program, cluster.error());
    if (!cluster.ok()) return cluster.error();
    if (is_new && option::kTls.in(arguments) && planned.value().servers.front().http_port == 0) {
        program.err << printable(
            fmt::format("the servers do not serve HTTP, because {} has no {}.pem\n",
                        option::kTls.text(arguments), kGatewayCertificate));
    }
    if (option::kInsecure.in(arguments)) cluster.value().pass_on_insecure();
    for (const std::string& notice : cluster.value().deployment().notices) {
        program.err << notice << "\n";
    }
    if (verb->run != partition) {
        const auto wrong = read_servers(cluster.value(), *verb, &call.value());
        if (wrong && is_new) cluster.value().undo_creation();
        if (wrong) return *wrong;
        for (std::size_t i = 0; i < call.value().words.size(); ++i) {
            if (call.value().words[i] != "leader") continue;
            program.out << fmt::format("the leader is server {}\n",
                                       call.value().servers[i].value());
        }
    }
    const std::string note = restore_note(call.value());
    std::error_code ignored;
    if (is_new) std::filesystem::remove(note, ignored);
    if (is_new && !call.value().restore.empty()) {
        if (const auto problem = replace_durably({note}, call.value().restore + "\n")) {
            cluster.value().undo_creation();
            return not_done(program, *problem);
        }
    }
    const int code = run_where_reached(program, *verb, call.value(), cluster.value());
    // A backup was refused. Without the new file, the corrected command can make another one.
    if (is_new && code != kExitPassed && !call.value().restore.empty()) {
        const ServerId first = call.value().servers.front();
        if (!std::filesystem::exists(cluster.value().data_of(first)) &&
            !cluster.value().was_started(first)) {
            std::filesystem::remove(note, ignored);
            cluster.value().undo_creation();
        }
    }
    return code;
}

Result<int> run_cluster(const Program& program, const Arguments& arguments) {
    if (option::kJson.in(arguments) && (arguments.words.empty() || arguments.words[0] != "status"))
        return Error{"--json is only for status"};
    return run_with_json(program, arguments, [&](const Program& shown, std::string* json) {
        return run_verb(shown, arguments, json);
    });
}

}  // namespace

constexpr CommandRow kClusterRows[] = {
    row::text(R"(usage: wavetank cluster VERB --dir DIR [ID...] [OPTIONS]

Runs server processes on this machine or, with --hosts, on remote hosts over
ssh. They outlive this command. Without ID, a verb applies to all servers.

)"),
    row::verb({"start"}, "", "start the servers; create the cluster if DIR has none"),
    row::verb({"stop", "kill"}, "", "stop servers gracefully, or at once (kill -9)"),
    row::verb({"pause", "resume"}, "", "freeze processes (SIGSTOP), and let them continue"),
    row::verb({"partition"}, "", "cut the links between groups of servers, such as 1,2 3,4,5"),
    row::verb({"heal"}, "", "restore all links"),
    row::verb({"status"}, "", "show processes, roles, HTTP addresses and cut links"),
    row::verb({"logs"}, "", "print the logs of the servers"),
    row::verb({"find", "ping"}, "", "without --dir: look for clusters on the local network"),
    row::text(R"(
examples:
  wavetank cluster start --dir /tmp/five --servers 5 --cuttable
  wavetank client --cluster /tmp/five/cluster.textproto status
  wavetank cluster kill --dir /tmp/five leader
  wavetank cluster partition --dir /tmp/five leader
  wavetank cluster start --dir far --hosts db1,db2,db3
)"),
    row::more(),
    row::text("\nmore verbs:\n"),
    row::verb(
        {"reload"}, "",
        "make servers reread the cluster file (SIGHUP), for new servers, addresses and users"),
    row::verb({"remove"}, "", "remove the files of a stopped cluster from its hosts"),
    row::verb({"find"}, "", "list the clusters that are announced on the local network"),
    row::verb({"find"}, "NAME", "print the file of this cluster, with the servers' addresses"),
    row::verb({"ping"}, "[NAME...]",
              "send a ping to the first cluster; each cluster replies, and passes it on to another "
              "one that it knows, until all have it"),
    row::text("\noptions of start:\n"),
    row::option(option::kHosts, "LIST",
                "for a new cluster: its hosts, as for ssh (db1,alice@db2). The servers are "
                "assigned round-robin. db1=10.0.0.1 gives the address at which clients and servers "
                "reach a host; default: the address that ssh uses"),
    row::option(option::kHostDir, "DIR",
                "with --hosts: the folder for the servers' data on each host; default ~/.wavetank"),
    row::option(option::kServers, "N", "size of a new cluster; default 3, or one for each host",
                NumberRange{.min = 1, .max = kLocalServersMax}),
    row::option(option::kPort, "P",
                "port of the first server of a new cluster; the others follow; default 7001. Each "
                "server answers HTTP at its port + 100",
                NumberRange{.min = 1,
                            .max = UINT16_MAX - LocalCluster::kHttpPortsAfter - kLocalServersMax}),
    row::option(option::kTls, "DIR",
                "for a new cluster: use mutual TLS 1.3 with the certificates in DIR "
                "(tools/test-ca): server-1, server-2, ..., client for these commands, and "
                "gateway for HTTP"),
    row::option(option::kInsecure, "",
                "pass this option to the servers that start now (see 'wavetank serve --help=all')"),
    row::option(option::kAnnounce, "NAME",
                "for a new cluster: announce it under this name, so that clients find it with "
                "'--cluster find:NAME' (`announce` in its file)"),
    row::option(option::kSpread, "",
                "for a new cluster: followers serve clients, too (the options `follower_reads` and "
                "`forward_proposals` in its file)"),
    row::option(
        option::kCuttable, "",
        "put a relay process between the servers, so that links can be cut; for a cluster that is "
        "not running. Changes to its file then need a 'stop' and 'start' of all servers"),
    row::option(
        option::kJoin, "",
        "a server that has lost its data waits to be added (see 'wavetank serve --help=all')"),
    row::option(option::kRestore, "BACKUP",
                "for a new cluster: begin with the state in this backup"),
    row::option(option::kWhileLeading, "COMMAND",
                "these servers run a shell command while they lead (see 'wavetank serve "
                "--help=all'). Later starts keep it; '' removes it"),
    row::option(option::kTimeout, "TIME",
                "how long to wait for servers, and for each login; default 20s"),
    row::text("\noptions of status:\n"),
    kJsonRow,
    row::text("\noptions of partition:\n"),
    row::option(option::kOneWay, "", "cut only what the first group sends to the others"),
    row::option(
        option::kHow, "HOW",
        "drop (default): bytes are lost and connections stay open; stall: bytes arrive when the "
        "link is restored; reset: connections are closed, and new ones are refused"),
    row::text(R"(
Servers in no group keep all their links: after 'partition 1,2 4,5', server 3
connects both groups. A single group is cut off from all others. `leader` is the
current leader. Clients still reach all servers. Cuts accumulate until 'heal'.

With --hosts, this program is copied there, and needs its libraries there, too.
ssh must log in without prompting. The servers use TLS with new certificates in
DIR/tls, and do not serve HTTP, unless --tls is given. DIR remembers the hosts
for the other verbs. If a host cannot be reached, they continue with the others
and exit with 1. See docs/real-hosts.md.

To add server 4, append this line to DIR/cluster.textproto, with a free port:
  servers { id: 4 host: "127.0.0.1" port: 7004 role: SPARE }
Then type the following; with --cuttable, 'stop' and 'start', not 'reload':
  wavetank cluster reload --dir DIR
  wavetank cluster start --dir DIR 4
  wavetank client --cluster DIR/cluster.textproto member add 4

start waits for a leader, and until the servers have caught up. stop, kill and
resume also reach servers that are no longer in the cluster's file,
DIR/cluster.textproto. If it or a certificate is unusable, they only warn.

exit code: 0 done, 1 not done, 64 wrong usage
)"),
    row::unlisted(option::kDir),
    row::needs(option::kHostDir, option::kHosts),
};

constexpr CommandTable kClusterCommand{
    .name = "cluster",
    .summary = "start and stop a real cluster, locally or over ssh",
    .rows = kClusterRows,
    .run = run_cluster};

}  // namespace wavetank
