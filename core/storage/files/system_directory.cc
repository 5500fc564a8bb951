// The calls of the operating system. An interrupted or partial call is continued.
#include "core/storage/files/system_directory.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>

#include "core/process/private_files.h"
#include "core/storage/files/lost_files.h"

namespace wavetank {
namespace {

Error refused(const char* what, const std::string& path) {
    const int code = errno;
    return Error{fmt::format("cannot {} {}: {}", what, path, std::strerror(code))};
}

class SystemFile final : public FileDirectory::File {
 public:
    SystemFile(int file, const NamedFile::Paths& paths, int folder)
        : file_(file), path_(paths.given), name_(paths, folder) {}
    SystemFile(const SystemFile&) = delete;
    SystemFile& operator=(const SystemFile&) = delete;
    ~SystemFile() override { ::close(file_); }

    Result<std::size_t> read(uint64_t offset, std::span<char> out) override {
        std::size_t done = 0;
        while (done < out.size()) {
            const ssize_t count = ::pread(file_, out.data() + done, out.size() - done,
                                          static_cast<off_t>(offset + done));
            if (count < 0 && errno == EINTR) continue;
            if (count < 0) return refused("read", path_);
            if (count == 0) break;
            done += static_cast<std::size_t>(count);
        }
        return done;
    }
    std::optional<Error> write(uint64_t offset, std::string_view bytes) override {
        samples_.forget(offset, bytes.size());
        for (std::size_t done = 0; done < bytes.size();) {
            const ssize_t count = ::pwrite(file_, bytes.data() + done, bytes.size() - done,
                                           static_cast<off_t>(offset + done));
            if (count < 0 && errno == EINTR) continue;
            if (count <= 0) return refused("write to", path_);
            done += static_cast<std::size_t>(count);
        }
        samples_.wrote(offset, bytes.substr(0, WriteSamples::kHeadBytes));
        return std::nullopt;
    }
    std::optional<Error> sync() override {
        if (::fdatasync(file_) != 0) return refused("sync", path_);
        return std::nullopt;
    }
    Result<uint64_t> size() override {
        struct stat about {};
        if (::fstat(file_, &about) != 0) return refused("find the size of", path_);
        return static_cast<uint64_t>(about.st_size);
    }
    void watch(uint64_t offset) override {
        std::string head(WriteSamples::kHeadBytes, '\0');
        if (read(offset, head).ok()) samples_.wrote(offset, head);
    }
    std::optional<Error> loss() override {
        const auto reads = [this](uint64_t offset, std::span<char> out) {
            return read(offset, out).ok();
        };
        return samples_.are_gone(reads) ? overwritten_file(path_) : name_.loss();
    }

 private:
    const int file_;
    const std::string path_;
    NamedFile name_;
    WriteSamples samples_;
};

}  // namespace

SystemDirectory::SystemDirectory(std::string path, Access access)
    : path_(std::move(path)),
      real_path_(real_path_of(path_)),
      folder_(::open(path_.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC)),
      access_(access) {}

SystemDirectory::~SystemDirectory() {
    if (folder_ >= 0) ::close(folder_);
}

Result<FileDirectory::FileRef> SystemDirectory::open(const std::string& name) {
    const std::string path = path_ + "/" + name;
    const int mode = access_ == Access::ReadOnly ? O_RDONLY : O_RDWR;
    const int file = ::openat(folder_, name.c_str(), mode | O_CLOEXEC);
    if (file < 0) return refused("open", path);
    return FileRef(std::make_shared<SystemFile>(
        file, NamedFile::Paths{path, real_path_ + "/" + name}, folder_));
}

// Syncs often, because syncs of other files have to wait meanwhile. The parts are even smaller,
// because the system caches each part as one unit, and later syncs look at all blocks of a unit.
void SystemDirectory::fill(const std::string& name, uint64_t bytes, Zeros zeros) {
    const std::string path = path_ + "/" + name;
    const int file = open_private_file(name, O_RDWR | O_EXCL, folder_);
    if (file < 0) return;
    SystemFile out(file, {path, path}, folder_);
    if (zeros == Zeros::Reserved) {
        (void)::posix_fallocate(file, 0, static_cast<off_t>(bytes));
        return;
    }
    constexpr uint64_t kSynced = 256 << 10;
    const std::string part(64 << 10, '\0');
    for (uint64_t done = 0; done < bytes; done += part.size()) {
        if (out.write(done, std::string_view(part).substr(0, bytes - done))) return;
        if ((done + part.size()) % kSynced == 0 && out.sync()) return;
    }
    (void)out.sync();
}

Result<std::vector<std::string>> SystemDirectory::list() {
    std::error_code failure;
    std::vector<std::string> names;
    for (std::filesystem::directory_iterator at(path_, failure), end; !failure && at != end;
         at.increment(failure)) {
        names.push_back(at->path().filename().string());
    }
    if (failure) return Error{fmt::format("cannot list {}: {}", path_, failure.message())};
    return names;
}

std::optional<Error> SystemDirectory::remove(const std::string& name) {
    const std::string path = path_ + "/" + name;
    if (::unlinkat(folder_, name.c_str(), 0) != 0 && errno != ENOENT)
        return refused("remove", path);
    return std::nullopt;
}

std::optional<Error> SystemDirectory::sync() {
    const int directory = ::openat(folder_, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    const bool done = directory >= 0 && ::fsync(directory) == 0;
    const auto error = done ? std::nullopt : std::optional(refused("sync", path_));
    if (directory >= 0) ::close(directory);
    return error;
}

}  // namespace wavetank
