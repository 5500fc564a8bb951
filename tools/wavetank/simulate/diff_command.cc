// `wavetank diff`: makes the same run with an older program and with this one, and shows the first
// event that differs. The older program writes a digest for each event
// (reports/stored/event_digests.h). Digests do not cover every detail, so the words of the events
// before are compared, too.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <sstream>

#include "core/base/output_file.h"
#include "core/base/text.h"
#include "core/process/subprocess.h"
#include "core/process/temporary_folder.h"
#include "core/text/text_file.h"
#include "reports/narration.h"
#include "reports/page/page.h"
#include "reports/result.h"
#include "reports/stored/event_digests.h"
#include "scenarios/language/parse.h"
#include "sim/record/run_end.h"
#include "tools/runner/explain.h"
#include "tools/runner/one_run.h"
#include "tools/wavetank/simulate/commands.h"
#include "tools/wavetank/simulate/executable_options.h"
#include "tools/wavetank/simulate/report_files.h"
#include "tools/wavetank/simulate/runner_options.h"
#include "tools/wavetank/simulate/selection_options.h"

namespace wavetank {
namespace {

// What a shell command prints. Nothing if it cannot run, or is used in a wrong way; other codes
// tell a verdict.
std::optional<std::string> output_of(const std::string& command) {
    const ProgramResult result = run_in_shell(command);
    return result.code <= kExitUnknown ? std::optional(result.output) : std::nullopt;
}

// The words of the events around the first one whose digest differs. A difference in a detail that
// no digest covers, for example in a vote on a disk, may come long before it.
EventRange told_around(uint64_t event) {
    constexpr uint64_t kBefore = 100'000;
    constexpr uint64_t kAfter = 1'000;
    return {.first = event > kBefore ? event - kBefore : 1, .last = event + kAfter};
}

// A run as one of the programs tells it.
struct Told {
    std::vector<uint64_t> digests;
    // By event, as `replay --narrate` prints them.
    std::map<uint64_t, std::vector<std::string>> lines;
    Verdict verdict = Verdict::Pass;
};

// The first column of a line of the older program (reports/narration.h); zero for other output.
uint64_t event_of(const std::string& line) {
    std::istringstream words(line);
    uint64_t event = 0;
    uint64_t second = 0;
    char point = 0;
    return words >> event >> second >> point && point == '.' ? event : 0;
}

// The digests and the verdict; without the lines.
Result<Told> old_run(const std::string& replay, const TemporaryFolder& folder) {
    const std::string file = folder.path_of("digests");
    const int code = run_in_shell(replay + " --write-event-digests " + shell_quoted(file)).code;
    Result<EventDigests> digests = read_event_digests(file);
    for (const Verdict verdict : {Verdict::Pass, Verdict::Fail, Verdict::Unknown}) {
        if (code != exit_code(verdict) || !digests.ok()) continue;
        return Told{.digests = std::move(digests.value().digests), .verdict = verdict};
    }
    return Error{
        (code == kExitUsage
             ? "the older program refuses this command, so it may be too old for the scenario:\n  "
             : "this command did not make the run:\n  ") +
        replay};
}

// For example "PASS  leader_crash, seed 7: 5512 events".
std::string result_line(const Told& told, const RunRecord& run) {
    return fmt::format("{}  {}, seed {}: {}", verdict_word(told.verdict, false),
                       printable(run.scenario), run.seed,
                       counted(told.digests.size(), "event", "events"));
}

std::vector<std::string> lines_at(const Told& told, uint64_t event) {
    const auto found = told.lines.find(event);
    return found == told.lines.end() ? std::vector<std::string>() : found->second;
}

bool has_other_lines(const std::vector<std::string>& lines, const std::vector<std::string>& than) {
    return std::any_of(lines.begin(), lines.end(), [&](const std::string& line) {
        return std::find(than.begin(), than.end(), line) == than.end();
    });
}

// Before the first different digest, both programs make the same events. If only one of them has a
// line there, its version tells more.
bool differ(const Told& old, const Told& now, uint64_t event, uint64_t first_digest) {
    const auto before = lines_at(old, event);
    const auto after = lines_at(now, event);
    const bool lost = has_other_lines(before, after);
    const bool added = has_other_lines(after, before);
    return event < first_digest ? lost && added : lost || added;
}

// This event; if the run does not have it, the next one.
std::string event_text(const Told& told, uint64_t event) {
    const auto found = told.lines.lower_bound(event);
    if (found == told.lines.end()) return "  the run has ended";
    return fmt::to_string(fmt::join(found->second, "\n"));
}

// Prints the first event that the programs tell differently, and returns its number.
uint64_t print_difference(const Program& program, const Told& old, const Told& now,
                          uint64_t first_digest) {
    std::set<uint64_t> events = {first_digest};
    for (const auto& [event, lines] : old.lines) events.insert(event);
    for (const auto& [event, lines] : now.lines) events.insert(event);
    const auto found = std::find_if(events.begin(), events.end(), [&](uint64_t event) {
        return differ(old, now, event, first_digest);
    });
    const uint64_t event = found == events.end() ? first_digest : *found;
    program.out << fmt::format("event {} is the first one that differs\n\nold:\n{}\n\nnew:\n{}\n",
                               event, event_text(old, event), event_text(now, event));
    if (event < first_digest) {
        program.out << fmt::format(
            "\nfrom event {} on, other things happen\n\nold:\n{}\n\nnew:\n{}\n", first_digest,
            event_text(old, first_digest), event_text(now, first_digest));
    }
    return event;
}

// Writes both pages into one, each open at this event.
std::optional<std::string> write_pages(Runner& runner, const std::string& path,
                                       const std::string& old_explain, const OneRun& run,
                                       const Session& session, uint64_t event,
                                       const TemporaryFolder& folder) {
    const std::string old = folder.path_of("old.html");
    const std::string now = folder.path_of("new.html");
    // Older programs have no --html.
    if (!output_of(old_explain + " --to " + shell_quoted(old)) ||
        read_file(old).value_or("").empty()) {
        return "this command did not make the page:\n  " + old_explain;
    }
    if (auto problem = write_run(runner, now, formats()[0], run, session, session.runs[0])) {
        return problem;
    }
    return write_whole(
        path, pages_side_by_side(read_file(old).value_or(""), read_file(now).value_or(""), event));
}

struct Older {
    std::string program;            // quoted for a shell
    std::string scenario;           // the options that select it, also quoted
    const TemporaryFolder& folder;  // for the files that it reads and writes
};

// Makes the run, and compares it with that of the older program.
int compare(const Program& program, Runner& runner, const Selected& scenario, const OneRun& run,
            const Older& older, const std::string& page) {
    const std::string words =
        fmt::format("{} {} {}", run.seed, older.scenario, words_of(runner.engine().system()));
    const std::string replay = fmt::format("{} replay {}", older.program, words);
    Result<Told> old = old_run(replay, older.folder);
    if (!old.ok()) {
        program.err << old.error().message << "\n";
        return kExitNotWritten;
    }
    MadeRun made = run_to_death(runner, run, {.tells_story = true, .keeps_event_digests = true});
    if (runner.signal() != 0) return kExitSignal + runner.signal();
    const RunRecord& record = made.record;
    const Session session = session_of(runner, scenario, run.setup, record);
    Told now{.digests = std::move(made.event_digests), .verdict = record.verdict()};
    if (!has_digest(record))
        program.out << result_text(session, {.columns = text_columns(program)}) << "\n";
    if (limit_in(record) != nullptr) return kExitUnknown;
    const auto different = first_different_event(old.value().digests, now.digests);
    if (!different) {
        program.out << fmt::format("the same run: {}{}\n",
                                   counted(now.digests.size(), "event", "events"),
                                   page.empty() ? "" : "; so there is no page");
        return kExitPassed;
    }
    const EventRange range = told_around(*different);
    const std::string narrated =
        output_of(fmt::format("{} --narrate {}..{}", replay, range.first, range.last)).value_or("");
    for (const std::string_view line : lines_of(narrated)) {
        if (const uint64_t event = event_of(std::string(line)))
            old.value().lines[event].emplace_back(line);
    }
    const auto keep = [&](uint64_t event, const std::string& text) {
        for (const std::string_view line : lines_of(text)) {
            if (event != 0) now.lines[event].emplace_back(line);
        }
    };
    const uint64_t last = died(record) ? death_in(record)->event : UINT64_MAX;
    if (last > 0)
        runner.run(run, {.last_event = std::min(last, range.last), .narrate = TraceFilter{range}},
                   {.narrated = keep});
    if (runner.signal() != 0) return kExitSignal + runner.signal();
    const uint64_t event = print_difference(program, old.value(), now, *different);
    program.out << fmt::format("\nold: {}\nnew: {}\n",
                               result_line(old.value(), session.runs[0].record),
                               result_line(now, session.runs[0].record));
    if (page.empty()) return kExitFailed;
    const auto problem =
        write_pages(runner, page, fmt::format("{} explain {}", older.program, words), run, session,
                    event, older.folder);
    if (problem) {
        program.err << *problem << "\n";
        return kExitNotWritten;
    }
    program.out << fmt::format("\n{} shows both runs in a browser\n", page);
    return kExitFailed;
}

bool can_read(const std::string& older, const std::string& file) {
    return run_in_shell(fmt::format("{} check {} 2>&1", older, shell_quoted(file))).code !=
           kExitUsage;
}

// The older program may draw another scenario from this seed, or not know `seed`, `origin` or
// --set.
bool needs_copy(const Selection& selection, const Selected& scenario, const Setup& setup) {
    return selection.swarm || !selection.changes.empty() || !setup.seeds.empty() ||
           !selection.known.empty() || scenario.file == kStandardInput ||
           origin_of(scenario.text.value_or("")) != ScenarioOrigin();
}

Result<int> diff_with(const Program& program, Runner& runner, Older older, ChosenRun run,
                      const std::string& page) {
    const auto selected = load_selection(runner, run.selection);
    if (!selected.ok()) {
        program.err << selected.error().message << "\n";
        return kExitUsage;
    }
    const Result<Selected> scenario = the_scenario(selected.value(), &run);
    if (!scenario.ok()) return scenario.error();
    const uint64_t seed = *run.seed;
    const Setup setup = setup_of(runner.engine(), scenario.value(), seed);
    const OneRun ours{runner.engine(), setup, seed};
    if (!needs_copy(run.selection, scenario.value(), setup)) {
        older.scenario = scenario.value().words;
        return compare(program, runner, scenario.value(), ours, older, page);
    }
    const std::string copy = older.folder.path_of("swarm.textproto");
    older.scenario = shell_quoted(copy);
    std::optional<std::string> problem =
        write_file(copy, text_for_other_builds(runner.engine(), scenario.value(), seed));
    if (!problem && (!run.selection.swarm || can_read(older.program, copy))) {
        return compare(program, runner, scenario.value(), ours, older, page);
    }
    // Our scenario has fields that the older program lacks. We can read every scenario of it.
    const std::string draw = fmt::format("{} run --swarm --seed {} --print-scenario {}",
                                         older.program, seed, words_of(runner.engine().system()));
    if (!problem) {
        const std::optional<std::string> drawn = output_of(draw);
        problem = drawn ? write_file(copy, *drawn) : "this command drew no scenario:\n  " + draw;
    }
    if (problem) {
        program.err << *problem << "\n";
        return kExitNotWritten;
    }
    program.out
        << "the older program cannot read our scenario of this seed, so both run its own:\n  "
        << draw << "\n\n";
    run.selection.swarm = false;
    run.selection.paths = {copy};
    return diff_with(program, runner, older, std::move(run), page);
}

Result<int> run_diff(const Program& program, const Arguments& arguments, Runner& runner) {
    if (arguments.words.empty()) return Error{"which program? Give its path, then the run"};
    Arguments rest = arguments;
    rest.words.erase(rest.words.begin());
    Result<ChosenRun> run = read_chosen_run(rest);
    if (!run.ok()) return run.error();
    const Result<TemporaryFolder> folder = TemporaryFolder::make("diff");
    if (!folder.ok()) {
        program.err << folder.error().message << "\n";
        return kExitNotWritten;
    }
    return diff_with(program, runner, {shell_quoted(arguments.words[0]), "", folder.value()},
                     std::move(run.value()), option::kHtml.text(arguments));
}

}  // namespace

constexpr CommandRow kDiffRows[] = {
    row::text(R"(usage: wavetank diff OLD_PROGRAM SCENARIO --seed N
       wavetank diff OLD_PROGRAM --swarm --seed N

Simulates the same run with an older program and with this one, and shows the
first event that differs, as each describes it. --set, --system and --upgrade
are as for 'run', and both programs use them. With --swarm, both run the
scenario that this program generates; if the older one cannot read it, both use
the older one's. The seed may also precede the scenario.

)"),
    row::output(option::kHtml,
                "if the runs differ, write a page that shows them side by side at that event",
                unless_scenario),
    row::as_for_run(option::kMatrix),
    row::as_for_run(option::kRow),
    row::as_for_run(option::kKnownFailure),
    row::as_for_run(option::kEndAtKnown),
    row::like(kExecutableOptions),
    row::text(R"(
example:
  wavetank diff ~/wavetank-0.1/wavetank 7 leader_crash --html diff.html

exit code: 0 the runs are the same, 1 they differ, 2 the run did not end,
64 wrong usage or file, 74 the older program could not run it, or the page could
not be written
)"),
    row::unlisted(option::kSwarm),
    row::unlisted(option::kSeed),
    row::unlisted(option::kSystem),
    row::unlisted(option::kUpgrade),
    row::unlisted(option::kSet),
};

constexpr CommandTable kDiffCommand{.name = "diff",
                                    .summary = "show the first event at which two builds differ",
                                    .rows = kDiffRows,
                                    .run = [](const Program& program, const Arguments& arguments) {
                                        return show_with_runner(program, arguments, run_diff);
                                    }};

}  // namespace wavetank
