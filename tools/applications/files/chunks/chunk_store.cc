// Writes a file, syncs it, renames it, and syncs the folder.
#include "tools/applications/files/chunks/chunk_store.h"

#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "core/base/format_version.h"
#include "core/process/durable_file.h"
#include "core/process/private_files.h"
#include "tools/applications/files/chunks/chunk.h"

namespace wavetank {

std::optional<Error> check_version_of_chunks(const std::string& folder) {
    const std::string path = folder + ".version";
    if (::access(path.c_str(), F_OK) != 0) return std::nullopt;
    uint64_t version = 0;
    if (!(std::ifstream(path) >> version)) return Error{"cannot read a version from " + path};
    return refuse_newer("the folder " + folder, {.found = version, .newest = 1});
}

std::optional<Error> sync_chunks(const std::string& folder) {
    return ::access(folder.c_str(), F_OK) == 0 ? sync_path(folder) : std::nullopt;
}

namespace {

// The server goes on if a symbolic link to its folder is removed.
std::string without_links(std::string folder) {
    std::error_code failure;
    std::string real = std::filesystem::weakly_canonical(folder, failure);
    return failure ? std::move(folder) : std::move(real);
}

}  // namespace

ChunkStore::ChunkStore(std::string folder) : folder_(without_links(std::move(folder))) {
    std::error_code failure;
    for (const auto& file : std::filesystem::directory_iterator(folder_, failure)) {
        if (!is_chunk_name(file.path().filename().string())) ::unlink(file.path().c_str());
    }
}

bool ChunkStore::has(const std::string& chunk) const {
    return ::access(path(chunk).c_str(), R_OK) == 0;
}

std::optional<Error> ChunkStore::put(const std::string& chunk, std::string_view bytes) {
    if (has(chunk)) return std::nullopt;  // another client was faster
    // Not those above it: they may have another name for a moment.
    create_private_folder(folder_);  // if this fails, the file cannot be created
    const std::string draft = fmt::format("{}.{}", path(chunk), ++drafts_);
    std::optional<Error> error = replace_durably({.path = path(chunk), .draft = draft}, bytes);
    if (error) remove(chunk);  // it may have its name, which is not durable
    return error;
}

std::optional<std::string> ChunkStore::get(const std::string& chunk) const {
    std::ifstream file(path(chunk), std::ios::binary);
    std::string bytes(kChunkBytes, '\0');
    file.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
    if (!file.is_open() || file.bad()) return std::nullopt;
    bytes.resize(static_cast<std::size_t>(file.gcount()));
    return bytes;
}

void ChunkStore::remove(const std::string& chunk) {
    ::unlink(path(chunk).c_str());
}

std::set<std::string> ChunkStore::all() const {
    std::set<std::string> names;
    std::error_code failure;
    for (const auto& file : std::filesystem::directory_iterator(folder_, failure)) {
        std::string name = file.path().filename().string();
        if (is_chunk_name(name)) names.insert(std::move(name));
    }
    return names;
}

uint64_t ChunkStore::bytes_free() const {
    std::error_code failure;
    const auto space =
        std::filesystem::space(std::filesystem::path(folder_).parent_path(), failure);
    return failure ? 0 : space.available;
}

}  // namespace wavetank
