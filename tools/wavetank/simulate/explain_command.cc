// `wavetank explain`.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>
#include <utility>

#include "core/base/text.h"
#include "reports/export/formats.h"
#include "reports/result.h"
#include "sim/record/run_end.h"
#include "tools/runner/explain.h"
#include "tools/runner/shrink/what_if.h"
#include "tools/wavetank/base/output_kinds.h"
#include "tools/wavetank/simulate/commands.h"
#include "tools/wavetank/simulate/executable_options.h"
#include "tools/wavetank/simulate/report_files.h"
#include "tools/wavetank/simulate/runner_options.h"
#include "tools/wavetank/simulate/selection_options.h"

namespace wavetank {
namespace {

constexpr Duration kWhatIfTime = seconds(20);
constexpr std::size_t kNeedsMax = 8;

void print_paragraph(const Program& program, const std::string& text) {
    const char* indent = "";
    for (const std::string& line : wrapped(text, text_columns(program) - 2))
        program.out << std::exchange(indent, "  ") << line << "\n";
}

// The story marks these faults, too, as far as it has room.
void print_faults(const Program& program, const Needs& needs, bool has_recovery_faults) {
    const std::size_t all = needs.faults_tried;
    const std::size_t enough = needs.faults.size();
    const char* of_steps = needs.needs_random_faults ? " of its steps" : "";
    if (enough == 0) {
        program.out << fmt::format("it fails without the {}{}{}, too\n",
                                   all == 1 ? "fault" : fmt::format("{} faults", all), of_steps,
                                   has_recovery_faults ? " before the recovery" : "");
        return;
    }
    const std::string count = (enough == all ? counted(all, "fault", "faults")
                                             : fmt::format("{} of {} faults", enough, all)) +
                              of_steps;
    program.out << fmt::format("it needs {}{}:\n", count,
                               needs.faults_are_complete ? "" : ", or fewer (the time was over)");
    for (const auto& fault : std::span(needs.faults).first(std::min(enough, kNeedsMax))) {
        const std::string instead = fault.instead.size() == 1 ? "; or else " + fault.instead[0]
                                    : fault.instead.empty()   ? ""
                                                              : "; or else other faults";
        program.out << fmt::format("  - {}, {}{}\n", fault.text, fault.place, instead);
    }
    if (enough > kNeedsMax) program.out << fmt::format("  and {} more\n", enough - kNeedsMax);
}

void print_needs(const Program& program, const Needs& needs, bool has_recovery_faults) {
    if (needs.faults_tried > 0) print_faults(program, needs, has_recovery_faults);
    if (needs.no_random_faults) program.out << "it fails without random faults, too\n";
    if (needs.needs_random_faults && needs.faults_tried > 0)
        program.out << "it needs random faults\n";
    std::vector<std::string> settings;
    for (const Needs::Setting& setting :
         std::span(needs.settings).first(std::min(needs.settings.size(), kNeedsMax))) {
        const std::string seeds =
            fmt::format(" (with {} of {} seeds)", setting.vanished, setting.seeds);
        settings.push_back(setting.text + (setting.vanished < setting.seeds ? seeds : ""));
    }
    if (!settings.empty())
        print_paragraph(program,
                        fmt::format("it needs these settings: {}", fmt::join(settings, ", ")));
    if (!needs.without_message) return;
    const Needs::LostMessage& lost = *needs.without_message;
    program.out << fmt::format(
        "if the network loses the last message, from server {} to {}, it {}\n", lost.from.value(),
        lost.to.value(),
        !lost.fails_again ? "passes"
        : lost.event == 0 ? "still fails"
                          : fmt::format("still fails, at event {}", lost.event));
}

std::string help_of_formats() {
    std::string out = "\nformats, with their default files:\n";
    for (const Format& format : formats()) {
        out += fmt::format("  {:<9} {} {}\n", format.name, format.file, format.use);
    }
    return out + R"(
The seed may also precede the scenario, without --seed.

For a long run, the page and perfetto contain the last 50,000 events and the
deciding ones before them, and shiviz has 1,000 events. mermaid has only the
deciding ones. jepsen has all client operations.
)";
}

Result<const Format*> chosen_format(const Arguments& arguments) {
    if (!option::kFormat.in(arguments)) return &formats()[0];
    const std::string name = option::kFormat.text(arguments);
    const Format* format = find_format(name);
    if (format != nullptr && format != &formats()[0] && option::kHtml.in(arguments)) {
        return Error{fmt::format("--html writes a page; for --format {}, give --to FILE", name)};
    }
    if (format == nullptr) {
        std::vector<std::string> names;
        for (const Format& each : formats()) names.emplace_back(each.name);
        return Error{fmt::format("--format must be one of {}, but it is '{}'",
                                 fmt::join(names, ", "), name)};
    }
    return format;
}

OutputKind kind_of_export(const Format& format) {
    const std::string_view name = format.name;
    if (name == "perfetto") return OutputKind::Perfetto;
    if (name == "shiviz") return OutputKind::Shiviz;
    if (name == "jepsen") return OutputKind::Jepsen;
    return name == "mermaid" ? OutputKind::Mermaid : OutputKind::Page;
}

// The default name depends on the verdict. The error has the option that names another file.
Result<std::string> file_of_export(const Arguments& arguments, const Format& format,
                                   Verdict verdict) {
    const bool is_page = &format == &formats()[0];
    const char* usual = is_page && verdict == Verdict::Pass ? "run.html" : format.file;
    const bool has_html = option::kHtml.in(arguments) || (is_page && !option::kTo.in(arguments));
    const Option& target = has_html ? option::kHtml : option::kTo;
    const std::string file = target.in(arguments) ? target.text(arguments) : usual;
    const std::string writer =
        fmt::format("{}--{}", target.in(arguments) ? "" : "the default of ", target.name);
    if (auto error = refuse_other_kind(writer, file, kind_of_export(format))) return *error;
    return file;
}

Result<int> run_explain(const Program& program, const Arguments& arguments, Runner& runner) {
    const Result<const Format*> named = chosen_format(arguments);
    if (!named.ok()) return named.error();
    const Format& format = *named.value();
    Result<ChosenRun> chosen = read_chosen_run(arguments);
    if (!chosen.ok()) return chosen.error();
    const auto selected = load_selection(runner, chosen.value().selection);
    if (!selected.ok()) {
        program.err << selected.error().message << "\n";
        return kExitUsage;
    }
    const Result<Selected> scenario = the_scenario(selected.value(), &chosen.value());
    if (!scenario.ok()) return scenario.error();
    const uint64_t seed = *chosen.value().seed;
    const Setup setup = setup_of(runner.engine(), scenario.value(), seed);
    if (format.is_history && !program.examples.empty()) {
        return Error{fmt::format("--format {} needs a run of the key-value store", format.name)};
    }
    if (format.is_history && !setup.oracles) {
        return Error{fmt::format("--format {} needs a scenario with oracles", format.name)};
    }
    const OneRun run{.engine = runner.engine(), .setup = setup, .seed = seed};
    const RunRecord record = explained_run(runner, run);
    if (runner.signal() != 0) return kExitSignal + runner.signal();
    const Result<std::string> target = file_of_export(arguments, format, record.verdict());
    if (!target.ok()) return target.error();
    const bool is_page = &format == &formats()[0];
    const Needs needs =
        is_page ? needs_of(runner, setup, record, shown_trials(program, kWhatIfTime)) : Needs();
    // A signal ends only the search. Its runner makes no more runs, so another one writes the file.
    const int code = runner.signal() != 0 ? kExitSignal + runner.signal() : kExitPassed;
    if (code != kExitPassed) program.err << "interrupted: the search for what it needs has ended\n";
    Runner writer(runner.engine(), runner.options());
    const Session session = session_of(runner, scenario.value(), setup,
                                       with_proved_faults(writer, run, record, needs.proved));
    if (record.verdict() == Verdict::Unknown && !has_digest(record)) {
        program.out << result_text(
            session, {.colour = program.out_has_colour, .columns = text_columns(program)});
        return kExitUnknown;
    }

    const std::string& file = target.value();
    if (const auto problem = write_run(writer, file, format, run, session, session.runs[0])) {
        if (writer.signal() != 0) return kExitSignal + writer.signal();
        program.out << result_text(session, {.colour = program.out_has_colour,
                                             .is_explained = true,
                                             .columns = text_columns(program)});
        program.err << *problem << "\n";
        return kExitNotWritten;
    }
    program.out << result_text(session, {.colour = program.out_has_colour,
                                         .brief = !is_page,
                                         .is_explained = true,
                                         .columns = text_columns(program)})
                << fmt::format("{} {}\n", file, format.use);
    print_needs(program, needs, setup.liveness.bare_majority_first);
    return code;
}

}  // namespace

