// The methods that SQLite calls. The file of the VFS below is stored in the same memory block,
// after ours.
#include "core/storage/sqlite/gathering_vfs.h"

#include <fmt/format.h>
#include <sqlite3.h>

#include <algorithm>
#include <atomic>
#include <new>
#include <vector>

#include "core/storage/files/lost_files.h"

namespace wavetank {

struct GatheringVfs::Registered {
    sqlite3_vfs vfs{};  // must be first: SQLite passes its address
    sqlite3_vfs* below = nullptr;
    std::atomic<uint64_t> syncs = 0;
    std::vector<sqlite3_file*> written;  // the open files that were written to
};

namespace {

// Write to the file when this many bytes are buffered, because a transaction may be large.
constexpr std::size_t kGatheredMax = 1 << 20;
// SQLite itself writes at most 64 KiB at once. Its VFS for Unix does not accept 128 KiB.
constexpr std::size_t kWriteMax = 120 << 10;
constexpr std::size_t kSectorBytesMax = 4096;
static_assert(kWriteMax % kSectorBytesMax == 0);

struct OpenFile {
    sqlite3_file base;
    std::atomic<uint64_t>* syncs;
    bool gathers;  // true for a write-ahead log
    sqlite3_int64 offset;
    std::vector<char> gathered;  // to be written at `offset`
    const char* path;
    std::vector<sqlite3_file*>* written;
    std::optional<WriteSamples> samples = {};  // while it is in that list
};

// Rounded up, so that the file after it is aligned as well.
constexpr std::size_t kOwnBytes =
    (sizeof(OpenFile) + alignof(std::max_align_t) - 1) & ~(alignof(std::max_align_t) - 1);

OpenFile& opened(sqlite3_file* file) {
    return *reinterpret_cast<OpenFile*>(file);
}

sqlite3_file* below(sqlite3_file* file) {
    return reinterpret_cast<sqlite3_file*>(reinterpret_cast<char*>(file) + kOwnBytes);
}

int write_below(sqlite3_file* base, std::string_view bytes, sqlite3_int64 offset) {
    OpenFile& file = opened(base);
    if (!file.samples) {
        file.samples.emplace();
        file.written->push_back(base);
    }
    const auto at = static_cast<uint64_t>(offset);
    file.samples->forget(at, bytes.size());
    const int code = below(base)->pMethods->xWrite(below(base), bytes.data(),
                                                   static_cast<int>(bytes.size()), offset);
    // A page has no checksum, so all of it is kept.
    if (code == SQLITE_OK)
        file.samples->wrote(at, file.gathers ? bytes.substr(0, WriteSamples::kHeadBytes) : bytes);
    return code;
}

// A write ends where a sector ends, so that a crash leaves the header of a frame whole within each
// sector. The audit of the log relies on that (wal_audit.cc).
int write_gathered(sqlite3_file* base) {
    OpenFile& file = opened(base);
    int code = SQLITE_OK;
    for (std::size_t at = 0; at < file.gathered.size() && code == SQLITE_OK;) {
        const sqlite3_int64 offset = file.offset + static_cast<sqlite3_int64>(at);
        const std::size_t room = kWriteMax - static_cast<std::size_t>(offset) % kSectorBytesMax;
        const std::size_t size = std::min(room, file.gathered.size() - at);
        code = write_below(base, {file.gathered.data() + at, size}, offset);
        at += size;
    }
    file.gathered.clear();
    return code;
}

// Writes the buffered bytes, then calls the method of the file below.
template <auto kMethod, typename... Arguments>
int pass(sqlite3_file* base, Arguments... arguments) {
    if (const int code = write_gathered(base); code != SQLITE_OK) return code;
    return (below(base)->pMethods->*kMethod)(below(base), arguments...);
}

// For methods that do not depend on the bytes in the file: the buffer is not written first.
template <auto kMethod, typename... Arguments>
auto pass_by(sqlite3_file* base, Arguments... arguments) {
    return (below(base)->pMethods->*kMethod)(below(base), arguments...);
}

int close(sqlite3_file* base) {
    const int written = write_gathered(base);
    const int closed = below(base)->pMethods->xClose(below(base));
    if (opened(base).samples) std::erase(*opened(base).written, base);
    opened(base).~OpenFile();
    return written != SQLITE_OK ? written : closed;
}

int write(sqlite3_file* base, const void* bytes, int size, sqlite3_int64 offset) {
    OpenFile& file = opened(base);
    const char* begin = static_cast<const char*>(bytes);
    if (!file.gathers) return write_below(base, {begin, static_cast<std::size_t>(size)}, offset);
    const auto end = file.offset + static_cast<sqlite3_int64>(file.gathered.size());
    if (offset != end || file.gathered.size() >= kGatheredMax) {
        if (const int code = write_gathered(base); code != SQLITE_OK) return code;
        file.offset = offset;
    }
    file.gathered.insert(file.gathered.end(), begin, begin + size);
    return SQLITE_OK;
}

int sync(sqlite3_file* base, int flags) {
    opened(base).syncs->fetch_add(1, std::memory_order_relaxed);
    return pass<&sqlite3_io_methods::xSync>(base, flags);
}

int cut_off(sqlite3_file* base, sqlite3_int64 size) {
    const int code = pass<&sqlite3_io_methods::xTruncate>(base, size);
    if (auto& samples = opened(base).samples)
        samples->forget(static_cast<uint64_t>(size), INT64_MAX);
    return code;
}

using Io = sqlite3_io_methods;

constexpr Io kMethods = {
    .iVersion = 2,
    .xClose = close,
    .xRead = pass<&Io::xRead>,
    .xWrite = write,
    .xTruncate = cut_off,
    .xSync = sync,
    .xFileSize = pass<&Io::xFileSize>,
    .xLock = pass_by<&Io::xLock>,
    .xUnlock = pass_by<&Io::xUnlock>,
    .xCheckReservedLock = pass_by<&Io::xCheckReservedLock>,
    .xFileControl = pass<&Io::xFileControl>,
    .xSectorSize = pass_by<&Io::xSectorSize>,
    .xDeviceCharacteristics = pass_by<&Io::xDeviceCharacteristics>,
    .xShmMap = pass_by<&Io::xShmMap>,
    .xShmLock = pass_by<&Io::xShmLock>,
    .xShmBarrier = pass_by<&Io::xShmBarrier>,
    .xShmUnmap = pass_by<&Io::xShmUnmap>,
    .xFetch = nullptr,
    .xUnfetch = nullptr,
};

}  // namespace

struct GatheringVfsCalls {
    static int open(sqlite3_vfs* vfs, const char* name, sqlite3_file* base, int flags, int* out) {
        auto& self = *reinterpret_cast<GatheringVfs::Registered*>(vfs);
        base->pMethods = nullptr;
        sqlite3_file* inner = below(base);
        inner->pMethods = nullptr;
        const int code = self.below->xOpen(self.below, name, inner, flags, out);
        // Some VFSes return a file that must be closed even though xOpen failed. SQLite cannot see
        // that file here, so close it.
        if (code != SQLITE_OK) {
            if (inner->pMethods != nullptr) inner->pMethods->xClose(inner);
            return code;
        }
        const bool gathers = (flags & SQLITE_OPEN_WAL) != 0;
        new (base) OpenFile{{&kMethods}, &self.syncs, gathers, 0, {}, name, &self.written};
        return SQLITE_OK;
    }
};

GatheringVfs::GatheringVfs(std::string name)
    : name_(std::move(name)), registered_(std::make_unique<Registered>()) {}

std::unique_ptr<GatheringVfs> GatheringVfs::over(const std::string& below) {
    static std::atomic<uint64_t> number = 0;  // to give each VFS its own name
    sqlite3_vfs* found = sqlite3_vfs_find(below.empty() ? nullptr : below.c_str());
    if (found == nullptr) return nullptr;
    std::unique_ptr<GatheringVfs> made(
        new GatheringVfs(fmt::format("wavetank-gathering-{}", number.fetch_add(1))));
    Registered& registered = *made->registered_;
    // pAppData is unchanged: the methods that we do not replace need their own value there.
    registered.vfs = *found;
    registered.below = found;
    registered.vfs.szOsFile = static_cast<int>(kOwnBytes) + found->szOsFile;
    registered.vfs.zName = made->name_.c_str();
    registered.vfs.pNext = nullptr;
    registered.vfs.xOpen = GatheringVfsCalls::open;
    if (sqlite3_vfs_register(&registered.vfs, 0) != SQLITE_OK) return nullptr;
    return made;
}

GatheringVfs::~GatheringVfs() {
    sqlite3_vfs_unregister(&registered_->vfs);
}

const char* GatheringVfs::overwritten() const {
    for (sqlite3_file* file : registered_->written) {
        const auto read = [file](uint64_t offset, std::span<char> out) {
            const int code = pass_by<&Io::xRead>(file, out.data(), static_cast<int>(out.size()),
                                                 static_cast<sqlite3_int64>(offset));
            return code == SQLITE_OK || code == SQLITE_IOERR_SHORT_READ;
        };
        if (opened(file).samples.value().are_gone(read)) return opened(file).path;
    }
    return nullptr;
}

uint64_t GatheringVfs::syncs() const {
    return registered_->syncs.load(std::memory_order_relaxed);
}

}  // namespace wavetank
