// Searches from the newest commit backwards, because files are written again and again.
#include "sim/disk/damage_ledger.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/hash.h"
#include "sim/disk/sqlite_places.h"

namespace wavetank {
namespace {

constexpr std::size_t kCommitsKept = 256;  // more than fit into a simulated log file

}  // namespace

DamageLedger::Outline DamageLedger::outline_of(const Recovered& state) {
    return {.hard_state = state.hard_state,
            .base = state.base.index,
            .last = state.base.index.plus(state.entries.size()),
            .snapshot = state.snapshot ? state.snapshot->index() : LogIndex()};
}

void DamageLedger::on_write(const std::string& file, SimDisk::Range range) {
    commits_.back().written.push_back({hash_bytes(file), range});
}

void DamageLedger::on_damage(const std::string& file, SimDisk::Range range) {
    if (range.size == 0) return;
    hit_ = true;
    const uint64_t name = hash_bytes(file);
    const uint64_t end = range.offset + range.size;
    for (auto commit = commits_.rbegin(); commit != commits_.rend(); ++commit) {
        for (const auto& [in, written] : commit->written) {
            const uint64_t written_end = written.offset + written.size;
            if (in != name || written_end <= range.offset || end <= written.offset) continue;
            commit->hit = true;
            commit->hit_in_wal |= file == kWalFile;
            // Nothing of earlier commits is left there.
            if (written.offset <= range.offset && end <= written_end) return;
        }
    }
}

void DamageLedger::begin_commit(std::span<const Write> writes) {
    Outline after = commits_.back().after;
    for (const Write& write : writes) {
        if (write.hard_state) after.hard_state = *write.hard_state;
        if (write.snapshot) after.snapshot = write.snapshot->index();
        if (write.compaction) after.base = write.compaction->base.index;
        if (write.compaction && write.compaction->whole_log) after.last = after.base;
        if (write.truncate_from) after.last = std::min(after.last, write.truncate_from->previous());
        for (const EntryRange& range : write.append) after.last = after.last.plus(range.size());
    }
    commits_.push_back({.after = after, .written = {}, .in_doubt = true});
    if (commits_.size() > kCommitsKept) commits_.pop_front();
}

void DamageLedger::on_start(ServerId server, const Recovered& found) {
    if (!owner_) owner_ = server;
    if (commits_.back().after == outline_of(found)) return end_commit();
    if (!commits_.back().in_doubt) return;
    // The start has written its bytes for the commit before.
    const Commit gone = std::move(commits_.back());
    commits_.pop_back();
    Commit& last = commits_.back();
    last.written.insert(last.written.end(), gone.written.begin(), gone.written.end());
    last.hit |= gone.hit;
    last.hit_in_wal |= gone.hit_in_wal;
}

std::string DamageLedger::unexplained(ServerId server, const Recovered& found) const {
    if (is_foreign(server)) return fmt::format("these are the files of server {}", owner_.value());
    const auto kept = std::find_if(
        commits_.rbegin(), commits_.rend(),
        [outline = outline_of(found)](const Commit& commit) { return commit.after == outline; });
    if (kept == commits_.rend()) return "none of its recent commits has left this state";
    std::size_t intact = 0;
    bool hides_next = false;
    for (auto commit = commits_.begin(); commit != commits_.end(); ++commit) {
        const auto wal = std::ranges::find(commit->written, hash_bytes(kWalFile), &Written::file);
        const bool is_hidden = hides_next && wal != commit->written.end();
        if (commit >= kept.base() && !commit->hit && !commit->in_doubt && !is_hidden) ++intact;
        if (wal == commit->written.end()) continue;
        // The end of a hidden transaction cannot be seen if its first frame has its salts in
        // another sector than its first 8 bytes.
        const bool hides_end = (wal->range.offset + 8) % SimDisk::kSectorBytes == 0;
        hides_next = commit->hit_in_wal || (is_hidden && hides_end);
    }
    if (intact == 0) return "";
    return fmt::format("its last {} commits are missing, and no fault has touched {} of them",
                       kept - commits_.rbegin(), intact);
}

}  // namespace wavetank
