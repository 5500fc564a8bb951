// The files are small, so each is read and written as a whole.
#include "core/service/joining/roster_files.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <sstream>
#include <system_error>

#include "core/base/format_version.h"
#include "core/base/text.h"
#include "core/process/durable_file.h"

namespace wavetank {
namespace {

constexpr const char* kJoined = "/joined-servers";
constexpr uint64_t kJoinedVersion = 1;
constexpr const char* kStage = "/joining";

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
    return replace_durably({folder_ + kJoined}, text);
}

std::optional<Error> RosterFiles::save_copy(const Deployment& deployment) const {
    return replace_durably({copy_path()},
                           "# The server writes this file. Its roles have no meaning.\n" +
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
        return replace_durably({path}, stage == JoinStage::Admitted ? "admitted\n" : "asked\n");
    }
    if (::unlink(path.c_str()) == 0 || errno == ENOENT) return sync_path(folder_);
    return Error{fmt::format("cannot remove {}: {}", path, std::generic_category().message(errno))};
}

}  // namespace wavetank
