// Passes changes to the simulated disk when the syncs before them are done.
#include "sim/library/library_disk.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/hash.h"

namespace wavetank {

void LibraryDisk::change(Change change) {
    queue_.emplace_back(std::move(change));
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
    next();
}

void LibraryDisk::fail_sync(CrashRule rule) {
    CHECK(!queue_.empty());
    lose_unsynced(rule);
    next();
}

void LibraryDisk::next() {
    queue_.pop_front();
    advance();
}

void LibraryDisk::advance() {
    while (!queue_.empty() && std::holds_alternative<Change>(queue_.front())) {
        carry_out(std::get<Change>(queue_.front()));
        queue_.pop_front();
    }
}

void LibraryDisk::carry_out(const Change& change) {
    Unsynced& all = unsynced_.try_emplace(change.file, Unsynced{change.place, false}).first->second;
    all.from = std::min(all.from, change.place);
    all.has_data |= change.bytes.find_first_not_of('\0') != std::string::npos;
    SimDisk::File& file = *disk_.open(change.file, true);
    if (change.cuts) {
        disk_.truncate(file, change.place);
    } else {
        disk_.write(file, change.place, change.bytes);
    }
}

void LibraryDisk::crash(CrashRule rule) {
    for (const auto& each : queue_) {
        if (const auto* change = std::get_if<Change>(&each)) carry_out(*change);
    }
    queue_.clear();
    lose_unsynced(rule);
}

// The file has changed from this place on. If no data was stored there, what an earlier sync has
// written is the end of the file now.
void LibraryDisk::note_writes(const std::string& file, uint64_t from, bool stored) {
    std::set<uint64_t>& places = writes_[file];
    places.erase(places.lower_bound(from), places.end());
    if (stored || places.empty()) places.insert(from);
}

void LibraryDisk::lose_unsynced(CrashRule rule) {
    for (const auto& [file, changes] : unsynced_) note_writes(file, changes.from, false);
    unsynced_.clear();
    if (rule == CrashRule::Torn) {
        disk_.crash();
    } else {
        disk_.replace(disk_.image());
    }
}

std::map<std::string, std::string> LibraryDisk::damaged_files(uint64_t chance) const {
    std::map<std::string, std::string> files = durable_files();
    const auto older_part = [this](const std::string& file, const std::string& bytes) {
        const auto writes = writes_.find(file);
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
            bytes[place] = static_cast<char>(bytes[place] ^ (1 << (chance % 8)));
            break;
        }
        place -= size;
    }
    return files;
}

}  // namespace wavetank
