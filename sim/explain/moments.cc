// Converts what the simulator shows to moments.
#include "sim/explain/moments.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <ranges>

#include "core/base/text.h"
#include "core/quorum/configuration.h"
#include "core/server/session_command.h"
#include "sim/observe/findings.h"
#include "sim/observe/words.h"
#include "sim/observe/write_words.h"
#include "sim/record/history.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

const char* words_of(SessionCommandKind kind) {
    switch (kind) {
        case SessionCommandKind::Open:
            return "opens a session";
        case SessionCommandKind::KeepAlive:
            return "keeps a session alive";
        case SessionCommandKind::Close:
            return "closes a session";
        case SessionCommandKind::SetLimits:
            return "sets the limits of sessions";
        case SessionCommandKind::Command:
            break;
    }
    return "a command";
}

std::string shortened(const std::string& line) {
    constexpr std::size_t kLengthMax = 120;
    return line.size() <= kLengthMax ? line : line.substr(0, kLengthMax) + "...";
}

// A line is "WORK: CALL, CALL, ..." (sim/disk/traced_calls.h).
void note_storage(const Fact& line, StorageWork* work) {
    constexpr std::size_t kLinesMax = 40;
    work->lines.push_back(line);
    if (work->lines.size() > kLinesMax) work->lines.pop_front();
    const std::string calls = line.what + ",";
    if (const std::size_t end = calls.find(" (fails),"); end != std::string::npos) {
        const std::size_t begin = calls.find_last_of(":,", end) + 2;
        work->failure = line;
        work->failure->what = phrase("gets an error when it {}{}", calls.substr(begin, end - begin),
                                     calls.starts_with("opens") ? ", during its start" : "");
    }
    if (calls.find("syncs raft.db-wal,") != std::string::npos) ++work->commits_to_wal;
    if (calls.find("writes raft.db,") == std::string::npos) return;
    work->checkpoint = line.event;
    work->commits_to_wal = 0;
}

// True if its library calls it a vote or a request for one, but no pre-vote.
bool is_about_vote(const Said& said) {
    std::string kind;
    for (const char c : said.words.substr(0, said.words.find('{'))) {
        const int lower = std::tolower(static_cast<unsigned char>(c));
        if (std::isalpha(lower) != 0) kind += static_cast<char>(lower);
    }
    return kind.contains("vote") && !kind.contains("prevote");
}

}  // namespace

Instant Course::at(uint64_t event) const {
    return times.empty() ? Instant() : times[std::min<uint64_t>(event, times.size() - 1)];
}

std::string Course::time_between(uint64_t from, uint64_t to) const {
    return rounded(at(to) - at(from));
}

std::string Course::words_of_links_in(uint64_t event) const {
    const auto changes = link_changes.find(event);
    return changes == link_changes.end() ? "" : words_of_links(changes->second);
}

void Moments::expect(const Finding& finding) {
    untold_ = finding.proved.needed;
    end_ = finding.event;
    if (finding.oracle == kLinearizabilityRule && !finding.subject.commands.empty())
        course_.missed_write.follow(finding.subject.commands.front());
}

void Moments::on_host(ServerId server, Duration clock_ahead, FileSearch search) {
    course_.clocks[server] = clock_ahead;
    course_.missed_write.on_step(server, std::move(search));
}

// A random fault is listed up to a nanosecond late (sim/fault/drawn_faults.h).
void Moments::on_event(uint64_t number, Instant at) {
    std::erase_if(untold_, [&](const ProvedFaults::Fault& fault) {
        if (!fault.label.empty()) return true;
        if (fault.at + nanoseconds(1) >= at) return false;
        const std::vector<TraceEvent>& lines = course_.faults_and_steps;
        if (lines.empty() || lines.back().at + nanoseconds(1) < fault.at)
            on_event({.number = event_, .at = at_, .kind = TraceKind::Fault, .words = fault.words});
        return true;
    });
    event_ = number;
    at_ = at;
    course_.times.resize(number + 1, at);
    course_.missed_write.on_event(number);
    if (number == end_) course_.missed_write.search_all();
}

void Moments::begin_fault(std::optional<std::size_t>& place, Moment fault) {
    end_fault(place);
    place = course_.moments.size();
    fault.ended = Moment::kInForce;
    add(std::move(fault));
}

void Moments::end_fault(std::optional<std::size_t>& place) {
    if (place) course_.moments[*place].ended = event_;
    place.reset();
}

