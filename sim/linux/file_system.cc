#include "sim/linux/file_system.h"

#include <fmt/format.h>
#include <sys/mman.h>
#include <unistd.h>

#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/text.h"

namespace wavetank {
namespace {

using DiskAccess = LinuxHost::DiskAccess;

constexpr uint64_t kFileBytesMax = uint64_t{1} << 44;  // as in ext4
constexpr uint64_t kMemoryPageBytes = 4096;
// Linux also stores data by itself. Without a bound, a file that is never synced would need more
// and more memory.
constexpr uint64_t kUnsyncedBytesMax = 64 << 20;

uint64_t last_change_of(const Inode& file) {
    return file.changes_gone + file.data.changes.size();
}

}  // namespace

template <class Visit>
void FileSystem::visit_below(Inode& folder, const Visit& visit) {
    for (const auto& [name, inode] : folder.entries) {
        visit(folder, name, *inode);
        visit_below(*inode, visit);
    }
}

FileSystem::FileSystem(LinuxHost& host, const LinuxOptions& options)
    : host_(host),
      options_(options),
      disk_(options.seed),
      root_(make_inode(S_IFDIR | 0755, false)) {
    root_->parent = root_.get();
    root_->links = 1;
    for (const std::string_view name : {kWorkingFolder, {"tmp"}, {"run"}, {"dev"}}) {
        add_fixed(*root_, std::string(name),
                  make_inode(S_IFDIR | 0755, name == "run" || name == "dev"));
    }
    Inode& devices = *root_->entries.at("dev");
    add_fixed(devices, "shm", make_inode(S_IFDIR | 0755, true));
    for (const auto& [name, device] : {std::pair("null", Device::Null),
                                       {"zero", Device::Zero},
                                       {"random", Device::Random},
                                       {"urandom", Device::Random},
                                       {"stdout", Device::Output},
                                       {"stderr", Device::Errors}}) {
        add_fixed(devices, name, make_inode(S_IFCHR | 0666, true));
        devices.entries.at(name)->device = device;
    }
}

// Folders that have changed places own each other, one as shown and the other as stored.
FileSystem::~FileSystem() {
    close_mirrors();
    names_.store(nullptr, names_.last());
}

void FileSystem::add_fixed(Inode& folder, const std::string& name, const InodeRef& inode) {
    folder.entries[name] = folder.durable_entries[name] = inode;
    inode->parent = &folder;
    inode->name = name;
    inode->links = 1;
}

InodeRef FileSystem::make_inode(mode_t mode, bool is_in_memory) {
    auto inode = std::make_shared<Inode>();
    // The C library reads some files only once in a process. That must not change other numbers.
    inode->number = ++(is_in_memory ? inodes_in_memory_ : inodes_);
    inode->mode = mode;
    inode->is_in_memory = is_in_memory;
    return inode;
}

struct stat FileSystem::status_of(const Inode& inode) const {
    struct stat status {};
    status.st_dev = inode.is_in_memory ? 2 : 1;
    status.st_ino = inode.number;
    status.st_mode = inode.mode;
    status.st_nlink = inode.links;
    if (inode.is_folder() && inode.links > 0) {
        for (const auto& [name, each] : inode.entries)
            status.st_nlink += each->is_folder() ? 1U : 0U;
        ++status.st_nlink;
    }
    status.st_uid = status.st_gid = kSimulatedUser;
    status.st_blksize = kMemoryPageBytes;
    status.st_size =
        static_cast<off_t>(inode.is_folder() ? kMemoryPageBytes : inode.data.seen.size());
    status.st_blocks = (status.st_size + 511) / 512;
    status.st_atim = status.st_mtim = status.st_ctim =
        timespec_of(inode.changed_at - Instant{} + options_.wall_ahead);
    return status;
}

long FileSystem::change_name(const UnsyncedNames::Change& change) {
    const auto& [from, to, inode, builds_on] = change;
    if (!inode->is_in_memory) {
        const DiskAccess access = from.folder == nullptr ? DiskAccess::Growth : DiskAccess::Change;
        if (const int error = host_.disk_error(access, from.name.size() + to.name.size()))
            return -error;
        names_.add(change);
        if (pauses_.empty()) names_.trim();
    }
    const Instant now = host_.now_for_files();
    for (const FolderEntry* each : {&from, &to}) {
        if (each->folder == nullptr) continue;
        each->folder->changed_at = now;
        const auto before = each->folder->entries.extract(each->name);
        if (before.empty()) continue;
        --before.mapped()->links;
        before.mapped()->parent = nullptr;
    }
    if (to.folder == nullptr) return 0;
    to.folder->entries[to.name] = inode;
    if (inode->links++ == 0 && from.folder == nullptr) inode->changed_at = now;
    if (inode->is_folder()) inode->parent = to.folder.get();
    inode->name = to.name;
    return 0;
}

// --- Data ---

long FileSystem::read(Inode& file, uint64_t offset, std::span<char> to) {
    const bool reaches_disk = !file.is_in_memory && offset < file.data.seen.size();
    if (const int error = reaches_disk ? host_.disk_error(DiskAccess::Read, 0) : 0) return -error;
    take_from_mirror(file, offset, to.size());
    return static_cast<long>(file.data.seen.read(offset, to.data(), to.size()));
}

long FileSystem::write(Inode& file, uint64_t offset, std::string_view bytes) {
    if (offset + bytes.size() > kFileBytesMax) return -EFBIG;
    const DiskAccess access =
        offset + bytes.size() > file.data.seen.size() ? DiskAccess::Growth : DiskAccess::Change;
    if (const int error = file.is_in_memory ? 0 : host_.disk_error(access, bytes.size()))
        return -error;
    if (file.mirror >= 0) {
        CHECK(::pwrite(file.mirror, bytes.data(), bytes.size(), static_cast<off_t>(offset)) ==
              std::ssize(bytes));
    }
    record(file, {offset, std::string(bytes), false, std::nullopt});
    return std::ssize(bytes);
}

long FileSystem::resize(Inode& file, uint64_t size) {
    if (size > kFileBytesMax) return -EFBIG;
    if (size == file.data.seen.size()) return 0;
    const DiskAccess access =
        size > file.data.seen.size() ? DiskAccess::Growth : DiskAccess::Change;
    if (const int error = file.is_in_memory ? 0 : host_.disk_error(access, 1)) return -error;
    if (file.mirror >= 0) CHECK(::ftruncate(file.mirror, static_cast<off_t>(size)) == 0);
    record(file, {size, {}, true, std::nullopt});
    return 0;
}

void FileSystem::record(Inode& file, SimDisk::File::Change change) {
    file.changed_at = host_.now_for_files();
    change.cut ? file.data.seen.resize(change.offset)
               : file.data.seen.write(change.offset, change.bytes);
    if (file.is_in_memory) return;
    file.unsynced_bytes += change.bytes.size() + sizeof change;
    change.number = names_.take_number();
    file.data.changes.push_back(std::move(change));
    if (!pauses_.empty()) {
        pauses_.back().changed.push_back(file.shared_from_this());
    } else if (file.unsynced_bytes > kUnsyncedBytesMax) {
        store(file, file.changes_gone + file.data.changes.size() / 2);
    }
}

void FileSystem::store(Inode& file, uint64_t until, std::optional<CrashRule> failure) {
    if (until <= file.changes_gone) return;
    auto& changes = file.data.changes;
    const auto first_later = changes.begin() + static_cast<ptrdiff_t>(until - file.changes_gone);
    std::vector later(std::make_move_iterator(first_later), std::make_move_iterator(changes.end()));
    changes.erase(first_later, changes.end());
    uint64_t from = UINT64_MAX;
    bool has_data = false;
    for (const SimDisk::File::Change& change : changes) {
        from = std::min(from, change.offset);
        has_data |= change.bytes.find_first_not_of('\0') != std::string::npos;
        file.unsynced_bytes -= change.bytes.size() + sizeof change;
    }
    // If no data is stored, what an earlier sync has written is the end of the file now.
    file.synced_from.erase(file.synced_from.lower_bound(from), file.synced_from.end());
    if ((has_data && !failure) || file.synced_from.empty()) file.synced_from.insert(from);
    if (failure == CrashRule::InOrder)
        std::erase_if(changes, [this](const auto& each) { return each.number > kept_until_; });
    if (!failure || failure == CrashRule::InOrder) disk_.sync(file.data);
    if (failure == CrashRule::Torn) disk_.write_some(file.data);
    file.is_stale |= failure.has_value();
    file.changes_gone = until;
    changes = std::move(later);
}

// --- Syncs ---

uint64_t FileSystem::begin_sync(const InodeRef& inode) {
    Sync& sync = syncs_.emplace_back();
    const auto cover = [&](Inode& file) {
        take_from_mirror(file);
        if (!file.data.changes.empty())
            sync.files.emplace_back(file.shared_from_this(), last_change_of(file));
    };
    if (inode == nullptr)
        visit_below(*root_, [&](const Inode&, const std::string&, Inode& each) { cover(each); });
    if (inode != nullptr) cover(*inode);
    if (inode == nullptr || inode->is_folder() || options_.syncs_cover_all_names)
        sync.names = names_.last();
    if (!options_.syncs_cover_all_names) sync.folder = inode;
    host_.begin_sync();
    return syncs_ended_ + syncs_.size();
}

// After a failed sync, the data stays in the cache, but no later sync stores it. So does Linux.
uint64_t FileSystem::end_sync(bool fails, CrashRule rule) {
    CHECK(!syncs_.empty());
    const Sync& sync = syncs_.front();
    for (const auto& [file, until] : sync.files)
        store(*file, until, fails ? std::optional(rule) : std::nullopt);
    if (!fails) names_.store(sync.folder.get(), sync.names);
    syncs_.pop_front();
    return ++syncs_ended_;
}

// --- Mirrors ---

bool FileSystem::make_mirror(Inode& file) {
    if (file.mirror >= 0) return true;
    std::erase_if(mirrored_, [](const InodeRef& each) {
        return each.use_count() == 1 && ::close(each->mirror) == 0;
    });
    file.mirror = ::memfd_create("mapped", MFD_CLOEXEC);
    if (file.mirror < 0) return false;
    mirrored_.push_back(file.shared_from_this());
    const FileContent& content = file.data.seen;
    const std::string zeros(FileContent::kBlockBytes, '\0');
    bool fits = ::ftruncate(file.mirror, static_cast<off_t>(content.size())) == 0;
    for (uint64_t at = 0; at < content.size() && fits; at += FileContent::kBlockBytes) {
        const std::string block = content.text(at, FileContent::kBlockBytes);
        fits = block == zeros || ::pwrite(file.mirror, block.data(), block.size(),
                                          static_cast<off_t>(at)) == std::ssize(block);
    }
    return fits;
}

void FileSystem::take_from_mirror(Inode& file, uint64_t offset, uint64_t size) {
    if (!file.mirror_may_differ) return;
    const uint64_t end = std::min(file.data.seen.size(), offset + std::min(size, kFileBytesMax));
    std::string page(kMemoryPageBytes, '\0');
    for (uint64_t at = offset - offset % kMemoryPageBytes; at < end; at += kMemoryPageBytes) {
        const off_t data = ::lseek(file.mirror, static_cast<off_t>(at), SEEK_DATA);
        if (data < 0) break;
        at = static_cast<uint64_t>(data);
        const std::string known = file.data.seen.text(at, kMemoryPageBytes);
        CHECK(::pread(file.mirror, page.data(), known.size(), data) == std::ssize(known));
        if (!page.starts_with(known))
            record(file, {at, page.substr(0, known.size()), false, std::nullopt});
    }
}

void FileSystem::close_mirrors() {
    for (const InodeRef& file : std::exchange(mirrored_, {})) {
        ::close(std::exchange(file->mirror, -1));
        file->mirror_may_differ = false;
    }
}

// --- Faults ---

bool FileSystem::lose_unsynced(Inode& file, CrashRule rule) {
    store(file, last_change_of(file), rule);
    if (!std::exchange(file.is_stale, false) || file.data.seen == file.data.durable) return false;
    file.data.seen = file.data.durable;
    return true;
}

void FileSystem::undo_paused_changes() {
    for (const Pause& pause : std::exchange(pauses_, {})) {
        names_.forget_after(pause.names);
        for (const InodeRef& file : pause.changed) {
            auto& changes = file->data.changes;
            CHECK(!changes.empty());
            file->unsynced_bytes -= changes.back().bytes.size() + sizeof changes.back();
            changes.pop_back();
            file->is_stale = true;
        }
    }
}

std::vector<std::string> FileSystem::crash(CrashRule rule) {
    for (const InodeRef& file : mirrored_) take_from_mirror(*file);
    close_mirrors();
    undo_paused_changes();
    syncs_ended_ += std::exchange(syncs_, {}).size();
    if (rule == CrashRule::InOrder) {
        std::vector<uint64_t> ends = {0};
        for (const auto& [number, change] : names_.changes()) ends.push_back(number);
        visit_below(*root_, [&](const Inode&, const std::string&, const Inode& file) {
            for (const SimDisk::File::Change& change : file.data.changes)
                ends.push_back(change.number);
        });
        kept_until_ = ends[below(mix(options_.seed, ++draws_), ends.size())];
        names_.store(nullptr, kept_until_);
    }
    std::vector<std::string> lost = names_.crash([&] {
        return rule == CrashRule::Torn && below(mix(mix(options_.seed, 1), ++draws_), 2) == 0;
    });
    std::vector<InodeRef> shown;  // they stay until nothing points at them
    visit_below(*root_, [&](const Inode& folder, const std::string& name, Inode& inode) {
        shown.push_back(inode.shared_from_this());
        if (lose_unsynced(inode, rule)) {
            lost.push_back(fmt::format("writes to '{}'", printable(path_for_people(folder, name))));
        }
    });
    root_->entries = root_->durable_entries;
    visit_below(*root_, [&](Inode& folder, const std::string& name, Inode& inode) {
        inode.entries = inode.durable_entries;
        inode.parent = inode.is_folder() ? &folder : nullptr;
        inode.name = name;
        inode.links = 0;
        lose_unsynced(inode, rule);
    });
    visit_below(*root_, [](const Inode&, const std::string&, Inode& inode) { ++inode.links; });
    return lost;
}

void FileSystem::damage(uint64_t chance) {
    std::vector<std::pair<Inode*, uint64_t>> older_parts;
    uint64_t all = 0;
    visit_below(*root_, [&](const Inode&, const std::string&, Inode& file) {
        if (file.synced_from.empty()) return;
        older_parts.emplace_back(&file,
                                 std::min(*file.synced_from.rbegin(), file.data.seen.size()));
        all += older_parts.back().second;
    });
    uint64_t place = all == 0 ? 0 : below(chance, all);
    for (const auto& [file, size] : older_parts) {
        if (place < size) {
            file->data.seen.flip(place, static_cast<uint8_t>(1 << (chance % 8)));
            file->is_stale = true;
            return;
        }
        place -= size;
    }
}

}  // namespace wavetank
