// `files put`: names the chunks of a file, stores those that are missing on a majority of the
// servers, and then makes the file visible.
#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <set>

#include "core/application/refuse.h"
#include "tools/applications/files/chunks/chunk.h"
#include "tools/applications/files/commands.h"

namespace wavetank {
namespace {

constexpr const char* kPutHelp = R"(usage: wavetank put --cluster FILE PATH [NAME]

Stores a file. It appears when a majority of the servers has all of it on disk,
and then replaces an older file of the same name at once. If the command is
interrupted, give it again: only what is missing is sent.

  NAME  the name in the store; default: the last part of PATH

example:
  wavetank put --cluster here/cluster.textproto /tmp/video.mp4

exit code: 0 stored, 1 not stored, 2 no server answers, 64 wrong usage or file
)";

// Chunks may be lost while others are sent, so the servers are asked again.
constexpr int kRoundsMax = 5;

class Upload {
 public:
    Upload(std::string path, std::string name)
        : path_(std::move(path)), name_(std::move(name)), file_(path_, std::ios::binary) {}

    std::optional<int> run(FilesClient& client);

 private:
    std::string digest(const FilesClient& client);
    std::string send(FilesClient& client, const std::string& missing);
    std::optional<Error> send_to(RemoteChunks& server, const ChunkPlace& place);

    const std::string path_;
    const std::string name_;
    std::ifstream file_;
    std::vector<ChunkPlace> chunks_;
    std::set<std::string> sent_;  // chunks that some server did not have
};

// Returns the command that stores the file.
std::string Upload::digest(const FilesClient& client) {
    const uint64_t size = std::filesystem::file_size(path_);
    ProgressText progress(client, "reading " + path_, size);
    std::string names;
    for (uint64_t offset = 0; offset == 0 || offset < size; offset += kChunkBytes) {
        ChunkPlace place{.offset = offset, .size = std::min(kChunkBytes, size - offset)};
        place.chunk = name_of_chunk(read_chunk(file_, place));
        names += (names.empty() ? "" : ",") + place.chunk;
        chunks_.push_back(std::move(place));
        progress.show(offset);
    }
    return fmt::format("put {} {} {}", size, names, name_);
}

std::optional<Error> Upload::send_to(RemoteChunks& server, const ChunkPlace& place) {
    const std::string bytes = read_chunk(file_, place);
    const Result<bool> sent = server.put(place.chunk, bytes);
    if (!sent.ok()) {
        const bool same = name_of_chunk(bytes) == place.chunk;
        return same ? sent.error() : Error{path_ + " has changed; start again"};
    }
    if (sent.value()) sent_.insert(place.chunk);
    return std::nullopt;
}

// Returns what has failed; empty if nothing has.
std::string Upload::send(FilesClient& client, const std::string& missing) {
    TransferSetup setup{.loop = client.loop,
                        .credentials = client.cluster.credentials,
                        .servers = client.servers()};
    setup.copies = setup.servers.size() / 2 + 1;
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
        if (!names.empty()) client.session.call(false, "have " + names);
        progress.show(done);
    };
    return transfer(client.lane, std::move(setup)).problem;
}

std::optional<int> Upload::run(FilesClient& client) {
    const Program& program = client.program;
    const Instant start = client.lane.now();
    const std::string command = digest(client);
    for (int round = 0; round < kRoundsMax; ++round) {
        const std::optional<std::string> reply = client.session.call(false, command);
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
        const std::string problem = send(client, reply->substr(missing.size()));
        if (!problem.empty()) {
            program.err << fmt::format("{} is not stored: {}\n", name_, problem)
                        << "The same command goes on from here.\n";
            return kExitFailed;
        }
    }
    program.err << name_ << " is not stored: the servers lose its chunks\n";
    return kExitFailed;
}

Result<int> run_put(const Program& program, const Arguments& given) {
    const Result<Deployed> cluster = read_cluster(given, {1, 2});
    if (!cluster.ok()) return cluster.error();
    const std::filesystem::path path = given.words[0];
    if (!std::filesystem::is_regular_file(path) || !std::ifstream(path)) {
        return Error{fmt::format("{} is not a file that can be read", path.string())};
    }
    // "put A B" is easily written for two files, and would replace what is stored as B.
    if (given.words.size() > 1 && std::filesystem::exists(given.words[1])) {
        return Error{
            fmt::format("put stores one file, and '{0}' would be its name; but there is a file "
                        "'{0}' here. Call "
                        "put for each file",
                        given.words[1])};
    }
    Upload upload(path.string(),
                  given.words.size() > 1 ? given.words[1] : path.filename().string());
    return run_client(program, cluster.value(),
                      [&](FilesClient& client) { return upload.run(client); });
}

}  // namespace

const Subcommand kPutCommand{.name = "put",
                             .summary = "store a file",
                             .options = "cluster=",
                             .run = run_put,
                             .help = kPutHelp};

}  // namespace wavetank
