// The program of the job queue, with a command that serves beanstalkd's clients.
#include <wavetank/application.h>
#include <wavetank/commands.h>

#include "tools/applications/job_queue/beanstalk/server.h"
#include "tools/applications/job_queue/beanstalk/user.h"
#include "tools/applications/job_queue/job_queue.h"
#include "tools/applications/job_queue/measure.h"

namespace wavetank {
namespace {

constexpr uint16_t kPort = 11300;  // as beanstalkd
// With its command, a job must fit into one message of a client, which has up to 16 MiB.
constexpr uint64_t kJobBytesLimit = 16'000'000;
// Each client has a session, and the replicated state has room for 4096.
constexpr uint64_t kClientsLimit = 4000;

Result<beanstalk::Settings> read_settings(const Arguments& given, const OperatorLog& log) {
    beanstalk::Settings settings;
    option::kMaxJobSize.read(given, &settings.job_bytes_max);
    option::kMaxClients.read(given, &settings.clients_max);
    if (option::kVerbose.in(given)) settings.trace = log;
    return settings;
}

// A function that opens the port, or an error if the options are wrong.
Result<std::function<Result<beanstalk::Port>()>> read_port(const Arguments& given) {
    using Open = std::function<Result<beanstalk::Port>()>;
    constexpr std::string_view kUnix = "unix:";
    uint16_t port = kPort;
    option::kPort.read(given, &port);
    const std::string listen =
        option::kListen.in(given) ? option::kListen.text(given) : "127.0.0.1";
    if (beanstalk::Port::is_passed()) return Open(beanstalk::Port::passed);
    if (listen.starts_with(kUnix)) {
        if (option::kPort.in(given)) return Error{"a Unix socket has no --port"};
        return Open(
            [path = listen.substr(kUnix.size())] { return beanstalk::Port::open_unix(path); });
    }
    const Result<Address> address = parse_listen_address(listen, port);
    if (!address.ok()) return address.error();
    if (option::kPort.in(given) && address.value().port != port) {
        return Error{"--listen and --port name different ports"};
    }
    return Open([place = address.value()] { return beanstalk::Port::open(place); });
}

Result<int> run_beanstalk(const Program& program, const Arguments& given) {
    if (!given.words.empty()) return Error{"'" + given.words.front() + "' belongs to no option"};
    const auto log = [&](const std::string& line) { program.err << line << std::endl; };
    const Result<beanstalk::Settings> settings = read_settings(given, log);
    if (!settings.ok()) return settings.error();
    const auto open_port = read_port(given);
    if (!open_port.ok()) return open_port.error();
    const Result<Deployed> deployed =
        load_deployed(option::kCluster.text(given), {.folder = option::kTls.text(given)});
    const Result<beanstalk::Port> port = deployed.ok() ? open_port.value()() : deployed.error();
    std::optional<Error> error;
    if (!port.ok()) error = port.error();
    if (!error && option::kUser.in(given))
        error = beanstalk::become_user(option::kUser.text(given));
    if (error) {
        log(error->message);
        return kExitUsage;
    }
    port.value().users()->allow(
        {.users = deployed.value().allowed_users, .groups = deployed.value().allowed_groups});
    serve_beanstalk(client_setup(deployed.value(), log), port.value(), settings.value());
    return kExitPassed;
}

constexpr CommandRow kBeanstalkRows[] = {
    row::text(R"(usage: wavetank beanstalk --cluster FILE [--listen ADDRESS:PORT] [OPTIONS]

Serves clients of beanstalkd. Their jobs are in the job queue of a cluster, so
they survive the failure of servers. Several such processes can use the same
cluster. Ctrl-C or SIGTERM stops it; reserved jobs are then ready again. After
SIGUSR1 it accepts no new jobs. A socket from systemd replaces --listen.

)"),
    row::option(option::kCluster, "FILE", "the servers of the cluster, with their addresses"),
    row::option(option::kListen, "ADDRESS[:PORT]",
                "where to listen, or unix:PATH; default: 127.0.0.1, for this user, root, and those "
                "that FILE names with allow_user or allow_group. Any other network address is open "
                "to everybody who reaches it"),
    row::option(option::kPort, "PORT", "for an address without a port; default: 11300",
                NumberRange{0, UINT16_MAX}),
    row::option(option::kMaxJobSize, "BYTES", "up to 16000000; default: 65535",
                NumberRange{0, kJobBytesLimit}),
    row::option(option::kMaxClients, "N", "served at the same time, up to 4000; default: 1000",
                NumberRange{1, kClientsLimit}),
    row::option(option::kUser, "NAME", "become this user when the port is open"),
    row::option(option::kVerbose, "", "log each connection and command"),
    row::option(option::kTls, "DIR",
                "the folder with client.pem and client.key, if it is not the one that FILE names"),
    row::text(R"(
example:
  wavetank cluster start --dir here
  wavetank beanstalk --cluster here/cluster.textproto

exit code: 0 stopped by a signal, 64 wrong usage, file or address
)"),
    row::required(option::kCluster),
};

constexpr CommandTable kBeanstalk{.name = "beanstalk",
                                  .summary = "serve clients of beanstalkd",
                                  .rows = kBeanstalkRows,
                                  .run = run_beanstalk};

}  // namespace
}  // namespace wavetank

int main(int count, char** words) {
    return wavetank::main<wavetank::JobQueue>(
        count, words,
        {wavetank::subcommand_of<wavetank::kBeanstalk>(),
         wavetank::subcommand_of<wavetank::kMeasureCommand>()});
}
