// `files get`: fetches the chunks of a file from all servers at the same time.
#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <map>

#include "tools/applications/files/chunks/chunk.h"
#include "tools/applications/files/commands.h"
#include "tools/applications/files/target.h"

namespace wavetank {
namespace {

// For a stream, this many chunks are fetched at once, and kept in memory.
constexpr std::size_t kWindowChunks = 16;

// `file` is the answer of the catalogue.
std::vector<ChunkPlace> places_of(const std::string& file) {
    const uint64_t size = std::stoull(file);
    std::vector<ChunkPlace> chunks;
    for (std::string& chunk : split(std::string_view(file).substr(file.find(' ') + 1), ',')) {
        const uint64_t offset = chunks.size() * kChunkBytes;
        chunks.push_back({std::move(chunk), offset, std::min(kChunkBytes, size - offset)});
    }
    return chunks;
}

class Download {
 public:
    Download(FilesClient& client, std::string name, FileDestination target)
        : client_(client), name_(std::move(name)), target_(std::move(target)) {}

    std::optional<int> run();

 private:
    using Store = std::function<std::optional<Error>(const ChunkPlace&, std::string bytes)>;
    std::optional<Error> open();
    void fill_part(const std::vector<ChunkPlace>& chunks);
    void stream(const std::vector<ChunkPlace>& chunks);
    void fetch(std::vector<ChunkPlace> chunks, const Store& store, ProgressText& progress);
    std::optional<int> failed();

