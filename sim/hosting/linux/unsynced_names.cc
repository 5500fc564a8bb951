#include "sim/hosting/linux/unsynced_names.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/text.h"

namespace wavetank {
namespace {

// Linux also stores changes by itself. Without a bound, each replaced file would stay in memory.
constexpr std::size_t kUnsyncedNamesMax = 128;

bool is_same(const FolderEntry& a, const FolderEntry& b) {
    return a.folder != nullptr && a.folder == b.folder && a.name == b.name;
}

// The loss of a change matters little if its file was only temporary.
bool is_noticeable(const UnsyncedNames::Change& change) {
    if (change.to.folder != nullptr) return change.inode->links > 0;
    const auto stored = change.from.folder->durable_entries.find(change.from.name);
    return stored != change.from.folder->durable_entries.end() && stored->second == change.inode;
}

std::string words_of_change(const UnsyncedNames::Change& change) {
    const auto path = [](const FolderEntry& entry) {
        return fmt::format("'{}'", printable(path_for_people(*entry.folder, entry.name)));
    };
    if (change.from.folder == nullptr) return "the creation of " + path(change.to);
    if (change.to.folder == nullptr) return "the removal of " + path(change.from);
    return fmt::format("the renaming of {} to {}", path(change.from), path(change.to));
}

}  // namespace

std::string absolute_path(const Inode& folder) {
    if (folder.parent == &folder) return "/";
    const std::string above = folder.parent == nullptr ? "" : absolute_path(*folder.parent);
    return above + (above.empty() || above == "/" ? "" : "/") + folder.name;
}

std::string absolute_path(const Inode& folder, std::string_view name) {
    return fmt::format("{}/{}", folder.parent == &folder ? "" : absolute_path(folder), name);
}

std::string path_for_people(const Inode& folder, std::string_view name) {
    const std::string path = absolute_path(folder, name);
    const std::string working = fmt::format("/{}/", kWorkingFolder);
    return path.starts_with(working) ? path.substr(working.size()) : path;
}

void UnsyncedNames::add(Change change) {
    const FolderEntry& vacated = change.to.folder != nullptr ? change.to : change.from;
    const auto there = vacated.folder->entries.find(vacated.name);
    const InodeRef removed = there == vacated.folder->entries.end() ? nullptr : there->second;
    const bool moves = change.inode->links > 0 && change.to.folder != change.from.folder;
    for (const auto& [number, earlier] : changes_) {
        const bool shares_a_name =
            is_same(earlier.from, change.from) || is_same(earlier.from, change.to) ||
            is_same(earlier.to, change.from) || is_same(earlier.to, change.to);
        const bool has_emptied_it = removed != nullptr && earlier.from.folder == removed;
        const bool has_placed_target =
            moves && change.to.folder != nullptr && change.to.folder->is_within(*earlier.inode);
        const bool shares_a_file = earlier.inode == change.inode || earlier.inode == removed;
        if (shares_a_name || shares_a_file || has_emptied_it || has_placed_target)
            change.builds_on.push_back(number);
    }
    if (change.to.folder != nullptr) change.replaced = removed;
    changes_.emplace(++last_, std::move(change));
}

std::optional<UnsyncedNames::Change> UnsyncedNames::take_back_after(uint64_t number) {
    if (changes_.empty() || changes_.rbegin()->first <= number) return std::nullopt;
    return std::move(changes_.extract(std::prev(changes_.end())).mapped());
}

void UnsyncedNames::trim() {
    while (changes_.size() > kUnsyncedNamesMax) store(changes_.begin()->first);
}

void UnsyncedNames::store(uint64_t number) {
    const auto taken = changes_.extract(number);
    if (taken.empty()) return;
    const Change& change = taken.mapped();
    for (const uint64_t earlier : change.builds_on) store(earlier);
    if (change.from.folder != nullptr) change.from.folder->durable_entries.erase(change.from.name);
    if (change.to.folder != nullptr)
        change.to.folder->durable_entries[change.to.name] = change.inode;
    on_stored_(number, change);
}

void UnsyncedNames::store(const Inode* folder, uint64_t until) {
    for (auto next = changes_.begin(); next != changes_.end() && next->first <= until;) {
        const auto& [number, change] = *next++;
        if (folder == nullptr || change.from.folder.get() == folder ||
            change.to.folder.get() == folder)
            store(number);
    }
}

std::vector<std::string> UnsyncedNames::crash(const std::function<bool()>& survives) {
    std::vector<std::string> lost;
    for (auto next = changes_.begin(); next != changes_.end();) {
        const auto& [number, change] = *next++;
        const auto is_lost = [this](uint64_t earlier) { return changes_.contains(earlier); };
        if (std::ranges::none_of(change.builds_on, is_lost) && survives()) {
            store(number);
        } else if (is_noticeable(change)) {
            lost.push_back(words_of_change(change));
        }
    }
    changes_.clear();
    return lost;
}

}  // namespace wavetank
