#include "core/server/pending_commands.h"

#include <bit>

#include "core/base/hash.h"
#include "core/server/session_command.h"

namespace wavetank {

// The commands of one session go to neighbouring buckets, which saves misses of the cache.
inline LogIndex& PendingCommands::bucket_of(CommandName name) {
    return buckets_[(mix(name.session.value(), 0) + name.sequence) & (buckets_.size() - 1)];
}

LogIndex PendingCommands::find(const Raft& leader, LogIndex applied, CommandName name) {
    const Log& log = leader.log();
    const uint64_t pending = log.last_index().value() - applied.value();
    if (term_ != leader.current_term() || pending * 2 > buckets_.size()) {
        term_ = leader.current_term();
        entries_.clear();
        buckets_.assign(std::bit_ceil(pending * 4), LogIndex());
    }
    for (; !entries_.empty() && first_ <= applied; first_ = first_.next()) entries_.pop_front();
    first_ = applied.next();
    while (entries_.size() < pending) {
        const LogIndex index = first_.plus(entries_.size());
        const Entry& entry = log.entry_at(index);
        const bool is_readable = entry.kind == EntryKind::Command && !entry.payload.is_absent();
        const auto command =
            is_readable ? decode_session_command(entry.payload.bytes()) : std::nullopt;
        Known known;
        if (command && command->sequence > 0) {
            known.name = {command->session, command->sequence};
            known.older = std::exchange(bucket_of(known.name), index);
        }
        entries_.push_back(known);
    }
    for (LogIndex index = bucket_of(name); index > applied;) {
        const Known& known = entries_[index.value() - first_.value()];
        if (known.name == name) return index;
        index = known.older;
    }
    return {};
}

}  // namespace wavetank
