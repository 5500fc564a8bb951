// Passes changes to the simulated disk when the syncs before them are done.
#include "sim/library/library_disk.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/hash.h"
#include "sim/disk/sim_file.h"

namespace wavetank {

void LibraryDisk::change(Change change) {
    queue_.emplace_back(std::move(change));
    advance();
}

void LibraryDisk::change(Rename rename) {
    queue_.emplace_back(std::move(rename));
    advance();
}

void LibraryDisk::begin_sync() {
    queue_.emplace_back(Sync{});
}

void LibraryDisk::end_sync() {
    CHECK(!queue_.empty());
    for (const auto& [file, changes] : unsynced_) {
        disk_.sync(*disk_.open(file, true));
        note_writes(file, changes.from, changes.has_data);
    }
    disk_.sync_directory();
    unsynced_.clear();
    order_.clear();
    if (!directory_.is_synced()) {
        directory_.sync();
        drop_unnamed_inodes();
    }
    next();
}

void LibraryDisk::fail_sync(CrashRule rule) {
    CHECK(!queue_.empty());
    std::erase_if(order_, [](const std::string& inode) { return !inode.empty(); });
    lose_unsynced(rule);
    next();
}

void LibraryDisk::next() {
    queue_.pop_front();
    advance();
}

void LibraryDisk::advance() {
    while (!queue_.empty() && !std::holds_alternative<Sync>(queue_.front())) {
        carry_out(queue_.front());
        queue_.pop_front();
    }
}

void LibraryDisk::carry_out(const Queued& queued) {
    if (const auto* change = std::get_if<Change>(&queued)) {
        carry_out(*change);
    } else if (const auto* rename = std::get_if<Rename>(&queued)) {
        directory_.rename(rename->from, rename->to);
        order_.emplace_back();
    }
}

void LibraryDisk::carry_out(const Change& change) {
    const LibraryDirectory::Inode& inode = directory_.open(change.file);
    Unsynced& all = unsynced_.try_emplace(inode, Unsynced{change.place, false}).first->second;
    all.from = std::min(all.from, change.place);
    all.has_data |= change.bytes.find_first_not_of('\0') != std::string::npos;
    order_.push_back(inode);
    SimDisk::File& file = *disk_.open(inode, true);
    if (change.cuts) {
        disk_.truncate(file, change.place);
    } else {
        disk_.write(file, change.place, change.bytes);
    }
}

void LibraryDisk::crash(CrashRule rule, Losses* losses) {
    for (const Queued& each : queue_) carry_out(each);
    queue_.clear();
    int64_t renames_kept = 0;
    if (rule == CrashRule::InOrder) {
        order_.resize(below(mix(seed_, ++draws_), order_.size() + 1));
        renames_kept = std::ranges::count(order_, "");
    }
    if (losses != nullptr) {
        losses->written = lose_and_name_unsynced(rule);
    } else {
        lose_unsynced(rule);
    }
    const auto undone = directory_.crash([&](const LibraryDirectory::Change& change) {
        if (!change.from) return disk_.exists(change.inode);
        if (rule == CrashRule::InOrder) return renames_kept-- > 0;
        ++draws_;
        return rule == CrashRule::Torn && below(mix(mix(seed_, draws_), draws_), 2) == 0;
    });
    order_.clear();
    drop_unnamed_inodes();
    if (losses == nullptr) return;
    for (const LibraryDirectory::Change& change : undone) {
        if (change.from) {
            losses->renames.push_back({*change.from, change.to});
        } else if (std::ranges::count(losses->written, change.to.value()) == 0) {
            losses->created.push_back(change.to.value());
        }
    }
}

std::vector<std::string> LibraryDisk::lose_and_name_unsynced(CrashRule rule) {
    if (unsynced_.empty()) {
        lose_unsynced(rule);
        return {};
    }
    SimDisk::Contents before = disk_.cached_contents();
    lose_unsynced(rule);
    SimDisk::Contents after = disk_.contents();
    std::vector<std::string> names;
    for (const auto& [name, inode] : directory_.visible()) {
        if (before[inode] != after[inode]) names.push_back(name);
    }
    return names;
}

// Requires that everything is durable.
void LibraryDisk::drop_unnamed_inodes() {
    std::set<LibraryDirectory::Inode> named;
    for (const auto& [name, inode] : directory_.durable()) named.insert(inode);
    for (const std::string& inode : disk_.names()) {
        if (named.contains(inode)) continue;
        disk_.remove(inode);
        writes_.erase(inode);
    }
    disk_.sync_directory();
}

// The file has changed from this place on. If no data was stored there, what an earlier sync has
// written is the end of the file now.
void LibraryDisk::note_writes(const std::string& file, uint64_t from, bool stored) {
    std::set<uint64_t>& places = writes_[file];
    places.erase(places.lower_bound(from), places.end());
    if (stored || places.empty()) places.insert(from);
}

void LibraryDisk::lose_unsynced(CrashRule rule) {
    SimDisk::Contents left = rule == CrashRule::Torn ? SimDisk::Contents() : disk_.contents();
    for (const auto& [inode, changes] : std::exchange(unsynced_, {})) {
        note_writes(inode, changes.from, false);
        const auto kept = rule == CrashRule::InOrder ? std::ranges::count(order_, inode) : 0;
        if (kept == 0) continue;
        SimDisk::File& file = *disk_.open(inode, true);
        file.changes.resize(std::min(file.changes.size(), static_cast<std::size_t>(kept)));
        disk_.sync(file);
        left[inode] = file.durable;
    }
    rule == CrashRule::Torn ? disk_.crash() : disk_.replace_contents(left);
}

// A failed sync may have lost an inode whose name a later sync has stored. That file is empty.
SimDisk::Contents LibraryDisk::durable_files() const {
    SimDisk::Contents inodes = disk_.contents();
    SimDisk::Contents files;
    for (const auto& [name, inode] : directory_.durable()) files[name] = std::move(inodes[inode]);
    return files;
}

SimDisk::Contents LibraryDisk::damaged_files(uint64_t chance) const {
    SimDisk::Contents files = durable_files();
    const auto older_part = [this](const std::string& file, const FileContent& bytes) {
        const auto writes = writes_.find(directory_.durable().at(file));
        return writes == writes_.end() ? bytes.size()
                                       : std::min(*writes->second.rbegin(), bytes.size());
    };
    uint64_t all = 0;
    for (const auto& [file, bytes] : files) all += older_part(file, bytes);
    if (all == 0) return files;
    uint64_t place = below(chance, all);
    for (auto& [file, bytes] : files) {
        const uint64_t size = older_part(file, bytes);
        if (place < size) {
            bytes.flip(place, static_cast<uint8_t>(1 << (chance % 8)));
            break;
        }
        place -= size;
    }
    return files;
}

}  // namespace wavetank