void Moments::on_pause(ServerId server, bool paused) {
    if (!paused) return end_fault(seen_[server].paused);
    begin_fault(seen_[server].paused, {.kind = Moment::Kind::Fault,
                                       .server = server,
                                       .words = "is paused",
                                       .fault = FaultKind::Stall});
}

// A fault of the network lasts until all links of its event are open again.
void Moments::on_link(ServerId from, ServerId to, LinkState state) {
    course_.link_changes[event_][{from, to}] = state;
    for (auto& [began, links] : course_.cuts) {
        if (links.erase({from, to}) > 0 && links.empty()) set_end_of_cuts(began, event_);
    }
    std::erase_if(course_.cuts, [](const auto& each) { return each.second.empty(); });
    if (state == LinkState::Open) return;
    course_.cuts[event_][{from, to}] = state;
    set_end_of_cuts(event_, Moment::kInForce);
}

void Moments::set_end_of_cuts(uint64_t began, uint64_t ended) {
    auto m = std::ranges::lower_bound(course_.moments, began, {}, &Moment::event);
    for (; m != course_.moments.end() && m->event == began; ++m) {
        if (m->fault == FaultKind::Network && !m->server) m->ended = ended;
    }
}

void Moments::on_start(const Options& options, const Recovered&) {
    old_writes_.insert(options.id);
    committed_[options.id] = LogIndex();
    seen_[options.id].restarts = true;
    course_.election_timeout = options.election_timeout_min;
    course_.lease_duration = options.lease_duration;
    seen_[options.id].damaged = false;
    end_fault(seen_[options.id].down);
    course_.inputs.on_start(event_, options.id);
    course_.missed_write.on_start(options.id);
}

void Moments::on_crash(ServerId server) {
    end_fault(seen_[server].paused);
    begin_fault(seen_[server].down, {.kind = Moment::Kind::Down, .server = server});
    course_.inputs.on_crash(server);
    course_.missed_write.on_crash(server);
    course_.clocks.erase(server);
    made_.erase(server);
    course_.machine_steps.erase(server);
    course_.interruptions.erase(server);
    course_.misapplied.erase(server);
    seen_[server].machine = {};
    seen_[server].role = Role::Follower;
}

void Moments::on_wiped(ServerId server) {
    // The trace has told it, too.
    std::vector<Moment>& all = course_.moments;
    while (!all.empty() && all.back().event == event_ && all.back().fault == FaultKind::Disk) {
        all.pop_back();
    }
    add({.kind = Moment::Kind::Wiped, .server = server});
    course_.missed_write.on_wiped(server);
}

void Moments::on_write(ServerId server, const Write& write) {
    std::vector<OpenWrite>& open = course_.open_writes[server];
    if (old_writes_.erase(server) > 0) open.clear();
    open.push_back({write.id, event_, parts_of(write)});
    if (write.snapshot || write.compaction) note_snapshot(server, write);
    if (write.compaction && write.compaction->whole_log) {
        add({.kind = Moment::Kind::Installs, .server = server, .to = write.compaction->base.index});
    }
    if (write.truncate_from) {
        add({.kind = Moment::Kind::Removes, .server = server, .from = *write.truncate_from});
    }
    const auto [led, made] = made_[server];
    for (const EntryRange& range : write.append) {
        for (uint32_t i = 0; i < range.size(); ++i) {
            const LogIndex index = range.first_index().plus(i);
            if (range[i].term != led || index > made) note_append(server, index, range[i]);
        }
    }
}

void Moments::note_snapshot(ServerId server, const Write& write) {
    constexpr std::size_t kKeptWrites = 3;
    std::deque<Fact>& writes = course_.freeing_writes[server];
    writes.push_back(since(event_, fact(server, "makes rows unused: writes {}", parts_of(write))));
    if (writes.size() > kKeptWrites) writes.pop_front();
    if (!write.snapshot) return;
    const LogIndex index = write.snapshot->index();
    const Fact own =
        since(event_, fact(server, "is the first to save this snapshot up to entry {}", index));
    course_.snapshot_origins[{server, index}] =
        first_snapshots_.try_emplace({index, write.snapshot->digest}, own).first->second;
}

