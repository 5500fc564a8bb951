// Follows applied entries, and notes where a new cluster has cut them off.
#include "sim/check/clients/lineage.h"

namespace wavetank {

Instant Lineage::end_before(LogIndex index) {
    Instant first = Instant::never();
    for (; !entries_.empty() && entries_.back().what.index >= index; entries_.pop_back()) {
        first = entries_.back().applied_at;
    }
    return first;
}

Instant Lineage::add(const ReplayedEntry& entry, Instant now) {
    if (!entries_.empty()) {
        const LogIndex first = entries_.front().what.index;
        if (entry.index < first || entry.index > entries_.back().what.index.next()) {
            return Instant::never();
        }
        const uint64_t place = entry.index.value() - first.value();
        if (place < entries_.size() && entries_[place].what.entry == entry.entry) {
            return Instant::never();
        }
    }
    const Instant removed = end_before(entry.index);
    entries_.push_back({entry, now});
    return removed;
}

void Lineage::on_apply(const AppliedEntry& application, Instant now) {
    add({application.index, application.entry, application.executed, application.reply_bytes,
         application.time},
        now);
}

void Lineage::on_new_cluster(const Successor& successor, Instant now) {
    Instant lost_from = Instant::never();
    for (const ReplayedEntry& entry : successor.replayed) {
        lost_from = std::min(lost_from, add(entry, now));
    }
    const LogBase& last = successor.snapshot.last;
    lost_from = std::min(lost_from, end_before(last.index));
    if (lost_from != Instant::never()) {
        gaps_.push_back({std::max(lost_from, successor.complete_until), now});
    }
    // The entry that names the new members changes nothing else.
    const Instant time = entries_.empty() ? Instant{} : entries_.back().what.time;
    add({.index = last.index, .entry = {.term = last.term, .time = last.clock.local}, .time = time},
        now);
}

// Without the lost commands, a search would have to try each of them at every later point.
void Lineage::on_new_real_cluster(const Successor& successor, const std::vector<Operation>& history,
                                  Instant now) {
    gaps_.push_back({successor.complete_until, now});
    for (; earlier_ < history.size(); ++earlier_) {
        const Operation& operation = history[earlier_];
        const bool is_owed = operation.outcome == OperationOutcome::Ok && !may_be_lost(operation);
        if (is_owed || operation.command.read_only()) continue;
        if (successor.lacks(operation.session, operation.sequence)) lost_.insert(earlier_);
    }
}

void Lineage::for_each(const std::function<void(const AppliedEntry&)>& each) const {
    for (const Known& known : entries_) {
        each({.index = known.what.index,
              .entry = known.what.entry,
              .executed = known.what.executed,
              .reply_bytes = known.what.reply_bytes,
              .time = known.what.time});
    }
}

}  // namespace wavetank
