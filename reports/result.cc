// Text is wrapped, but commands and steps are not, so that the reader can copy them.
#include "reports/result.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <set>
#include <span>

#include "core/base/text.h"
#include "reports/causes.h"
#include "reports/checks.h"
#include "reports/ci/overview.h"
#include "reports/evidence_text.h"
#include "reports/facts.h"
#include "reports/recorded_session.h"
#include "reports/reproduction.h"
#include "reports/steps.h"
#include "sim/record/oracles.h"
#include "sim/record/run_end.h"

namespace wavetank {
namespace {

constexpr int kFailLines = 22;
constexpr std::size_t kPassLinesOfLibrary = 7;
constexpr std::size_t kTableColumnsInLog = 100;
constexpr std::size_t kEvidenceLinesMax = 6;
constexpr std::size_t kEvidenceLinesMin = 2;  // of a crash: its time and its place
constexpr std::size_t kOtherCausesMax = 2;
constexpr std::size_t kRemarkLinesMax = 4;
constexpr std::size_t kFailureLinesOnScreen = 4;
constexpr int kStepLinesOnScreen = 9;
constexpr int kStepLinesMin = 4;  // even if they do not fit on the screen
constexpr std::string_view kIndent = "      ";

double as_seconds(Duration span) {
    return static_cast<double>(span.nanos) / 1e9;
}

// Here and below, `width` is what the indentation leaves of a line.
std::string paragraph(std::string_view text, std::size_t width) {
    std::string out;
    for (const std::string& line : wrapped(text, width)) {
        out += fmt::format("{}{}\n", kIndent, line);
    }
    return out;
}

// What an oracle has found, and when. `is_told`: a line FAILED has the first line of its message.
// It has about `lines_max` lines, but always that first line.
std::string finding_text(const Finding& finding, bool is_told, std::size_t width,
                         std::size_t lines_max) {
    const std::string message = printable(finding.message);
    const std::vector<std::string_view> said = lines_of(message);
    std::string where = finding.oracle;
    if (finding.event != 0) {
        where += fmt::format(" at {:.3f} s (event {})", static_cast<double>(finding.at.nanos) / 1e9,
                             finding.event);
    }
    if (!is_told) where += ": " + std::string(said.empty() ? "no message" : said[0]);
    std::vector<std::string> lines = wrapped(where, width);
    lines_max = std::max(lines_max, std::min(lines.size(), kEvidenceLinesMax));
    // The place of a deadlock says more than its story, and the story more than the servers'
    // states.
    const bool has_states = (finding.oracle == kLivenessRule || finding.oracle == kServiceRule) &&
                            finding.site != kDeadlockSite;
    // Further lines are a table or a log, so they are not wrapped.
    for (std::size_t i = 1; i < said.size() && !has_states; ++i) lines.emplace_back(said[i]);
    const bool has_places = finding.site == kDeadlockSite || finding.oracle == kTesterRule;
    const std::size_t most = has_places ? kEvidenceLinesMax * 2 : lines_max;
    std::string out;
    for (std::size_t i = 0; i < std::min(lines.size(), most); ++i) {
        out += fmt::format("{}{}\n", kIndent, lines[i]);
    }
    if (lines.size() > most) {
        out += fmt::format("{}... {} (--details shows all)\n", kIndent,
                           counted(lines.size() - most, "more line", "more lines"));
    }
    return out;
}

std::string facts_text(const std::vector<Fact>& facts, std::size_t width) {
    std::string out;
    for (const std::string& line : facts_table(facts, width - 2))
        out += fmt::format("{}  {}\n", kIndent, line);
    return out;
}

// The facts of the finding that the story lacks.
std::vector<Fact> facts_beside_story(const RunRecord& record) {
    const Finding* finding = main_finding(record);
    std::vector<Fact> facts = finding == nullptr ? std::vector<Fact>() : finding->facts;
    std::erase_if(facts, [&](const Fact& fact) {
        const auto is_same = [&](const Fact& step) {
            return step.who == fact.who && step.what == fact.what;
        };
        if (std::ranges::any_of(record.story, is_same)) return true;
        const bool is_stuck = kind_of(finding->oracle) == RuleKind::Liveness;
        if (fact.who == "note" || died(record) || (is_stuck && fact.subject.servers.empty()))
            return false;
        return std::ranges::count(record.story, fact.event, &Fact::event) > 0 &&
               std::ranges::count(finding->facts, fact.event, &Fact::event) == 1;
    });
    return facts;
}

std::string commands_text(const std::vector<NextCommand>& commands) {
    std::size_t widest = 0;
    for (const NextCommand& next : commands) widest = std::max(widest, next.label.size() + 1);
    std::string out;
    for (const NextCommand& next : commands)
        out += fmt::format("{}{:<{}}  {}\n", kIndent, std::string(next.label) + ":", widest,
                           next.command);
    return out;
}

// What was run, for example "leader_crash, seed 7" or "17 scenarios, 20 seeds (1..20)".
std::string subject(const Session& session) {
    std::set<std::string> scenarios;
    std::vector<uint64_t> seeds;
    std::vector<uint64_t> extra;
    seeds.reserve(run_count(session));
    for_each_run(session, [&](const RunEntry& entry) {
        const uint64_t seed = entry.record.seed;
        scenarios.insert(entry.record.scenario);
        (session.extra_seeds.contains(seed) ? extra : seeds).push_back(seed);
    });
    for (std::vector<uint64_t>* each : {&seeds, &extra}) {
        std::sort(each->begin(), each->end());
        each->erase(std::unique(each->begin(), each->end()), each->end());
    }
    if (seeds.empty()) seeds.swap(extra);
    if (seeds.empty()) return "nothing ran";
    std::string out = scenarios.size() == 1 ? printable(*scenarios.begin())
                                            : fmt::format("{} scenarios", scenarios.size());
    const uint64_t first = *seeds.begin();
    const uint64_t last = *seeds.rbegin();
    out += seeds.size() == 1 ? fmt::format(", seed {}", first)
                             : fmt::format(", {} seeds", seeds.size());
    if (seeds.size() > 1 && last - first == seeds.size() - 1)
        out += fmt::format(" ({}..{})", first, last);
    if (extra.empty()) return out;
    return out + fmt::format(" and {} from {}", extra.size(),
                             scenarios.size() == 1 ? "its file" : "the files");
}

// For `--seeds 1000`.
std::string only_seed_headline(const Session& session) {
    return fmt::format("{0}: only {1}; for {2} seeds write --seeds 1..{2}", subject(session),
                       counted(run_count(session), "run", "runs"), session.only_seed);
}

bool is_of_recordings(const Session& session) {
    return session.runs.size() == 1 && is_recorded(session.runs[0]);
}

std::string recorded_headline(const RunRecord& record) {
    if (!has_digest(record)) return record.scenario;
    return fmt::format("{}: {} replayed, {}", record.scenario, rounded(record.ended - Instant()),
                       counted(record.events, "event", "events"));
}

// A replay makes other checks than a simulation, so its result lists all of them.
std::string checks_of_recordings(const RunRecord& record, std::size_t width) {
    std::string out;
    for (const std::string& line : checks_in_words(record.checks)) out += paragraph(line, width);
    return out;
}

std::string headline(const Session& session, const std::vector<Cause>& causes) {
    if (is_of_recordings(session)) return recorded_headline(session.runs[0].record);
    std::string out = subject(session);
    if (session.planned == 1 && session.runs.size() == 1) {
        const RunEntry& run = session.runs[0];
        if (!has_digest(run.record)) return out;
        if (!session.real_runs.empty())
            return out + fmt::format(": {:.2f} s on real servers", as_seconds(run.wall));
        out += fmt::format(": {} simulated", rounded(run.record.ended - Instant()));
        if (run.wall == Duration()) return out;
        return out + fmt::format(" in {:.2f} s", as_seconds(run.wall));
    }
    out +=
        fmt::format(", {}{} in {:.1f} s", counted(run_count(session), "run", "runs"),
                    session.real_runs.empty() ? "" : " on real servers", as_seconds(session.wall));
    const uint64_t passed = session.known.passed();
    const std::string known = passed == 0 ? "" : fmt::format("; {} with a known failure", passed);
    if (causes.empty()) return out + known;
    const VerdictCounts counts = count_verdicts(session);
    return out + fmt::format(": {}, {}{}",
                             to_string({.failed = counts.failed, .unknown = counts.unknown}),
                             counted(causes.size(), "cause", "causes"), known);
}

std::string facts_of_run(const RunRecord& record, std::size_t width) {
    std::string out =
        counted(record.operations_ok, "client operation", "client operations") + " ok";
    if (record.operations_fail > 0) out += fmt::format(", {} failed", record.operations_fail);
    if (record.operations_info > 0) {
        out += fmt::format(", {} with an unknown outcome", record.operations_info);
    }
    if (record.longest_outage > Duration()) {
        out += "; longest outage " + rounded(record.longest_outage);
    }
    // A store that shows no terms shows neither elections nor a log.
    if (record.highest_term == 0 && record.elections_won == 0) {
        return paragraph(out, width) +
               paragraph(counted(record.crashes, "crash", "crashes"), width);
    }
    // Zero also stands for an index that the servers do not show.
    const std::string log =
        record.highest_commit == 0
            ? ""
            : fmt::format(", log committed up to index {}", record.highest_commit);
    return paragraph(out, width) +
           paragraph(fmt::format("{}, {}{}", counted(record.elections_won, "election", "elections"),
                                 counted(record.crashes, "crash", "crashes"), log),
                     width);
}

std::string facts_of_many(const Session& session, std::size_t width) {
    const std::vector<Suite> suites = suites_of(session);
    const auto worst = std::ranges::max_element(suites, {}, &Suite::longest_outage);
    std::string out;
    if (worst->longest_outage > Duration()) {
        out +=
            paragraph(fmt::format("longest outage {} ({}, seed {})", rounded(worst->longest_outage),
                                  worst->scenario, worst->seed_of_outage),
                      width);
    }
    if (!session.system.empty()) return out;  // these code paths are in our own core
    const std::size_t reached = session.sometimes_reached.size();
    const std::size_t all = reached + session.sometimes_not_reached.size();
    return out + paragraph(fmt::format("{} of {} rare code paths reached (--coverage lists them)",
                                       reached, all),
                           width);
}

// For the swarm, and for rounds. Zero is left out, because it also stands for what the servers do
// not show.
std::string what_was_reached(const Session& session, std::size_t width) {
    static constexpr struct {
        uint64_t RunRecord::*count;
        const char *one, *many;
    } kParts[] = {{&RunRecord::operations_ok, "answer", "answers"},
                  {&RunRecord::majorities_served, "bare majority served", "bare majorities served"},
                  {&RunRecord::crashes, "restart", "restarts"},
                  {&RunRecord::elections_won, "election", "elections"},
                  {&RunRecord::keys_read_back, "key read back", "keys read back"}};
    std::array<uint64_t, std::size(kParts)> sums{};
    for_each_run(session, [&](const RunEntry& run) {
        for (std::size_t i = 0; i < sums.size(); ++i) sums[i] += run.record.*kParts[i].count;
    });
    if (!session.selection.contains("--swarm") && sums[1] == 0) return "";
    std::vector<std::string> words;
    for (std::size_t i = 0; i < sums.size(); ++i) {
        if (i == 0 || sums[i] > 0) words.push_back(counted(sums[i], kParts[i].one, kParts[i].many));
    }
    return paragraph(fmt::format("reached: {}", fmt::join(words, ", ")), width);
}

// Only for one scenario; --details has that of several.
std::string evidence_of_steps(const Session& session, const ResultStyle& style) {
    const std::size_t width = style.is_log ? SIZE_MAX : style.columns - kIndent.size();
    const SessionEvidence all = evidence_of(session);
    if (all.empty() || suites_of(session).size() != 1) return "";
    std::string out;
    for (const std::string& line : evidence_on_screen(all.begin()->second, width))
        out += fmt::format("{}{}\n", kIndent, line);
    return out;
}

std::string untested_text(const Session& session, const ResultStyle& style, std::size_t width) {
    MissingChecks missing = missing_checks(session, style.untested);
    std::string out;
    if (!missing.rows.empty())
        missing.rows.insert(missing.rows.begin(),
                            {"not tested", "to test it (--details has more)"});
    std::size_t widest = 0;
    for (const Untested& row : missing.rows) widest = std::max(widest, row.what.size());
    for (const Untested& row : missing.rows)
        out += fmt::format("{}{:<{}}  {}\n", kIndent, row.what, widest, row.cure);
    for (const std::string& line : missing.sentences) out += paragraph(line, width);
    return out;
}

std::string passed_text(const Session& session, const ResultStyle& style, std::size_t width) {
    const bool single = session.runs.size() == 1;
    const RunEntry& first = session.runs[0];
    const std::string story = paragraph(printable(session.story), width);
    const std::string steps = evidence_of_steps(session, style);
    if (single && died(first.record)) return story + steps;  // by a known failure
    std::string checks = is_of_recordings(session) ? checks_of_recordings(first.record, width)
                                                   : untested_text(session, style, width);
    if (session.real_runs.empty()) {  // others do not repeat
        checks += fmt::format("{}digest {}\n", kIndent,
                              digest_text(single ? first.record.digest : digest_of(session)));
    }
    const std::string meaning =
        paragraph(style.meaning, width) + (single ? "" : what_was_reached(session, width));
    const std::string out =
        meaning + story + steps +
        (single ? facts_of_run(first.record, width) : facts_of_many(session, width)) + checks;
    // The author of a library needs the room for what was not tested.
    const bool is_long = !session.system.empty() && lines_of(out).size() >= kPassLinesOfLibrary;
    if (!session.real_runs.empty()) return out;
    if (!single) return is_long ? meaning + steps + checks : out;
    return out +
           commands_text({{.label = style.is_outlined ? "all steps" : "events",
                           .command = replay_command_line(session, first) +
                                      (style.is_outlined ? " --only step,fault,leader" : "")}});
}

// For example "29 runs; the shortest is storm, seed 30".
std::string runs_of(const Cause& cause) {
    const RunRecord& shortest = cause.runs[0]->record;
    return fmt::format(
        "{}{}, seed {}",
        cause.runs.size() == 1 ? "" : fmt::format("{} runs; the shortest is ", cause.runs.size()),
        printable(shortest.scenario), shortest.seed);
}

std::string rule_text(const Cause& cause, std::size_t width) {
    const RunEntry& run = *cause.runs[0];
    const std::string own = failed_story(run.record);
    const std::string rule = is_recorded(run) && cause.oracle == kDeterminismRule
                                 ? "The same inputs must give the same run."
                                 : words_of_rule(cause.oracle, cause.verdict);
    std::string out = paragraph(own.empty() ? rule : own, width);
    if (cause.verdict == Verdict::Fail && kind_of(cause.oracle) == RuleKind::Conformance) {
        out += paragraph(fmt::format("Another correct Raft may differ here. If the difference is "
                                     "intended, waive this rule: --known-failure {}",
                                     shell_quoted(cause.oracle)),
                         width);
    }
    return out;
}

// The most useful command, and the one that repeats the run. `explain` has those that go further.
std::vector<NextCommand> two_commands(const Session& session, const RunEntry& run,
                                      bool is_explained) {
    std::vector<NextCommand> all = explaining_commands(session, run);
    if (is_explained) {
        std::erase_if(all, [](const NextCommand& next) {
            return next.label == kPageLabel || next.label == kAgainLabel;
        });
    }
    const auto again = std::ranges::find(all, kAgainLabel, &NextCommand::label);
    if (again != all.end() && again != all.begin()) return {all.front(), *again};
    all.resize(std::min<std::size_t>(all.size(), 2));
    return all;
}

std::string other_causes_text(const Session& session, std::span<const Cause> causes, bool all) {
    std::string out;
    for (const Cause& cause :
         all ? causes : causes.first(std::min(causes.size(), kOtherCausesMax))) {
        const std::string kind = cause.verdict == Verdict::Fail
                                     ? fmt::format(" ({})", name_of(kind_of(cause.oracle)))
                                     : "";
        out += fmt::format("{}{}: {}{}\n{}  {}\n", kIndent, cause.oracle, runs_of(cause), kind,
                           kIndent, reproduction_command(session, *cause.runs[0]));
    }
    if (all || causes.size() <= kOtherCausesMax) return out;
    return out + fmt::format("{}{} (--details lists all runs)\n", kIndent,
                             counted(causes.size() - kOtherCausesMax, "more cause", "more causes"));
}

// For each cause: a line for each file that fails with it, and its command.
std::string failing_files_text(const Session& session, std::span<const Cause> causes) {
    std::map<std::string, std::vector<FailedSeeds>> by_cause;
    for (FailedSeeds& failed : failed_seeds_of(session)) {
        by_cause[failed.cause].push_back(std::move(failed));
    }
    std::string out;
    for (const Cause& cause : causes) {
        const auto files = by_cause.extract(cause_key(cause.runs[0]->record));
        if (files) out += failure_lines(files.mapped());
        out += fmt::format("{}  {}\n", kIndent, reproduction_command(session, *cause.runs[0]));
    }
    return out;
}

// A line for each rule that is broken, but is the main finding of no cause. Each step and each
// limit of a file is a rule of its own.
std::string further_rules_text(const std::vector<Cause>& causes, const ResultStyle& style) {
    std::set<std::string> told;
    const auto is_new = [&](const RunRecord& record, const Finding& finding) {
        if (kind_of(finding.oracle) != RuleKind::Expectation)
            return told.insert(finding.oracle).second;
        // The label of the step or limit ends with a colon.
        const std::string label = finding.message.substr(0, finding.message.find(": ") + 1);
        return told.insert(finding.oracle + label + record.scenario).second;
    };
    std::vector<const RunRecord*> records;
    for (const Cause& cause : causes) {
        // A line FAILED has the finding of the first seed.
        const RunRecord& shown =
            (style.brief ? std::ranges::min(cause.runs) : cause.runs[0])->record;
        if (const Finding* finding = main_finding(shown)) is_new(shown, *finding);
        for (const RunEntry* run : cause.runs) records.push_back(&run->record);
    }
    std::string out;
    std::size_t count = 0;
    for (const RunRecord* record : records) {
        for (const Finding& finding : record->findings) {
            if (finding.verdict() != Verdict::Fail || !is_new(*record, finding)) continue;
            if (++count > kOtherCausesMax + 1 && !style.is_log) continue;
            const std::string where =
                record == records[0] && !style.brief
                    ? ""
                    : fmt::format(" in {}, seed {}", printable(record->scenario), record->seed);
            const std::vector<std::string> lines =
                wrapped(fmt::format("also broken{}: {}: {}", where, finding.oracle,
                                    first_line_of(finding.message)),
                        style.is_log ? SIZE_MAX / 2 : style.columns - kIndent.size() - 4);
            out += fmt::format("{}{}{}\n", kIndent, lines[0], lines.size() > 1 ? " ..." : "");
        }
    }
    if (count <= kOtherCausesMax + 1 || style.is_log) return out;
    return out + fmt::format("{}and {} (--details lists all)\n", kIndent,
                             counted(count - kOtherCausesMax - 1, "more rule", "more rules"));
}

// The finding, the scenario's steps, the facts and the story. The story is never cut. Where
// `room_beside` is negative, the last facts give way first, except notes, and then the finding.
std::string fitted_middle(const RunRecord& record, bool is_told, const ResultStyle& style,
                          const std::function<int(const std::string&)>& room_beside) {
    const std::size_t width = style.columns - kIndent.size();
    const std::size_t table_width = style.is_log ? kTableColumnsInLog - kIndent.size() : width;
    const Finding* finding = main_finding(record);
    const std::string story = record.story.empty()
                                  ? ""
                                  : fmt::format("{}how it came about:\n{}", kIndent,
                                                facts_text(record.story, table_width));
    std::vector<Fact> facts = facts_beside_story(record);
    const std::size_t all_facts = facts.size();
    for (std::size_t lines = kEvidenceLinesMax;;) {
        const std::string top =
            finding == nullptr ? "" : finding_text(*finding, is_told, width, lines);
        const std::string rest =
            facts.size() == all_facts || facts.empty() || facts[0].who == "note"
                ? ""
                : fmt::format("{}  ... {} more (--details shows all)\n", kIndent,
                              all_facts - facts.size());
        const std::string bottom = facts_text(facts, table_width) + rest + story;
        const auto room =
            static_cast<std::size_t>(std::clamp(room_beside(top + bottom) - 1, kStepLinesMin,
                                                style.is_log ? kFailLines : kStepLinesOnScreen));
        const std::string text =
            top + indented(steps_table(record, {table_width, room}), kIndent) + bottom;
        if (room_beside(text) >= 0 || story.empty()) return text;
        const auto last = std::find_if(facts.rbegin(), facts.rend(),
                                       [](const Fact& fact) { return fact.who != "note"; });
        if (last != facts.rend()) {
            facts.erase(std::prev(last.base()));
        } else if (lines-- == kEvidenceLinesMin) {
            return text;
        }
    }
}

// The whole result, from the lines of its `head` to those of its `notes` and its commands.
std::string failed_text(const Session& session, const std::vector<Cause>& causes,
                        const ResultStyle& style, const std::string& head, std::string notes) {
    const std::size_t width = style.columns - kIndent.size();
    const RunEntry& run = *causes[0].runs[0];
    const Finding* finding = main_finding(run.record);
    std::vector<FailedSeeds> failed;
    if (style.names_files && session.planned != 1) failed = failed_seeds_of(session);
    // A single line FAILED is part of the description.
    const bool is_sole = failed.size() == 1;
    std::string before =
        head + (is_sole ? failure_lines(failed) : "") + rule_text(causes[0], width);
    if (!is_sole)
        notes.insert(0, failure_lines(failed, style.is_log ? SIZE_MAX : kFailureLinesOnScreen));
    if (causes[0].runs.size() > 1 || (session.runs.size() > 1 && !is_sole))
        before += paragraph(runs_of(causes[0]), width);
    const bool is_told =
        finding != nullptr && is_sole && failed[0].message == first_line_of(finding->message);
    const std::string further = further_rules_text(causes, style);
    const std::string commands = commands_text(two_commands(session, run, style.is_explained));
    const std::string others =
        is_of_recordings(session)
            ? checks_of_recordings(run.record, width)
            : other_causes_text(session, std::span(causes).subspan(1), style.is_log);
    const auto room_beside = [&](const std::string& middle) {
        const std::size_t taken = screen_lines(before + middle + further + commands + notes,
                                               style.is_log ? SIZE_MAX / 2 : style.columns);
        return kFailLines - static_cast<int>(taken);
    };
    const std::string middle = fitted_middle(run.record, is_told, style, room_beside);
    return before + middle + further + (room_beside(middle) > 0 ? "\n" : "") +
           (others.empty() ? notes + commands : commands + "\n" + others + notes);
}

std::string head_text(const Session& session, const std::vector<Cause>& causes,
                      const ResultStyle& style) {
    const std::size_t width = style.columns - kIndent.size();
    const bool may_mislead = session.only_seed != 0;
    std::string head = may_mislead ? only_seed_headline(session) : headline(session, causes);
    std::string raft = session.real_runs.empty() ? session.system : "";
    if (!style.libraries.empty())
        raft += fmt::format("{}failures of {}", raft.empty() ? "" : " and ",
                            fmt::join(style.libraries, ", "));
    if (!raft.empty()) head += "; with " + printable(raft);
    if (style.left_out > 0) head += fmt::format("; {} left out", style.left_out);
    // In the brief form, the headline is a single line, so that scripts can search it. "UNKNOWN" is
    // three characters longer than the indentation.
    return verdict_word(verdict_of(session), style.colour) + "  " +
           (style.brief || may_mislead || !raft.empty()
                ? head + "\n"
                : paragraph(head, width - 3).substr(kIndent.size())) +
           paragraph(missing_runs(session), width);
}

}  // namespace

std::string verdict_word(Verdict verdict, bool colour) {
    const char* word = verdict == Verdict::Pass   ? "PASS"
                       : verdict == Verdict::Fail ? "FAIL"
                                                  : "UNKNOWN";
    if (!colour) return word;
    // ECMA-48 codes for bold green, red and yellow.
    const int code = verdict == Verdict::Pass ? 32 : verdict == Verdict::Fail ? 31 : 33;
    return fmt::format("\x1b[1;{}m{}\x1b[0m", code, word);
}

std::string headline_of(const Session& session) {
    return headline(session, causes_of(session));
}

namespace {

std::string verdict_text(const Session& session, const ResultStyle& style) {
    const std::vector<Cause> causes = causes_of(session);
    const std::size_t width = style.columns - kIndent.size();
    const std::size_t remarks_max = causes.empty() ? kRemarkLinesMax : 1;
    const std::string notes =
        result_lines(session.requirements, style.brief) + session.known.lines() +
        note_lines(session.requirements, style.brief ? SIZE_MAX : remarks_max) + style.notes;
    std::string out = head_text(session, causes, style);
    if (!causes.empty() && !style.brief) return failed_text(session, causes, style, out, notes);
    if (!causes.empty()) {
        out += style.names_files ? failing_files_text(session, causes)
                                 : other_causes_text(session, causes, true);
        out += further_rules_text(causes, style);
    } else if (judge({}, session.requirements, "", {}).verdict != Verdict::Pass) {
        if (!style.brief) out += evidence_of_steps(session, style);
    } else if (verdict_of(session) == Verdict::Fail) {
        out += paragraph("a known failure is gone, and --strict-known does not allow that", width);
    } else if (!style.brief && !session.runs.empty()) {
        out += passed_text(session, style, width);
    }
    return out + notes;
}

}  // namespace

std::string result_text(const Session& session, const ResultStyle& style) {
    std::string out = verdict_text(session, style);
    if (!style.is_log && !style.names_build) return out;
    if (!style.brief)
        return out + file_lines(session) + build_line(session, !style.libraries.empty());
    // A brief PASS stays one line, which names any other Raft already.
    return out.insert(out.find('\n'), "; build " + to_string(session.build));
}

}  // namespace wavetank