constexpr CommandRow kExplainRows[] = {
    row::text(R"(usage: wavetank explain SCENARIO --seed N [OPTIONS]
       wavetank explain --swarm --seed N [OPTIONS]
       wavetank explain FAILURE_FOLDER [OPTIONS]

Writes a page that shows what happened in a run: its deciding events, the logs
of all servers at each event, and the history of each entry. It is a
self-contained HTML file. 'run --out' writes the same page for each failure.
Also prints which faults and settings a failure needs, and what happens without
the last message.

)"),
    row::output(option::kHtml, "write the page here; default: failure.html or run.html",
                unless_scenario),
    row::option(option::kFormat, "NAME", "write perfetto, shiviz, jepsen or mermaid instead"),
    row::output(option::kTo, "write that format to this file", unless_scenario),
    row::text(R"(
examples:
  wavetank explain --swarm --seed 267
  wavetank explain 7 leader_crash --format perfetto --to leader_crash.json

exit code: 0 the file was written, 1 the application breaks its contract, 2 the
run did not end, 64 wrong usage or file, 74 the file could not be written
)"),
    row::more(),
    row::text("\nmore options:\n"),
    row::as_for_run(option::kSystem),
    row::as_for_run(option::kUpgrade),
    row::like(kExecutableOptions),
    row::as_for_run(option::kNoConformance),
    row::as_for_run(option::kCheckDeterminism),
    row::as_for_run(option::kMatrix),
    row::as_for_run(option::kRow),
    row::as_for_run(option::kSet),
    row::as_for_run(option::kJobs),
    row::as_for_run(option::kTimeout),
    row::as_for_run(option::kKnownFailure),
    row::as_for_run(option::kEndAtKnown),
    row::text(help_of_formats),
    row::unlisted(option::kSwarm),
    row::unlisted(option::kSeed),
    row::conflict(option::kHtml, option::kTo),
};

constexpr CommandTable kExplainCommand{
    .name = "explain",
    .summary = "write an HTML page that explains a run",
    .rows = kExplainRows,
    .run = [](const Program& program, const Arguments& arguments) {
        return run_with_runner(program, arguments, run_explain);
    }};

}  // namespace wavetank
