#include "sim/hosting/linux/file_system.h"

#include <fmt/format.h>
#include <sys/mman.h>
#include <unistd.h>

#include <filesystem>

#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/text.h"

namespace wavetank {
namespace {

using DiskAccess = LinuxHost::DiskAccess;

constexpr uint64_t kFileBytesMax = uint64_t{1} << 44;  // as in ext4
constexpr uint64_t kMemoryPageBytes = 4096;
constexpr uint64_t kDiskBlockBytes = SimDisk::kSectorBytes;  // the smallest that Linux has
// Linux also stores data by itself. Without a bound, a file that is never synced would need more
// and more memory.
constexpr uint64_t kUnsyncedBytesMax = 64 << 20;
constexpr uint64_t kInodeBytes = 1024;

void carry_out_on(FileContent& content, const SimDisk::File::Change& change) {
    change.cut ? content.resize(change.offset) : content.write(change.offset, change.bytes);
}

// As if the cache had dropped its clean pages.
void read_again(Inode& file) {
    file.data.seen = file.data.durable;
    for (const SimDisk::File::Change& change : file.data.changes)
        carry_out_on(file.data.seen, change);
}

uint64_t round_up(uint64_t bytes, uint64_t unit) {
    return (bytes + unit - 1) / unit * unit;
}

uint64_t memory_of(const SimDisk::File::Change& change) {
    return change.bytes.size() + sizeof change;
}

using Changes = std::vector<SimDisk::File::Change>;

void add_part(Changes& to, const SimDisk::File::Change& write, uint64_t begin, uint64_t end) {
    begin = std::max(begin, write.offset);
    end = std::min(end, write.offset + write.bytes.size());
    if (begin < end)
        to.push_back({begin, write.bytes.substr(begin - write.offset, end - begin), false,
                      std::nullopt, write.number});
}

// Leaves the changes of the range up to this number in its file, and returns the others.
// Requires that it has some.
Changes set_others_aside(const FileSystem::Range& range, uint64_t until) {
    Changes others;
    Changes& own = range.file->data.changes;
    if (range.begin == 0 && range.end >= kFileBytesMax && own.back().number <= until) return others;
    for (SimDisk::File::Change& change : std::exchange(own, {})) {
        const bool is_within =
            range.begin <= change.offset && change.offset + change.bytes.size() <= range.end;
        if (change.number > until) {
            others.push_back(std::move(change));
        } else if (change.cut) {
            for (const auto& earlier : std::exchange(others, {}))
                add_part(others, earlier, 0, change.offset);
            own.push_back(std::move(change));
        } else if (is_within) {
            own.push_back(std::move(change));
        } else {
            add_part(others, change, 0, range.begin);
            add_part(own, change, range.begin, range.end);
            add_part(others, change, range.end, UINT64_MAX);
        }
    }
    return others;
}

void set_changes(Inode& file, Changes changes) {
    file.data.changes = std::move(changes);
    file.unsynced_bytes = 0;
    for (const SimDisk::File::Change& change : file.data.changes)
        file.unsynced_bytes += memory_of(change);
    file.room.on_change({}, file.data.seen.size(), file.unsynced_bytes);
}

}  // namespace

void RoomOfInode::count_in(std::shared_ptr<uint64_t> sum) {
    sum_ = std::move(sum);
    set_bytes(kInodeBytes);
}

void RoomOfInode::on_change(const SimDisk::File::Change& change, uint64_t size,
                            uint64_t unsynced_bytes) {
    constexpr uint64_t kBlock = FileContent::kBlockBytes;
    const uint64_t end = round_up(change.offset + change.bytes.size(), kBlock) / kBlock;
    if (change.cut) blocks_.erase(blocks_.lower_bound(end), blocks_.end());
    for (uint64_t block = change.offset / kBlock; !change.cut && block < end; ++block)
        blocks_.insert(block);
    set_bytes(kInodeBytes + std::max(std::min(size, blocks_.size() * kBlock), unsynced_bytes));
}

void RoomOfInode::set_bytes(uint64_t bytes) {
    if (sum_ != nullptr) *sum_ += bytes - std::exchange(bytes_, bytes);
}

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
      root_(make_inode(S_IFDIR | 0755, false)),
      names_([this](uint64_t number, const UnsyncedNames::Change& change) {
          if (options_.syncs_cover_all_names && change.replaced != nullptr)
              store({change.inode}, number);
      }) {
    root_->parent = root_.get();
    root_->links = 1;
    provide(*root_, std::string(kWorkingFolder), S_IFDIR | 0755, false);
}

// Most libraries make no system call, and these folders would cost a tenth of their short runs.
const InodeRef& FileSystem::root() {
    if (!std::exchange(has_usual_folders_, true)) provide_usual_folders();
    return root_;
}

void FileSystem::provide_usual_folders() {
    constexpr mode_t kFolder = S_IFDIR | 0755;
    const auto link = [](Inode& folder, const std::string& name, const std::string& target) {
        provide(folder, name, S_IFLNK | 0777, folder.is_in_memory).target = target;
    };
    for (const char* name : {"tmp", "home", "mnt", "opt", "root", "srv"})
        provide(*root_, name, kFolder, false);
    for (const char* name : {"etc", "usr"})
        provide(*root_, name, kFolder, false).source = Inode::Source::RealMachine;
    for (const char* name : {"proc", "sys"})
        provide(*root_, name, kFolder, true).source = Inode::Source::Kernel;
    for (const std::string name : {"bin", "lib", "lib64", "sbin"})
        link(*root_, name, "usr/" + name);
    provide(provide(*root_, "run", kFolder, true), "lock", kFolder, true);
    Inode& variable = provide(*root_, "var", kFolder, false);
    for (const char* name : {"cache", "lib", "log", "tmp"}) provide(variable, name, kFolder, false);
    link(variable, "run", "/run");
    link(variable, "lock", "/run/lock");
    Inode& devices = provide(*root_, "dev", kFolder, true);
    provide(devices, "shm", kFolder, true);
    link(devices, "fd", "/proc/self/fd");
    for (const auto& [name, device] : {std::pair("null", Device::Null),
                                       {"zero", Device::Zero},
                                       {"full", Device::Full},
                                       {"random", Device::Random},
                                       {"urandom", Device::Random},
                                       {"stdin", Device::Null},
                                       {"stdout", Device::Output},
                                       {"stderr", Device::Errors}}) {
        provide(devices, name, S_IFCHR | 0666, true).device = device;
    }
    for (const char* name : {"tty", "ptmx"}) provide(devices, name, S_IFCHR | 0666, true);
    for (const std::string& path : options_.real_paths) provide_folders_above(path);
}

void FileSystem::provide_folders_above(const std::string& path) {
    Inode* folder = root_.get();
    for (const std::string name : std::filesystem::path(path).relative_path().parent_path()) {
        if (!S_ISDIR(folder->mode) || folder->source != Inode::Source::Server) return;
        const auto found = folder->entries.find(name);
        if (found == folder->entries.end() && folder == root_.get()) return;
        folder = found != folder->entries.end()
                     ? found->second.get()
                     : &provide(*folder, name, S_IFDIR | 0755, folder->is_in_memory);
    }
}

// Folders that have changed places own each other, one as shown and the other as stored.
FileSystem::~FileSystem() {
    close_mirrors();
    names_.store(nullptr, names_.last());
}

Inode& FileSystem::provide(Inode& folder, const std::string& name, mode_t mode, bool is_in_memory) {
    const auto inode = std::make_shared<Inode>();
    inode->number = mix(folder.number, hash_bytes(name)) >> 16;
    inode->mode = mode;
    inode->is_in_memory = is_in_memory;
    inode->parent = &folder;
    inode->name = name;
    inode->links = 1;
    folder.entries[name] = folder.durable_entries[name] = inode;
    return *inode;
}

std::string FileSystem::path_of(const Inode& inode) const {
    std::string path = &inode == root_.get() ? "/" : "";
    visit_below(*root_, [&](const Inode& folder, const std::string& name, const Inode& each) {
        if (&each == &inode) path = absolute_path(folder, name);
    });
    return path;
}

InodeRef FileSystem::make_inode(mode_t mode, bool is_in_memory) {
    auto inode = std::make_shared<Inode>();
    // The C library looks at some files only once in a process. That must not change other numbers.
    inode->number = ++(is_in_memory ? inodes_in_memory_ : inodes_);
    inode->mode = mode;
    inode->data.keeps_order = true;
    inode->room.count_in(bytes_of_files_);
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
    status.st_size = static_cast<off_t>(
        inode.is_folder() ? kMemoryPageBytes : inode.data.seen.size() + inode.target.size());
    status.st_blocks = (status.st_size + 511) / 512;
    status.st_atim = status.st_mtim = status.st_ctim =
        timespec_of(inode.changed_at - Instant{} + options_.wall_ahead);
    if (inode.accessed_at)
        status.st_atim = timespec_of(*inode.accessed_at - Instant{} + options_.wall_ahead);
    return status;
}

long FileSystem::change_name(const UnsyncedNames::Change& change) {
    if (!change.inode->is_in_memory) {
        const DiskAccess access =
            change.from.folder == nullptr ? DiskAccess::Growth : DiskAccess::Change;
        if (const int error =
                host_.disk_error(access, change.from.name.size() + change.to.name.size()))
            return -error;
        names_.add(change);
        if (pauses_.empty()) names_.trim();
    }
    const Instant now = host_.now_for_files();
    for (const InodeRef& folder : {change.from.folder, change.to.folder}) {
        if (folder != nullptr) folder->changed_at = now;
    }
    if (change.inode->links == 0) change.inode->changed_at = now;
    show(change);
    return 0;
}

void FileSystem::show(const UnsyncedNames::Change& change) {
    const auto& [from, to, inode, builds_on, replaced] = change;
    for (const FolderEntry* each : {&from, &to}) {
        if (each->folder == nullptr) continue;
        const auto before = each->folder->entries.extract(each->name);
        if (before.empty()) continue;
        --before.mapped()->links;
        before.mapped()->parent = nullptr;
    }
    if (to.folder == nullptr) return;
    to.folder->entries[to.name] = inode;
    ++inode->links;
    inode->awaits_name = false;
    if (inode->is_folder()) inode->parent = to.folder.get();
    inode->name = to.name;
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
    if (!file.is_in_memory) {
        const bool grows = offset + bytes.size() > round_up(file.data.seen.size(), kDiskBlockBytes);
        const int error =
            host_.disk_error(grows ? DiskAccess::Growth : DiskAccess::Change, bytes.size());
        const uint64_t room =
            grows && error == ENOSPC ? room_on_full_disk(file, offset, bytes.size()) : 0;
        if (error != 0 && room == 0) return -error;
        if (error != 0) bytes = bytes.substr(0, room);
        if (grows && error == 0) has_filled_up_ = false;
    }
    take_from_mirror(file, offset, bytes.size());
    if (file.mirror >= 0) {
        CHECK(::pwrite(file.mirror, bytes.data(), bytes.size(), static_cast<off_t>(offset)) ==
              std::ssize(bytes));
    }
    record(file, {offset, std::string(bytes), false, std::nullopt});
    return std::ssize(bytes);
}

// A file has the rest of its last block. The first write that finds the disk full may also get some
// of the blocks that it needs.
uint64_t FileSystem::room_on_full_disk(const Inode& file, uint64_t offset, uint64_t size) {
    uint64_t end = round_up(file.data.seen.size(), kDiskBlockBytes);
    if (!std::exchange(has_filled_up_, true)) {
        const uint64_t from = std::max(end, offset - offset % kDiskBlockBytes);
        const uint64_t needed = round_up(offset + size - from, kDiskBlockBytes) / kDiskBlockBytes;
        end = from + below(mix(mix(options_.seed, 2), ++draws_), needed) * kDiskBlockBytes;
    }
    return end - std::min(end, offset);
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
    carry_out_on(file.data.seen, change);
    if (!file.is_in_memory) file.unsynced_bytes += memory_of(change);
    file.room.on_change(change, file.data.seen.size(), file.unsynced_bytes);
    if (file.is_in_memory) return;
    change.number = names_.take_number();
    file.data.changes.push_back(std::move(change));
    if (!pauses_.empty()) {
        pauses_.back().changed.insert(file.shared_from_this());
    } else if (file.unsynced_bytes > kUnsyncedBytesMax) {
        store({file.shared_from_this()}, file.data.changes[file.data.changes.size() / 2].number);
    }
}

void FileSystem::store(const Range& range, uint64_t until, std::optional<CrashRule> failure) {
    Inode& file = *range.file;
    Changes& changes = file.data.changes;
    if (changes.empty() || changes.front().number > until) return;
    Changes others = set_others_aside(range, until);
    if (changes.empty()) return set_changes(file, std::move(others));
    uint64_t from = UINT64_MAX;
    bool has_data = false;
    for (const SimDisk::File::Change& change : changes) {
        from = std::min(from, change.offset);
        has_data |= change.bytes.find_first_not_of('\0') != std::string::npos;
    }
    // If no data is stored, what an earlier sync has written is the end of the file now.
    while (!file.synced_from.empty() && file.synced_from.back() >= from)
        file.synced_from.pop_back();
    if ((has_data && !failure) || file.synced_from.empty()) file.synced_from.push_back(from);
    if (failure == CrashRule::InOrder)
        std::erase_if(changes, [this](const auto& each) { return each.number > kept_until_; });
    if (!failure || failure == CrashRule::InOrder) disk_.sync(file.data);
    if (failure == CrashRule::Torn) disk_.write_some(file.data);
    file.is_stale |= failure.has_value();
    set_changes(file, std::move(others));
}

// --- Syncs ---

uint64_t FileSystem::begin_sync(const InodeRef& inode) {
    std::vector<Range> ranges;
    if (inode != nullptr) ranges.push_back({inode});
    if (inode == nullptr) {
        visit_below(*root_, [&](const Inode&, const std::string&, Inode& each) {
            if (each.mirror_may_differ || !each.data.changes.empty())
                ranges.push_back({each.shared_from_this()});
        });
    }
    const uint64_t number = begin_sync_of(std::move(ranges));
    syncs_.back().covers_names |= inode == nullptr || inode->is_folder();
    if (!options_.syncs_cover_all_names) syncs_.back().folder = inode;
    return number;
}

uint64_t FileSystem::begin_sync_of(std::vector<Range> ranges) {
    for (Range& range : ranges) {
        range.begin -= range.begin % kMemoryPageBytes;
        range.end = round_up(std::min(range.end, kFileBytesMax), kMemoryPageBytes);
        take_from_mirror(*range.file, range.begin, range.end - range.begin);
    }
    syncs_.push_back({std::move(ranges), names_.last(), options_.syncs_cover_all_names});
    host_.begin_sync();
    return syncs_ended_ + syncs_.size();
}

// After a failed sync, the data stays in the cache, but no later sync stores it. So does Linux. It
// cannot forget a truncation like that, because that is in its journal.
uint64_t FileSystem::end_sync(bool fails, CrashRule rule) {
    CHECK(!syncs_.empty());
    const Sync& sync = syncs_.front();
    for (const Range& range : sync.ranges) {
        uint64_t stored_until = fails ? 0 : sync.until;
        for (const SimDisk::File::Change& change : range.file->data.changes) {
            if (fails && change.cut && change.number <= sync.until) stored_until = change.number;
        }
        store(range, stored_until);
        if (fails) store(range, sync.until, rule);
    }
    if (!fails && sync.covers_names) names_.store(sync.folder.get(), sync.until);
    syncs_.pop_front();
    return ++syncs_ended_;
}

// What the server has written to its mappings so far is not undone.
void FileSystem::begin_pause() {
    for (const InodeRef& file : mirrored_) take_from_mirror(*file);
    pauses_.push_back({names_.last()});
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
    store({file.shared_from_this()}, UINT64_MAX, rule);
    if (!std::exchange(file.is_stale, false) || file.data.seen == file.data.durable) return false;
    file.data.seen = file.data.durable;
    return true;
}

void FileSystem::undo_paused_changes() {
    if (pauses_.empty()) return;
    while (const auto change = names_.take_back_after(pauses_.front().last)) {
        show({change->to, change->from, change->inode});
        if (change->replaced != nullptr) show({{}, change->to, change->replaced});
    }
    const uint64_t last = pauses_.front().last;
    for (const Pause& pause : std::exchange(pauses_, {})) {
        for (const InodeRef& file : pause.changed) {
            const auto is_paused = [last](const auto& each) { return each.number > last; };
            if (std::erase_if(file->data.changes, is_paused) == 0) continue;
            set_changes(*file, std::move(file->data.changes));
            read_again(*file);
        }
    }
}

void FileSystem::end_process() {
    for (const InodeRef& file : mirrored_) take_from_mirror(*file);
    close_mirrors();
    undo_paused_changes();
    if (damaged_ != nullptr) read_again(*std::exchange(damaged_, nullptr));
    syncs_ended_ += std::exchange(syncs_, {}).size();
}

std::vector<std::string> FileSystem::crash(CrashRule rule) {
    end_process();
    ++power_cuts_;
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
    bool may_survive = rule == CrashRule::Torn;
    std::vector<std::string> lost = names_.crash([&] {
        const bool survives = may_survive && below(mix(mix(options_.seed, 1), ++draws_), 2) == 0;
        if (options_.syncs_cover_all_names) may_survive = survives;
        return survives;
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
        older_parts.emplace_back(&file, std::min(file.synced_from.back(), file.data.seen.size()));
        all += older_parts.back().second;
    });
    uint64_t place = all == 0 ? 0 : below(chance, all);
    for (const auto& [file, size] : older_parts) {
        if (place < size) {
            file->data.seen.flip(place, static_cast<uint8_t>(1 << (chance % 8)));
            damaged_ = file->shared_from_this();
            return;
        }
        place -= size;
    }
}

}  // namespace wavetank