    FilesClient& client_;
    const std::string name_;
    const FileDestination target_;
    std::unique_ptr<PartFile> part_;  // null for a stream
    std::optional<LocalFile> stream_;
    bool streamed_ = false;  // bytes were written that cannot be taken back
    std::vector<ServerId> members_;
    uint64_t fetched_ = 0;             // bytes, in this attempt
    std::optional<Error> unwritable_;  // a failure on this host
    TransferResult result_;            // of the last transfer
};

std::optional<Error> Download::open() {
    if (part_ || stream_) return std::nullopt;
    if (!target_.is_stream) {
        Result<std::unique_ptr<PartFile>> part = PartFile::open(target_.path);
        if (!part.ok()) return part.error();
        part_ = std::move(part.value());
        return std::nullopt;
    }
    // Appending matters for /dev/stdout in a file that has bytes already. A disk is written from
    // its start in spite of it.
    Result<LocalFile> file = target_.path == "-"
                                 ? LocalFile(::dup(STDOUT_FILENO), "the standard output")
                                 : LocalFile::open(target_.path, O_WRONLY | O_APPEND);
    client_.update_time();  // a pipe opens when it has a reader
    if (!file.ok()) return file.error();
    stream_ = std::move(file.value());
    return std::nullopt;
}

// Fetches the chunks that the part does not have yet.
void Download::fill_part(const std::vector<ChunkPlace>& chunks) {
    const LocalFile& file = part_->file();
    const auto there = static_cast<uint64_t>(file.status().st_size);
    std::vector<ChunkPlace> missing;
    uint64_t total = 0;
    for (const ChunkPlace& place : chunks) {
        if (place.offset < there) {
            const Result<std::string> bytes = file.read(place.size, place.offset);
            if (bytes.ok() && name_of_chunk(bytes.value()) == place.chunk) continue;
        }
        missing.push_back(place);
        total += place.size;
    }
    client_.update_time();
    ProgressText progress(client_, "fetching " + name_, total);
    const Store store = [&](const ChunkPlace& place, const std::string& bytes) {
        return file.write(bytes, place.offset);
    };
    fetch(std::move(missing), store, progress);
}

void Download::stream(const std::vector<ChunkPlace>& chunks) {
    ProgressText progress(client_, "fetching " + name_, chunks.back().offset + chunks.back().size);
    for (auto next = chunks.begin(); next != chunks.end();) {
        std::vector<ChunkPlace> window;
        while (next != chunks.end() && window.size() < kWindowChunks) window.push_back(*next++);
        std::map<uint64_t, std::string> arrived;  // by offset
        const Store store = [&](const ChunkPlace& place, std::string bytes) {
            arrived[place.offset] = std::move(bytes);
            return std::optional<Error>();
        };
        fetch(std::move(window), store, progress);
        if (!result_.problem.empty()) return;
        streamed_ = true;
        for (const auto& [offset, bytes] : arrived) {
            if (!unwritable_) unwritable_ = stream_->write(bytes);
        }
        client_.update_time();
        if (unwritable_) return;
    }
}

void Download::fetch(std::vector<ChunkPlace> chunks, const Store& store, ProgressText& progress) {
    TransferSetup setup{.loop = client_.loop,
                        .credentials = client_.cluster.credentials,
                        .servers = members_,
                        .chunks = std::move(chunks)};
    // A slow server may answer after this function has returned.
    const auto over = std::make_shared<bool>(false);
    setup.move = [&, over](RemoteChunks& server, const ChunkPlace& place) -> std::optional<Error> {
        Result<std::string> bytes = server.get(place.chunk);
        if (!bytes.ok()) return bytes.error();
        if (*over) return std::nullopt;
        if (!unwritable_) unwritable_ = store(place, std::move(bytes.value()));
        return unwritable_;
    };
    setup.progress = [&](const std::vector<ChunkPlace>& finished) {
        for (const ChunkPlace& place : finished) fetched_ += place.size;
        progress.show(fetched_);
    };
    setup.cancelled = [this] { return unwritable_.has_value(); };
    result_ = transfer(client_.lane, std::move(setup));
    *over = true;
}

std::optional<int> Download::failed() {
    std::ostream& err = client_.program.err;
    err << fmt::format("{} is not complete: {}\n", name_, result_.problem);
    if (result_.lost.empty()) {
        if (part_ && part_->keep()) {
            err << fmt::format("The same command goes on from {}.\n", part_->file().path());
        }
        return kExitFailed;
    }
    if (!client_.session.call(false, fmt::format("lost {}", fmt::join(result_.lost, ",")))) {
        return std::nullopt;
    }
    err << fmt::format(
        "No server has {} of its chunks any more. If you have the file, put it again.\n",
        result_.lost.size());
    return kExitFailed;
}

std::optional<int> Download::run() {
    const Program& program = client_.program;
    const Instant start = client_.lane.now();
    const std::string question = "file " + name_;
    std::optional<std::string> file = client_.session.call(true, question);
    while (true) {
        const std::optional<Configuration> members = file ? client_.members() : std::nullopt;
        if (!file || !members) return std::nullopt;
        if (file->empty()) {
            program.err << fmt::format("there is no file {}\n", name_);
            return kExitFailed;
        }
        members_ = members->all();
        fetched_ = 0;
        unwritable_ = open();
        if (!unwritable_) part_ ? fill_part(places_of(*file)) : stream(places_of(*file));
        if (unwritable_ || result_.problem.empty()) break;
        // If the file was replaced in the meantime, its old chunks may be gone.
        const std::optional<std::string> now = client_.session.call(true, question);
        if (!now || now == file) return failed();
        if (streamed_) {
            program.err << name_ << " is not complete: it was replaced or removed meanwhile\n";
            return kExitFailed;
        }
        file = now;
    }
    const uint64_t size = std::stoull(*file);
    if (!unwritable_ && part_) unwritable_ = part_->finish(size);
    if (unwritable_) {
        program.err << unwritable_->message << "\n";
        return kExitFailed;
    }
    // A stream may be the standard output under another name.
    (part_ ? program.out : program.err)
        << fmt::format("{} in {}\n", size_text(size), time_text(client_.lane.now() - start));
    return kExitPassed;
}

Result<int> run_get(const Program& program, const Arguments& given) {
    const Result<Deployed> cluster = read_cluster(given, {1, 2});
    if (!cluster.ok()) return cluster.error();
    const std::string& name = given.words[0];
    const std::string path = given.words.size() > 1 ? given.words[1] : "";
    const Result<FileDestination> target = path == "-"
                                               ? FileDestination{.path = path, .is_stream = true}
                                               : destination_of({.path = path, .name = name});
    if (!target.ok()) {
        program.err << target.error().message << "\n";
        return kExitFailed;
    }
    return run_client(program, cluster.value(), [&](FilesClient& client) {
        return Download(client, name, target.value()).run();
    });
}

}  // namespace

constexpr CommandRow kGetRows[] = {
    row::text(R"(usage: wavetank get --cluster FILE NAME [PATH]

Fetches a file from all servers at the same time. Each chunk is checked; a
damaged or missing one comes from another server. Until the end, PATH.part has
the chunks. If the command is interrupted, give it again: it goes on from there.

  PATH  where to store the file; default: the last part of NAME. A folder gets
        the file, and a link is followed. A pipe or a device gets the bytes in
        order, without a PATH.part; - is the standard output

)"),
    row::option(option::kTls, "DIR", "the certificates; the default is the folder that FILE names"),
    row::text(R"(
example:
  wavetank get --cluster here/cluster.textproto video.mp4 /tmp/copy.mp4

exit code: 0 done, 1 not done, 2 no server answers, 64 wrong usage or file
)"),
    row::unlisted(option::kCluster),
    row::required(option::kCluster),
};

constexpr CommandTable kGetCommand{
    .name = "get", .summary = "fetch a file", .rows = kGetRows, .run = run_get};

}  // namespace wavetank