void Moments::note_append(ServerId server, LogIndex index, const Entry& entry) {
    note_entry(index, entry);
    Moment* last = course_.moments.empty() ? nullptr : &course_.moments.back();
    const bool continues = last != nullptr && last->event == event_ &&
                           last->kind == Moment::Kind::Appends && last->server == server &&
                           last->term == entry.term;
    if (continues) {
        last->to = index;
        return;
    }
    add({.kind = Moment::Kind::Appends,
         .server = server,
         .term = entry.term,
         .from = index,
         .to = index});
}

// The writes of a leader may wait while its followers write the same entries.
void Moments::note_new_entries(const Observation& now) {
    const Term term = now.current_term;
    const LogIndex last = now.log->last_index();
    const auto is_new = [&](LogIndex index) {
        return index > now.log->base().index && now.log->in_memory(index) &&
               now.log->term_at(index) == term && !course_.entries.contains({index, term});
    };
    LogIndex known = last;
    while (is_new(known)) known = known.previous();
    for (LogIndex index = known.next(); index <= last; index = index.next()) {
        note_append(now.server, index, now.log->entry_at(index));
        made_[now.server] = {term, index};
    }
}

void Moments::note_leader(ServerId server, Term term, const Configuration& members) {
    add({.kind = Moment::Kind::Leads,
         .server = server,
         .term = term,
         .words = members == first_members_ ? "" : members.to_string()});
}

void Moments::on_step(const Observation& now) {
    if (!first_members_ && !now.configuration->all().empty()) first_members_ = *now.configuration;
    course_.inputs.on_step(event_, now);
    course_.clocks[now.server] = now.clock.local - at_;
    if (const auto* recv = std::get_if<Recv>(now.input)) {
        const Said* said = course_.messages.on_arrival(event_, now.server, *recv);
        course_.inputs.attach(event_, now.server, said);
        const auto* vote = std::get_if<RequestVoteReply>(&recv->message);
        if (vote != nullptr && vote->granted) {
            add({.kind = Moment::Kind::Elected,
                 .server = now.server,
                 .term = vote->term,
                 .other = recv->from});
        }
    }
    for (const Event& event : now.output->events) {
        if (const auto* won = std::get_if<BecameLeader>(&event)) {
            note_leader(now.server, won->term, *now.configuration);
        } else if (const auto* left = std::get_if<SteppedDown>(&event)) {
            add({.kind = Moment::Kind::Deposed, .server = now.server, .term = left->term});
        } else if (const auto* asks = std::get_if<BecameCandidate>(&event)) {
            add({.kind = Moment::Kind::Campaigns, .server = now.server, .term = asks->term});
        }
    }
    if (now.role == Role::Leader) note_new_entries(now);
    note_commit(now.server, now.commit_index);
}

// The messages of a library are bytes. A vote has arrived if its server has shown it, and a message
// that the server has sent since then has reached the candidate. If the library names its votes,
// only such a message counts. Nobody is named if that leaves a doubt about who has elected it.
void Moments::note_arrived_votes(const LibraryStep& winner, uint64_t campaign) {
    std::vector<const Said*> since;
    for (const Said& said : std::views::reverse(course_.messages.all())) {
        if (said.first < campaign) break;
        if (said.from.server && said.to.server) since.push_back(&said);
    }
    const bool names_votes = std::ranges::any_of(since, [&](const Said* said) {
        return said->from.server == winner.server && is_about_vote(*said);
    });
    std::map<ServerId, uint64_t> arrived;
    std::set<ServerId> in_doubt;
    for (const Moment& vote : course_.moments) {
        if (vote.kind != Moment::Kind::Votes || vote.term != winner.current_term ||
            vote.other != winner.server)
            continue;
        for (const Said* said : since) {
            if (said->from.server != vote.server || said->to.server != winner.server) continue;
            if (said->came == 0 || said->term > vote.term) continue;
            if (names_votes && !is_about_vote(*said)) continue;
            if (said->first >= vote.event) arrived[vote.server] = said->first_came;
            if (!arrived.contains(vote.server)) in_doubt.insert(vote.server);
        }
    }
    const std::size_t needed = winner.voters.size() / 2;
    const bool is_known = names_votes ? in_doubt.empty() || arrived.size() >= needed
                                      : in_doubt.empty() && arrived.size() == needed;
    if (!is_known) return;
    for (const auto& [voter, event] : arrived) {
        add({.kind = Moment::Kind::Elected,
             .server = winner.server,
             .term = winner.current_term,
             .other = voter,
             .arrived = event});
    }
}

