#include "sim/check/library/library_group.h"

namespace wavetank {

void LibraryGroup::on_apply(ServerId server, const AppliedEntry& application) {
    saw_applied_ = true;
    outside_.on_apply(server, application);
}

void LibraryGroup::on_library_step(const LibraryStep& now) {
    only_applied_ = now.only_applied;
    saw_leader_ |= now.wins;
    saw_term_ |= now.current_term != Term();
    saw_vote_ |= now.vote != ServerId();
    saw_log_ |= now.entry != nullptr && now.last_index >= now.first_index;
    saw_commit_ |= now.commit_index != LogIndex();
    if (now.wins) outside_.on_leads(now.server, now.current_term);
    terms_.on_step(now);
    if (now.entry) state_.on_step(now);
    if (members_ && !now.only_applied) members_->on_step(now);
}

void LibraryGroup::on_acknowledged(const Operation& operation) {
    if (!is_store_) outside_.on_acknowledged(operation);
}

void LibraryGroup::finish(const FinalState& state) {
    for (const FinalState::Server& server : state.servers) {
        if (server.caught_up) outside_.finish(server.id, server.applied);
    }
}

void LibraryGroup::list_checks(Checks& checks) const {
    using enum CheckReason;
    checks.made_if(saw_leader_, "leaders", StateNotShown);
    checks.made_if(saw_applied_, "the entries that servers apply", AppliedNotShown);
    checks.made_if(saw_term_, "terms", StateNotShown);
    if (only_applied_ && !saw_vote_)
        return checks.skipped("the servers' own variables", "they are private");
    checks.made_if(saw_vote_, "votes", StateNotShown);
    checks.made_if(saw_log_, saw_log_ && !saw_commit_ ? "logs" : "logs and commits", LogNotShown);
    if (saw_log_ && !saw_commit_) checks.skipped("commits", StateNotShown);
    checks.skipped("disks, messages and timers", NeverShown);
}

}  // namespace wavetank
