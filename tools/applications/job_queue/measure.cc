// Starts clusters of several sizes. In each, clients put all jobs, then reserve them, then delete
// them. In the middle of each of these phases, the leader is killed.
#include "tools/applications/job_queue/measure.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <sstream>
#include <vector>

#include "core/application/refuse.h"

namespace wavetank {
namespace {

constexpr Duration kPatience = seconds(60);

// What is known of the queue that was used before.
struct Predecessor {
    uint64_t bytes;
    const char* speed;
};
constexpr Predecessor kPredecessor[] = {
    {4, "8.1/s"}, {200, "crashed near job 475"}, {640, "crashed near job 475"}};

struct Round {
    uint32_t servers = 0;
    uint64_t bytes = 0;
    uint64_t jobs = 2000;
    uint64_t clients = 64;
    uint16_t port = 7601;
};

class Measurement {
 public:
    Measurement(const LocalCluster& cluster, const Round& round)
        : cluster_(cluster), round_(round), given_(round.jobs), ids_(round.jobs) {}

    // Jobs per second, for each phase. The error says what is wrong.
    Result<std::vector<uint64_t>> run() {
        std::vector<uint64_t> speeds;
        for (const Step step : {&Measurement::put, &Measurement::reserve, &Measurement::remove}) {
            const Result<uint64_t> speed = measure(step);
            if (!speed.ok()) return speed.error();
            speeds.push_back(speed.value());
        }
        return speeds;
    }

 private:
    using Step = void (Measurement::*)(ClientSession& session, uint64_t number);

    Result<uint64_t> measure(Step step) {
        const Result<ServerStatus> leader = cluster_.await_leader(kPatience);
        if (!leader.ok()) return leader.error();
        const ServerId victim = leader.value().server;
        const auto loop =
            ClientLoop::make(client_setup(cluster_.deployment(), [](const std::string&) {}));
        uint64_t next = 0;
        Instant begin = Instant::never();
        Instant end;
        for (uint64_t client = 0; client < round_.clients; ++client) {
            loop->add([&](ClientLoop::Lane& lane) {
                SharedSession shared;
                ClientSession session(lane, shared,
                                      {.client = lane.id(),
                                       .servers = loop->servers_from(0),
                                       .request_timeout = seconds(1),
                                       .operation_timeout = kPatience});
                session.open();
                begin = std::min(begin, lane.now());
                while (next < round_.jobs && wrong_.empty()) {
                    const uint64_t number = next++;
                    if (number == round_.jobs / 2) cluster_.process(victim).signal(SIGKILL);
                    (this->*step)(session, number);
                }
                end = std::max(end, lane.now());
            });
        }
        loop->run();
        if (!wrong_.empty()) return Error{wrong_};
        if (auto problem = cluster_.start(victim)) return *problem;
        if (auto problem = cluster_.await_answer(victim, kPatience)) return *problem;
        const auto milliseconds = static_cast<uint64_t>((end - begin).nanos / 1'000'000);
        return round_.jobs * 1000 / std::max<uint64_t>(milliseconds, 1);
    }

    std::string ask(ClientSession& session, const std::string& command) {
        const std::optional<std::string> reply = session.call(false, command);
        if (!reply) wrong_ = "no server answers";
        return reply.value_or("");
    }

    void put(ClientSession& session, uint64_t number) {
        const std::string text = fmt::format("{:0{}}", number, round_.bytes);
        const std::string reply = ask(session, "put jobs 1 0 3600 " + text);
        if (reply.find_first_not_of("0123456789") != std::string::npos) wrong_ = reply_text(reply);
    }

    void reserve(ClientSession& session, uint64_t number) {
        const std::string reply = ask(session, "reserve worker jobs");
        uint64_t job = round_.jobs;
        std::istringstream(reply) >> ids_[number] >> job;
        if (job >= round_.jobs) {
            wrong_ = fmt::format("a job is lost: the reply is '{}'", reply_text(reply));
        } else if (given_[job]) {
            wrong_ = fmt::format("job {} was given twice", job);
        } else {
            given_[job] = true;
        }
    }

    void remove(ClientSession& session, uint64_t number) {
        const std::string reply = ask(session, fmt::format("delete worker {}", ids_[number]));
        if (reply != "DELETED") wrong_ = fmt::format("job {}: {}", ids_[number], reply_text(reply));
        if (number + 1 < round_.jobs) return;
        const std::optional<std::string> more = session.call(true, "ready jobs");
        if (more != "no") wrong_ = "there is a job that nobody has put";
    }

