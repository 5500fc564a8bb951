// `backup`, `restore` and `recover` of the file store: the usual commands, with the chunks.
#include <set>
#include <sstream>

#include "tools/applications/files/chunks/chunk.h"
#include "tools/applications/files/chunks/chunk_list.h"
#include "tools/applications/files/chunks/chunk_store.h"
#include "tools/applications/files/commands.h"

namespace wavetank {
namespace {

// The chunks of all files, also those that were reported as lost, and the stored ones of uploads.
std::set<std::string> needed_chunks(const Machine& catalogue) {
    std::set<std::string> needed;
    for (const ListedChunk& chunk : list_chunks(catalogue)) {
        if (chunk.stored) needed.insert(chunk.name);
    }
    for (std::string lines = catalogue.query("list "); !lines.empty();) {
        std::string name;
        for (const std::string& line : split(lines, '\n')) {
            name = line.substr(line.find(' ') + 1);
            const std::string file = catalogue.query("file " + name);
            for (std::string& chunk : split(file.substr(file.find(' ') + 1), ',')) {
                if (is_chunk_name(chunk)) needed.insert(std::move(chunk));
            }
        }
        lines = catalogue.query("list " + name);
    }
    return needed;
}

// Those for which `present` is false.
template <class Present>
DataBeside::Names absent_chunks(const Machine& catalogue, const Present& present) {
    std::set<std::string> absent = needed_chunks(catalogue);
    std::erase_if(absent, present);
    return {absent.begin(), absent.end()};
}

// Goes on until all chunks are saved, or one cannot be fetched. Returns those that no server has.
Result<DataBeside::Names> fetch_chunks(const Deployed& cluster, const DataBeside::Names& names,
                                       BackupWriter& backup) {
    std::vector<ChunkPlace> chunks;
    for (const std::string& name : names) chunks.push_back({name});
    std::ostringstream complaint;
    const Program quiet{.name = "files", .out = complaint, .err = complaint};
    std::optional<Error> unwritable;
    TransferResult result;
    const int code = run_client(quiet, cluster, [&](FilesClient& client) -> std::optional<int> {
        const std::optional<Configuration> members = client.members();
        if (!members) return std::nullopt;
        TransferSetup setup{.loop = client.loop,
                            .credentials = cluster.credentials,
                            .servers = members->all(),
                            .chunks = std::move(chunks)};
        setup.move = [&](RemoteChunks& server, const ChunkPlace& place) -> std::optional<Error> {
            const Result<std::string> bytes = server.get(place.chunk);
            if (!bytes.ok()) return bytes.error();
            if (!unwritable && !backup.has(place.chunk)) {
                unwritable = backup.add(place.chunk, bytes.value());
            }
            return unwritable;
        };
        setup.progress = [](const std::vector<ChunkPlace>&) {};
        setup.cancelled = [&] { return unwritable.has_value(); };
        result = transfer(client.lane, std::move(setup));
        return kExitPassed;
    });
    if (unwritable) return *unwritable;
    if (code != kExitPassed) return Error{complaint.str()};
    if (result.lost.empty() && !result.problem.empty()) return Error{result.problem};
    return result.lost;
}

Result<DataBeside::Names> save_chunks(const Deployed& cluster, const Machine& catalogue,
                                      BackupWriter& backup) {
    std::set<std::string> lost;
    while (true) {
        const DataBeside::Names wanted = absent_chunks(catalogue, [&](const std::string& chunk) {
            return backup.has(chunk) || lost.contains(chunk);
        });
        if (wanted.empty()) return DataBeside::Names(lost.begin(), lost.end());
        const Result<DataBeside::Names> more = fetch_chunks(cluster, wanted, backup);
        if (!more.ok()) return more.error();
        lost.insert(more.value().begin(), more.value().end());
    }
}

EachPart chunk_restorer(const std::string& data) {
    const auto store = std::make_shared<ChunkStore>(data + "/chunks");
    return [store, unsynced = sync_chunks(data + "/chunks")](
               const std::string& name, std::string_view bytes) -> std::optional<Error> {
        if (unsynced) return unsynced;
        if (name != name_of_chunk(bytes)) return Error{"the backup has a part that is no chunk"};
        return store->put(name, bytes);
    };
}

DataBeside::Names lacking_chunks(const std::string& data, const Machine& catalogue) {
    const ChunkStore store(data + "/chunks");
    return absent_chunks(catalogue, [&](const std::string& chunk) { return store.has(chunk); });
}

template <auto Run>
Result<int> with_chunks(const Program& program, const Arguments& given) {
    return Run(program, given, DataBeside{save_chunks, chunk_restorer, lacking_chunks});
}

}  // namespace

constexpr CommandRow kBackupFilesRows[] = {row::like(kBackupCommand)};
constexpr CommandTable kBackupFilesCommand{.name = "backup",
                                           .summary = nullptr,
                                           .rows = kBackupFilesRows,
                                           .run = with_chunks<backup_with>};
constexpr CommandRow kRestoreFilesRows[] = {row::like(kRestoreCommand)};
constexpr CommandTable kRestoreFilesCommand{.name = "restore",
                                            .summary = nullptr,
                                            .rows = kRestoreFilesRows,
                                            .run = with_chunks<restore_with>};
constexpr CommandRow kRecoverFilesRows[] = {row::like(kRecoverCommand)};
constexpr CommandTable kRecoverFilesCommand{.name = "recover",
                                            .summary = nullptr,
                                            .rows = kRecoverFilesRows,
                                            .run = with_chunks<recover_with>};

}  // namespace wavetank
