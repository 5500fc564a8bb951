// Writes a draft, syncs it, renames it, and syncs the folder.
#include "core/service/joining/roster_files.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <sstream>
#include <system_error>

#include "core/base/format_version.h"
#include "core/base/text.h"

namespace wavetank {
namespace {

constexpr const char* kJoined = "/joined-servers";
constexpr uint64_t kJoinedVersion = 1;
constexpr const char* kStage = "/joining";

bool sync_path(const std::string& path) {
    const int handle = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
    if (handle < 0) return false;
    const bool synced = ::fsync(handle) == 0;
    ::close(handle);
    return synced;
}

Error cannot_write(const std::string& path) {
    return Error{fmt::format("cannot write {}: {}", path, std::generic_category().message(errno))};
}

}  // namespace

bool RosterFiles::has_database() const {
    return ::access((folder_ + "/raft.db").c_str(), F_OK) == 0;
}

Result<RosterFiles::Joined> RosterFiles::joined(uint64_t cluster) const {
    Joined joined;
    const std::optional<std::string> text = read_file(folder_ + kJoined);
    if (!text) return joined;
    const Error damaged{folder_ + kJoined + " is damaged"};
    std::istringstream in(*text);
    uint64_t number = 0;
    if (std::string word; text->starts_with("version ")) {
        if (!(in >> word >> number)) return damaged;
        const FormatVersion version{.found = number, .newest = kJoinedVersion};
        if (auto newer = refuse_newer(folder_ + kJoined, version)) return *newer;
    }
    if (!(in >> number)) return damaged;
    if (number != cluster) return joined;
    while (!(in >> std::ws).eof()) {
        uint32_t id = 0;
        std::string reported;
        std::string listed;
        if (!(in >> id >> reported >> listed) || id == 0) return damaged;
        const Result<Address> address = parse_address(reported);
        const Result<Address> in_file = listed == "-" ? Address{} : parse_address(listed);
        if (!address.ok() || !in_file.ok()) return damaged;
        joined[ServerId(id)] = {.address = address.value(), .in_file = in_file.value()};
    }
    return joined;
}

std::optional<Error> RosterFiles::save(uint64_t cluster, const Joined& joined) const {
    std::string text = fmt::format("{}\n", cluster);
    for (const auto& [id, server] : joined) {
        text += fmt::format("{} {} {}\n", id.value(), to_string(server.address),
                            server.in_file == Address{} ? "-" : to_string(server.in_file));
    }
    return replace(folder_ + kJoined, text);
}

std::optional<Error> RosterFiles::save_copy(const Deployment& deployment) const {
    return replace(copy_path(), "# The server writes this file. Its roles have no meaning.\n" +
                                    print_deployment(deployment));
}

JoinStage RosterFiles::stage() const {
    const std::optional<std::string> text = read_file(folder_ + kStage);
    if (!text) return JoinStage::Over;
    return *text == "admitted\n" ? JoinStage::Admitted : JoinStage::Asked;
}

std::optional<Error> RosterFiles::save(JoinStage stage) const {
    const std::string path = folder_ + kStage;
    if (stage != JoinStage::Over) {
        return replace(path, stage == JoinStage::Admitted ? "admitted\n" : "asked\n");
    }
    const bool gone = ::unlink(path.c_str()) == 0 || errno == ENOENT;
    if (gone && sync_path(folder_)) return std::nullopt;
    return cannot_write(path);
}

std::optional<Error> RosterFiles::replace(const std::string& path, const std::string& text) const {
    const std::string draft = path + ".new";
    if (const auto problem = write_file(draft, text)) return Error{*problem};
    if (sync_path(draft) && std::rename(draft.c_str(), path.c_str()) == 0 && sync_path(folder_)) {
        return std::nullopt;
    }
    return cannot_write(path);
}

}  // namespace wavetank