void Moments::on_library_step(const LibraryStep& now) {
    Seen& seen = seen_[now.server];
    const Term term = now.current_term;
    const Configuration members = Configuration::of_voters(now.voters);
    if (!first_members_) first_members_ = members;
    course_.inputs.on_library_step(event_, now, course_.shown.log_end);
    course_.messages.on_term(event_, now.server, term);
    if (now.entry) follow_log(now, seen);
    if (now.entry || seen.log.empty()) seen.restarts = false;
    seen.of_library = true;
    if (seen.term && seen.role == Role::Leader && (now.role != Role::Leader || now.wins)) {
        add({.kind = Moment::Kind::Deposed, .server = now.server, .term = seen.term});
    }
    if (now.role == Role::Candidate && (seen.role != Role::Candidate || term != seen.term)) {
        add({.kind = Moment::Kind::Campaigns, .server = now.server, .term = term});
        seen.campaign = event_;
    }
    const bool votes = now.vote && (now.vote != seen.vote || term != seen.term);
    if (votes && now.vote != now.server) {
        add({.kind = Moment::Kind::Votes, .server = now.server, .term = term, .other = now.vote});
    }
    if (now.wins) {
        note_arrived_votes(now, seen.campaign);
        note_leader(now.server, term, members);
    }
    seen.term = term;
    seen.vote = now.vote;
    seen.role = now.role;
    note_commit(now.server, now.commit_index);
}

void Moments::on_restored(ServerId server, const SnapshotMeta& snapshot, uint64_t) {
    add({.kind = Moment::Kind::Loads, .server = server, .to = snapshot.index()});
    course_.machine_steps[server].push_back({snapshot.index(), event_, true});
}

void Moments::on_library_load(ServerId server, LogIndex index) {
    seen_[server].machine = {index, event_, true};
    add({.kind = Moment::Kind::Loads, .server = server, .to = index});
    course_.inputs.add_result(event_, server, phrase("loads a snapshot up to entry {}", index));
}

// A start that fails is no crash of a running server, so it has no such moment.
void Moments::on_library_loss(ServerId server, const std::string& words) {
    for (auto m = course_.moments.rbegin(); m != course_.moments.rend() && m->event == event_;
         ++m) {
        if (m->kind != Moment::Kind::Down || m->server != server) continue;
        m->words = words;
        return;
    }
}

void Moments::on_library_disk_error(ServerId server, DiskError error) {
    seen_[server].damaged = error == DiskError::Damage;
    add({.kind = Moment::Kind::DiskFails, .server = server, .words = std::string(words_of(error))});
}

void Moments::on_library_send(ServerId from, ServerId to, uint64_t message) {
    const Messages::Bytes sent{from, to, message, std::exchange(next_message_, {})};
    course_.messages.on_send(event_, at_, sent);
    course_.inputs.on_library_send(event_, sent);
    course_.missed_write.on_send(from);
}

void Moments::on_library_arrival(ServerId at, ServerId from, uint64_t message) {
    course_.messages.on_arrival(event_, at_, {from, at, message});
}

// Entries only change at the end of a log.
void Moments::follow_log(const LibraryStep& now, Seen& seen) {
    std::vector<Term>& log = seen.log;
    const std::size_t end = now.last_index.value() + 1;
    std::size_t same = std::min(log.size(), end);
    const auto first = static_cast<std::size_t>(now.first_index.value());
    while (same > first && now.entry(LogIndex(same - 1)).term != log[same - 1]) --same;
    if (same < log.size()) {
        const auto kind = seen.restarts ? Moment::Kind::Loses : Moment::Kind::Removes;
        add({.kind = kind, .server = now.server, .from = LogIndex(same), .damaged = seen.damaged});
    }
    log.resize(end);
    for (std::size_t i = std::max(same, first); i < end; ++i) {
        const LogIndex index(i);
        const LibraryEntry entry = now.entry(index);
        log[i] = entry.term;
        const KnownEntry fresh{.event = event_, .digest = entry.digest};
        const auto known = course_.entries.try_emplace({index, entry.term}, fresh).first;
        const bool conflicts = known->second.digest != entry.digest;
        if (i > same && i > first && log[i] == log[i - 1] &&
            course_.moments.back().conflicts == conflicts) {
            course_.moments.back().to = index;
            continue;
        }
        add({.kind = Moment::Kind::Appends,
             .server = now.server,
             .term = log[i],
             .from = index,
             .to = index,
             .conflicts = conflicts});
    }
}

