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
#include "sim/explain/log_facts.h"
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

std::string further_lines(const Finding& finding) {
    const std::size_t end = finding.message.find('\n');
    return end == std::string::npos ? "" : printable(finding.message.substr(end + 1));
}

json steps_json(const std::vector<ShownStep>& steps) {
    return column(steps, [](const ShownStep& step) {
        return json{{"title", sentence(step.title)},
                    {"text", printable(step.text)},
                    {"wrong", printable(step.wrong)},
                    {"tag", step.is_needed ? "Needed" : ""},
                    {"mark", step.mark},
                    {"pin", step.pin},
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
    constexpr int kNotShown = static_cast<int>(Role::Leader) + 2;
    const auto role = [](const State& s) {
        return !s.role ? 0 : s.is_shown ? static_cast<int>(*s.role) + 1 : kNotShown;
    };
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

// No flag says whether a library shows its votes. One that does has shown some.
json shown_json(const Recording& recording) {
    const auto has_voted = [](const auto& server) {
        return std::ranges::any_of(server.second, [](const State& s) { return !!s.voted_for; });
    };
    const ShownFacts& shown = recording.shown;
    return {{"entries", shown.entries},
            {"logEnd", shown.log_end},
            {"commit", shown.commit},
            {"vote", shown.log_end && std::ranges::any_of(recording.states, has_voted)}};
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

json changes_json(const std::vector<LogChange>& changes) {
    return {
        {"mark", differences(changes, [](const LogChange& c) { return c.mark; })},
        {"server", column(changes, [](const LogChange& c) { return c.server.value(); })},
        {"kind", column(changes, [](const LogChange& c) { return static_cast<int>(c.kind); })},
        {"first", differences(changes, [](const LogChange& c) { return c.first.value(); })},
        {"last", differences(changes, [](const LogChange& c) { return c.last.value(); })},
        {"term", column(changes, [](const LogChange& c) { return c.term.value(); })},
    };
}

// For each LogChange::Kind.
json words_of_changes(const Finding* finding) {
    const bool may_differ = finding != nullptr && finding->oracle == kLogMatching;
    return {"starts with it in its log",
            "appends it as the leader",
            may_differ ? "has an entry of this index and term" : "gets it",
            "has it in a snapshot now",
            "loses or removes it",
            "replaces it by another entry",
            "commits it"};
}

// The first entry that a step of the story overwrites; zero if there is none.
uint64_t first_overwritten(const std::vector<LogChange>& changes,
                           const std::vector<ShownStep>& steps) {
    for (const LogChange& change : changes) {
        const auto has_it = [&](const ShownStep& step) { return step.marks.contains(change.mark); };
        if (change.kind == LogChange::Kind::Replaces && std::ranges::any_of(steps, has_it))
            return change.first.value();
    }
    return 0;
}

json entry_json(const Recording::Entry& e) {
    return {e.index.value(), e.term.value(), printable(e.words), e.client.value(), e.told};
}

// The message that has arrived in the event that broke the rule; -1 if there is none.
int64_t blamed_message(const Recording& recording, const Finding& finding, uint32_t mark) {
    if (mark >= recording.marks.size()) return -1;
    const uint64_t event = recording.marks[mark].event;
    const bool has_decided =
        event > recording.last_event || (event == finding.event && !ends_process(finding.oracle) &&
                                         kind_of(finding.oracle) != RuleKind::Liveness);
    const auto found = std::ranges::find(recording.flights, mark, &Recording::Flight::came);
    return has_decided && found != recording.flights.end() ? found - recording.flights.begin() : -1;
}

// A run that has passed alone is judged with what its scenario has asked for.
std::pair<Verdict, std::string> verdict_and_reason(const Session& session,
                                                   const RunRecord& record) {
    if (record.verdict() != Verdict::Pass || run_count(session) != 1) return {record.verdict(), ""};
    const Judgement judgement = judgement_of(session);
    for (const Requirement& row : judgement.requirements) {
        if (verdict_of(row.state) != Verdict::Pass)
            return {judgement.verdict, sentence(row.message)};
    }
    return {judgement.verdict, ""};
}

std::vector<ShownStep> steps_of_page(const RunRecord& record, const Recording& recording,
                                     const std::vector<StoryStep>& steps) {
    const Finding* finding = main_finding(record);
    std::vector<ShownStep> shown = shown_steps(recording, steps, finding);
    if (finding == nullptr || shown.empty()) return shown;
    // A message has its own subject, so it does not continue a title such as "Server 3".
    if (finding->message.starts_with(shown.back().text) ||
        recording.marks[shown.back().mark].event > finding->event) {
        shown.back().title = "finding";
        shown.back().pin = shown.back().mark;
        shown.back().text = headline_and_note(*finding).first;
    }
    if (const FailedTimeline* timeline = failed_timeline(record))
        shorten_to_step(*timeline, &shown.back());
    return shown;
}

json finding_json(const Recording& recording, const Finding& finding, uint32_t mark) {
    const Dispute dispute = dispute_of(recording, finding);
    json facts = json::array();
    for (const Fact& fact : finding.facts) {
        facts.push_back({sentence(fact.who), printable(fact.what), fact.event});
    }
    const auto [headline, note] = headline_and_note(finding);
    std::string rule = words_of_rule(finding.oracle, finding.verdict());
    if (rule.starts_with(finding.oracle + ": ")) rule.erase(0, finding.oracle.size() + 2);
    const auto commit = [](const Recording::Chosen& c) {
        return json{c.first.value(), c.last.value(), c.term.value(), c.event};
    };
    return {{"oracle", finding.oracle},
            {"headline", headline},
            {"note", note},
            {"message", printable(finding.message)},
            {"history", finding.oracle == kLinearizabilityRule ? further_lines(finding) : ""},
            {"rule", rule},
            {"blamed", blamed_message(recording, finding, mark)},
            {"commits", column(dispute.commits, commit)},
            {"commands", column(dispute.commands, entry_json)},
            {"lost", dispute.lost},
            {"facts", facts},
            {"server", dispute.server.value()},
            {"index", dispute.index.value()},
            {"first", dispute.first.value()},
            {"last", dispute.last.value()},
            {"own", dispute.own.value()},
            {"chosen", dispute.chosen.value()}};
}

}  // namespace

std::string data_of_page(const Session& session, const RunEntry& entry, const Recording& recorded,
                         const std::vector<StoryStep>& steps,
                         const std::vector<Operation>& history) {
    const RunRecord& record = entry.record;
    const Finding* finding = main_finding(record);
    Recording recording = recorded;
    if (finding != nullptr) recording.add_deadly_event(*finding, record.story);
    const std::vector<ShownStep> shown = steps_of_page(record, recording, steps);
    const uint32_t last_mark = shown.empty() ? UINT32_MAX : shown.back().mark;
    const std::vector<LogChange> changes = log_changes(recording);
    const FailedTimeline* timeline = failed_timeline(record);
    const auto [verdict, reason] = verdict_and_reason(session, record);
    Table types;
    Table logs;
    Table members;
    json data = {
        {"scenario", printable(record.scenario)},
        {"story", printable(session.story)},
        {"seed", is_recorded(entry) ? "" : std::to_string(record.seed)},
        {"verdict", name_of(verdict)},
        {"reason", reason},
        {"whole", recording.last_event},
        {"gaps", column(recording.gaps,
                        [](const Recording::Gap& g) {
                            return json{g.mark, g.first, g.last};
                        })},
        {"replay", replay_command_line(session, entry)},
        {"run", reproduction_command(session, entry)},
        {"folder", folder_of_commands()},
        {"warnings", column(recording.warnings, sentence)},
        {"shown", shown_json(recording)},
        {"finding", finding == nullptr ? json() : finding_json(recording, *finding, last_mark)},
        {"timeline", timeline == nullptr ? json() : timeline_json(*timeline)},
        {"timed", finding == nullptr || kind_of(finding->oracle) == RuleKind::Liveness ||
                      kind_of(finding->oracle) == RuleKind::Expectation},
        {"steps", steps_json(shown)},
        {"checks", column(checks_in_words(record.checks), sentence)},
        {"marks", marks_json(recording.marks)},
        {"operations", operations_json(recording.marks, history)},
        {"messages", messages_json(recording.flights, &types)},
        {"links", links_json(recording)},
        {"entries", column(recording.entries, entry_json)},
        {"changes", changes_json(changes)},
        {"changeWords", words_of_changes(finding)},
        {"overwritten", finding == nullptr ? first_overwritten(changes, shown) : 0},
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
