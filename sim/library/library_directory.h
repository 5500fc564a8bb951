// The names of a library's files (library_disk.h). A name refers to an inode, which holds the data.
// So a rename can be durable before the data is, as in a real file system.
//
// A crash keeps or loses each unsynced creation, rename and removal as a whole. Those of one name
// stay in their order. Those of different names do not, as POSIX allows.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/check.h"

namespace wavetank {

class LibraryDirectory {
 public:
    using Inode = std::string;
    struct Change {
        std::optional<std::string> from;  // nothing: the file is created
        std::optional<std::string> to;    // nothing: the file is removed
        Inode inode;
    };

    // Creates the file if it does not exist. Inodes sort as the names that they were created with.
    const Inode& open(const std::string& name) {
        const auto [found, is_new] = names_.try_emplace(name);
        if (is_new) {
            found->second = name + '\0' + std::to_string(renames_);
            unsynced_.push_back({std::nullopt, name, found->second});
        }
        return found->second;
    }

    // Replaces `to`, or removes the file. Requires that `from` exists.
    void rename(const std::string& from, const std::optional<std::string>& to) {
        CHECK(names_.contains(from));
        ++renames_;
        unsynced_.push_back({from, to, names_.at(from)});
        carry_out(unsynced_.back(), names_);
    }

    bool is_synced() const { return unsynced_.empty(); }
    void sync() {
        crash([](const Change&) { return true; });
    }

    // `survives` decides each change that does not depend on a lost one. Returns the lost changes.
    std::vector<Change> crash(const std::function<bool(const Change&)>& survives) {
        std::vector<Change> undone;
        std::set<std::string> lost;
        const auto is_lost = [&](const std::optional<std::string>& name) {
            return name && lost.contains(*name);
        };
        for (const Change& change : unsynced_) {
            if (!is_lost(change.from) && !is_lost(change.to) && survives(change)) {
                carry_out(change, durable_);
                continue;
            }
            undone.push_back(change);
            if (change.from) lost.insert(*change.from);
            if (change.to) lost.insert(*change.to);
        }
        unsynced_.clear();
        names_ = durable_;
        return undone;
    }

    const std::map<std::string, Inode>& visible() const { return names_; }
    const std::map<std::string, Inode>& durable() const { return durable_; }

 private:
    static void carry_out(const Change& change, std::map<std::string, Inode>& names) {
        if (change.from) names.erase(*change.from);
        if (change.to) names[*change.to] = change.inode;
    }

    std::map<std::string, Inode> names_;
    std::map<std::string, Inode> durable_;
    std::vector<Change> unsynced_;  // from `durable_` to `names_`
    uint64_t renames_ = 0;          // with removals; a name that is used again gets a new inode
};

}  // namespace wavetank
