// Asks the library for the state of its server, and shows that to the world and the oracles.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/base/hash.h"
#include "sim/hosting/library/library_server.h"
#include "sim/hosting/library/library_words.h"
#include "sim/hosting/library/threaded_library.h"
#include "sim/world/world.h"

namespace wavetank {
namespace {

std::vector<ServerId> servers_in(uint64_t bits) {
    std::vector<ServerId> servers;
    for (uint32_t i = 0; i < 64; ++i) {
        if ((bits >> i & 1) != 0) servers.emplace_back(i + 1);
    }
    return servers;
}

// An exception ends the process here, while the caller's AdapterCall exists.
template <class Function, class... Arguments>
auto ask_adapter(const Function& function, Arguments... arguments) noexcept {
    return function(arguments...);
}

bool is_locked(const SystemLibrary& library, void* server) {
    return library.has_threads() && threaded_server_of(server).is_locked();
}

}  // namespace

// The server may hold entries that it does not show.
void LibraryServer::hide() {
    if (world_.observer() != nullptr) world_.observer()->on_library_hidden(node_.id());
}

void LibraryServer::look() {
    if (auto* watcher = dynamic_cast<HostWatcher*>(world_.trace_sink())) {
        watcher->on_host(node_.id(), node_.clock().local(world_.now()) - world_.now(),
                         [this](const WantedPair& wanted) { return files_.search(wanted); });
    }
    if (!start_.library->has_started(start_.server)) return hide();
    const wt_state before = seen_;
    wt_state now{};
    {
        const InsideServer scope = inside("wavetank_look");
        ask_adapter(start_.library->look, start_.server, &now);
    }
    if (linux_.is_of_kit() && start_.library->output_facts == nullptr)
        has_sent_ |= linux_.has_kit_promised(now);
    if (now.role == WT_NOT_KNOWN_YET) return hide();
    losses_.clear();
    const bool is_half_changed = (now.role & WT_HALF_CHANGED) != 0;
    const uint32_t role = now.role & ~uint32_t{WT_HALF_CHANGED};
    is_witness_ = role == WT_WITNESS;
    if (role > WT_LEADER && !is_witness_)
        start_.broken(fmt::format("has the unknown role {}", now.role));
    now.role = is_witness_ ? uint32_t{WT_FOLLOWER} : role;
    if (is_witness_) now.applied = now.commit;
    latest_ = now;
    hold_ups_.on_state(now);
    // The goroutine that would save its term may be held up, while another one sends old news.
    if (hold_ups_.any()) has_sent_ = false;
    if (is_half_changed) return hide();
    seen_ = now;
    const auto output_facts = start_.library->output_facts;
    const OutputFacts printed =
        output_facts != nullptr ? output_facts(start_.server) : OutputFacts{.has_state = true};
    has_shown_state_ = printed.has_state;
    if (output_facts != nullptr) loaded_ = printed.snapshot;
    if (!linux_.is_of_kit())
        has_sent_ |= linux_.has_promised(now.term != before.term || now.vote != before.vote);
    if (seen_.first == 0) seen_.first = 1;
    const bool new_term = before.role == WT_LEADER && seen_.term != before.term;
    leaves_its_term_ =
        (leaves_its_term_ || new_term) && seen_.role == WT_LEADER && disk_.is_syncing();
    if (leaves_its_term_) seen_.role = WT_FOLLOWER;
    const uint64_t learners = learners_;
    if (can_.learners && !is_locked(*start_.library, start_.server)) {
        const InsideServer scope = inside("wavetank_learners");
        learners_ = ask_adapter(start_.library->learners, start_.server);
    }
    if (before.voters != seen_.voters || learners != learners_) look_at_members();
    const bool is_behind = start_.library->is_behind(start_.server);
    if (!is_behind) requests_.on_present_state();
    show(before, is_behind);
    // The thread that copies the state for the adapter may be the one that is held up.
    if (hold_ups_.any() || start_.library->is_held_up(start_.server) ||
        is_locked(*start_.library, start_.server) || printed.hides_entries)
        hide();
}

// The server waits for its disk, but has sent a message before. If this was an acknowledgement, a
// leader may count the entries now.
void LibraryServer::look_at_log() {
    const wt_state before = seen_;
    wt_state now{};
    {
        const InsideServer scope = inside("wavetank_look");
        ask_adapter(start_.library->look, start_.server, &now);
    }
    if (now.role == WT_NOT_KNOWN_YET) return;
    seen_.first = std::max<uint64_t>(now.first, 1);
    seen_.last = now.last;
    show(before, /*is_behind=*/true);
}

void LibraryServer::show(const wt_state& before, bool is_behind) {
    if (world_.tracing()) {
        std::string changes = changes_between(before, seen_, can_);
        if (!changes.empty()) trace(TraceKind::Wake, std::move(changes));
    }
    const bool new_term = seen_.term != before.term;
    // Without a term it is only a guess.
    const bool wins =
        seen_.role == WT_LEADER && seen_.term > 0 && (before.role != WT_LEADER || new_term);
    // It may sync later what it wrote in an earlier event, and tell nobody before that.
    const bool delays_sync = disk_.has_unsynced() && !new_term && seen_.vote == before.vote;
    const bool has_written = disk_.take_written();
    LibraryStep step{.server = ServerId(host_.id),
                     .role = facts().role,
                     .current_term = Term(seen_.term),
                     .vote = ServerId(seen_.vote),
                     .wins = wins,
                     .syncs = disk_.is_syncing(),
                     .speaks = has_sent_,
                     .is_known = has_sent_ && !disk_.is_syncing() && !delays_sync,
                     .first_index = LogIndex(seen_.first),
                     .last_index = LogIndex(seen_.last),
                     .commit_index = LogIndex(seen_.commit),
                     .last_applied = LogIndex(seen_.applied),
                     .voters = members_.voters(),
                     .voters_index = LogIndex(seen_.voters_index),
                     .only_applied = can_.shows_only_applied,
                     .loaded = loaded_,
                     .has_written = std::exchange(owes_log_, false) || has_written,
                     .disk_has_failed = disk_.has_failed(),
                     .has_received = has_received_,
                     .is_behind = is_behind};
    if (start_.library->output_facts != nullptr) {
        step.speaks = true;
        step.is_known = start_.library->output_facts(start_.server).is_durable &&
                        !disk_.is_syncing() && !disk_.has_unsynced();
    }
    if (is_locked(*start_.library, start_.server)) {
        // The next step that shows the log makes up for this one.
        owes_log_ = step.has_written || seen_.last != before.last;
    } else if (can_.shows_log) {
        step.entry_bytes = &entry_bytes_;
        step.entry = [this](LogIndex index) { return entry_at(index); };
        if (can_.replaces_leaders && (step.has_written || seen_.last != before.last))
            last_term_ = seen_.last < seen_.first ? Term() : entry_at(step.last_index).term;
    }
    if (world_.member_history().has_open_changes())
        step.halves = world_.member_history().halves_of(step.voters);
    note_rare_states(before);
    if (wins || (seen_.role == WT_LEADER && before.role != WT_LEADER))
        requests_.on_win(step.current_term);
    world_.on_library_step(step);
}

LibraryEntry LibraryServer::entry_at(LogIndex index) {
    const InsideServer scope = inside("wavetank_entry");
    wt_entry entry{};
    ask_adapter(start_.library->entry, start_.server, index.value(), &entry);
    entry_bytes_ = {static_cast<const char*>(entry.data.data), entry.data.size};
    return {Term(entry.term), hash_bytes(entry_bytes_)};
}

// Faults can be aimed at these (sim/fault/nemesis_ambush.cc). A start is none of them.
void LibraryServer::note_rare_states(const wt_state& before) {
    const auto note_if = [&](bool happens, const char* state) {
        if (happens) world_.pair_coverage().on_state(node_.position(), state, world_.now());
    };
    if (before.term == 0) return;
    note_if(seen_.vote != 0 && seen_.vote != host_.id &&
                (seen_.vote != before.vote || seen_.term != before.term),
            "a library votes for another server");
    note_if(seen_.role == WT_CANDIDATE && seen_.term != before.term, "a library campaigns");
    note_if(seen_.voters != before.voters, "a library changes its voters");
    note_if(can_.shows_log && seen_.first > before.first && seen_.first <= seen_.last,
            "a library compacts its log");
    note_if(seen_.last < before.last, "a library shortens its log");
}

void LibraryServer::look_at_members() {
    Configuration::Members members = first_members_.members();
    if (seen_.voters != 0) members.voters = servers_in(seen_.voters);
    // In the middle of a change, a server may be shown as both.
    if (seen_.voters != 0) members.learners = servers_in(learners_ & ~seen_.voters);
    const auto is_unknown = [this](ServerId id) { return id.value() > world_.servers(); };
    if (std::ranges::any_of(members.learners, is_unknown))
        start_.broken("shows a learner that is no server of the scenario");
    members_ = Configuration(std::move(members));
    world_.on_library_members();
}

std::optional<Instant> LibraryServer::last_message() const {
    const auto output_facts = start_.library->output_facts;
    return output_facts == nullptr ? std::nullopt : output_facts(start_.server).last_message;
}

ServerFacts LibraryServer::facts_of(const wt_state& state) const {
    return {
        .role = role_of(state),
        .term = Term(state.term),
        .commit = LogIndex(state.commit),
        .applied = std::max(applied_, LogIndex(state.applied)),
        .base = LogIndex(state.first == 0 ? 0 : state.first - 1),
        .last = LogIndex(state.last),
        .members = can_.runs_commands ? world_.committed_configuration().configuration : members_,
        .members_index = LogIndex(state.voters_index)};
}

}  // namespace wavetank