void Moments::note_commit(ServerId server, LogIndex commit) {
    LogIndex& committed = committed_[server];
    if (commit <= committed) return;
    add({.kind = Moment::Kind::Commits, .server = server, .from = committed.next(), .to = commit});
    committed = commit;
}

void Moments::note_entry(LogIndex index, const Entry& entry) {
    KnownEntry& known = course_.entries[{index, entry.term}];
    if (known.event == 0) known.event = event_;
    if (!known.words.empty()) return;
    if (entry.kind == EntryKind::Configuration) {
        const auto members = decode_configuration(entry.payload.bytes());
        known.words = "members " + (members ? members->to_string() : "?");
        known.members = true;
        return;
    }
    const auto command = decode_session_command(entry.payload.bytes());
    if (entry.kind == EntryKind::Empty || !command) {
        known.words = "empty";
        return;
    }
    known.command = {command->session, command->sequence};
    known.client = command->client;
    known.kind = command->kind;
    known.words = command->kind == SessionCommandKind::Command ? words_of_command(command->body)
                                                               : words_of(command->kind);
}

// The digest of the sessions covers the time, and the replies of the application.
void Moments::compare_states(ServerId server, const AppliedEntry& application) {
    if (!application.sessions_digest || course_.other_state) return;
    const StateParts own{application.machine_digest, *application.sessions_digest,
                         application.time};
    const StateParts& first = first_states_.try_emplace(application.index, own).first->second;
    if (first.whole == own.whole) return;
    const char* part = first.time != own.time           ? "the time of the log"
                       : first.sessions != own.sessions ? "the client sessions, or their replies"
                                                        : "the state of the application";
    course_.other_state =
        since(event_, fact(server, "differs after entry {} in {}", application.index, part));
}

// A library applies only the entries with commands, so a gap counts only if another server has
// applied something there.
void Moments::check_order(ServerId server, LogIndex index) {
    const MachineStep last = std::exchange(seen_[server].machine, {index, event_});
    first_appliers_.try_emplace(index, server);
    const auto next = first_appliers_.upper_bound(last.index);
    if (index > last.index && next->first == index) return;
    const std::string before = !last.index  ? "its start"
                               : last.loads ? phrase("a snapshot up to entry {}", last.index)
                                            : phrase("entry {}", last.index);
    course_.misapplied.try_emplace(
        server, since(event_, fact(server, "applies entry {} next after {}", index, before)),
        index <= last.index
            ? "its state contains that entry already"
            : phrase("it skips entry {}, which server {} has applied", next->first, next->second));
}

// The commands in the log of a library have no term, but the log has.
void Moments::on_apply(ServerId server, const AppliedEntry& application) {
    compare_states(server, application);
    if (seen_[server].of_library) {
        check_order(server, application.index);
    } else {
        course_.machine_steps[server].push_back({application.index, event_});
    }
    const std::vector<Term>& log = terms_in_log(server);
    const auto index = static_cast<std::size_t>(application.index.value());
    if (application.entry.term || index >= log.size()) return;
    Entry entry = application.entry;
    entry.term = log[index];
    note_entry(application.index, entry);
}

void Moments::on_durable(ServerId server, WriteId upto) {
    std::erase_if(course_.open_writes[server],
                  [&](const OpenWrite& write) { return write.id <= upto; });
}

void Moments::on_send(ServerId from, const Send& send) {
    course_.messages.on_send(event_, from, send);
    const auto* vote = std::get_if<RequestVoteReply>(&send.message);
    if (vote == nullptr || !vote->granted) return;
    add({.kind = Moment::Kind::Votes, .server = from, .term = vote->term, .other = send.to});
}

void Moments::on_request(ServerId server, const ClientRequest& request) {
    const Said* said = course_.messages.on_request(event_, server, request);
    course_.missed_write.on_request(request);
    // A library may be busy with another input.
    if (!seen_[server].of_library) course_.inputs.attach(event_, server, said);
}

void Moments::on_reply(ServerId server, const ClientReply& reply) {
    course_.messages.on_reply(event_, server, reply);
    course_.missed_write.on_reply(server, reply);
    course_.inputs.add_result(
        event_, server,
        phrase("answers {}: {}", words_of(Party{{}, reply.client}), words_of_answer(reply)));
}

