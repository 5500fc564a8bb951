// Calls of the simulated disk, with its answers as errors.
#include "sim/disk/sim_directory.h"

#include <fmt/format.h>

namespace wavetank {
namespace {

using Status = SimDisk::Status;

std::optional<Error> error_of(Status status, const char* what, const std::string& name) {
    if (status == Status::Ok) return std::nullopt;
    return Error{fmt::format("cannot {} {}: {}", what, name,
                             status == Status::Full ? "the disk is full" : "the disk failed")};
}

class SimulatedFile final : public FileDirectory::File {
 public:
    SimulatedFile(SimDisk& disk, SimDisk::FileRef file, std::string name)
        : disk_(disk), file_(std::move(file)), name_(std::move(name)) {}

    Result<std::size_t> read(uint64_t offset, std::span<char> out) override {
        std::size_t got = 0;
        const Status status = disk_.read(*file_, {offset, out.size()}, out.data(), got);
        if (auto error = error_of(status, "read", name_)) return *std::move(error);
        return got;
    }
    std::optional<Error> write(uint64_t offset, std::string_view bytes) override {
        return error_of(disk_.write(*file_, offset, bytes), "write to", name_);
    }
    std::optional<Error> sync() override { return error_of(disk_.sync(*file_), "sync", name_); }
    Result<uint64_t> size() override { return disk_.size(*file_); }

 private:
    SimDisk& disk_;
    const SimDisk::FileRef file_;
    const std::string name_;
};

}  // namespace

Result<FileDirectory::FileRef> SimDirectory::open(const std::string& name) {
    SimDisk::FileRef file = disk_.open_fails() ? nullptr : disk_.open(prefix_ + name, false);
    if (!file) return *error_of(Status::Failed, "open", name);
    return FileRef(std::make_shared<SimulatedFile>(disk_, std::move(file), name));
}

// Both kinds of zeros are the same here. They are not synced, so a crash can remove or truncate the
// file until the caller has synced it and the directory.
void SimDirectory::fill(const std::string& name, uint64_t bytes, Zeros) {
    if (disk_.exists(prefix_ + name) || disk_.open_fails()) return;
    const SimDisk::FileRef file = disk_.open(prefix_ + name, true);
    if (file) (void)disk_.write(*file, 0, std::string(bytes, '\0'));
}

Result<std::vector<std::string>> SimDirectory::list() {
    std::vector<std::string> names;
    for (const std::string& name : disk_.names()) {
        if (name.starts_with(prefix_)) names.push_back(name.substr(prefix_.size()));
    }
    return names;
}

std::optional<Error> SimDirectory::remove(const std::string& name) {
    const Status status = disk_.remove(prefix_ + name);
    return status == Status::NotFound ? std::nullopt : error_of(status, "remove", name);
}

std::optional<Error> SimDirectory::sync() {
    return error_of(disk_.sync_directory(), "sync", prefix_);
}

}  // namespace wavetank
