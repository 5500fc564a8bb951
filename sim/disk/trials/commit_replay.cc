#include "sim/disk/trials/commit_replay.h"

#include <algorithm>
#include <span>
#include <utility>

#include "core/base/hash.h"
#include "sim/disk/write_size.h"
#include "sim/kernel/chance.h"

namespace wavetank {
namespace {

// A server that writes more than this between two replays gets none until its next start.
constexpr std::size_t kKeptWritesMax = 512;
constexpr uint64_t kKeptBytesMax = 256 << 10;
// A wrong change may show only in the commits after it.
constexpr uint32_t kCommitsAfterRare = 3;
// Before the last commits, those that only append are merged, because each commit is expensive.
constexpr std::size_t kExactCommits = 8;
constexpr std::size_t kMergedWritesMax = 16;

bool only_appends(const Write& write) {
    return write.pieces.empty() && !write.snapshot && !write.compaction && !write.truncate_from;
}

// One in this number of such commits leads to a replay; zero: none. The numbers are chosen so that
// replays take less than 5 % of the swarm's time. `last` is the end of the log before the commit.
uint64_t rarity_of(std::span<const Write> commit, LogIndex last, LogIndex base) {
    uint64_t one_in = 0;
    bool follows_change = false;
    for (const Write& write : commit) {
        if (write.truncate_from) {
            const bool empties_log = base && *write.truncate_from == base.next();
            if (follows_change || write.snapshot || empties_log) return 1;
            one_in = 12;
        } else if (removes_entries(write)) {
            const bool log_goes_beyond = last >= write.compaction->base.index;
            if (log_goes_beyond || (follows_change && !commit.back().append.empty())) return 1;
            one_in = follows_change ? 4 : 48;
        }
        follows_change |= !write.append.empty() || write.snapshot || write.truncate_from;
        if (!write.append.empty()) last = write.append.back().last_index();
    }
    return one_in;
}

}  // namespace

CommitReplay::CommitReplay(SqliteHost::Setup host, Recovered initial, Payload snapshot)
    : setup_(std::move(host)),
      initial_(std::move(initial)),
      snapshot_(std::move(snapshot)),
      last_(initial_.base.index.plus(initial_.entries.size())) {}

void CommitReplay::submit(const Write& write) {
    if (given_up_) return;
    bytes_ += bytes_of(write);
    if (writes_.size() == kKeptWritesMax || bytes_ > kKeptBytesMax) return give_up();
    writes_.push_back(write);
}

void CommitReplay::give_up() {
    given_up_ = true;
    due_after_ = 0;
    writes_ = {};
    initial_ = {};
    host_.reset();
}

void CommitReplay::commit(std::size_t count, const MemoryStorage& model) {
    if (given_up_) return;
    const std::size_t first = commits_.empty() ? 0 : commits_.back();
    commits_.push_back(first + count);
    const LogIndex last = std::exchange(last_, model.last_index());
    if (due_after_ == 1) return finish(model);
    if (due_after_ > 1) {
        --due_after_;
    } else if (const uint64_t one_in =
                   rarity_of(std::span(writes_).subspan(first, count), last, model.base().index)) {
        if (below(mix(setup_.seed, ++draws_), one_in) == 0) due_after_ = kCommitsAfterRare;
    }
}

void CommitReplay::finish(const MemoryStorage& model) {
    if (std::exchange(due_after_, 0) == 0) return;
    if (!host_) {
        setup_.report = [report = std::move(setup_.report),
                         log_files = setup_.log_files](StorageDefect defect) {
            defect.what += log_files ? " (in a replay of its commits on log files)"
                                     : " (in a replay of its commits on SQLite)";
            report(defect);
        };
        host_ = std::make_unique<SqliteHost>(setup_, std::exchange(initial_, {}), snapshot_);
    }
    if (!catch_up()) return give_up();
    host_->verify(model);
}

// Returns false if a commit has failed, which the host reports.
bool CommitReplay::catch_up() {
    const auto is_plain = [this](std::size_t from, std::size_t to) {
        return to - from <= kMergedWritesMax &&
               std::ranges::all_of(std::span(writes_).subspan(from, to - from), only_appends);
    };
    // A slower disk would have had more writes in each commit. Half of the replays try that.
    const uint64_t bits = mix(setup_.seed, ++draws_);
    const auto is_merged = [bits](std::size_t commit) {
        return below(mix(bits, 0), 2) == 0 && below(mix(bits, commit + 1), 4) > 0;
    };
    std::size_t done = 0;
    for (std::size_t i = 0; i < commits_.size(); ++i) {
        if (i + kExactCommits < commits_.size() && is_plain(done, commits_[i + 1])) continue;
        if (i + 1 < commits_.size() && is_merged(i)) continue;
        for (; done < commits_[i]; ++done) host_->submit(writes_[done]);
        if (!host_->is_open() || !host_->sync(host_->queue().size())) return false;
    }
    writes_.erase(writes_.begin(), writes_.begin() + static_cast<std::ptrdiff_t>(done));
    commits_.clear();
    bytes_ = 0;
    return true;
}

}  // namespace wavetank
