// Files of a server that runs as its own user, and commands that an operator gives as root.
#pragma once

#include <sys/types.h>

#include <functional>
#include <optional>
#include <set>
#include <string>

#include "core/base/result.h"

namespace wavetank {

// An error if this process may not change the data directory or its files. It names the cause:
// another owner, a mode, or a read-only file system. For a folder that does not exist, the one
// above counts.
std::optional<Error> refuse_without_permission(const std::string& folder);

// If root works in the folder of another user, the files and folders that it creates belong to that
// user afterwards.
class OwnerKeeper {
 public:
    explicit OwnerKeeper(const std::string& folder);
    // Nothing is reported if it fails, because the server names such a file at its start.
    ~OwnerKeeper();
    OwnerKeeper(const OwnerKeeper&) = delete;
    OwnerKeeper& operator=(const OwnerKeeper&) = delete;

 private:
    void for_each_file(const std::function<void(const std::string&)>& each) const;

    std::string top_;  // empty: nothing to do
    std::set<std::string> before_;
    uid_t user_ = 0;
    gid_t group_ = 0;
};

}  // namespace wavetank
