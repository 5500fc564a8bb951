// The calls that name a file by its path. Their errors come in the order in which Linux checks.
#include <fcntl.h>
#include <fmt/format.h>
#include <linux/magic.h>
#include <sys/statfs.h>
#include <sys/syscall.h>

#include <climits>
#include <cstdio>

#include "sim/hosting/linux/sim_linux.h"

namespace wavetank {
namespace {

constexpr int kKeptFlags =
    O_ACCMODE | O_APPEND | O_NONBLOCK | O_SYNC | O_DIRECT | O_NOATIME | O_PATH;

// AT_EMPTY_PATH and AT_SYMLINK_NOFOLLOW, as the call asks for them or implies them.
int path_options_of(const SystemCall& call) {
    switch (call.number) {
        case SYS_statx:
            return call.integer(2);
        case SYS_newfstatat:
        case SYS_faccessat2:
            return call.integer(3);
        case SYS_fchownat:
            return call.integer(4);
        case SYS_utimensat:
            return call.integer(3) | (call.arguments[1] == 0 ? AT_EMPTY_PATH : 0);
        case SYS_readlinkat:
            return AT_SYMLINK_NOFOLLOW | (call.integer(0) != AT_FDCWD ? AT_EMPTY_PATH : 0);
        case SYS_linkat:
            return call.integer(4) |
                   ((call.integer(4) & AT_SYMLINK_FOLLOW) != 0 ? 0 : AT_SYMLINK_NOFOLLOW);
        default:
            return 0;
    }
}

bool is_plain_name(const std::string& name) {
    return name != "." && name != "..";
}

long why_not_removable(const Inode& inode, bool as_folder) {
    if (as_folder != inode.is_folder()) return as_folder ? -ENOTDIR : -EISDIR;
    return inode.entries.empty() ? 0 : -ENOTEMPTY;
}

bool is_of_machine(const Inode& inode, const Inode& folder) {
    return inode.source != Inode::Source::Server || inode.is_in_memory != folder.is_in_memory;
}

long change_of_machine(SystemCall& call) {
    return call.not_simulated("moves or removes a file or folder of the system");
}

long type_of_file_system(const Inode& inode) {
    const bool is_of_proc =
        inode.source == Inode::Source::Kernel && absolute_path(inode).starts_with("/proc");
    return is_of_proc ? PROC_SUPER_MAGIC : inode.is_in_memory ? TMPFS_MAGIC : EXT4_SUPER_MAGIC;
}

// `argument` is the new user, and the group follows it.
long change_owner(SystemCall& call, std::size_t argument) {
    for (const int id : {call.integer(argument), call.integer(argument + 1)}) {
        if (id != -1 && id != kSimulatedUser)
            return call.refuse("the right to give a file away", EPERM);
    }
    return 0;
}

struct statx extended(const struct stat& status) {
    struct statx out {};
    out.stx_mask = STATX_BASIC_STATS;
    out.stx_blksize = static_cast<uint32_t>(status.st_blksize);
    out.stx_nlink = static_cast<uint32_t>(status.st_nlink);
    out.stx_uid = out.stx_gid = status.st_uid;
    out.stx_mode = static_cast<uint16_t>(status.st_mode);
    out.stx_ino = status.st_ino;
    out.stx_size = static_cast<uint64_t>(status.st_size);
    out.stx_blocks = static_cast<uint64_t>(status.st_blocks);
    out.stx_mtime.tv_sec = status.st_mtim.tv_sec;
    out.stx_mtime.tv_nsec = static_cast<uint32_t>(status.st_mtim.tv_nsec);
    out.stx_ctime = out.stx_mtime;
    out.stx_atime.tv_sec = status.st_atim.tv_sec;
    out.stx_atime.tv_nsec = static_cast<uint32_t>(status.st_atim.tv_nsec);
    out.stx_dev_minor = static_cast<uint32_t>(status.st_dev);
    return out;
}

}  // namespace

long SimLinux::carry_out_path(SystemCall& call) {
    switch (call.number) {
        case SYS_openat:
            return open(call);
        case SYS_mkdirat:
        case SYS_symlinkat:
        case SYS_mknodat:
            return make_name(call);
        case SYS_unlinkat:
            return remove(call);
        case SYS_renameat2:
            return rename(call);
        case SYS_getcwd: {
            if (working_folder_->parent == nullptr) return -ENOENT;
            const std::string text = absolute_path(*working_folder_) + '\0';
            return text.size() > call.size(1)
                       ? -ERANGE
                       : static_cast<long>(text.copy(call.pointer(0), text.size()));
        }
        case SYS_truncate:
        case SYS_chdir:
        case SYS_statfs:
            if (call.number == SYS_truncate && call.arguments[1] < 0) return -EINVAL;
            return on_path(call, AT_FDCWD, 0);
        default:
            return on_path(call, call.integer(0), 1);
    }
}

// A call on something that exists. `path` is the number of that argument.
long SimLinux::on_path(SystemCall& call, int folder, std::size_t path) {
    const int options = path_options_of(call);
    const bool is_open = call.text(path).empty() && (options & AT_EMPTY_PATH) != 0;
    if (is_open && folder != AT_FDCWD) {
        const OpenFile* file = file_at(folder);
        if (file == nullptr)
            return call.number == SYS_statx && call.arguments[4] == 0 ? -EFAULT : -EBADF;
        if (const auto* regular = dynamic_cast<const RegularFile*>(file))
            return on_inode(call, *regular->inode(), 2);
        return on_inode(call, *files_.make_inode(file->status().st_mode, true), 2);
    }
    const Place place =
        find(call, folder, is_open ? "." : call.text(path),
             (options & AT_SYMLINK_NOFOLLOW) != 0 ? Follow::BeforeSlash : Follow::Always);
    if (place.inode == nullptr) return place.error != 0 ? place.error : -ENOENT;
    if (place.ends_with_slash && !place.inode->is_folder()) return -ENOTDIR;
    return on_inode(call, *place.inode, path + 1);
}

// Of a new folder or symbolic link, or of what mknod makes.
long SimLinux::make_name(SystemCall& call) {
    const bool is_link = call.number == SYS_symlinkat;
    if (is_link && call.text(0).empty()) return -ENOENT;
    const Place place =
        find(call, call.integer(is_link ? 1 : 0), call.text(is_link ? 2 : 1), Follow::Never);
    if (place.error != 0) return place.error;
    const auto asked = static_cast<mode_t>(call.size(2));
    mode_t mode = is_link ? S_IFLNK | 0777 : S_IFDIR | (asked & 01777 & ~umask_);
    if (call.number == SYS_mknodat) {
        mode = ((asked & S_IFMT) == 0 ? asked | S_IFREG : asked) & (S_IFMT | 07777) & ~umask_;
        if (!S_ISREG(mode) && !S_ISFIFO(mode) && !S_ISSOCK(mode))
            return call.refuse("the right to make a device", EPERM);
    }
    const InodeRef inode = files_.make_inode(mode, place.entry.folder->is_in_memory);
    if (is_link) inode->target = call.text(0);
    return create(place, inode);
}

// `argument` is the first one behind the path or descriptor.
long SimLinux::on_inode(SystemCall& call, Inode& inode, std::size_t argument) {
    switch (call.number) {
        case SYS_newfstatat:
            *call.pointer<struct stat>(argument) = files_.status_of(inode);
            return 0;
        case SYS_statx:
            *call.pointer<struct statx>(4) = extended(files_.status_of(inode));
            return 0;
        case SYS_statfs:
        case SYS_fstatfs: {
            constexpr uint64_t kBlocks = 1 << 26;
            const uint64_t free = host_.is_disk_full() ? 0 : kBlocks / 2;
            *call.pointer<struct statfs>(argument) = {type_of_file_system(inode),
                                                      4096,
                                                      kBlocks,
                                                      free,
                                                      free,
                                                      kBlocks,
                                                      kBlocks / 2,
                                                      {},
                                                      NAME_MAX,
                                                      4096};
            return 0;
        }
        case SYS_truncate:
            if (inode.is_folder()) return -EISDIR;
            return S_ISREG(inode.mode) ? files_.resize(inode, call.size(1)) : -EINVAL;
        case SYS_chdir:
        case SYS_fchdir:
            if (!inode.is_folder()) return -ENOTDIR;
            working_folder_ = inode.shared_from_this();
            return 0;
        case SYS_readlinkat:
            if (!inode.is_link() || call.integer(3) <= 0) return -EINVAL;
            return static_cast<long>(
                inode.target.copy(call.pointer(2), static_cast<std::size_t>(call.integer(3))));
        case SYS_fchmod:
        case SYS_fchmodat:
            inode.mode = (inode.mode & S_IFMT) | (static_cast<mode_t>(call.size(argument)) & 07777);
            return 0;
        case SYS_fchown:
        case SYS_fchownat:
            return change_owner(call, argument);
        case SYS_utimensat:
            return set_times(inode, call.pointer<timespec>(2)), 0;
        case SYS_linkat: {
            const Place place = find(call, call.integer(2), call.text(3), Follow::Never);
            const bool is_removed = inode.links == 0 && !inode.awaits_name && !inode.is_folder();
            return is_removed && place.error == 0 && place.inode == nullptr
                       ? -ENOENT
                       : create(place, inode.shared_from_this());
        }
        default:
            return 0;  // permissions forbid nothing
    }
}

// `times` are those of the access and of the change; null means now.
void SimLinux::set_times(Inode& inode, const timespec* times) {
    const auto time_at = [&](int i, Instant before) {
        if (times == nullptr || times[i].tv_nsec == UTIME_NOW) return host_.now_for_files();
        return times[i].tv_nsec == UTIME_OMIT
                   ? before
                   : Instant{} + duration_of(times[i]) - options_.wall_ahead;
    };
    inode.accessed_at = time_at(0, inode.accessed_at.value_or(inode.changed_at));
    inode.changed_at = time_at(1, inode.changed_at);
}

// O_TMPFILE. No crash keeps the file, unless linkat gives it a name.
long SimLinux::open_nameless(SystemCall& call) {
    const int flags = call.integer(2);
    if ((flags & O_ACCMODE) == O_RDONLY || (flags & O_CREAT) != 0) return -EINVAL;
    const Place place = find(call, call.integer(0), call.text(1), Follow::Always);
    if (place.inode == nullptr) return place.error != 0 ? place.error : -ENOENT;
    if (!place.inode->is_folder()) return -ENOTDIR;
    const mode_t mode = S_IFREG | (static_cast<mode_t>(call.size(3)) & 07777 & ~umask_);
    const InodeRef file = files_.make_inode(mode, place.inode->is_in_memory);
    file->awaits_name = (flags & O_EXCL) == 0;
    return add(std::make_shared<RegularFile>(host_, flags & kKeptFlags, files_, file), flags);
}

long SimLinux::open(SystemCall& call) {
    if (call.has_waited) return end_open_of_fifo(call, files_of_waiting_.at(&call));
    const bool only_names = (call.integer(2) & O_PATH) != 0;
    const int flags =
        call.integer(2) & (only_names ? O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC : ~0);
    const bool creates = (flags & O_CREAT) != 0;
    const bool changes = (flags & (O_ACCMODE | O_CREAT | O_TRUNC)) != 0;
    if ((flags & O_TMPFILE) == O_TMPFILE) return open_nameless(call);
    const Follow follow =
        creates ? ((flags & (O_EXCL | O_NOFOLLOW)) != 0 ? Follow::Never : Follow::UnlessSlash)
                : ((flags & O_NOFOLLOW) != 0 ? Follow::BeforeSlash : Follow::Always);
    Place place = find(call, call.integer(0), call.text(1), follow);
    if (place.error != 0) return place.error;
    if (creates && place.ends_with_slash && is_plain_name(place.entry.name)) return -EISDIR;
    if (place.inode == nullptr) {
        if (!creates) return -ENOENT;
        const mode_t mode = S_IFREG | (static_cast<mode_t>(call.size(3)) & 07777 & ~umask_);
        const InodeRef file = files_.make_inode(mode, place.entry.folder->is_in_memory);
        if (const long error = create(place, file)) return error;
        place.inode = file;
    } else if (creates && (flags & O_EXCL) != 0) {
        return -EEXIST;
    }
    Inode& inode = *place.inode;
    if (inode.is_folder() && changes) return -EISDIR;
    if (!inode.is_folder() && ((flags & O_DIRECTORY) != 0 || place.ends_with_slash))
        return -ENOTDIR;
    if (!only_names && inode.is_link()) return -ELOOP;
    if (changes && inode.source == Inode::Source::Kernel && (inode.mode & S_IWUSR) == 0)
        return call.refuse("the right to change " + absolute_path(inode), EACCES);
    if (!only_names && S_ISFIFO(inode.mode)) return open_fifo(call, inode);
    if (!only_names && S_ISCHR(inode.mode) && inode.device == Device::None)  // it has no terminal
        return inode.name == "ptmx" ? call.refuse("a pseudo-terminal", ENODEV) : -ENXIO;
    if (!only_names && (S_ISSOCK(inode.mode) || (inode.mode & S_IFMT) == 0)) return -ENXIO;
    if (inode.device != Device::None)
        return add(std::make_shared<DeviceFile>(host_, flags & kKeptFlags, inode.device), flags);
    if (const long error = (flags & O_TRUNC) != 0 ? files_.resize(inode, 0) : 0) return error;
    return add(std::make_shared<RegularFile>(host_, flags & kKeptFlags, files_, place.inode),
               flags);
}

// Gives a new file or folder its name, or a file another one.
long SimLinux::create(const Place& place, const InodeRef& inode) {
    const bool is_new = inode->links == 0 && inode->name.empty();
    if (place.error != 0) return place.error;
    if (place.inode != nullptr) return -EEXIST;
    if (place.ends_with_slash && (!inode->is_folder() || !is_new)) return -ENOENT;
    if (inode->is_in_memory != place.entry.folder->is_in_memory) return -EXDEV;
    if (inode->is_folder() && !is_new) return -EPERM;
    return files_.change_name({{}, place.entry, inode});
}

long SimLinux::remove(SystemCall& call) {
    const bool as_folder = (call.integer(2) & AT_REMOVEDIR) != 0;
    const Place place = find(call, call.integer(0), call.text(1), Follow::Never);
    if (place.inode == nullptr) return place.error != 0 ? place.error : -ENOENT;
    if (as_folder && !is_plain_name(place.entry.name))
        return place.entry.name == "." ? -EINVAL : -ENOTEMPTY;
    if (const long error = why_not_removable(*place.inode, as_folder)) return error;
    if (place.ends_with_slash && !as_folder) return -ENOTDIR;
    if (is_of_machine(*place.inode, *place.entry.folder)) return change_of_machine(call);
    return files_.change_name({place.entry, {}, place.inode});
}

long SimLinux::rename(SystemCall& call) {
    if ((call.integer(4) & ~RENAME_NOREPLACE) != 0)
        return call.refuse(fmt::format("the flags {:#x} of renameat2", call.integer(4)), EINVAL);
    const bool may_replace = call.integer(4) == 0;
    const Place from = find(call, call.integer(0), call.text(1), Follow::Never);
    const Place to = find(call, call.integer(2), call.text(3), Follow::Never);
    if (from.error != 0 || to.error != 0) return from.error != 0 ? from.error : to.error;
    if (from.entry.folder->is_in_memory != to.entry.folder->is_in_memory) return -EXDEV;
    if (!is_plain_name(from.entry.name)) return -EBUSY;
    if (!is_plain_name(to.entry.name)) return may_replace ? -EBUSY : -EEXIST;
    if (from.inode == nullptr) return -ENOENT;
    if (to.inode != nullptr && !may_replace) return -EEXIST;
    if (!from.inode->is_folder() && (from.ends_with_slash || to.ends_with_slash)) return -ENOTDIR;
    if (to.entry.folder->is_within(*from.inode)) return -EINVAL;
    if (to.inode != nullptr && from.entry.folder->is_within(*to.inode)) return -ENOTEMPTY;
    if (to.inode == from.inode) return 0;
    if (is_of_machine(*from.inode, *from.entry.folder)) return change_of_machine(call);
    if (const long error =
            to.inode != nullptr ? why_not_removable(*to.inode, from.inode->is_folder()) : 0)
        return error;
    return files_.change_name({from.entry, to.entry, from.inode});
}

}  // namespace wavetank
