// Lists of marks, messages and states are written as columns. Values that only grow are written as
// differences, which are smaller.
#include "reports/page/data.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <utility>

#include "core/base/text.h"
#include "reports/causes.h"
#include "reports/checks.h"
#include "reports/recorded_session.h"
#include "reports/reproduction.h"
#include "reports/steps.h"
#include "sim/explain/shown_steps.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

using nlohmann::json;
using Mark = Recording::Mark;
using State = Recording::State;

template <class Items, class Value>
json column(const Items& items, Value value) {
    json out = json::array();
    for (const auto& item : items) out.push_back(value(item));
    return out;
}

template <class Items, class Value>
json differences(const Items& items, Value value) {
    int64_t last = 0;
    return column(items, [&](const auto& item) {
        const auto now = static_cast<int64_t>(value(item));
        return now - std::exchange(last, now);
    });
}

std::string sentence(std::string_view text) {
    std::string out = printable(text.substr(0, text.find('\n')));
    if (!out.empty() && out[0] >= 'a' && out[0] <= 'z') out[0] = static_cast<char>(out[0] - 32);
    return out;
}

// The first line of a message, and the remark in parentheses at its end if the line is long.
std::pair<std::string, std::string> headline_and_note(const Finding& finding) {
    constexpr std::size_t kHeadlineMax = 150;
    constexpr std::size_t kNoteMin = 40;  // not "(5, t2)"
    const std::string line = sentence(finding.message);
    const std::size_t open = line.rfind(" (");
    if (line.size() <= kHeadlineMax || open > line.size() - kNoteMin ||
        line.find(')', open) != line.size() - 1)
        return {line, ""};
    return {line.substr(0, open), sentence(line.substr(open + 2, line.size() - open - 3))};
}

// Where logs differ: the entries `first` to `last` of the server that the finding names, and the
// term that others have there. That is the term that was committed, if one was.
struct Dispute {
    ServerId server;
    LogIndex index;  // the entry that the story follows
    LogIndex first;
    LogIndex last;
    Term own;     // zero: the finding is not about entries, or all logs agree
    Term chosen;  // then the term that the finding is about
};

Term other_term(const Recording& recording, ServerId server, LogIndex index, Term own) {
    Term found;
    bool committed = false;
    for (const auto& [other, states] : recording.states) {
        if (other == server || states.empty()) continue;
        const Term term = states.back().term_at(index);
        const bool sure = states.back().commit >= index;
        if (!term || term == own || sure < committed) continue;
        found = sure > committed ? term : std::max(found, term);
        committed = sure;
    }
    return found;
}

Dispute dispute_of(const Recording& recording, const Finding& finding) {
    const Subject& subject = finding.subject;
    Dispute dispute;
    if (!subject.servers.empty()) dispute.server = subject.servers.front();
    if (!subject.terms.empty()) dispute.chosen = subject.terms.front();
    const auto index = std::max_element(subject.indexes.begin(), subject.indexes.end());
    if (index == subject.indexes.end()) return dispute;
    dispute.index = dispute.first = dispute.last = *index;
    const auto states = recording.states.find(dispute.server);
    if (states == recording.states.end()) return dispute;
    const State& state = states->second.back();
    const Term own = state.term_at(*index);
    const Term other = own ? other_term(recording, dispute.server, *index, own) : Term();
    if (!other) return dispute;
    dispute.own = own;
    dispute.chosen = other;
    const auto differs = [&](LogIndex at) {
        return state.term_at(at) == own &&
               other_term(recording, dispute.server, at, own) == dispute.chosen;
    };
    while (differs(dispute.first.previous())) dispute.first = dispute.first.previous();
    while (differs(dispute.last.next())) dispute.last = dispute.last.next();
    return dispute;
}

json steps_json(const std::vector<ShownStep>& steps) {
    return column(steps, [](const ShownStep& step) {
        return json{{"title", sentence(step.title)},
                    {"text", printable(step.text)},
                    {"wrong", printable(step.wrong)},
                    {"tag", step.is_needed ? "Needed" : ""},
                    {"mark", step.mark},
                    {"marks", step.marks}};
    });
}