    const LocalCluster& cluster_;
    const Round round_;
    std::string wrong_;
    std::vector<bool> given_;    // by the number in the job's text
    std::vector<uint64_t> ids_;  // of the jobs, in the order in which they were reserved
};

Result<std::vector<uint64_t>> measure(const std::string& directory, const Round& round) {
    const Result<LocalCluster> made =
        LocalCluster::create(directory, {.servers = round.servers, .first_port = round.port});
    if (!made.ok()) return made.error();
    const LocalCluster& cluster = made.value();
    std::optional<Error> problem;
    for (const ServerId id : cluster.servers()) {
        if (!problem) problem = cluster.start(id);
    }
    Result<std::vector<uint64_t>> speeds =
        problem ? Result<std::vector<uint64_t>>(*problem) : Measurement(cluster, round).run();
    for (const ServerId id : cluster.servers()) cluster.process(id).signal(SIGKILL);
    for (const ServerId id : cluster.servers()) cluster.process(id).await_end(kPatience);
    std::error_code ignored;
    if (speeds.ok()) std::filesystem::remove_all(directory, ignored);
    return speeds;
}

Result<int> run_measure(const Program& program, const Arguments& given) {
    Round round;
    std::vector<uint32_t> sizes = {3, 5, 7, 13};
    std::vector<uint64_t> lengths = {4, 200, 640};
    if (option::kServers.in(given)) sizes.resize(1);
    if (option::kPayload.in(given)) lengths.resize(1);
    option::kServers.read(given, &sizes[0]);
    option::kPayload.read(given, &lengths[0]);
    option::kJobs.read(given, &round.jobs);
    option::kConcurrency.read(given, &round.clients);
    option::kPort.read(given, &round.port);
    program.out << "| servers | bytes | put/s | reserved/s | deleted/s | predecessor |\n"
                << "|---|---|---|---|---|---|\n";
    for (const uint32_t servers : sizes) {
        for (const uint64_t bytes : lengths) {
            round.servers = servers;
            round.bytes = bytes;
            const std::string directory =
                fmt::format("{}/{}-{}", option::kDir.text(given), servers, bytes);
            const Result<std::vector<uint64_t>> speeds = measure(directory, round);
            if (!speeds.ok()) {
                program.err << fmt::format("{} servers, {} bytes: {}\n", servers, bytes,
                                           speeds.error().message);
                return kExitFailed;
            }
            program.out << fmt::format("| {} | {} |", servers, bytes);
            for (const uint64_t speed : speeds.value()) program.out << fmt::format(" {} |", speed);
            const char* before = "";
            for (const Predecessor& known : kPredecessor) {
                if (known.bytes == bytes) before = known.speed;
            }
            program.out << fmt::format(" {} |\n", before) << std::flush;
        }
    }
    program.out << "Each job was finished once.\n";
    return kExitPassed;
}

}  // namespace

constexpr CommandRow kMeasureRows[] = {
    row::text(R"(usage: wavetank measure --dir DIR [OPTIONS]

Measures how many jobs are put, reserved and deleted per second, and checks that
each job was finished once. Starts a new cluster on this machine for each row of
the table. In the middle of each phase, its leader is killed (kill -9).

)"),
    row::option(option::kDir, "DIR", "for the clusters; they are removed at the end"),
    row::option(option::kServers, "N", "only clusters of this size; default: 3, 5, 7 and 13",
                NumberRange{3, 99}),
    row::option(option::kPayload, "SIZE", "only jobs of this size; default: 4, 200 and 640",
                NumberRange{4, 1 << 20}),
    row::option(option::kJobs, "N", "for each row; default 2000", NumberRange{2, 10'000}),
    row::option(option::kConcurrency, "N",
                "how many clients there are at the same time; default 64", NumberRange{1, 1000}),
    row::option(option::kPort, "P", "port of the first server; default 7601",
                NumberRange{1, UINT16_MAX - 99}),
    row::text(R"(
example:
  wavetank measure --dir /tmp/measured --servers 3

exit code: 0 each job was finished once, 1 it was not, or a server failed,
64 wrong usage
)"),
    row::required(option::kDir),
};

constexpr CommandTable kMeasureCommand{
    .name = "measure",
    .summary = "measure the queue with clusters of several sizes",
    .rows = kMeasureRows,
    .run = run_measure};

}  // namespace wavetank
