// The small commands, and what all of them share.
#include "tools/applications/files/commands.h"

#include <fmt/format.h>

#include "core/application/refuse.h"
#include "tools/applications/files/chunks/chunk.h"

namespace wavetank {
namespace {

constexpr Duration kQuiet = seconds(2);  // then the progress is shown
constexpr Duration kOnTerminal = milliseconds(200);
constexpr Duration kElsewhere = seconds(10);

// False if the cluster runs another application.
bool has_catalogue(FilesClient& client) {
    const std::optional<std::string> total = client.session.call(true, "total");
    if (!total || (!total->empty() && total->front() >= '0' && total->front() <= '9')) return true;
    client.program.err << "this cluster has no file store; it replied: " << *total << "\n";
    return false;
}

void print_file(const FilesClient& client, const std::string& answer, const std::string& name) {
    client.program.out << fmt::format("{:>12}  {}\n", answer.substr(0, answer.find(' ')), name);
}

// The catalogue lists the names after a given one, in order. So only the wanted part is read.
std::optional<int> list(FilesClient& client, const std::string& prefix) {
    const std::optional<std::string> exact = client.session.call(true, "file " + prefix);
    if (!exact) return std::nullopt;
    if (!exact->empty()) print_file(client, *exact, prefix);
    for (std::string last = prefix;; client.update_time()) {
        const std::optional<std::string> lines = client.session.call(true, "list " + last);
        if (!lines) return std::nullopt;
        if (lines->empty()) return kExitPassed;
        for (const std::string& line : split(*lines, '\n')) {
            last = line.substr(line.find(' ') + 1);
            if (!last.starts_with(prefix)) return kExitPassed;
            print_file(client, line, last);
        }
    }
}

// What this server stores, or why it does not answer.
Result<RemoteChunks::Status> status_of(FilesClient& client, const std::string& address) {
    if (address.empty()) return Error{"it has not started yet"};
    const auto remote =
        RemoteChunks::connect(client.loop, client.lane, address, client.cluster.credentials);
    if (!remote.ok()) return remote.error();
    return remote.value()->status();
}

std::optional<int> status(FilesClient& client) {
    const std::optional<std::string> total = client.session.call(true, "total");
    const std::optional<std::string> places = client.session.call(true, "places");
    const std::optional<Configuration> members = client.members();
    if (!total || !places || !members) return std::nullopt;
    const std::vector<std::string> numbers = split(*total, ' ');
    std::ostream& out = client.program.out;
    out << fmt::format("files: {}, with {} in {} chunks\n", numbers.at(0),
                       size_text(std::stoull(numbers.at(1))), numbers.at(2));
    int code = kExitPassed;
    for (const ServerId server : members->all()) {
        const auto status = status_of(client, place_of(*places, server).value_or(""));
        if (status.ok()) {
            out << fmt::format("server {}: {} chunks, {} free\n", server.value(),
                               status.value().chunks, size_text(status.value().bytes_free));
        } else {
            out << fmt::format("server {}: {}\n", server.value(), status.error().message);
            code = kExitFailed;
        }
    }
    return code;
}

Result<int> run_list(const Program& program, const Arguments& given) {
    const Result<Deployed> cluster = read_cluster(given, {0, 1});
    if (!cluster.ok()) return cluster.error();
    const std::string prefix = given.words.empty() ? "" : given.words[0];
    return run_client(program, cluster.value(),
                      [&](FilesClient& client) { return list(client, prefix); });
}

Result<int> run_remove(const Program& program, const Arguments& given) {
    const Result<Deployed> cluster = read_cluster(given, {1, 1});
    if (!cluster.ok()) return cluster.error();
    return run_client(program, cluster.value(), [&](FilesClient& client) -> std::optional<int> {
        const auto reply = client.session.call(false, "remove " + given.words[0]);
        if (!reply) return std::nullopt;
        if (*reply == "removed") return kExitPassed;
        program.err << reply_text(*reply) << "\n";
        return kExitFailed;
    });
}

Result<int> run_status(const Program& program, const Arguments& given) {
    const Result<Deployed> cluster = read_cluster(given, {});
    if (!cluster.ok()) return cluster.error();
    return run_client(program, cluster.value(), status);
}

}  // namespace

std::optional<Configuration> FilesClient::members() const {
    // The leader is preferred, because a follower may not have the last change yet.
    std::optional<Configuration> members;
    for (const ServerId next : loop.servers_from(0)) {
        const std::optional<ClientReply> reply = session.administer(RequestKind::Status, "");
        const auto status = reply ? decode_server_status(reply->body) : std::nullopt;
        if (!status) break;
        if (status->role == Role::Leader) return status->configuration;
        if (status->leader) members = status->configuration;
        session.prefer(status->leader ? status->leader : next);
    }
    return members;
}

int run_client(const Program& program, const Deployed& cluster,
               const std::function<std::optional<int>(FilesClient& client)>& task) {
    const auto loop = ClientLoop::make(client_setup(cluster, [](const std::string&) {}));
    SharedSession shared;
    std::optional<int> code;
    std::string why;
    loop->add([&](ClientLoop::Lane& lane) {
        ClientSession session(lane, shared,
                              {.client = lane.id(),
                               .servers = loop->servers_from(0),
                               .request_timeout = seconds(1),
                               .operation_timeout = seconds(20)});
        FilesClient client{program, cluster, *loop, lane, session};
        code = has_catalogue(client) ? task(client) : kExitFailed;
        why = session.forbidden() + session.refused();
        if (code) session.close();
        loop->stop();  // lanes of a slow server may still be at work
    });
    loop->run();
    if (code) return *code;
    program.err << (why.empty() ? "no server answers\n" + complaints_about(cluster) : why + "\n");
    return why.empty() ? kExitUnknown : kExitFailed;
}

Result<Deployed> read_cluster(const Arguments& given, WordCount words) {
    if (given.words.size() < words.min) return Error{"the name of the file is missing"};
    if (given.words.size() > words.max) {
        return Error{fmt::format("what is '{}'?", given.words[words.max])};
    }
    Result<Deployed> cluster =
        load_deployed(option::kCluster.text(given), {.folder = option::kTls.text(given)});
    if (!cluster.ok()) return cluster;
    return with_joined_servers(std::move(cluster.value()));
}

std::string size_text(uint64_t bytes) {
    if (bytes < 10'000) return fmt::format("{} bytes", bytes);
    if (bytes < 10 << 20) return fmt::format("{} KiB", bytes >> 10);
    if (bytes < uint64_t{10} << 30) return fmt::format("{} MiB", bytes >> 20);
    return fmt::format("{} GiB", bytes >> 30);
}

std::string time_text(Duration time) {
    const int64_t tenths = (time + milliseconds(50)).nanos / milliseconds(100).nanos;
    return fmt::format("{}.{} s", tenths / 10, tenths % 10);
}

ProgressText::ProgressText(const FilesClient& client, std::string what, uint64_t total)
    : client_(client),
      what_(std::move(what)),
      total_(total),
      start_(client.lane.now()),
      next_(start_ + kQuiet) {}

ProgressText::~ProgressText() {
    if (client_.program.err_is_terminal) client_.program.err << "\r\x1b[K" << std::flush;
}

void ProgressText::show(uint64_t done) {
    const Instant now = client_.lane.now();
    if (now < next_) return;
    const bool terminal = client_.program.err_is_terminal;
    next_ = now + (terminal ? kOnTerminal : kElsewhere);
    const auto seconds_gone = static_cast<uint64_t>((now - start_).nanos / seconds(1).nanos);
    client_.program.err << (terminal ? "\r\x1b[K" : "")
                        << fmt::format("{}: {} of {}, {} per second", what_, size_text(done),
                                       size_text(total_), size_text(done / seconds_gone))
                        << (terminal ? "" : "\n") << std::flush;
}

constexpr CommandRow kListRows[] = {
    row::text(R"(usage: wavetank list --cluster FILE [PREFIX]

Lists the files whose names begin with PREFIX, or all, with sizes in bytes.

)"),
    row::option(option::kTls, "DIR", "the certificates; the default is the folder that FILE names"),
    row::text(R"(
exit code: 0 done, 2 no server answers, 64 wrong usage or file
)"),
    row::unlisted(option::kCluster),
    row::required(option::kCluster),
};

constexpr CommandTable kListCommand{
    .name = "list", .summary = "list the files", .rows = kListRows, .run = run_list};
constexpr CommandRow kRemoveRows[] = {
    row::text(R"(usage: wavetank remove --cluster FILE NAME

Removes a file. The servers delete its chunks soon afterwards, unless other
files have the same ones.

)"),
    row::option(option::kTls, "DIR", "the certificates; the default is the folder that FILE names"),
    row::text(R"(
exit code: 0 done, 1 there is no such file, 2 no server answers, 64 wrong usage
)"),
    row::unlisted(option::kCluster),
    row::required(option::kCluster),
};

constexpr CommandTable kRemoveCommand{
    .name = "remove", .summary = "remove a file", .rows = kRemoveRows, .run = run_remove};
constexpr CommandRow kStatusRows[] = {
    row::text(R"(usage: wavetank status --cluster FILE

Shows how much is stored, and how much of it each member has. A server that was
away fetches what it has missed.

)"),
    row::option(option::kTls, "DIR", "the certificates; the default is the folder that FILE names"),
    row::text(R"(
exit code: 0 all servers answer, 1 one does not, 2 the catalogue cannot be read
)"),
    row::unlisted(option::kCluster),
    row::required(option::kCluster),
};

constexpr CommandTable kStatusCommand{.name = "status",
                                      .summary = "show how much each server has stored",
                                      .rows = kStatusRows,
                                      .run = run_status};

}  // namespace wavetank
