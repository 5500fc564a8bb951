// Checks the progress of each replacement again and again.
#include "sim/fault/replacements.h"

#include <algorithm>

#include "core/base/sometimes.h"
#include "sim/fault/faults.h"
#include "sim/world/members.h"

namespace wavetank {
namespace {

// A library may not say that it is still busy with the last request.
constexpr Duration kPatienceWithLibrary = seconds(1);

}  // namespace

void Replacements::begin(uint32_t position) {
    const auto same = [&](const Job& job) { return job.position == position; };
    if (std::any_of(jobs_.begin(), jobs_.end(), same)) return;
    Job job{position};
    job.of_sound = health_.sound(position);
    const ServerId id = world_.node(position).id();
    for (const Configuration& members : configurations_that_count(world_)) {
        if (!members.contains(id)) continue;
        job.returns = true;
        job.as = members.is_voter(id) ? MemberKind::Voter : MemberKind::Learner;
    }
    jobs_.push_back(job);
    poll_soon();
}

void Replacements::look_after_all() {
    looks_after_all_ = true;
    poll_soon();
}

void Replacements::poll_soon() {
    if (polling_) return;
    polling_ = true;
    agenda_.at(world_.now() + pause_, [this] {
        polling_ = false;
        poll();
    });
}

void Replacements::poll() {
    if (looks_after_all_) start_what_is_down();
    std::erase_if(jobs_, [this](Job& job) { return go_on(job); });
    if (looks_after_all_ || !jobs_.empty()) poll_soon();
}

void Replacements::start_what_is_down() {
    const auto runs = [&](uint32_t position) { return world_.node(position).running(); };
    bool any_down = false;
    for (uint32_t position = 0; position < world_.servers(); ++position)
        any_down |= !runs(position);
    if (!any_down) return;
    const std::vector<bool> members = members_that_count(world_);
    for (uint32_t position = 0; position < world_.servers(); ++position) {
        if (!members[position] || runs(position)) continue;
        if (world_.node(position).disk_state() == DiskState::Sound) world_.start(position);
        if (world_.node(position).disk_state() != DiskState::Sound) begin(position);
    }
}

bool Replacements::possible(uint32_t position) const {
    if (world_.node(position).capabilities().starts_empty) return true;
    return members_that_count(world_)[position] && waiting_server();
}

bool Replacements::is_fit(uint32_t position) const {
    return health_.sound(position) && may_be_added(world_, position);
}

// A server that was removed still has its old disk and term, so it is the last choice.
std::optional<uint32_t> Replacements::waiting_server() const {
    const std::vector<bool> members = members_that_count(world_);
    std::optional<uint32_t> removed;
    for (uint32_t position = 0; position < world_.servers(); ++position) {
        const auto same = [&](const Job& job) { return job.position == position; };
        const bool taken = std::any_of(jobs_.begin(), jobs_.end(), same);
        if (members[position] || taken || !is_fit(position)) continue;
        if (!world_.member_history().was_ordered_out(world_.node(position).id())) return position;
        if (!removed) removed = position;
    }
    return removed;
}

bool Replacements::go_on(Job& job) {
    const bool member = members_that_count(world_)[job.position];
    if (!job.emptied) {
        if (member) {
            ask(job, false);
            return false;
        }
        if (!world_.node(job.position).capabilities().starts_empty) {
            const std::optional<uint32_t> other = waiting_server();
            if (!job.returns || !other) return true;
            job.position = *other;
        } else if (job.of_sound || !health_.sound(job.position)) {
            // Otherwise another action has emptied the disk meanwhile.
            world_.crash(job.position);
            world_.wipe(job.position);
        }
        world_.start(job.position);
        job.emptied = true;
    }
    if (job.returns && !member) {
        // The new disk may have been damaged too, while the server was not a member.
        job.emptied = is_fit(job.position);
        if (job.emptied) ask(job, true);
        return false;
    }
    const auto leader = current_leader(world_);
    if (!leader) return false;
    const Configuration& now = world_.node(*leader).facts().members;
    const bool is_missing = job.returns && !now.contains(world_.node(job.position).id());
    // It may be a member only in its own log, by an entry that its leader has lost.
    if (is_missing && looks_after_all_ && is_fit(job.position)) ask(job, true);
    if (now.joint() || is_missing) return false;
    SOMETIMES("a server with a damaged disk is replaced");
    world_.on_replaced(job.position);
    return true;
}

// If the leader is busy with another change, the request is repeated later. An intact server stays
// a member as long as the others need its disk.
void Replacements::ask(Job& job, bool add) {
    const auto leader = current_leader(world_);
    if (!leader || world_.now() < job.next_request) return;
    const Configuration& now = world_.node(*leader).facts().members;
    const ServerId id = world_.node(job.position).id();
    if (now.joint() || now.contains(id) == add) return;
    Configuration::Members members = now.members();
    if (add) {
        (job.as == MemberKind::Learner ? members.learners : members.voters).push_back(id);
    } else {
        std::erase(members.voters, id);
        std::erase(members.learners, id);
    }
    const Configuration wanted(members);
    const char* why = "";
    if (!wanted.valid(&why)) return;
    if (health_.sound(job.position) && !health_.may_ask_for(wanted)) return;
    if (std::string what = faults_.unsupported_in(members); !what.empty()) {
        return faults_.note_unsupported(std::move(what));
    }
    faults_.ask_for(members);
    if (!world_.node(*leader).capabilities().guards_admin_requests)
        job.next_request = world_.now() + kPatienceWithLibrary;
}

}  // namespace wavetank
