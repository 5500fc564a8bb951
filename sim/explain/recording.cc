// The trace gives the words, the observer everything else.
#include "sim/explain/recording.h"

#include <algorithm>
#include <tuple>

#include "core/quorum/configuration.h"
#include "sim/network/message_digest.h"
#include "sim/observe/words.h"

namespace wavetank {
namespace {

using MarkKind = Recording::Kind;

// A message that arrives for the second time is looked for among so many.
constexpr std::size_t kRecentFlights = 1000;

MarkKind mark_kind_of(const TraceEvent& event) {
    switch (event.kind) {
        case TraceKind::Deliver:
            return event.peer ? MarkKind::Delivery : MarkKind::Request;
        case TraceKind::Wake:
            return MarkKind::Timer;
        case TraceKind::Durable:
            return MarkKind::Disk;
        case TraceKind::Client:
            return MarkKind::Request;
        case TraceKind::Check:
            return MarkKind::Check;
        case TraceKind::Lost:
        case TraceKind::Step:
        case TraceKind::Fault:
            break;
    }
    return MarkKind::Fault;
}

std::vector<Recording::Terms> terms_of(const Log& log) {
    std::vector<Recording::Terms> terms;
    for (LogIndex last = log.last_index(); last > log.base().index;) {
        const Term term = log.term_at(last);
        const LogIndex before = log.last_index_with_term_at_most(last, term.previous());
        terms.push_back({before.next(), term});
        last = before;
    }
    std::reverse(terms.begin(), terms.end());
    return terms;
}

// The same for the terms of single entries, by index.
std::vector<Recording::Terms> terms_of(const std::vector<Term>& log, LogIndex first) {
    std::vector<Recording::Terms> terms;
    for (LogIndex index = first; index.value() < log.size(); index = index.next()) {
        const Term term = log[index.value()];
        if (terms.empty() || terms.back().term != term) terms.push_back({index, term});
    }
    return terms;
}

uint32_t first_mark_since(const Recording& run, uint64_t event) {
    const auto mark = std::ranges::lower_bound(run.marks, event, {}, &Recording::Mark::event);
    return static_cast<uint32_t>(mark - run.marks.begin());
}

// Zero if the log of the server has no such entry after this event.
Term term_after(const Recording& run, ServerId server, uint64_t event, LogIndex index) {
    const auto states = run.states.find(server);
    if (states == run.states.end()) return Term();
    const auto next = std::ranges::lower_bound(states->second, first_mark_since(run, event + 1), {},
                                               &Recording::State::mark);
    return next == states->second.begin() ? Term() : std::prev(next)->term_at(index);
}

}  // namespace

Term Recording::State::term_at(LogIndex index) const {
    if (index <= base || index > last) return Term();
    Term found;
    for (const Terms& terms : log) {
        if (terms.first <= index) found = terms.term;
    }
    return found;
}

std::optional<uint32_t> Recording::find(uint64_t event, ServerId server) const {
    auto mark = std::lower_bound(marks.begin(), marks.end(), event,
                                 [](const Mark& m, uint64_t number) { return m.event < number; });
    while (mark != marks.end() && mark->event == event && mark->server != server) ++mark;
    if (mark == marks.end() || mark->event != event) return std::nullopt;
    return static_cast<uint32_t>(mark - marks.begin());
}

// Its message is known only if no other one is under way on that link.
void Recording::add_deadly_event(const Finding& found, const std::vector<Fact>& story) {
    const auto is_late = [&](const Fact& fact) { return fact.event > last_event; };
    Mark mark{.event = last_event + 1, .kind = MarkKind::Check, .words = "", .cause = {}};
    if (!found.subject.servers.empty()) mark.server = found.subject.servers.front();
    ServerId peer;
    for (const Fact& fact : std::ranges::any_of(story, is_late) ? story : found.facts) {
        if (!is_late(fact)) continue;
        mark.words += (mark.words.empty() ? "" : "\n") + fact.what;
        if (!fact.subject.servers.empty()) mark.server = fact.subject.servers.front();
        if (fact.subject.servers.size() > 1 && !peer) peer = fact.subject.servers[1];
    }
    if (marks.empty() || (mark.words.empty() && found.event <= last_event)) return;
    mark.at = marks.back().at;
    finding = static_cast<uint32_t>(marks.size());
    const auto may_be_it = [&](const Flight& flight) {
        return flight.from == peer && flight.to == mark.server && !flight.came && !flight.lost;
    };
    if (std::ranges::count_if(flights, may_be_it) == 1) {
        Flight& flight = *std::ranges::find_if(flights, may_be_it);
        flight.came = finding;
        mark.cause = flight.left;
        mark.kind = MarkKind::Delivery;
    }
    marks.push_back(std::move(mark));
}

void Recorder::mark_step(uint64_t event, ServerId server, const std::string& words) {
    if (event == event_ && server && !recording_.find(event, server))
        recording_.marks.push_back({event, at_, server, MarkKind::Check, words, {}});
}

void Recorder::mark_finding(uint64_t event, ServerId server, const std::string& words) {
    if (event != event_ || (server && recording_.find(event, server))) return;
    std::vector<Recording::Mark>& marks = recording_.marks;
    if (recording_.find(event, server) != marks.size() - 1) {
        marks.push_back({event, at_, server, MarkKind::Check, words, {}});
    }
    if (const auto mark = recording_.find(event, server); mark && !failed_step_.empty()) {
        std::string& text = marks[*mark].words;
        const std::size_t at = text.find(failed_step_);
        if (at != std::string::npos) text.replace(at, failed_step_.size(), "fails: " + words);
    }
    recording_.finding = static_cast<uint32_t>(marks.size() - 1);
}

// The id of a session is the index of the entry that opens it. Logs may differ there, so the server
// that answers must have had this entry.
void Recorder::take_entries() {
    using Wish = std::tuple<ClientId, SessionCommandKind, SessionId, uint64_t>;
    std::multimap<Wish, const Said*> answers;
    for (const Said& said : all().messages.all()) {
        if (said.kind != Said::Kind::Answer || !said.ok) continue;
        const auto kind = said.wish == RequestKind::OpenSession    ? SessionCommandKind::Open
                          : said.wish == RequestKind::CloseSession ? SessionCommandKind::Close
                                                                   : SessionCommandKind::Command;
        const uint64_t sequence = kind == SessionCommandKind::Command ? said.command.sequence : 0;
        answers.emplace(Wish{said.to.client, kind, said.command.session, sequence}, &said);
    }
    for (const auto& [place, entry] : all().entries) {
        if (entry.event < from_ || entry.words.empty()) continue;
        const auto [index, term] = place;
        const bool opens = entry.kind == SessionCommandKind::Open;
        const bool is_awaited = entry.kind != SessionCommandKind::KeepAlive &&
                                entry.kind != SessionCommandKind::SetLimits;
        Recording::Entry& out = recording_.entries.emplace_back(Recording::Entry{
            index, term, entry.words, is_awaited ? entry.client : ClientId(), entry.command});
        const SessionId session = opens ? SessionId(index.value()) : entry.command.session;
        auto [each, end] =
            answers.equal_range({entry.client, entry.kind, session, entry.command.sequence});
        for (; out.client && each != end && out.told == 0; ++each) {
            const Said& ok = *each->second;
            const Term had = term_after(recording_, ok.from.server, ok.first, index);
            if (!opens || !had || had == term) out.told = ok.first;
        }
    }
}

Recording Recorder::take() {
    take_entries();
    recording_.shown = all().shown;
    recording_.last_event = event_;
    uint64_t next = 1;
    for (uint32_t mark = 0; mark < recording_.marks.size() && next < from_; ++mark) {
        const uint64_t event = recording_.marks[mark].event;
        if (event > next) recording_.gaps.push_back({mark, next, event - 1});
        next = event + 1;
    }
    std::stable_sort(
        recording_.flights.begin(), recording_.flights.end(),
        [](const Recording::Flight& a, const Recording::Flight& b) { return a.left < b.left; });
    return std::move(recording_);
}

// The mark of this event at the server; nothing if the event is not kept.
std::optional<uint32_t> Recorder::place(ServerId server) {
    std::vector<Recording::Mark>& marks = recording_.marks;
    for (std::size_t i = marks.size(); i > 0 && marks[i - 1].event == event_; --i) {
        if (marks[i - 1].server == server) return static_cast<uint32_t>(i - 1);
    }
    if (event_ < from_ && !also_.contains(event_)) return std::nullopt;
    marks.push_back({.event = event_, .at = at_, .server = server, .words = "", .cause = {}});
    return static_cast<uint32_t>(marks.size() - 1);
}

Recording::Mark* Recorder::here(ServerId server) {
    const std::optional<uint32_t> mark = place(server);
    return mark ? &recording_.marks[*mark] : nullptr;
}

void Recorder::on_event(uint64_t number, Instant at) {
    Moments::on_event(number, at);
    event_ = number;
    at_ = at;
}

void Recorder::on_event(const TraceEvent& event) {
    Moments::on_event(event);
    if (event.kind == TraceKind::Lost) return lose({event.peer, event.server});
    if (event.topic == TraceTopic::StepFails && failed_step_.empty()) failed_step_ = event.words;
    if (event.kind == TraceKind::Step) return;
    if (event.kind == TraceKind::Client && !event.server) return;  // a client has got a reply
    Recording::Mark* mark = here(event.server);
    if (mark == nullptr) return;
    const bool decided = mark->kind == MarkKind::Start || mark->kind == MarkKind::Crash;
    if (mark->words.empty() && !decided) mark->kind = mark_kind_of(event);
    mark->is_about_device |= event.topic == TraceTopic::Device;
    mark->words += (mark->words.empty() ? "" : "\n") + event.words;
}

void Recorder::on_link(ServerId from, ServerId to, LinkState state) {
    Moments::on_link(from, to, state);
    recording_.links[first_mark_since(recording_, event_)][{from, to}] = state;
}

void Recorder::on_start(const Options& options, const Recovered& recovered) {
    Moments::on_start(options, recovered);
    // A crash stays visible if its server starts again at once.
    Recording::Mark* mark = here(options.id);
    if (mark != nullptr && mark->kind != MarkKind::Crash) mark->kind = MarkKind::Start;
    // A new server has nothing yet, and that of a library shows it in its first step.
    if (!recovered.hard_state.current_term) {
        const auto known = recording_.states.find(options.id);
        if (known == recording_.states.end() || known->second.empty()) return;
        Recording::State runs = known->second.back();
        runs.role = Role::Follower;
        runs.is_shown = false;
        return set_state(options.id, std::move(runs));
    }
    Recording::State state{.role = Role::Follower,
                           .term = recovered.hard_state.current_term,
                           .voted_for = recovered.hard_state.voted_for,
                           .base = recovered.base.index,
                           .last = recovered.base.index.plus(recovered.entries.size()),
                           .members = recovered.configuration.to_string()};
    if (recovered.snapshot) state.commit = state.applied = recovered.snapshot->index();
    for (std::size_t i = 0; i < recovered.entries.size(); ++i) {
        const Term term = recovered.entries[i].term;
        const bool is_new = state.log.empty() || state.log.back().term != term;
        if (is_new) state.log.push_back({recovered.base.index.plus(i + 1), term});
    }
    set_state(options.id, std::move(state));
}

void Recorder::on_crash(ServerId server) {
    Moments::on_crash(server);
    if (Recording::Mark* mark = here(server)) mark->kind = MarkKind::Crash;
    Recording::State state;
    if (!recording_.states[server].empty()) state = recording_.states[server].back();
    state.role.reset();
    state.paused = false;
    set_state(server, std::move(state));
}

void Recorder::on_pause(ServerId server, bool paused) {
    Moments::on_pause(server, paused);
    Recording::State state;
    if (!recording_.states[server].empty()) state = recording_.states[server].back();
    state.paused = paused;
    set_state(server, std::move(state));
}

void Recorder::on_wiped(ServerId server) {
    Moments::on_wiped(server);
    set_state(server, {});
}

void Recorder::on_write(ServerId server, const Write& write) {
    Moments::on_write(server, write);
    if (const auto mark = place(server)) writes_[{server, write.id}] = *mark;
}

void Recorder::on_durable(ServerId server, WriteId upto) {
    Moments::on_durable(server, upto);
    const auto write = writes_.find({server, upto});
    if (write == writes_.end()) return;
    if (Recording::Mark* mark = here(server)) mark->cause = write->second;
    writes_.erase(write);
}

void Recorder::on_step(const Observation& now) {
    Moments::on_step(now);
    if (const auto* recv = std::get_if<Recv>(now.input))
        arrive(now.server, recv->from, digest_of(recv->message));
    set_state(now.server, {.role = now.role,
                           .term = now.current_term,
                           .voted_for = now.voted_for,
                           .base = now.log->base().index,
                           .last = now.log->last_index(),
                           .commit = now.commit_index,
                           .applied = now.last_applied,
                           .log = terms_of(*now.log),
                           .members = now.configuration->to_string()});
}

void Recorder::on_library_step(const LibraryStep& now) {
    Moments::on_library_step(now);
    // Without a term, the role of an executable is only a guess for the faults.
    const bool is_shown = now.current_term || all().shown.entries;
    set_state(now.server, {.role = is_shown ? now.role : Role::Follower,
                           .term = now.current_term,
                           .voted_for = now.vote,
                           .base = LogIndex(now.first_index.value() - 1),
                           .last = now.last_index,
                           .commit = now.commit_index,
                           .applied = now.last_applied,
                           .log = terms_of(terms_in_log(now.server), now.first_index),
                           .members = Configuration::of_voters(now.voters).to_string(),
                           .is_shown = is_shown});
}

void Recorder::note_chosen(const Recording::State& state) {
    std::vector<Recording::Chosen>& chosen = recording_.chosen;
    for (std::size_t i = 0; i < state.log.size(); ++i) {
        const LogIndex known = chosen.empty() ? LogIndex() : chosen.back().last;
        const LogIndex end =
            i + 1 < state.log.size() ? state.log[i + 1].first.previous() : state.last;
        const LogIndex first = std::max(state.log[i].first, known.next());
        const LogIndex last = std::min(end, state.commit);
        if (first <= last) chosen.push_back({first, last, state.log[i].term, event_});
    }
}

void Recorder::set_state(ServerId server, Recording::State state) {
    note_chosen(state);
    // In an event that is not kept, the state changes before the next mark.
    const auto next = static_cast<uint32_t>(recording_.marks.size());
    state.mark = place(server).value_or(next);
    std::vector<Recording::State>& states = recording_.states[server];
    if (!states.empty() && states.back().mark == state.mark) states.pop_back();
    if (!states.empty()) {
        Recording::State before = states.back();
        before.mark = state.mark;
        if (before == state) return;
    }
    states.push_back(std::move(state));
}

void Recorder::on_send(ServerId from, const Send& send) {
    Moments::on_send(from, send);
    Recording::Flight flight{.came = {}, .from = from, .to = send.to};
    flight.type = name_of(send.message);
    flight.digest = digest_of(send.message);
    const auto* append = std::get_if<AppendEntries>(&send.message);
    if (append != nullptr && !append->entries.empty()) {
        flight.first = append->entries.first_index();
        flight.last = append->entries.last_index();
    }
    depart(flight);
}

void Recorder::on_library_send(ServerId from, ServerId to, uint64_t message) {
    const std::string& text = text_of_next_message();
    std::string type = text.substr(0, text.find_first_of("{( "));
    if (type.empty()) type = "message";
    if (MessageText(text).answer) type += "Reply";
    Moments::on_library_send(from, to, message);
    depart({.came = {}, .from = from, .to = to, .type = std::move(type), .digest = message});
}

void Recorder::on_library_arrival(ServerId at, ServerId from, uint64_t message) {
    Moments::on_library_arrival(at, from, message);
    arrive(at, from, message);
}

void Recorder::depart(Recording::Flight flight) {
    const std::optional<uint32_t> mark = place(flight.from);
    if (!mark) return;
    flight.left = *mark;
    under_way_[{flight.from, flight.to}].push_back(
        static_cast<uint32_t>(recording_.flights.size()));
    recording_.flights.push_back(flight);
}

void Recorder::arrive(ServerId server, ServerId from, uint64_t digest) {
    const std::optional<uint32_t> mark = place(server);
    if (!mark) return;
    std::vector<Recording::Flight>& flights = recording_.flights;
    std::deque<uint32_t>& link = under_way_[{from, server}];
    const auto found = std::find_if(link.begin(), link.end(),
                                    [&](uint32_t i) { return flights[i].digest == digest; });
    if (found != link.end()) {
        flights[*found].came = mark;
        recording_.marks[*mark].cause = flights[*found].left;
        link.erase(found);
        return;
    }
    const std::size_t oldest = flights.size() - std::min(flights.size(), kRecentFlights);
    for (std::size_t i = flights.size(); i > oldest; --i) {
        Recording::Flight again = flights[i - 1];
        if (again.digest != digest || again.from != from || again.to != server) continue;
        again.came = mark;
        recording_.marks[*mark].cause = again.left;
        // Another message of its link was the lost one.
        if (std::exchange(again.lost, false)) {
            flights[i - 1] = again;
        } else {
            flights.push_back(again);
        }
        return;
    }
}

// A message is lost at once, or when it should arrive. Then it counts as the oldest one, until that
// arrives.
void Recorder::lose(const Link& link) {
    std::deque<uint32_t>& flights = under_way_[link];
    if (flights.empty()) return;
    const auto sent_in = [&](uint32_t flight) {
        return recording_.marks[recording_.flights[flight].left].event;
    };
    const bool at_once = sent_in(flights.back()) == event_;
    recording_.flights[at_once ? flights.back() : flights.front()].lost = true;
    if (at_once) {
        flights.pop_back();
    } else {
        flights.pop_front();
    }
}

}  // namespace wavetank