json marks_json(const std::vector<Mark>& marks) {
    return {
        {"event", differences(marks, [](const Mark& m) { return m.event; })},
        {"time", differences(marks, [](const Mark& m) { return m.at.nanos; })},
        {"server", column(marks, [](const Mark& m) { return m.server.value(); })},
        {"kind", column(marks, [](const Mark& m) { return static_cast<int>(m.kind); })},
        {"words", column(marks, [](const Mark& m) { return printable(m.words); })},
    };
}

// Those of the last events, because the faults before them are not recorded. An operation that is
// open at the end of the page has taken until then.
json operations_json(const std::vector<Mark>& marks, const std::vector<Operation>& history) {
    constexpr uint64_t kEventsMax = 50'000;
    if (marks.empty() || history.empty()) return nullptr;
    const Mark& last = marks.back();
    const Instant from =
        last.event <= kEventsMax
            ? Instant()
            : std::ranges::lower_bound(marks, last.event - kEventsMax, {}, &Mark::event)->at;
    json rows = json::array();
    for (const Operation& each : history) {
        const bool is_open =
            each.completed_at > last.at ||
            (each.outcome == OperationOutcome::Info && each.completed_at == Instant());
        const Instant end = is_open ? last.at : each.completed_at;
        if (end < from || each.invoked_at > last.at) continue;
        rows.push_back({each.invoked_at.nanos, end.nanos - each.invoked_at.nanos,
                        static_cast<int>(is_open ? OperationOutcome::Info : each.outcome)});
    }
    return {{"from", from.nanos}, {"rows", rows}};
}

// Writes equal values once, and their numbers instead.
class Table {
 public:
    std::size_t number_of(const json& value) {
        const auto [place, is_new] = numbers_.try_emplace(value.dump(), rows_.size());
        if (is_new) rows_.push_back(value);
        return place->second;
    }
    json take() { return std::move(rows_); }

 private:
    std::map<std::string, std::size_t> numbers_;
    json rows_ = json::array();
};

json messages_json(const std::vector<Recording::Flight>& flights, Table* types) {
    using Flight = Recording::Flight;
    return {
        {"left", differences(flights, [](const Flight& f) { return f.left; })},
        {"came", column(flights,
                        [](const Flight& f) {
                            return f.came ? static_cast<int64_t>(*f.came) : f.lost ? -1 : -2;
                        })},
        {"to", column(flights, [](const Flight& f) { return f.to.value(); })},
        {"type", column(flights, [&](const Flight& f) { return types->number_of(f.type); })},
        {"first", column(flights, [](const Flight& f) { return f.first.value(); })},
        {"last", column(flights, [](const Flight& f) { return f.last.value(); })},
    };
}

json links_json(const Recording& recording) {
    json rows = json::array();
    for (const auto& [mark, changes] : recording.links) {
        for (const auto& [link, state] : changes)
            rows.push_back({mark, link.first.value(), link.second.value(), state});
    }
    return rows;
}

json log_json(const State& state) {
    json log = json::array();
    for (const Recording::Terms& terms : state.log) {
        log.push_back(terms.first.value());
        log.push_back(terms.term.value());
    }
    return log;
}

json states_json(const std::vector<State>& states, Table* logs, Table* members) {
    const auto role = [](const State& s) { return s.role ? static_cast<int>(*s.role) + 1 : 0; };
    return {
        {"mark", differences(states, [](const State& s) { return s.mark; })},
        {"role", column(states, role)},
        {"paused", column(states, [](const State& s) { return s.paused ? 1 : 0; })},
        {"term", column(states, [](const State& s) { return s.term.value(); })},
        {"vote", column(states, [](const State& s) { return s.voted_for.value(); })},
        {"base", column(states, [](const State& s) { return s.base.value(); })},
        {"last", column(states, [](const State& s) { return s.last.value(); })},
        {"commit", column(states, [](const State& s) { return s.commit.value(); })},
        {"applied", column(states, [](const State& s) { return s.applied.value(); })},
        {"log", column(states, [&](const State& s) { return logs->number_of(log_json(s)); })},
        {"members", column(states, [&](const State& s) { return members->number_of(s.members); })},
    };
}

