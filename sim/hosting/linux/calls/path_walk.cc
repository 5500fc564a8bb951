// Finds what a path names, as path_resolution(7) describes it.
#include <fcntl.h>

#include <climits>

#include "sim/hosting/linux/sim_linux.h"

namespace wavetank {

SimLinux::Place SimLinux::find(SystemCall& call, int folder, std::string_view path, Follow follow) {
    if (path.empty()) return {.error = -ENOENT};
    if (path.size() >= PATH_MAX) return {.error = -ENAMETOOLONG};
    int links_left = 40;
    if (path.front() == '/' || folder == AT_FDCWD)
        return walk(call, working_folder_, path, follow, links_left);
    const auto* open = dynamic_cast<RegularFile*>(file_at(folder));
    if (open == nullptr) return {.error = file_at(folder) == nullptr ? -EBADF : -ENOTDIR};
    return walk(call, open->inode(), path, follow, links_left);
}

SimLinux::Place SimLinux::walk(SystemCall& call, InodeRef from, std::string_view path,
                               Follow follow, int& links_left) {
    if (path.front() == '/') from = files_.root();
    const bool ends_with_slash = path.back() == '/';
    const bool follows_last =
        follow == Follow::Always ||
        follow == (ends_with_slash ? Follow::BeforeSlash : Follow::UnlessSlash);
    Place place{.entry = {from, "."}, .inode = std::move(from)};
    for (std::size_t begin = path.find_first_not_of('/'); begin != path.npos;) {
        const std::string_view name = path.substr(begin, path.find('/', begin) - begin);
        begin = path.find_first_not_of('/', begin + name.size());
        if (place.inode == nullptr || !place.inode->is_folder())
            return {.error = place.inode == nullptr ? -ENOENT : -ENOTDIR};
        place = look_in(call, place.inode, name);
        if (place.inode != nullptr && place.inode->is_link() &&
            (follows_last || begin != path.npos))
            place = follow_link(
                call, place,
                begin == path.npos && follow == Follow::UnlessSlash ? follow : Follow::Always,
                links_left);
        if (place.error != 0) return place;
    }
    place.ends_with_slash |= ends_with_slash;
    return place;
}

SimLinux::Place SimLinux::follow_link(SystemCall& call, const Place& link, Follow follow,
                                      int& links_left) {
    if (--links_left < 0) return {.error = -ELOOP};
    if (link.inode->descriptor < 0)
        return walk(call, link.entry.folder, link.inode->target, follow, links_left);
    const OpenFile* file = file_at(link.inode->descriptor);
    if (const auto* regular = dynamic_cast<const RegularFile*>(file))
        return {link.entry, regular->inode()};
    const InodeRef other = files_.make_inode(file->status().st_mode, true);
    if (const auto* device = dynamic_cast<const DeviceFile*>(file))
        other->device = device->device();
    if (const auto* end = dynamic_cast<const PipeEnd*>(file)) other->pipe = end->pipe();
    return {link.entry, other};
}

SimLinux::Place SimLinux::look_in(SystemCall& call, const InodeRef& folder, std::string_view name) {
    if (name.size() > NAME_MAX) return {.error = -ENAMETOOLONG};
    if (folder->parent == nullptr && name != ".") return {.error = -ENOENT};
    Place place{.entry = {folder, std::string(name)}};
    if (name == "." || name == "..") {
        place.inode = name == "." ? folder : folder->parent->shared_from_this();
        return place;
    }
    if (folder->source != Inode::Source::Server) {
        if (const long error = look_on_machine(call, *folder, place.entry.name))
            return {.error = error};
    }
    const auto found = folder->entries.find(name);
    if (found != folder->entries.end()) place.inode = found->second;
    return place;
}

}  // namespace wavetank
