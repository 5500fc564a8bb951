// The program of the job queue, with a command that serves beanstalkd's clients.
#include <wavetank/application.h>
#include <wavetank/commands.h>

#include "tools/applications/job_queue/beanstalk/server.h"
#include "tools/applications/job_queue/job_queue.h"
#include "tools/applications/job_queue/measure.h"

namespace wavetank {
namespace {

constexpr uint16_t kPort = 11300;  // as beanstalkd

constexpr const char* kHelp = R"(usage: wavetank beanstalk --cluster FILE [--listen ADDRESS:PORT]

Serves clients of beanstalkd. Their jobs are in the job queue of a cluster, so
they survive the failure of servers. Several such processes can use the same
cluster. Ctrl-C or SIGTERM stops it; reserved jobs are then ready again.

  --cluster FILE           the servers of the cluster, with their addresses
  --listen ADDRESS[:PORT]  where to listen; default: 127.0.0.1:11300. Everybody
                           who can reach this address can use the queue
  --tls DIR                the folder with client.pem and client.key, if it is
                           not the one that FILE names

example:
  wavetank cluster start --dir here
  wavetank beanstalk --cluster here/cluster.textproto

exit code: 0 stopped by a signal, 64 wrong usage, file or address
)";

Result<int> run_beanstalk(const Program& program, const Arguments& given) {
    if (!given.words.empty()) return Error{"'" + given.words.front() + "' belongs to no option"};
    if (!given.has("cluster")) return Error{"--cluster is missing"};
    const std::string listen = given.has("listen") ? given.text("listen") : "127.0.0.1";
    const Result<Address> address = parse_listen_address(listen, kPort);
    if (!address.ok()) return address.error();
    const Result<Deployed> deployed =
        load_deployed(given.text("cluster"), {.folder = given.text("tls")});
    const Result<Listener> listener =
        deployed.ok() ? Listener::open(address.value()) : deployed.error();
    if (!listener.ok()) {
        program.err << listener.error().message << "\n";
        return kExitUsage;
    }
    const auto log = [&](const std::string& line) { program.err << line << std::endl; };
    log("serving clients of beanstalkd at " +
        to_string(Address{address.value().host, listener.value().port()}));
    serve_beanstalk(client_setup(deployed.value(), log), listener.value());
    return kExitPassed;
}

constexpr Subcommand kBeanstalk{.name = "beanstalk",
                                .summary = "serve clients of beanstalkd",
                                .options = "cluster= listen= tls=",
                                .run = run_beanstalk,
                                .help = kHelp};

}  // namespace
}  // namespace wavetank

int main(int count, char** words) {
    return wavetank::main<wavetank::JobQueue>(count, words,
                                              {&wavetank::kBeanstalk, &wavetank::kMeasureCommand});
}