json timeline_json(const FailedTimeline& timeline) {
    const auto row = [](const StepRecord& step) {
        return json{{"number", step.number},        {"line", step.line},
                    {"depth", step.depth},          {"text", printable(step.text)},
                    {"state", name_of(step.state)}, {"time", step.at.nanos},
                    {"event", step.event},          {"note", printable(step.note)}};
    };
    return {{"story", printable(timeline.story)},
            {"fact", sentence(timeline.fact)},
            {"reason", sentence(timeline.reason)},
            {"count", timeline.steps_in_file},
            {"rows", column(timeline.steps, row)}};
}

// The header of the page has the whole message.
void shorten_to_step(const FailedTimeline& timeline, ShownStep* last) {
    const auto failed = std::ranges::find(timeline.steps, StepState::Failed, &StepRecord::state);
    last->title =
        failed == timeline.steps.end() ? "the scenario" : fmt::format("line {}", failed->line);
    last->text = "fails: " + timeline.fact;
}

json finding_json(const Recording& recording, const Finding& finding) {
    const Dispute dispute = dispute_of(recording, finding);
    json facts = json::array();
    for (const Fact& fact : finding.facts) {
        facts.push_back({sentence(fact.who), printable(fact.what), fact.event});
    }
    const auto [headline, note] = headline_and_note(finding);
    return {{"oracle", finding.oracle},
            {"headline", headline},
            {"note", note},
            {"message", printable(finding.message)},
            {"rule", words_of_rule(finding.oracle, finding.verdict())},
            {"facts", facts},
            {"server", dispute.server.value()},
            {"index", dispute.index.value()},
            {"first", dispute.first.value()},
            {"last", dispute.last.value()},
            {"own", dispute.own.value()},
            {"chosen", dispute.chosen.value()}};
}

}  // namespace

std::string data_of_page(const Session& session, const RunEntry& entry, const Recording& recording,
                         const std::vector<StoryStep>& steps,
                         const std::vector<Operation>& history) {
    const RunRecord& record = entry.record;
    const Finding* finding = main_finding(record);
    std::vector<ShownStep> shown = shown_steps(recording, steps, finding);
    // A message has its own subject, so it does not continue a title such as "Server 3".
    if (finding != nullptr && !shown.empty() && finding->message.starts_with(shown.back().text)) {
        shown.back().title = "finding";
        shown.back().text = headline_and_note(*finding).first;
    }
    const FailedTimeline* timeline = failed_timeline(record);
    if (timeline != nullptr && !shown.empty()) shorten_to_step(*timeline, &shown.back());
    Table types;
    Table logs;
    Table members;
    json data = {
        {"scenario", printable(record.scenario)},
        {"story", printable(session.story)},
        {"seed", is_recorded(entry) ? "" : std::to_string(record.seed)},
        {"verdict", name_of(record.verdict())},
        {"events", record.events},
        {"replay", replay_command_line(session, entry)},
        {"run", reproduction_command(session, entry)},
        {"finding", finding == nullptr ? json() : finding_json(recording, *finding)},
        {"timeline", timeline == nullptr ? json() : timeline_json(*timeline)},
        {"timed", finding == nullptr || kind_of(finding->oracle) == RuleKind::Liveness ||
                      kind_of(finding->oracle) == RuleKind::Expectation},
        {"steps", steps_json(shown)},
        {"checks", column(checks_in_words(record.checks), sentence)},
        {"marks", marks_json(recording.marks)},
        {"operations", operations_json(recording.marks, history)},
        {"messages", messages_json(recording.flights, &types)},
        {"links", links_json(recording)},
        {"entries", column(recording.entries,
                           [](const Recording::Entry& e) {
                               return json{e.index.value(), e.term.value(), printable(e.words),
                                           e.client.value(), e.told};
                           })},
    };
    for (const auto& [server, states] : recording.states) {
        data["states"][std::to_string(server.value())] = states_json(states, &logs, &members);
    }
    data["types"] = types.take();
    data["logs"] = logs.take();
    data["members"] = members.take();
    return data.dump(-1, ' ', false, json::error_handler_t::replace);
}

}  // namespace wavetank
