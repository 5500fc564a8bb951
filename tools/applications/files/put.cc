// `files put`: names the chunks of a file, stores those that are missing on a majority of the
// servers, and then makes the file visible.
#include <fmt/format.h>

#include <filesystem>
#include <set>

#include "core/application/refuse.h"
#include "tools/applications/files/chunks/chunk.h"
#include "tools/applications/files/commands.h"
#include "tools/applications/files/source.h"

namespace wavetank {
namespace {

// Chunks may be lost while others are sent, so the servers are asked again.
constexpr int kRoundsMax = 5;

class Upload {
 public:
    Upload(Source source, std::string name) : source_(std::move(source)), name_(std::move(name)) {}

    std::optional<int> run(FilesClient& client);

 private:
    Result<std::string> digest(const FilesClient& client);
    std::string send(FilesClient& client, const Configuration& members, const std::string& missing);
    std::optional<Error> send_to(RemoteChunks& server, const ChunkPlace& place);
    std::optional<int> store(FilesClient& client, const std::string& missing);
    int not_stored(const FilesClient& client, const std::string& why) const {
        client.program.err << fmt::format("{} is not stored: {}\n", name_, why);
        return kExitFailed;
    }

    Source source_;
    const std::string name_;
    std::vector<ChunkPlace> chunks_;
    std::set<std::string> sent_;       // chunks that some server did not have
    std::optional<Error> unreadable_;  // the source has failed or changed
};

// Returns the command that stores the file.
Result<std::string> Upload::digest(const FilesClient& client) {
    constexpr uint64_t kBytesPerLook = 16 * kChunkBytes;
    ProgressText progress(client, "reading " + name_, source_.reported_size());
    Result<std::vector<ChunkPlace>> chunks = source_.scan([&](uint64_t done) {
        if (done % kBytesPerLook != 0 || done > source_.reported_size()) return;
        client.update_time();
        progress.show(done);
    });
    client.update_time();
    if (!chunks.ok()) return chunks.error();
    chunks_ = std::move(chunks.value());
    std::string names;
    for (const ChunkPlace& place : chunks_) names += (names.empty() ? "" : ",") + place.chunk;
    return fmt::format("put {} {} {}", chunks_.back().offset + chunks_.back().size, names, name_);
}

std::optional<Error> Upload::send_to(RemoteChunks& server, const ChunkPlace& place) {
    const Result<std::string> bytes = source_.read(place);
    if (!bytes.ok()) return unreadable_ = bytes.error();
    const Result<bool> sent = server.put(place.chunk, bytes.value());
    if (!sent.ok()) {
        if (name_of_chunk(bytes.value()) == place.chunk) return sent.error();
        return unreadable_ = Error{"it has changed while it was read; start again"};
    }
    if (sent.value()) sent_.insert(place.chunk);
    return std::nullopt;
}

// Returns what has failed; empty if nothing has.
std::string Upload::send(FilesClient& client, const Configuration& members,
                         const std::string& missing) {
    TransferSetup setup{.loop = client.loop,
                        .credentials = client.cluster.credentials,
                        .servers = members.voters()};
    setup.copies = setup.servers.size() / 2 + 1;
    setup.cancelled = [this] { return unreadable_.has_value(); };
    std::set<std::string> wanted;
    for (std::string& chunk : split(missing, ',')) wanted.insert(std::move(chunk));
    uint64_t total = 0;
    for (const ChunkPlace& place : chunks_) {
        if (wanted.erase(place.chunk) == 0) continue;
        setup.chunks.push_back(place);
        total += place.size;
    }
    ProgressText progress(client, "storing " + name_, total);
    setup.move = [this](RemoteChunks& server, const ChunkPlace& place) {
        return send_to(server, place);
    };
    uint64_t done = 0;
    setup.progress = [&](const std::vector<ChunkPlace>& finished) {
        std::string names;
        for (const ChunkPlace& place : finished) {
            names += (names.empty() ? "" : ",") + place.chunk;
            done += place.size;
        }
        // Without a reply, `put` names these chunks again.
        if (!names.empty()) (void)client.session.call(false, "have " + names);
        progress.show(done);
    };
    return transfer(client.lane, std::move(setup)).problem;
}

// Brings these chunks to a majority of the voters, also if the voters change in the meantime.
// Returns an exit code, or nothing if the catalogue does not answer.
std::optional<int> Upload::store(FilesClient& client, const std::string& missing) {
    std::optional<Configuration> members = client.members();
    for (int round = 0; members && round < kRoundsMax; ++round) {
        const std::string problem = send(client, *members, missing);
        if (!unreadable_) unreadable_ = source_.check_unchanged();
        if (unreadable_) return not_stored(client, unreadable_->message);
        const Configuration before = *std::exchange(members, client.members());
        if (!members || members->voters() != before.voters()) continue;
        if (problem.empty()) return kExitPassed;
        return not_stored(client, problem + "\nThe same command goes on from here.");
    }
    if (!members) return std::nullopt;
    return not_stored(client, "the voters change too often");
}

std::optional<int> Upload::run(FilesClient& client) {
    const Program& program = client.program;
    const Instant start = client.lane.now();
    const Result<std::string> command = digest(client);
    if (!command.ok()) return not_stored(client, command.error().message);
    for (int round = 0; round < kRoundsMax; ++round) {
        const std::optional<std::string> reply = client.session.call(false, command.value());
        if (!reply) return std::nullopt;
        const std::string missing = "missing ";
        if (*reply == "stored") {
            program.out << fmt::format("{} of {} chunks were sent in {}\n", sent_.size(),
                                       chunks_.size(), time_text(client.lane.now() - start));
            return kExitPassed;
        }
        if (!reply->starts_with(missing)) {
            program.err << reply_text(*reply) << "\n";
            return kExitFailed;
        }
        const std::optional<int> code = store(client, reply->substr(missing.size()));
        if (code != kExitPassed) return code;
    }
    return not_stored(client, "the servers lose its chunks");
}

Result<int> run_put(const Program& program, const Arguments& given) {
    const Result<Deployed> cluster = read_cluster(given, {1, 2});
    if (!cluster.ok()) return cluster.error();
    const std::filesystem::path path = given.words[0];
    if (path == "-" && given.words.size() < 2) return Error{"the standard input needs a NAME"};
    Result<Source> source = Source::open(path);
    if (!source.ok()) return source.error();
    std::error_code unknown;
    // "put A B" is easily written for two files, and would replace what is stored as B.
    if (given.words.size() > 1 && source.value().is_regular() && path != "-" &&
        std::filesystem::exists(given.words[1], unknown)) {
        return Error{
            fmt::format("put stores one file, and '{0}' would be its name; but there is a file "
                        "'{0}' here. Call "
                        "put for each file",
                        given.words[1])};
    }
    Upload upload(std::move(source.value()),
                  given.words.size() > 1 ? given.words[1] : path.filename().string());
    return run_client(program, cluster.value(),
                      [&](FilesClient& client) { return upload.run(client); });
}

}  // namespace

constexpr CommandRow kPutRows[] = {
    row::text(R"(usage: wavetank put --cluster FILE PATH [NAME]

Stores a file. It appears when a majority of the servers has all of it on disk,
and then replaces an older file of the same name at once. If the command is
interrupted, give it again: only what is missing is sent.

  PATH  a file, a pipe or a device; - is the standard input, and needs a NAME
  NAME  the name in the store; default: the last part of PATH

)"),
    row::option(option::kTls, "DIR", "the certificates; the default is the folder that FILE names"),
    row::text(R"(
example:
  wavetank put --cluster here/cluster.textproto /tmp/video.mp4

exit code: 0 stored, 1 not stored, 2 no server answers, 64 wrong usage or file
)"),
    row::unlisted(option::kCluster),
    row::required(option::kCluster),
};

constexpr CommandTable kPutCommand{
    .name = "put", .summary = "store a file", .rows = kPutRows, .run = run_put};

}  // namespace wavetank