void Moments::note_thread(const TraceEvent& line) {
    constexpr std::size_t kKeptMax = 32;
    const std::string& thread = line.gist;
    std::vector<Interruption>& all = course_.interruptions[line.server];
    if (line.fault == FaultKind::Stall) {
        std::erase_if(all, [&](const Interruption& old) {
            return !old.overtaken && (old.ended != UINT64_MAX || old.thread == thread);
        });
        if (all.size() == kKeptMax) all.erase(all.begin());
        all.push_back({thread, line.words, event_});
        return;
    }
    course_.inputs.on_thread(event_, line.server, thread);
    for (Interruption& open : all) {
        if (open.ended != UINT64_MAX) continue;
        if (open.thread == thread) open.ended = event_;
        if (open.thread != thread) open.overtaken = true;
    }
}

void Moments::note_sources(const TraceEvent& line) {
    if (line.topic == TraceTopic::StepFails) {
        step_failed_in_ = event_;
        course_.inputs.ignore_changes_in(event_);
    }
    if (line.kind == TraceKind::Fault || line.kind == TraceKind::Step)
        course_.faults_and_steps.push_back(line);
    if (line.kind == TraceKind::Client && !line.server && line.peer) {
        course_.last_reply = {"network",
                              phrase("delivers from server {}: {}", line.peer, line.words), event_,
                              subject_of(line.peer)};
    }
    if (line.topic != TraceTopic::Storage) return;
    note_storage({phrase("server {}", line.server), line.words, event_},
                 &course_.storage_work[line.server]);
}

void Moments::on_event(const TraceEvent& event) {
    note_sources(event);
    if (event.kind == TraceKind::Lost && event.server && event.peer) {
        course_.losses[{event.peer, event.server}].push_back(event_);
    }
    if (event.topic == TraceTopic::Sends) next_message_ = event.gist;
    if (event.topic == TraceTopic::Log) {
        const std::string logs = phrase("logs \"{}\"", shortened(event.words));
        course_.last_logged[event.server] = {phrase("server {}", event.server), logs, event_};
    }
    const bool is_gap = event.topic == TraceTopic::HeldUpInGap;
    if ((is_gap || event.topic == TraceTopic::HeldUp) && !event.gist.empty()) {
        const HeldGoroutine held{event.server, event.gist, event.words,
                                 event_,       is_gap,     event.fault == FaultKind::Stall};
        std::erase_if(course_.held_goroutines, [&](const HeldGoroutine& old) {
            return old.server == held.server && old.place == held.place &&
                   old.outlasts_role <= held.outlasts_role;
        });
        course_.held_goroutines.push_back(held);
    }
    // Only the line of a thread has a gist but no topic; the gist is its name.
    if (event.kind == TraceKind::Wake && event.topic == TraceTopic::None && !event.gist.empty()) {
        note_thread(event);
    }
    if (event.kind == TraceKind::Fault) note_fault(event);
}

// What happens to processes is known already, and the operator's requests are messages. Several
// lines may tell the same; the first one says most.
void Moments::note_fault(const TraceEvent& line) {
    if (line.topic == TraceTopic::Recovery) course_.recovery = event_;
    if (line.fault == FaultKind::Clock) course_.clocks.erase(line.server);
    if (line.fault == FaultKind::Request || line.fault == FaultKind::Process) return;
    // A line of the network without servers is the end of a fault.
    const bool heals = line.fault == FaultKind::Network && !line.server && line.concerned.empty();
    if (line.topic == TraceTopic::NoTarget || heals) return;
    Moment fault{.kind = Moment::Kind::Fault,
                 .server = line.server,
                 .words = line.words,
                 .fault = line.fault,
                 .concerned = line.concerned};
    if (line.fault == FaultKind::Stall) {
        // The lines of a server say in turns that its disk hangs, and that it works again.
        if (!line.server) return;
        std::optional<std::size_t>& hung = seen_[line.server].hung;
        fault.words = "has a hung disk";
        return hung ? end_fault(hung) : begin_fault(hung, std::move(fault));
    }
    // The recovery begins the faults of several servers at once.
    if (!course_.moments.empty() && course_.moments.back().event == event_ && !course_.recovery) {
        const Moment& last = course_.moments.back();
        if (last.kind == Moment::Kind::Fault && last.fault == line.fault) return;
    }
    add(std::move(fault));
    if (course_.cuts.contains(event_)) set_end_of_cuts(event_, Moment::kInForce);
}

}  // namespace wavetank
