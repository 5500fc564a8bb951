// The groups change first, because that needs the rights of root.
#include "tools/applications/job_queue/beanstalk/user.h"

#include <fmt/format.h>
#include <grp.h>
#include <pwd.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

namespace wavetank::beanstalk {

std::optional<Error> become_user(const std::string& name) {
    const passwd* const entry = ::getpwnam(name.c_str());
    if (entry == nullptr) return Error{fmt::format("this host has no user '{}'", name)};
    const uid_t user = entry->pw_uid;
    const gid_t group = entry->pw_gid;
    if (user == ::getuid() && user == ::geteuid()) return std::nullopt;
    if (::initgroups(name.c_str(), group) != 0 || ::setgid(group) != 0 || ::setuid(user) != 0) {
        return Error{fmt::format("cannot become the user '{}': {}; only root can", name,
                                 std::strerror(errno))};
    }
    return std::nullopt;
}

}  // namespace wavetank::beanstalk
