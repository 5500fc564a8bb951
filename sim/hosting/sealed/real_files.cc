#include "sim/hosting/sealed/real_files.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/mman.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <set>
#include <span>
#include <tuple>
#include <utility>

#include "core/base/bytes_hash.h"
#include "core/base/hash.h"
#include "core/base/text.h"
#include "sim/hosting/linux/system_call.h"
#include "sim/hosting/sealed/library_folders.h"

namespace wavetank {
namespace {

// clang-format off
// A star stands for the rest of a name.
constexpr std::string_view kRuntimePaths[] = {
    "/usr", "/bin", "/sbin", "/lib", "/lib64", "/etc/alternatives", "/etc/ld.so.cache",
    "/etc/ld-musl-*", "/etc/java*", "/etc/python*", "/etc/perl", "/etc/php", "/etc/mono",
    "/etc/ssl/certs", "/etc/ssl/openssl.cnf", "/etc/ca-certificates", "/etc/pki/ca-trust",
    "/etc/pki/tls/certs", "/etc/pki/tls/openssl.cnf", "/etc/pki/java", "/etc/crypto-policies",
    "/etc/gnutls", "/etc/mime.types", "/etc/protocols", "/etc/services"};
// Programs work without these, and must not depend on what this machine has there.
constexpr std::string_view kPathsOfMachine[] = {
    "/proc", "/sys", "/dev", "/run", "/var/run", "/tmp", kDiskFolder, "/.dockerenv",
    "/var/lib/dbus", "/etc/localtime", "/etc/timezone", "/etc/gai.conf", "/etc/host.conf",
    "/etc/machine-id", "/etc/os-release", "/etc/lsb-release", "/etc/debian_version",
    "/etc/redhat-release", "/etc/system-*", "/etc/sysconfig", "/etc/issue", "/etc/mtab",
    "/etc/fstab", "/etc/profile", "/etc/bash*", "/etc/inputrc", "/etc/locale*", "/etc/ld.so.*",
    "/etc/selinux", "/etc/terminfo", "/etc/apache*", "/etc/httpd", "/etc/default"};
// The simulated Linux has these, also if readable paths lie in them or beside them.
constexpr std::string_view kSimulatedPaths[] = {
    "/proc", "/sys", "/dev", "/run", "/tmp", kDiskFolder, "/etc/hosts", "/etc/hostname",
    "/etc/nsswitch.conf", "/etc/resolv.conf"};
// clang-format on

// These lead to something that differs between processes. The first one leads to the program.
using MadeUpLink = std::pair<std::string_view, std::string_view>;
constexpr MadeUpLink kMadeUpLinks[] = {
    {"/proc/self/exe", ""}, {"/proc/self/root", "/"}, {"/dev/fd", RealFiles::kDescriptorsFolder},
    {"/dev/stdin", "fd/0"}, {"/dev/stdout", "fd/1"},  {"/dev/stderr", "fd/2"}};

// The cache lists all libraries of the machine. Its size is rounded, and it is not in the digests,
// so that installing a package changes no run. The libraries that it leads to are in the digests.
constexpr off_t kLibraryCacheStep = 4 << 20;

bool lies_in(std::string_view path, std::string_view folder) {
    if (folder.ends_with('*')) return path.starts_with(folder.substr(0, folder.size() - 1));
    return path.starts_with(folder) && (path.size() == folder.size() || path[folder.size()] == '/');
}
bool lies_in_one_of(std::string_view path, std::span<const std::string_view> folders) {
    return std::ranges::any_of(folders, [&](std::string_view each) { return lies_in(path, each); });
}

// Without a slash at its end, so the root is empty.
std::string normal_path(const std::filesystem::path& path) {
    std::string text = path.lexically_normal();
    if (text.ends_with('/')) text.pop_back();
    return text;
}

std::optional<std::string> made_up_file(const std::string& path) {
    if (path == "/etc/passwd")
        return fmt::format("server:x:{0}:{0}::{1}:/bin/sh\n", kSimulatedUser, kDiskFolder);
    if (path == "/etc/group") return fmt::format("server:x:{}:\n", kSimulatedUser);
    if (path == "/proc/self/maps") {  // the C library looks for its stack here
        return fmt::format("{:x}-{:x} rw-p 00000000 00:00 0 [stack]\n",
                           sealed::kStackEnd - sealed::kStackBytes, sealed::kStackEnd);
    }
    for (const std::string name : {"online", "possible", "present"}) {
        if (path == "/sys/devices/system/cpu/" + name) return "0\n";
    }
    return std::nullopt;
}

// Runtimes compare the time of a file with their caches, so it is the real one.
struct stat shown_status(const std::string& path, mode_t mode, off_t size, timespec changed = {}) {
    struct stat status {};
    status.st_dev = 7;
    status.st_ino = hash_bytes(path) >> 1;
    status.st_nlink = 1;
    status.st_mode = (mode & S_IFMT) | (S_ISREG(mode) && (mode & 0111) == 0 ? 0644 : 0755);
    status.st_size = S_ISDIR(mode) ? 4096 : size;
    status.st_blksize = 4096;
    status.st_blocks = (status.st_size + 511) / 512;
    status.st_atim = status.st_mtim = status.st_ctim = S_ISREG(mode) ? changed : timespec{};
    return status;
}

using FileVersion = std::tuple<std::string, off_t, time_t, long>;
FileVersion version_of(const RealFiles::Node& file) {
    return {file.real, file.status.st_size, file.status.st_mtim.tv_sec,
            file.status.st_mtim.tv_nsec};
}

// A runtime has hundreds of megabytes, so the hashes outlive the runs.
uint64_t hash_of_file(const RealFiles::Node& file) {
    static std::map<FileVersion, uint64_t> known;
    const auto [place, is_new] = known.try_emplace(version_of(file));
    if (!is_new) return place->second;
    const OwnedDescriptor opened(::open(file.real.c_str(), O_RDONLY | O_CLOEXEC));
    BytesHash hash;
    std::string piece(256 << 10, '\0');
    for (ssize_t count = 0; (count = ::read(opened.number(), piece.data(), piece.size())) > 0;)
        hash.add({piece.data(), static_cast<std::size_t>(count)});
    return place->second = hash.value();
}

// libstdc++ has `rdrand eax` or `rdseed eax`, and then stores eax. Other files are left alone,
// because these bytes could also be data, or the middle of other instructions.
sealed::RandomInstructions find_random_instructions(std::string_view bytes) {
    const auto find = [&](std::string_view part, std::size_t from) {
        const void* found = ::memmem(&bytes[0] + from, bytes.size() - from, &part[0], part.size());
        return found == nullptr ? bytes.npos
                                : std::size_t(static_cast<const char*>(found) - &bytes[0]);
    };
    sealed::RandomInstructions found{};
    if (find("random_device::random_device(", 0) == bytes.npos) return found;
    for (const std::string_view code : {"\x0f\xc7\xf0\x89", "\x0f\xc7\xf8\x89"}) {
        for (std::size_t at = 0; (at = find(code, at)) < bytes.size() - code.size(); ++at) {
            const bool stores_eax = (bytes[at + code.size()] & 0xb8) == 0;
            if (stores_eax && found.count < std::ssize(found.offsets))
                found.offsets[found.count++] = at;
        }
    }
    return found;
}

}  // namespace

// As the hashes, the results outlive the runs.
sealed::RandomInstructions RealFiles::random_instructions_in(const Node& file) {
    static std::map<FileVersion, sealed::RandomInstructions> known;
    const auto [place, is_new] = known.try_emplace(version_of(file));
    if (!is_new) return place->second;
    const OwnedDescriptor opened(::open(file.real.c_str(), O_RDONLY | O_CLOEXEC));
    struct stat status {};
    ::fstat(opened.number(), &status);
    const auto size = static_cast<std::size_t>(status.st_size);
    void* const bytes = ::mmap(nullptr, size, PROT_READ, MAP_PRIVATE, opened.number(), 0);
    if (bytes == MAP_FAILED) return {};
    place->second = find_random_instructions({static_cast<const char*>(bytes), size});
    ::munmap(bytes, size);
    return place->second;
}

RealFiles::Node RealFiles::make_up(const std::string& path, mode_t type, const std::string& text) {
    return {.path = path, .text = text, .status = shown_status(path, type, std::ssize(text))};
}

RealFiles::RealFiles(const std::vector<ReadablePath>& named, OnOpened on_opened)
    : on_opened_(std::move(on_opened)) {
    for (const auto& [real, seen_as, is_project] : named) {
        std::error_code missing;
        const std::string exact = std::filesystem::weakly_canonical(real, missing);
        named_.push_back({missing || real.empty() ? real : exact, normal_path(seen_as)});
        if (is_project) project_ = normal_path(named_.back().real);
    }
    // An inner path comes before the folder that it lies in.
    std::ranges::stable_sort(named_, std::greater(), &ReadablePath::seen_as);
}

std::map<std::string, uint64_t> RealFiles::digests() const {
    std::map<std::string, uint64_t> all;
    for (const auto& [key, node] : nodes_) {
        const std::string& path = key.second;
        if (node && node->was_opened && !node->real.empty() && path != kLibraryCache)
            all[path] = hash_of_file(*node);
        if (node && node->hash_of_names) all[path] = *node->hash_of_names;
    }
    for (const auto& [path, library] : libraries_) {
        if (library.was_opened && !library.real.empty()) all[path] = hash_of_file(library);
    }
    return all;
}

bool RealFiles::is_withheld(const std::string& path) const {
    struct stat status {};
    return real_path_of(path) != path && !lies_in_one_of(path, kPathsOfMachine) &&
           ::stat(path.c_str(), &status) == 0 && S_ISREG(status.st_mode);
}

// `real` has no links before its last name. A folder on the way to a named path is not hidden, but
// its other entries are.
bool RealFiles::is_hidden(const std::string& real) const {
    const auto has_hidden_name = [this](const std::string& path) {
        return lies_in(path, *project_) && path.find("/.", project_->size()) != path.npos;
    };
    if (!project_ || !real.contains("/.")) return false;
    const std::string path = normal_path(real);
    return has_hidden_name(path) && std::ranges::none_of(named_, [&](const ReadablePath& each) {
               return has_hidden_name(each.real) &&
                      (lies_in(path, each.real) || lies_in(each.real, path));
           });
}

std::string RealFiles::Found::words_of_hidden() const {
    return fmt::format("is hidden in the current directory; allow it with --read {}",
                       shell_quoted(node->hidden));
}

// Empty for a path that is left out.
std::optional<std::string> RealFiles::real_path_of(const std::string& path) const {
    for (const auto& [real, seen_as, is_project] : named_) {
        if (lies_in(path, seen_as)) return real.empty() ? "" : real + path.substr(seen_as.size());
    }
    return lies_in_one_of(path, kRuntimePaths) ? std::optional(path) : std::nullopt;
}

// A link in a named folder must lead to the same file, although the folder has another path here.
std::string RealFiles::target_of_link(const Node& link) const {
    std::error_code error;
    const std::filesystem::path target = std::filesystem::read_symlink(link.real, error);
    if (link.real == link.path) return target;
    std::string real = normal_path(std::filesystem::path(link.real).parent_path() / target);
    for (const ReadablePath& each : named_) {
        if (!each.real.empty() && lies_in(real, each.real))
            return each.seen_as + real.substr(each.real.size());
    }
    return real;
}

std::optional<RealFiles::Node> RealFiles::make_node(const std::string& path) const {
    Node node{path};
    if (const std::optional<std::string> real = real_path_of(path)) {
        struct stat status {};
        if (::lstat(real->c_str(), &status) != 0) return node;
        if (is_hidden(*real)) {
            node.hidden = normal_path(*real).substr(project_.value_or("").size() + 1);
            return node;
        }
        node.real = *real;
        if (S_ISLNK(status.st_mode)) status.st_size = std::ssize(node.text = target_of_link(node));
        if (path == kLibraryCache) {
            status.st_size = (status.st_size / kLibraryCacheStep + 1) * kLibraryCacheStep;
            status.st_mtim = {};
        }
        node.status = shown_status(path, status.st_mode, status.st_size, status.st_mtim);
        return node;
    }
    if (const std::optional<std::string> text = made_up_file(path))
        return make_up(path, S_IFREG, *text);
    if (const auto* link = std::ranges::find(kMadeUpLinks, path, &MadeUpLink::first);
        link != std::end(kMadeUpLinks))
        return make_up(path, S_IFLNK, std::string(link->second));
    if (path == kDescriptorsFolder) return make_up(path, S_IFDIR, "");
    if (lies_in_one_of(path, kSimulatedPaths)) return std::nullopt;
    // The folders on the way to a readable path have nothing else.
    const auto leads_to_readable = [&](std::string_view folder) {
        const auto is_inside = [&](std::string_view each) { return lies_in(each, folder); };
        return std::ranges::any_of(kRuntimePaths, is_inside) ||
               std::ranges::any_of(named_, is_inside, &ReadablePath::seen_as);
    };
    if (!leads_to_readable(path.substr(0, path.find('/', 1)))) return std::nullopt;
    if (leads_to_readable(path)) node.status = shown_status(path, S_IFDIR, 0);
    return node;
}

RealFiles::Node* RealFiles::node_at(const std::string& path) {
    // A server may make any number of simulated files.
    if (path.empty() || (lies_in(path, kDiskFolder) && !real_path_of(path))) return nullptr;
    const ByHash::Key key{hash_bytes(path), path};
    Nodes::pointer& place = recent_[key.first % recent_.size()];
    if (place == nullptr || place->first.second != path) {
        const auto known = nodes_.find(key);
        place = &*(known != nodes_.end() ? known : nodes_.emplace(key, make_node(path)).first);
    }
    return place->second ? &*place->second : nullptr;
}

// The loader opens a library by its whole path, and also looks whether its folder exists. Nothing
// else in or above that folder is shown.
RealFiles::Node* RealFiles::library_at(std::string_view asked) {
    if (!asked.contains("lib")) return nullptr;
    if (!asked.contains("..") && real_path_of(std::string(asked))) return nullptr;
    Node node{normal_path(asked)};
    if (real_path_of(node.path)) return nullptr;
    const std::filesystem::path path = node.path;
    struct stat status {};
    if (is_library_folder(path)) {
        node.status = shown_status(path, S_IFDIR, 0);
    } else if (path.filename().string().contains(".so") && is_library_folder(path.parent_path()) &&
               ::stat(path.c_str(), &status) == 0 && S_ISREG(status.st_mode)) {
        node.real = path;
        node.status = shown_status(path, status.st_mode, status.st_size, status.st_mtim);
    } else {
        return nullptr;
    }
    return &libraries_.try_emplace(path, std::move(node)).first->second;
}

RealFiles::Found RealFiles::find(std::string_view path, bool follows_last_link,
                                 const std::string& program, const TargetOfLink& target_of) {
    constexpr int kLinksMax = 40;
    if (Node* const library = library_at(path)) return {library, 0, library->path, true};
    Found found;
    std::string rest(path);
    for (int links = 0; !rest.empty();) {
        if (found.node != nullptr && !found.node->is(S_IFDIR)) {
            found.error = found.node->is(0) ? -ENOENT : -ENOTDIR;
            found.path += rest;
            return found;
        }
        const std::size_t end = std::min(rest.find('/', 1), rest.size());
        const std::string step = rest.substr(0, end);  // with its slash
        rest.erase(0, end);
        if (step == "/" || step == "/.") continue;
        const std::size_t folder_size = found.path.size();
        if (step != "/..") found.path += step;
        if (step == "/.." && folder_size > 0) found.path.erase(found.path.rfind('/'));
        found.node = node_at(found.path);
        found.has_met_node |= found.node != nullptr;
        if (rest.empty() && !follows_last_link) continue;
        std::string target;
        if (found.node != nullptr && found.node->is(S_IFLNK))
            target = found.node->text.empty() ? program : found.node->text;
        if (found.node == nullptr && has_links_to_real_ && target_of &&
            !lies_in(found.path, "/proc"))
            target = target_of(found.path);
        if (target.empty()) continue;
        if (++links > kLinksMax) return {found.node, -ELOOP, found.path, true};
        rest.insert(0, "/" + target);
        found.path.resize(target.starts_with('/') ? 0 : folder_size);
        found.node = nullptr;
    }
    if (found.node == nullptr) found.node = node_at(found.path);
    if (found.node != nullptr && found.node->is(0)) found.error = -ENOENT;
    if (found.path.empty()) found.path = "/";
    return found;
}

OwnedDescriptor RealFiles::open(Node& file) {
    const auto has_it = [&](const ReadablePath& each) { return lies_in(file.path, each.seen_as); };
    if (!std::exchange(file.was_opened, true) && on_opened_ && std::ranges::any_of(named_, has_it))
        on_opened_(file.real);
    if (!file.real.empty()) return OwnedDescriptor(::open(file.real.c_str(), O_RDONLY | O_CLOEXEC));
    OwnedDescriptor memory(::memfd_create("made-up", MFD_CLOEXEC));
    const bool is_written =
        ::write(memory.number(), file.text.data(), file.text.size()) == std::ssize(file.text);
    return is_written ? std::move(memory) : OwnedDescriptor();
}

std::vector<std::string> RealFiles::names_in(Node& folder) {
    std::set<std::string> names;
    std::error_code error;
    for (std::filesystem::directory_iterator each(folder.real, error), end; each != end;
         each.increment(error)) {
        if (!is_hidden(each->path())) names.insert(each->path().filename());
    }
    for (const auto& [real, seen_as, is_project] : named_) {
        if (seen_as == folder.path || !lies_in(seen_as, folder.path)) continue;
        const std::string rest = seen_as.substr(folder.path.size() + 1);
        if (real.empty()) names.erase(rest);
        if (!real.empty()) names.insert(rest.substr(0, rest.find('/')));
    }
    std::vector<std::string> all = {".", ".."};
    all.insert(all.end(), names.begin(), names.end());
    folder.hash_of_names = hash_bytes(fmt::to_string(fmt::join(all, "/")));
    return all;
}

}  // namespace wavetank
