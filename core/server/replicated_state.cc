// Passes entries to the sessions, and through them to the state machine.
#include "core/server/replicated_state.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/raft/version_1_entry.h"

namespace wavetank {

bool ReplicatedState::apply(LogIndex index, const Entry& entry) {
    if (is_of_version_1(entry)) [[unlikely]] {
        sessions_.advance_as_version_1({index, entry.time}, options_);
    } else {
        sessions_.advance({index, entry.time});
    }
    machine_->pass(sessions_.time());
    if (entry.kind != EntryKind::Command) return false;
    // The payload must have the same bytes as when the entry was created; otherwise this server
    // would carry out another command than the others.
    CHECK(entry.payload.verify());
    const auto command = decode_session_command(entry.payload.bytes());
    if (!command) return false;  // not written by this code; ignored on every server
    return sessions_.carry_out(*command, [&](std::string_view body) {
        return machine_->apply(
            {body, index, sessions_.time(), command->session, command->has_limits});
    });
}

Instant ReplicatedState::due() const {
    const Instant due = machine_->due();
    if (due == Instant::never()) return due;
    return saturated(sessions_.entry_time(), std::max(due - sessions_.time(), Duration{}));
}

Instant ReplicatedState::entry_due(Duration election_timeout) const {
    const Instant timer = due();
    if (timer == Instant::never() && !machine_->depends_on_time()) return timer;
    const Duration counted = sessions_.limits().expire_after / 4;
    const Duration often = election_timeout * kTimeoutsBetweenEntries;
    const Duration pause = timer == Instant::never() ? std::max(counted, often)
                                                     : std::clamp(counted, election_timeout, often);
    return std::min(timer, saturated(sessions_.entry_time(), pause));
}

void ReplicatedState::freeze() {
    sessions_.freeze();
    machine_->freeze();
    sessions_saved_ = false;
}

bool ReplicatedState::save_some(std::string& out, std::size_t bytes_max) {
    if (!sessions_saved_) {
        const std::size_t size_before = out.size();
        sessions_saved_ = sessions_.save_some(out, bytes_max);
        const std::size_t written = out.size() - size_before;
        if (!sessions_saved_ || written >= bytes_max) return false;
        bytes_max -= written;
    }
    return machine_->save_some(out, bytes_max);
}

void ReplicatedState::thaw() {
    sessions_.thaw();
    machine_->thaw();
}

bool ReplicatedState::load(std::string_view data) {
    Decoder decoder(data);
    SessionTable sessions;
    if (!sessions.load(decoder) || !machine_->load(decoder.rest())) return false;
    sessions_ = std::move(sessions);
    return true;
}

}  // namespace wavetank
