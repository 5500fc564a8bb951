// The creations, renames and removals of a server's files that a crash may still undo.
//
// fsync(2) promises such a change only after a sync of its folder. A crash keeps or loses each
// change as a whole. It keeps none without the earlier ones that it builds on, so a synced file
// always keeps one of its names.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/hosting/linux/inode.h"

namespace wavetank {

struct FolderEntry {
    InodeRef folder;  // null: none
    std::string name;
};

// As the server would write it: relative to its first working folder, if it is below that.
std::string path_for_people(const Inode& folder, std::string_view name);
std::string absolute_path(const Inode& folder);
std::string absolute_path(const Inode& folder, std::string_view name);
inline constexpr std::string_view kWorkingFolder = "data";

class UnsyncedNames {
 public:
    struct Change {
        FolderEntry from;  // none: the inode gets a new name
        FolderEntry to;    // none: it loses a name
        InodeRef inode;
        std::vector<uint64_t> builds_on = {};
        InodeRef replaced = {};  // what had the name `to` before
    };
    // `on_stored` learns of each change that becomes durable, with its number.
    using OnStored = std::function<void(uint64_t, const Change&)>;
    explicit UnsyncedNames(OnStored on_stored) : on_stored_(std::move(on_stored)) {}

    // Requires that the folders do not show the change yet.
    void add(Change change);
    // Stores the oldest changes if there are too many.
    void trim();
    // Forgets the newest change and returns it, if its number is above this one.
    std::optional<Change> take_back_after(uint64_t number);
    // The changes so far have the numbers up to this one.
    uint64_t last() const { return last_; }
    // For a change of data, so that all changes have one order.
    uint64_t take_number() { return ++last_; }
    const std::map<uint64_t, Change>& changes() const { return changes_; }
    // Stores the changes of this folder, or of all if it is null, up to the number `until`.
    void store(const Inode* folder, uint64_t until);
    // Returns the changes that are lost, in words. The folders still show them.
    std::vector<std::string> crash(const std::function<bool()>& survives);

 private:
    void store(uint64_t number);

    const OnStored on_stored_;
    std::map<uint64_t, Change> changes_;
    uint64_t last_ = 0;
};

}  // namespace wavetank
