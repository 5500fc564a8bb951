// `wavetank serve`: runs one server of a real cluster until a signal arrives.
#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <csignal>
#include <thread>

#include "core/service/joining/join.h"
#include "core/service/server_log.h"
#include "core/service/service.h"
#include "tools/wavetank/base/build_info.h"
#include "tools/wavetank/cluster/commands.h"

namespace wavetank {
namespace {

std::optional<Error> read_recording(const Arguments& arguments, ServeRequest& request) {
    request.record = option::kRecord.text(arguments);
    if (option::kRecord.in(arguments) && request.record.empty())
        return Error{"--record needs a folder"};
    option::kRecordLimit.read(arguments, &request.record_bytes_max);
    return std::nullopt;
}

Result<ServeRequest> read_request(const Arguments& arguments) {
    if (!arguments.words.empty()) {
        return Error{fmt::format("'{}' belongs to no option", arguments.words.front())};
    }
    ServeRequest request{.cluster_file = option::kCluster.text(arguments),
                         .tls = option::kTls.text(arguments),
                         .data = option::kDir.text(arguments),
                         .listen = option::kListen.text(arguments),
                         .http_listen = option::kHttpListen.text(arguments),
                         .while_leading = option::kWhileLeading.text(arguments)};
    uint32_t id = 0;
    option::kId.read(arguments, &id);
    request.id = ServerId(id);
    request.create = option::kCreate.in(arguments);
    request.join = option::kJoin.in(arguments);
    if (request.create && request.join) {
        return Error{"--create and --join exclude each other: is the cluster new, or is it not?"};
    }
    request.advertise = option::kAdvertise.text(arguments);
    if (option::kAdvertise.in(arguments) && !starts_by_discovery(request)) {
        return Error{"--advertise is for --cluster find:NAME; a file has the server's address"};
    }
    request.adopt = option::kAdopt.in(arguments);
    request.insecure = option::kInsecure.in(arguments);
    if (option::kClockError.in(arguments)) {
        const auto error = parse_duration(option::kClockError.text(arguments));
        if (!error) return Error{"--clock-error must be a time such as 2ms"};
        request.clock_error = *error;
    }
    if (auto error = read_recording(arguments, request)) return *error;
    return request;
}

// Waits for signals in a separate thread, so that no signal handler interrupts other code.
class SignalWatch {
 public:
    // The signals must be blocked in all threads.
    SignalWatch(const sigset_t& signals, Service& service)
        : service_(service), thread_([this, signals] { watch(signals); }) {}
    ~SignalWatch() {
        ended_ = true;
        ::pthread_kill(thread_.native_handle(), SIGTERM);
        thread_.join();
    }

 private:
    void watch(const sigset_t& signals) {
        const bool terminal = ::isatty(STDERR_FILENO) == 1;
        for (bool stopping = false;;) {
            int signal = 0;
            ::sigwait(&signals, &signal);
            if (ended_) return;
            // SIGHUP is also sent when the terminal is closed. Then the server must end, because
            // nobody could stop it any more.
            const bool closed = terminal && ::isatty(STDERR_FILENO) == 0;
            if (signal == SIGHUP && !closed) {
                if (!stopping) service_.reload();
                continue;
            }
            if (stopping) std::_Exit(kExitSignal + signal);
            stopping = true;
            service_.stop();
        }
    }

