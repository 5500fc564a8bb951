// `files get`: fetches the chunks of a file from all servers at the same time.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>
#include <fstream>

#include "tools/applications/files/chunks/chunk.h"
#include "tools/applications/files/commands.h"

namespace wavetank {
namespace {

constexpr const char* kGetHelp = R"(usage: wavetank get --cluster FILE NAME [PATH]

Fetches a file from all servers at the same time. Each chunk is checked; a
damaged or missing one comes from another server. Until the end, PATH.part has
the chunks. If the command is interrupted, give it again: it goes on from there.

  PATH  where to store the file; default: the last part of NAME

example:
  wavetank get --cluster here/cluster.textproto video.mp4 /tmp/copy.mp4

exit code: 0 done, 1 not done, 2 no server answers, 64 wrong usage or file
)";

class Download {
 public:
    Download(std::string name, std::string path)
        : name_(std::move(name)), path_(std::move(path)), part_(path_ + ".part") {}

    std::optional<int> run(FilesClient& client);

 private:
    bool open();
    std::vector<ChunkPlace> missing(const FilesClient& client, const std::string& file);
    std::string fetch(FilesClient& client, std::vector<ChunkPlace> chunks);
    std::optional<Error> fetch_from(RemoteChunks& server, const ChunkPlace& place);
    std::optional<int> failed(FilesClient& client, const std::string& why);
    bool finish();

    const std::string name_;
    const std::string path_;
    const std::string part_;
    std::fstream file_;  // part_
    uint64_t size_ = 0;
    std::vector<std::string> lost_;  // chunks that no server has
};

bool Download::open() {
    const std::ofstream created(part_, std::ios::app);  // keeps what is there
    file_.open(part_, std::ios::in | std::ios::out | std::ios::binary);
    return created && file_.is_open();
}

// The chunks that part_ does not have yet. `file` is the answer of the catalogue.
std::vector<ChunkPlace> Download::missing(const FilesClient& client, const std::string& file) {
    const std::size_t space = file.find(' ');
    size_ = std::stoull(file);
    const uint64_t there = std::filesystem::file_size(part_);
    ProgressText progress(client, "reading " + part_, there);
    std::vector<ChunkPlace> chunks;
    uint64_t offset = 0;
    for (const std::string& chunk : split(std::string_view(file).substr(space + 1), ',')) {
        ChunkPlace place{chunk, offset, std::min(kChunkBytes, size_ - offset)};
        const bool has = offset < there && name_of_chunk(read_chunk(file_, place)) == chunk;
        if (!has) chunks.push_back(std::move(place));
        offset += kChunkBytes;
        progress.show(std::min(offset, there));
    }
    return chunks;
}

std::optional<Error> Download::fetch_from(RemoteChunks& server, const ChunkPlace& place) {
    const Result<std::string> bytes = server.get(place.chunk);
    if (!bytes.ok()) return bytes.error();
    file_.clear();
    file_.seekp(static_cast<std::streamoff>(place.offset));
    file_.write(bytes.value().data(), static_cast<std::streamsize>(bytes.value().size()));
    if (!file_.flush()) return Error{fmt::format("cannot write {}; is the disk full?", part_)};
    return std::nullopt;
}

// Returns what has failed; empty if nothing has.
std::string Download::fetch(FilesClient& client, std::vector<ChunkPlace> chunks) {
    uint64_t total = 0;
    for (const ChunkPlace& place : chunks) total += place.size;
    ProgressText progress(client, "fetching " + name_, total);
    TransferSetup setup{.loop = client.loop,
                        .credentials = client.cluster.credentials,
                        .servers = client.servers(),
                        .chunks = std::move(chunks)};
    setup.move = [this](RemoteChunks& server, const ChunkPlace& place) {
        return fetch_from(server, place);
    };
    uint64_t done = 0;
    setup.progress = [&](const std::vector<ChunkPlace>& finished) {
        for (const ChunkPlace& place : finished) done += place.size;
        progress.show(done);
    };
    TransferResult result = transfer(client.lane, std::move(setup));
    lost_ = std::move(result.lost);
    return result.problem;
}

bool Download::finish() {
    file_.clear();
    file_.close();
    std::error_code failure;
    std::filesystem::resize_file(part_, size_, failure);  // an older part may have been longer
    if (!failure) std::filesystem::rename(part_, path_, failure);
    return !file_.fail() && !failure;
}

std::optional<int> Download::failed(FilesClient& client, const std::string& why) {
    client.program.err << fmt::format("{} is not complete: {}\n", name_, why);
    if (lost_.empty()) {
        client.program.err << "The same command goes on from here.\n";
        return kExitFailed;
    }
    if (!client.session.call(false, fmt::format("lost {}", fmt::join(lost_, ",")))) {
        return std::nullopt;
    }
    client.program.err << fmt::format(
        "No server has {} of its chunks any more. If you have the file, put it again.\n",
        lost_.size());
    return kExitFailed;
}

std::optional<int> Download::run(FilesClient& client) {
    const Instant start = client.lane.now();
    const std::string question = "file " + name_;
    std::optional<std::string> file = client.session.call(true, question);
    while (true) {
        if (!file) return std::nullopt;
        if (file->empty()) {
            client.program.err << fmt::format("there is no file {}\n", name_);
            return kExitFailed;
        }
        if (!file_.is_open() && !open()) {
            client.program.err << fmt::format("cannot write {}\n", part_);
            return kExitFailed;
        }
        const std::string problem = fetch(client, missing(client, *file));
        if (problem.empty()) break;
        // If the file was replaced in the meantime, its old chunks may be gone.
        const std::optional<std::string> now = client.session.call(true, question);
        if (now == file) return failed(client, problem);
        file = now;
    }
    if (!finish()) {
        client.program.err << fmt::format("cannot write {}; is the disk full?\n", path_);
        return kExitFailed;
    }
    client.program.out << fmt::format("{} in {}\n", size_text(size_),
                                      time_text(client.lane.now() - start));
    return kExitPassed;
}

Result<int> run_get(const Program& program, const Arguments& given) {
    const Result<Deployed> cluster = read_cluster(given, {1, 2});
    if (!cluster.ok()) return cluster.error();
    const std::string& name = given.words[0];
    Download download(name, given.words.size() > 1
                                ? given.words[1]
                                : std::filesystem::path(name).filename().string());
    return run_client(program, cluster.value(),
                      [&](FilesClient& client) { return download.run(client); });
}

}  // namespace

const Subcommand kGetCommand{.name = "get",
                             .summary = "fetch a file",
                             .options = "cluster=",
                             .run = run_get,
                             .help = kGetHelp};

}  // namespace wavetank
