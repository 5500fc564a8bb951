// The calls that name a path, and those on real files.
#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <linux/magic.h>
#include <sys/mman.h>
#include <sys/statfs.h>
#include <sys/syscall.h>

#include <cerrno>
#include <charconv>
#include <cstring>

#include "sim/hosting/linux/sim_linux.h"
#include "sim/hosting/sealed/process_calls.h"

namespace wavetank::sealed {
namespace {

bool opens_for_change(const SystemCall& call) {
    return call.number == SYS_openat && (call.integer(2) & (O_ACCMODE | O_CREAT | O_TRUNC)) != 0;
}

bool only_looks(const SystemCall& call) {
    constexpr long kCalls[] = {SYS_openat,     SYS_newfstatat, SYS_faccessat2,
                               SYS_readlinkat, SYS_statfs,     SYS_chdir};
    return std::ranges::count(kCalls, call.number) > 0 && !opens_for_change(call);
}

bool follows_last_link(const SystemCall& call) {
    switch (call.number) {
        case SYS_openat:
            return (call.integer(2) & O_NOFOLLOW) == 0;
        case SYS_newfstatat:
        case SYS_faccessat2:
            return (call.integer(3) & AT_SYMLINK_NOFOLLOW) == 0;
        default:
            return call.number == SYS_statfs || call.number == SYS_chdir;
    }
}

long describe_real_disk(struct statfs& disk) {
    disk = {};
    disk.f_type = EXT4_SUPER_MAGIC;
    disk.f_bsize = disk.f_frsize = 4096;
    disk.f_namelen = NAME_MAX;
    return 0;
}

long seek_in(Description& file, int64_t offset, int whence) {
    const int64_t size = file.node->status.st_size;
    if (whence > SEEK_END && offset >= size) return -ENXIO;
    const int64_t position = whence == SEEK_CUR    ? file.position + offset
                             : whence == SEEK_END  ? size + offset
                             : whence == SEEK_HOLE ? size
                                                   : offset;
    return position < 0 ? -EINVAL : file.position = position;
}

}  // namespace

RealFiles::Found ProcessCalls::find(std::string_view path, bool follows_last_link) {
    return context_.files.find(path, follows_last_link, program_,
                               [this](const std::string& link) { return target_of_link(link); });
}

std::string ProcessCalls::target_of_link(const std::string& path) const {
    std::string target(PATH_MAX, '\0');
    const long size = linux_call_(SYS_readlinkat, AT_FDCWD, path.c_str(), target.data(), PATH_MAX);
    target.resize(static_cast<std::size_t>(std::max(size, 0L)));
    return target;
}

std::variant<ProgramImage, LoadFailure> ProcessCalls::load(ProgramCommand command) {
    command.working_folder = working_folder_;
    command.caller = program_;
    command.target_of = std::bind_front(&ProcessCalls::target_of_link, this);
    command.copy_simulated = std::bind_front(&ProcessCalls::copy_program, this);
    return load_image(context_.files, std::move(command));
}

long ProcessCalls::copy_program(const std::string& path, OwnedDescriptor& copy) {
    struct stat status {};
    if (const long error = linux_call_(SYS_newfstatat, AT_FDCWD, path.c_str(), &status, 0))
        return error;
    if (!S_ISREG(status.st_mode) || (status.st_mode & S_IXUSR) == 0) return -EACCES;
    std::string bytes(static_cast<std::size_t>(status.st_size), '\0');
    const long file = linux_call_(SYS_openat, AT_FDCWD, path.c_str(), O_RDONLY);
    const long count = file < 0 ? file : linux_call_(SYS_read, file, bytes.data(), bytes.size());
    linux_call_(SYS_close, file);
    if (count < 0) return count;
    copy = OwnedDescriptor(::memfd_create("program", MFD_CLOEXEC));
    const bool is_copied = ::write(copy.number(), bytes.data(), bytes.size()) == count;
    return is_copied ? 0 : kCallNotSimulated;
}

// "There is no such file" must not be the answer for a file that the user has only not named.
long ProcessCalls::on_missing_file(ProcessCall& call, const std::string& path) const {
    if (!only_looks(call.asked) || !context_.files.is_withheld(path)) return -ENOENT;
    call.deed = fmt::format("reads the real file {}, which is outside the readable folders", path);
    return kCallNotSimulated;
}

// Returns a result unless the path is the simulated Linux's.
std::optional<long> ProcessCalls::translate_path(ProcessCall& call, std::size_t argument,
                                                 bool has_folder) {
    const SystemCall& asked = call.asked;
    std::array<long, 6>& translated = *call.translated;
    const std::string given(asked.text(argument));
    const Descriptor* folder = nullptr;
    if (has_folder && !given.starts_with('/') && asked.integer(argument - 1) != AT_FDCWD) {
        folder = descriptors_.at(asked.arguments[argument - 1]);
        if (folder == nullptr) return -EBADF;
        translated[argument - 1] = folder->simulated;
        const Description& opened = *folder->description;
        if (opened.node == nullptr && (opened.path.empty() || given.empty())) return std::nullopt;
    }
    const bool means_folder =
        asked.number == SYS_utimensat ||
        (asked.number == SYS_newfstatat && (asked.integer(3) & AT_EMPTY_PATH) != 0);
    if (given.empty() && !means_folder) return -ENOENT;
    const std::string& base = folder != nullptr ? folder->description->path : working_folder_;
    std::string path = given.starts_with('/') ? given : given.empty() ? base : base + "/" + given;
    if (const std::optional<long> result = on_process_file(call, path, argument)) return result;
    RealFiles::Found found = find(path, follows_last_link(asked));
    if (found.node != nullptr) return on_real_path(call, found, argument + 1);
    if (const std::optional<long> result = on_own_descriptor(call, found.path)) return result;
    if (asked.number == SYS_symlinkat) {  // the simulated Linux would not find a real target
        const std::string target(asked.text(0));
        if (find(target.starts_with('/') ? target : found.path + "/../" + target, true)
                .has_met_node)
            context_.files.allow_links_to_real();
    }
    call.opened_path = found.path;
    if (folder != nullptr && folder->description->node == nullptr && !found.has_met_node)
        return std::nullopt;
    std::string& kept = call.paths[argument / 2];
    kept = found.has_met_node ? found.path : path;
    translated[argument] = reinterpret_cast<long>(kept.c_str());
    return std::nullopt;
}

// For a path in /proc/self/fd, where the simulated Linux has its own descriptors.
std::optional<long> ProcessCalls::on_own_descriptor(ProcessCall& call, std::string& path) {
    const SystemCall& asked = call.asked;
    const std::string folder = std::string(RealFiles::kDescriptorsFolder) + "/";
    if (!path.starts_with(folder)) return std::nullopt;
    int number = -1;
    std::from_chars(path.data() + folder.size(), path.data() + path.size(), number);
    const Descriptor* const own = descriptors_.at(number);
    if (own == nullptr) return -ENOENT;
    const Description& file = *own->description;
    if (asked.number == SYS_openat && file.path.empty())
        return descriptors_.duplicate(*own, 0, (asked.integer(2) & O_CLOEXEC) != 0);
    if (file.node != nullptr && asked.number == SYS_readlinkat)
        return static_cast<long>(file.path.copy(asked.pointer(2), asked.size(3)));
    call.made_up_node = file.made_up_node;
    if (file.node != nullptr) return on_real_path(call, {file.node, 0, file.path}, 2);
    path = folder + std::to_string(own->simulated);
    return std::nullopt;
}

// `argument` is the first one behind the path.
long ProcessCalls::on_real_path(ProcessCall& call, const RealFiles::Found& found,
                                std::size_t argument) {
    const SystemCall& asked = call.asked;
    RealFiles::Node& node = *found.node;
    call.was_on_real_file = true;
    if (!only_looks(asked)) {
        if (asked.number == SYS_mkdirat && found.error == 0) return -EEXIST;
        if (asked.number == SYS_unlinkat && found.error != 0) return found.error;
        // Python works without its cache.
        if (found.path.find("/__pycache__") != found.path.npos) return -EROFS;
        call.deed = fmt::format(
            "changes {} with the system call {}; real folders can only be read, and the simulated "
            "disk is {}",
            found.path, name_of_system_call(asked.number), kDiskFolder);
        return kCallNotSimulated;
    }
    if (found.is_hidden()) {
        call.deed = fmt::format("reads {}, which {}", found.path, found.words_of_hidden());
        return kCallNotSimulated;
    }
    if (found.error != 0)
        return found.error == -ENOENT ? on_missing_file(call, found.path) : found.error;
    switch (asked.number) {
        case SYS_openat:
            return open_real(call, node);
        case SYS_newfstatat:
            *asked.pointer<struct stat>(argument) = node.status;
            return 0;
        case SYS_faccessat2: {
            const bool runs = (asked.integer(argument) & X_OK) != 0;
            if ((asked.integer(argument) & W_OK) != 0)
                return refuse("the right to change the real " + found.path, EROFS);
            return runs && (node.status.st_mode & S_IXUSR) == 0 ? -EACCES : 0;
        }
        case SYS_readlinkat: {
            if (!node.is(S_IFLNK)) return -EINVAL;
            const std::string& target = node.text.empty() ? program_ : node.text;
            return static_cast<long>(
                target.copy(asked.pointer(argument), asked.size(argument + 1)));
        }
        case SYS_statfs:
            return describe_real_disk(*asked.pointer<struct statfs>(argument));
        default:
            if (!node.is(S_IFDIR)) return -ENOTDIR;
            working_folder_ = node.path;
            return 0;
    }
}

long ProcessCalls::open_real(ProcessCall& call, RealFiles::Node& node) {
    const int flags = call.asked.integer(2);
    if ((flags & O_DIRECTORY) != 0 && !node.is(S_IFDIR)) return -ENOTDIR;
    if (node.is(S_IFLNK)) return -ELOOP;
    Description file{.kind = Description::Kind::Real,
                     .path = node.path,
                     .node = &node,
                     .made_up_node = call.made_up_node};
    if (node.is(S_IFREG)) file.real = context_.files.open(node);
    if (node.is(S_IFDIR)) file.names = context_.files.names_in(node);
    file.names.append_range(call.made_up_names);
    for (int number = 0; node.path == RealFiles::kDescriptorsFolder && number < descriptors_.end();
         ++number) {
        if (descriptors_.at(number) != nullptr) file.names.push_back(std::to_string(number));
    }
    if (!node.is(S_IFDIR) && file.real.number() < 0) {
        call.deed =
            fmt::format("opens {}, which is no real file that Wavetank can read", node.path);
        return kCallNotSimulated;
    }
    return descriptors_.add(linux_call_(SYS_openat, AT_FDCWD, "/dev/null", O_RDONLY),
                            (flags & O_CLOEXEC) != 0, std::move(file));
}

long ProcessCalls::on_real_file(ProcessCall& call, Description& file) {
    const SystemCall& asked = call.asked;
    const bool is_folder = file.node->is(S_IFDIR);
    call.was_on_real_file = true;
    switch (asked.number) {
        case SYS_read:
        case SYS_pread64: {
            if (is_folder) return -EISDIR;
            const bool moves = asked.number == SYS_read;
            const long count = ::pread(file.real.number(), asked.pointer(1), asked.size(2),
                                       moves ? file.position : asked.arguments[3]);
            if (count < 0) return call.not_simulated("gets an error from the real " + file.path);
            if (moves) file.position += count;
            return count;
        }
        case SYS_lseek:
            return seek_in(file, asked.arguments[1], asked.integer(2));
        case SYS_fstat:
            *asked.pointer<struct stat>(1) = file.node->status;
            return 0;
        case SYS_fstatfs:
            return describe_real_disk(*asked.pointer<struct statfs>(1));
        case SYS_getdents64:
            return is_folder ? list_real_folder(asked, file) : -ENOTDIR;
        case SYS_fchdir:
            if (is_folder) working_folder_ = file.path;
            return is_folder ? 0 : -ENOTDIR;
        case SYS_mmap:
            if (is_folder) return -ENODEV;
            if ((asked.integer(3) & MAP_SHARED) != 0 && (asked.integer(2) & PROT_WRITE) != 0)
                return -EACCES;
            call.mapped_file = file.real.number();
            if ((asked.integer(2) & PROT_EXEC) != 0)
                call.random_instructions = RealFiles::random_instructions_in(*file.node);
            return 0;
        case SYS_write:
        case SYS_pwrite64:
            if (file.named_thread == 0) return -EBADF;
            return rename_thread(file.named_thread, {asked.pointer(1), asked.size(2)});
        case SYS_fadvise64:
        case SYS_readahead:
        case SYS_flock:
        case SYS_fsync:
        case SYS_fdatasync:
            return 0;
        default:
            return call.not_simulated(fmt::format("makes the system call {} on the real file {}",
                                                  name_of_system_call(asked.number), file.path));
    }
}

// sendfile may move fewer bytes than it is asked to.
void ProcessCalls::read_real_source(ProcessCall& call) {
    constexpr std::size_t kBytesMax = 1 << 20;
    SystemCall& asked = call.asked;
    const Descriptor* const source = descriptors_.at(asked.arguments[1]);
    if (source == nullptr || source->description->real.number() < 0) return;
    call.source = source->description;
    call.source_position =
        asked.arguments[2] != 0 ? asked.pointer<int64_t>(2) : &call.source->position;
    std::string& bytes = call.source_bytes;
    bytes.resize(std::min(asked.size(3), kBytesMax));
    const long count =
        ::pread(call.source->real.number(), bytes.data(), bytes.size(), *call.source_position);
    if (count >= 0)
        asked = {SYS_write, {asked.arguments[0], reinterpret_cast<long>(bytes.data()), count}};
}

long ProcessCalls::list_real_folder(const SystemCall& asked, Description& folder) {
    std::size_t used = 0;
    for (; folder.position < std::ssize(folder.names); ++folder.position) {
        const std::string& name = folder.names[static_cast<std::size_t>(folder.position)];
        const std::size_t size = (offsetof(dirent64, d_name) + name.size() + 8) / 8 * 8;
        if (used + size > asked.size(2)) return used == 0 ? -EINVAL : static_cast<long>(used);
        const bool is_dots = folder.position < 2;
        const RealFiles::Node* node =
            is_dots ? folder.node : context_.files.node_at(folder.path + "/" + name);
        const struct stat status = node != nullptr ? node->status : folder.node->status;
        dirent64 entry{
            status.st_ino,
            folder.position + 1,
            static_cast<uint16_t>(size),
            static_cast<uint8_t>(node != nullptr ? IFTODT(status.st_mode) : mode_t{DT_UNKNOWN}),
            {}};
        name.copy(entry.d_name, sizeof entry.d_name - 1);
        std::memcpy(asked.pointer(1) + used, &entry, size);
        used += size;
    }
    return static_cast<long>(used);
}

}  // namespace wavetank::sealed