    Service& service_;
    std::atomic<bool> ended_{false};
    std::thread thread_;
};

sigset_t block_signals() {
    sigset_t signals;
    ::sigemptyset(&signals);
    ::sigaddset(&signals, SIGTERM);
    ::sigaddset(&signals, SIGINT);
    ::sigaddset(&signals, SIGHUP);
    ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
    return signals;
}

// Opening creates nothing, but may wait long for a name server. So SIGTERM and SIGINT end the
// process at once during that time. Requires that they are blocked.
Result<std::unique_ptr<Service>> open_interruptibly(const ServeRequest& request,
                                                    const OperatorLog& log) {
    sigset_t ending;
    ::sigemptyset(&ending);
    for (const int signal : {SIGTERM, SIGINT}) {
        ::sigaddset(&ending, signal);
        std::signal(signal, [](int) { std::_Exit(kExitPassed); });
    }
    ::pthread_sigmask(SIG_UNBLOCK, &ending, nullptr);
    Result<std::unique_ptr<Service>> opened = Service::open(request, log);
    ::pthread_sigmask(SIG_BLOCK, &ending, nullptr);
    for (const int signal : {SIGTERM, SIGINT}) std::signal(signal, SIG_DFL);
    return opened;
}

// Each connection needs a file handle, and the disk needs a few. The usual limit of 1,024 is too
// low.
void raise_file_limit() {
    constexpr rlim_t kFiles = 1 << 20;
    rlimit files{};
    if (::getrlimit(RLIMIT_NOFILE, &files) != 0 || files.rlim_cur >= kFiles) return;
    files.rlim_cur = std::min(files.rlim_max, kFiles);
    ::setrlimit(RLIMIT_NOFILE, &files);
}

int serve(const Program& program, const ServeRequest& request, const StartGuarded& start) {
    const sigset_t signals = block_signals();
    // A log without a reader, or at the limit of its size, must not end the server.
    for (const int signal : {SIGPIPE, SIGXFSZ}) std::signal(signal, SIG_IGN);
    terminate_despite_stalled_log();
    raise_file_limit();
    const OperatorLog log = log_to(program.err, request.id);
    const Result<std::unique_ptr<Service>> opened = open_interruptibly(request, log);
    const Result<Beside> beside =
        opened.ok() ? start(opened.value()->deployment(), log) : opened.error();
    if (!beside.ok()) {
        write_before_exit(program.err, "wavetank serve: " + beside.error().message + "\n");
        return kExitUsage;
    }
    Service& service = *opened.value();
    if (beside.value().users) service.admit_users_at(beside.value().users);
    if (const auto problem = service.load(beside.value().guard)) {
        write_before_exit(program.err, "wavetank serve: " + problem->message + "\n");
        return kExitFailed;
    }
    Result<bool> ended = true;
    {
        const SignalWatch watch(signals, service);
        ended = service.run();
    }
    if (!ended.ok()) {
        log(ended.error().message);
        return kExitFailed;
    }
    const TcpServer::Counts counts = service.counts();
    log(fmt::format("stopped after {} inputs in {} turns, {} writes in {} commits", counts.steps,
                    counts.turns, counts.writes, counts.commits));
    return kExitPassed;
}

Result<int> run_serve(const Program& program, const Arguments& arguments) {
    return serve_with(program, arguments,
                      [](const OperatorLog&) { return std::shared_ptr<void>(); });
}

}  // namespace

Result<int> serve_with(const Program& program, const Arguments& arguments,
                       const StartBeside& start) {
    return serve_with_guard(program, arguments,
                            [&](const Deployment&, const OperatorLog& log) -> Result<Beside> {
                                const Result<std::shared_ptr<void>> running = start(log);
                                if (!running.ok()) return running.error();
                                return Beside{.running = running.value()};
                            });
}

Result<int> serve_with_guard(const Program& program, const Arguments& arguments,
                             const StartGuarded& start) {
    Result<ServeRequest> request = read_request(arguments);
    if (!request.ok()) return request.error();
    request.value().build = build_info();
    request.value().machine = program.machine;
    request.value().text = !program.examples.empty();
    return serve(program, request.value(), start);
}

constexpr CommandRow kServeRows[] = {
    row::text(R"(usage: wavetank serve --id N --cluster FILE --dir DIR [OPTIONS]

Runs one server of a cluster. It logs to standard error. Ctrl-C or SIGTERM stops
it gracefully.

)"),
    row::option(option::kId, "N", "the id of this server in FILE"),
    row::option(option::kCluster, "FILE",
                "the servers of the cluster, with their addresses (core/config/deployment.proto); "
                "the same for all of them"),
    row::option(option::kDir, "DIR", "this server's data folder"),
    row::option(option::kCreate, "", "create the database; only for a new cluster's first start"),
    row::option(option::kJoin, "",
                "create a database and wait to be added to the cluster: for a new server, or after "
                "its disk was lost"),
    row::option(option::kTls, "DIR", "use mutual TLS 1.3 with the certificates in DIR"),
    row::option(option::kRecord, "DIR", "write all inputs there, for 'wavetank replay --recorded'"),
    row::text(R"(
example:
  wavetank serve --id 1 --cluster cluster.textproto --dir data/1 --create

'wavetank cluster start' runs a whole cluster on this machine.
)"),
    row::more(),
    row::text("\nmore options:\n"),
    row::option(option::kListen, "ADDRESS[:PORT]",
                "where to listen, if other servers use another address to reach this one: in a "
                "container, or behind NAT (\"0.0.0.0\", \"10.0.0.5:7001\", \"[::]\")"),
    row::option(option::kHttpListen, "ADDRESS[:PORT]",
                "the same for HTTP; default: as --listen, but 127.0.0.1 with TLS"),
    row::option(
        option::kClockError, "TIME",
        "the maximum error of the system's clock, such as 2ms. Without it there are no leases"),
    row::option(option::kInsecure, "",
                "allow ports without TLS on addresses that other machines can reach; everybody who "
                "reaches such a port has full access"),
    row::option(option::kAdopt, "",
                "once, after the application was renamed: use the data even though it has the old "
                "name. A copy of the old data stays in DIR/before-adopt"),
    row::option(option::kRecordLimit, "SIZE",
                "the maximum total size of the --record files; default 1GiB"),
    row::option(option::kWhileLeading, "COMMAND",
                "run this shell command while this server leads, and never on two servers at the "
                "same time"),
    row::text(R"(
While leading:
  COMMAND has WAVETANK_SERVER and WAVETANK_TERM in its environment. It is killed
  when the leadership ends, and gets a SIGTERM and ten seconds when this server
  is stopped. If it exits on its own, it is restarted after a second.
  If this server is killed or frozen, COMMAND and the processes that it has
  started are killed, except those that leave its process group (setsid).

Starting:
  Without a database in DIR, the server starts only with --create or --join.
  --create is refused if there is a database. So it must not stay in the
  configuration of a service manager, which would repeat it after the disk was
  lost. If the start is refused for another reason, nothing was created.
  --join has no effect if there is a database, so it can stay. A server that
  joins has no vote until 'wavetank client ... member add' has added it.

Joining by discovery:
  wavetank serve --cluster find:NAME --id 4 --listen HOST:PORT --dir DIR --join
  finds an announced cluster, takes its options, and becomes a voter when it has
  caught up. The same command starts it again. If the others reach it at another
  address than that of --listen, add --advertise HOST[:PORT].

Recording:
  Each start adds a file to the --record folder. At the limit, or if the disk
  is full, the recording ends and the server continues. Record all servers from
  their first start: only then can a replay use all of its oracles.

Stopping and reloading:
  On SIGTERM or SIGINT, a leader transfers its leadership, and accepted writes
  reach the disk. A second signal stops the server at once. On SIGHUP it reads
  FILE again, for new servers, addresses and users.

Access:
  A loopback port without TLS admits this user, root, and those that FILE names
  with allow_user: "NAME" or allow_group: "NAME".

TLS:
  DIR has ca.pem, server-N.pem and server-N.key (tools/test-ca makes them). The
  default is the folder that FILE names, if any. Certificates determine what
  clients may do. Renewed files are used for new connections.

HTTP:
  If the server has an http_port in FILE, it also answers HTTP, for curl. This
  connection is not encrypted. With TLS, HTTP is answered on the loopback
  interface, by a client with the certificate gateway.pem and gateway.key.

exit code: 0 stopped by a signal, 1 it cannot continue (the disk is full, failed
or damaged, or DIR does not have the expected database), 64 wrong usage, file or
address
)"),
    row::unlisted(option::kAdvertise),
    row::required(option::kId),
    row::required(option::kCluster),
    row::required(option::kDir),
    row::needs(option::kRecordLimit, option::kRecord),
};

constexpr CommandTable kServeCommand{.name = "serve",
                                     .summary = "run one server of a real cluster",
                                     .rows = kServeRows,
                                     .run = run_serve};

}  // namespace wavetank
