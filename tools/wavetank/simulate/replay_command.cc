// `wavetank replay`: repeats one run. The command compares the run with a recorded one, describes
// its events, or stops to show the state of servers. A worker makes the run; for a debugger, this
// process does.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "core/base/text.h"
#include "reports/checks.h"
#include "reports/ci/overview.h"
#include "reports/narration.h"
#include "reports/recorded_session.h"
#include "reports/reproduction.h"
#include "reports/result.h"
#include "reports/stored/event_digests.h"
#include "reports/stored/failure_folder.h"
#include "reports/stored/record_format.h"
#include "reports/summary.h"
#include "sim/record/run_end.h"
#include "tools/runner/explain.h"
#include "tools/runner/one_run.h"
#include "tools/runner/recorded/recorded_engine.h"
#include "tools/wavetank/base/build_info.h"
#include "tools/wavetank/simulate/commands.h"
#include "tools/wavetank/simulate/executable_options.h"
#include "tools/wavetank/simulate/report_files.h"
#include "tools/wavetank/simulate/runner_options.h"
#include "tools/wavetank/simulate/selection_options.h"

namespace wavetank {
namespace {

struct ReplayRequest {
    ChosenRun run;
    std::optional<uint64_t> digest;
    std::string record_path;
    std::string compare_file;
    std::string write_file;
    std::optional<TraceFilter> narrate;
    uint64_t until = UINT64_MAX;
    std::optional<Instant> until_time;  // `until` is then found by a run
    std::vector<ServerId> servers;
    bool details = false;
    bool quiet = false;
    bool debugger = false;
    bool compares = false;  // the user asked for a comparison
};

// A number is an event, and a time has a unit.
struct PointOfRun {
    std::optional<uint64_t> event = {};
    std::optional<Instant> time = {};
};
Result<PointOfRun> read_point(const std::string& option, const std::string& text) {
    if (const Result<uint64_t> event = read_number("", text); event.ok()) {
        return PointOfRun{.event = event.value()};
    }
    if (const std::optional<Duration> time = parse_duration(text)) {
        return PointOfRun{.time = Instant{} + *time};
    }
    return Error{fmt::format("{}: '{}' is neither an event, such as 553, nor a time, such as 1.5s",
                             option, text)};
}

std::optional<Error> read_narrated_range(const std::string& text, TraceFilter& filter) {
    if (text == "all" || text.empty()) return std::nullopt;
    const std::size_t dots = text.find("..");
    const std::string ends[] = {text.substr(0, dots),
                                dots == text.npos ? text : text.substr(dots + 2)};
    for (const bool is_last : {false, true}) {
        if (ends[is_last ? 1 : 0].empty()) continue;
        const Result<PointOfRun> point = read_point("--narrate", ends[is_last ? 1 : 0]);
        if (!point.ok()) return point.error();
        const auto& [event, time] = point.value();
        if (event) (is_last ? filter.events.last : filter.events.first) = *event;
        if (time) (is_last ? filter.until : filter.from) = *time;
        if (time && dots == text.npos) {
            return Error{fmt::format("--narrate needs a range of time, such as {}..", text)};
        }
    }
    if (filter.events.first <= filter.events.last && filter.from <= filter.until)
        return std::nullopt;
    return Error{fmt::format("--narrate {}: the range ends before it begins", text)};
}

std::optional<Error> read_only(const std::string& word, TraceFilter& filter) {
    if (const auto server = read_number("", word, {.min = 1, .max = UINT32_MAX}); server.ok()) {
        filter.servers.emplace_back(static_cast<uint32_t>(server.value()));
        return std::nullopt;
    }
    const auto is = [&](const std::string& name) { return word == name || word == name + "s"; };
    std::string known = "leader";
    for (uint8_t i = 0; i <= static_cast<uint8_t>(TraceKind::Step); ++i) {
        const auto kind = static_cast<TraceKind>(i);
        known += fmt::format(", {}", name_of(kind));
        if (!is(name_of(kind))) continue;
        filter.kinds.push_back(kind);
        return std::nullopt;
    }
    filter.leaders |= is("leader");
    if (is("leader")) return std::nullopt;
    return Error{
        fmt::format("--only: '{}' is neither the number of a server nor one of {}", word, known)};
}

std::optional<Error> read_narration(const Arguments& given, ReplayRequest& request) {
    if (!option::kNarrate.in(given) && !option::kOnly.in(given)) return std::nullopt;
    TraceFilter& filter = request.narrate.emplace();
    if (auto error = read_narrated_range(option::kNarrate.text(given), filter)) return error;
    for (const std::string& list : option::kOnly.all(given)) {
        std::istringstream words(list + ",");
        for (std::string word; std::getline(words, word, ',');) {
            if (auto error = read_only(word, filter)) return error;
        }
    }
    return std::nullopt;
}

std::optional<Error> read_stop(const Arguments& given, ReplayRequest& request) {
    if (option::kUntil.in(given)) {
        const Result<PointOfRun> point = read_point("--until", option::kUntil.text(given));
        if (!point.ok()) return point.error();
        request.until = point.value().event.value_or(UINT64_MAX);
        request.until_time = point.value().time;
    }
    if (!option::kServer.in(given)) return std::nullopt;
    for (const std::string& text : option::kServer.all(given)) {
        const auto server = read_number("--server", text, {.min = 1, .max = UINT32_MAX});
        if (!server.ok()) return server.error();
        request.servers.emplace_back(static_cast<uint32_t>(server.value()));
    }
    return std::nullopt;
}

// Recordings take the place of the scenario and the seed.
Result<ChosenRun> read_recorded_run(const Arguments& given) {
    if (given.words.empty()) return Error{"--recorded needs the folders of 'serve --record'"};
    if (option::kHtml.in(given) && option::kHtml.text(given).empty())
        return Error{"--html needs a file"};
    return ChosenRun{.selection = {}, .seed = 0};
}

Result<ReplayRequest> read_request(const Arguments& given) {
    ReplayRequest request;
    if (option::kHtml.in(given) && !option::kRecorded.in(given)) {
        return Error{"--html is for --recorded; 'explain' makes the page of a seed"};
    }
    Result<ChosenRun> run =
        option::kRecorded.in(given) ? read_recorded_run(given) : read_chosen_run(given);
    if (!run.ok()) return run.error();
    request.run = std::move(run.value());
    request.details = option::kDetails.in(given);
    request.quiet = option::kQuiet.in(given);
    request.debugger = option::kDebugger.in(given);
    request.record_path = option::kCompare.text(given);
    request.compare_file = option::kCompareEventDigests.text(given);
    request.write_file = option::kWriteEventDigests.text(given);
    if (option::kDigest.in(given)) {
        request.digest = parse_digest(option::kDigest.text(given));
        if (!request.digest) {
            return Error{fmt::format("--digest must be 1 to 16 hexadecimal digits, but it is '{}'",
                                     option::kDigest.text(given))};
        }
    }
    request.compares = option::kDigest.in(given) || option::kCompare.in(given) ||
                       option::kCompareEventDigests.in(given);
    if (const auto error = read_narration(given, request)) return *error;
    if (const auto error = read_stop(given, request)) return *error;
    return request;
}

// The values with which the run is compared.
struct Expectation {
    std::optional<uint64_t> digest;
    std::optional<std::vector<uint64_t>> event_digests;
    bool knows_build = false;  // a record says which build made these values
    std::string other_build;   // that build, if it is not this one
};

// Digests depend on the sources, not on the compiler or its options.
void note_build(std::string_view record_json, Expectation& expected) {
    const Result<std::optional<BuildInfo>> recorded = build_from_json(record_json);
    if (!recorded.ok()) return;
    expected.knows_build = true;
    const std::optional<BuildInfo>& other = recorded.value();
    const BuildInfo own = build_info();
    if (other && other->version == own.version && other->commit == own.commit) return;
    expected.other_build = other ? to_string(*other) : "a release before 0.2.0";
}

Result<Expectation> read_expectation(const ReplayRequest& request) {
    Expectation expected{.digest = request.digest, .event_digests = std::nullopt};
    std::string events_file = request.compare_file;
    if (!request.record_path.empty()) {
        const bool is_folder = std::filesystem::is_directory(request.record_path);
        const std::string folder = is_folder ? request.record_path + "/" : "";
        const std::string path = is_folder ? folder + kRecordFile : request.record_path;
        std::ifstream file(path, std::ios::binary);
        std::ostringstream json;
        json << file.rdbuf();
        if (!file) return Error{fmt::format("cannot read the record '{}'", path)};
        const Result<RunRecord> record = record_from_json(json.str());
        if (!record.ok()) return Error{fmt::format("'{}': {}", path, record.error().message)};
        if (record.value().seed != *request.run.seed) {
            return Error{fmt::format("'{}' is the record of seed {}, not {}", path,
                                     record.value().seed, *request.run.seed)};
        }
        if (limit_in(record.value()) == nullptr) {
            if (!expected.digest) expected.digest = record.value().digest;
        } else if (request.compares) {
            return Error{fmt::format("the run of '{}' did not end, so it has no digest", path)};
        }
        note_build(json.str(), expected);
        const std::string beside = folder + kEventDigestsFile;
        if (is_folder && events_file.empty() && std::filesystem::exists(beside))
            events_file = beside;
    }
    if (events_file.empty()) return expected;
    Result<EventDigests> events = read_event_digests(events_file);
    if (!events.ok()) return events.error();
    if (events.value().seed != *request.run.seed) {
        return Error{fmt::format("'{}' has the event digests of seed {}, not {}", events_file,
                                 events.value().seed, *request.run.seed)};
    }
    expected.event_digests = std::move(events.value().digests);
    const std::filesystem::path events_path(events_file);
    if (!expected.knows_build && events_path.filename() == kEventDigestsFile) {
        note_build(read_file(events_path.parent_path() / kRecordFile).value_or(""), expected);
    }
    return expected;
}

// The run, with the server's states and the event digests up to its last event, also if it dies.
MadeRun replayed(const Program& program, Runner& runner, const OneRun& run,
                 const OneRunOptions& options, bool here, std::string* outline) {
    bool any = false;
    const auto narrated = [&](uint64_t, const std::string& text) {
        any = true;
        if (options.outlines) {
            *outline = "\n" + text;
        } else {
            program.out << text << std::flush;
        }
    };
    const auto printed = [&](std::string_view text) { program.err << text << std::flush; };
    MadeRun made =
        here ? make_run(run, options, {.narrated = narrated}, false)
             : run_to_death(runner, run, options, {.narrated = narrated, .printed = printed});
    if (options.narrate && !any && has_digest(made.record)) {
        program.out << fmt::format("nothing to narrate: the run has {} events in {}\n",
                                   made.record.events, rounded(made.record.ended - Instant()));
    }
    return made;
}

std::string told_event(Runner& runner, const OneRun& run, uint64_t event) {
    std::string narration;
    runner.run(run, {.last_event = event, .narrate = TraceFilter{{event, event}}},
               {.narrated = [&](uint64_t, const std::string& text) { narration += text; }});
    return words_of_event(event, std::move(narration));
}

// Prints whether the run was as expected, and where it first differed. True if it was as expected.
bool compare(const Program& program, Runner& runner, const OneRun& run, const Expectation& expected,
             const Session& session, const std::vector<uint64_t>& events) {
    const RunRecord& record = session.runs[0].record;
    std::optional<uint64_t> different;
    if (expected.event_digests) different = first_different_event(*expected.event_digests, events);
    const bool same_digest = !expected.digest || *expected.digest == record.digest;
    if (!expected.other_build.empty()) {
        program.out << fmt::format("another build made the record: {}\nthis is {}\n",
                                   expected.other_build, to_string(build_info()));
    }
    if (!different && same_digest) {
        program.out << "the same run: every digest is as recorded\n";
        return true;
    }
    program.out << fmt::format("NOT the same run: this one has digest {}",
                               digest_text(record.digest));
    if (expected.digest)
        program.out << fmt::format(", recorded is {}", digest_text(*expected.digest));
    program.out << "\n";
    if (!expected.other_build.empty()) {
        program.out
            << "digests may differ between builds; only that build repeats the run exactly\n";
        if (different == 1) return false;  // the builds compute their digests in different ways
    } else if (!expected.knows_build) {
        program.out << "if another build made the recorded run, that may be the reason\n";
    }
    if (different) {
        Session other = session;
        other.program = "OTHER_PROGRAM";
        program.out << fmt::format(
            "the first event that differs is {}; here it is\n{}\n"
            "the program of the recorded run shows its own event with\n  {} --narrate {}..{}\n",
            *different, told_event(runner, run, *different),
            replay_command_line(other, session.runs[0]), *different, *different);
    } else {
        program.out
            << "to find the first event that differs, give the event digests of the other run "
               "to --compare-event-digests\n";
    }
    return false;
}

void print_states(const Program& program, const ReplayRequest& request, const MadeRun& made) {
    const Finding* death = death_in(made.record);
    for (std::size_t i = 0; i < made.states.size(); ++i) {
        program.out << fmt::format("server {} after event {}:\n{}", request.servers[i].value(),
                                   death != nullptr ? death->event : made.record.events,
                                   made.states[i]);
    }
}

int not_written(const Program& program, const std::string& problem) {
    program.err << problem << "\n";
    return kExitNotWritten;
}

int tell_stop(const Program& program, const ReplayRequest& request, const RunRecord& record) {
    program.out << fmt::format("stopped after event {} at {}; the run is not judged\n",
                               record.events, rounded(record.ended - Instant()));
    if (!request.compares) return kExitPassed;
    program.out << "nothing was compared; leave out --until for that\n";
    return kExitUnknown;
}

// Options that ask for something else get only that.
bool wants_outline(const ReplayRequest& request) {
    return !request.narrate && !request.details && !request.quiet && !request.compares &&
           request.servers.empty() && request.write_file.empty();
}

// A scenario with its seed, or recordings.
struct RunToReplay {
    OneRun run;
    std::string head;  // the first lines of --details
    std::function<Session(const RunRecord&)> session_of;
};

Result<int> replay(const Program& program, Runner& runner, const ReplayRequest& request,
                   const RunToReplay& chosen, const Expectation& expected) {
    if (request.details) {
        program.out << fmt::format("{}build {}\n", chosen.head, to_string(build_info()))
                    << std::flush;
    }
    const OneRunOptions options{
        .last_event = request.until,
        .tells_story = true,
        .keeps_event_digests = expected.event_digests || !request.write_file.empty(),
        .describe = request.servers,
        .narrate = request.narrate,
        .outlines = wants_outline(request),
        .narration_width = program.out_width};
    const OneRun& run = chosen.run;
    std::string outline;  // comes last, because scripts read the verdict in the first line
    const MadeRun made = replayed(program, runner, run, options, request.debugger, &outline);
    if (runner.signal() != 0) return kExitSignal + runner.signal();
    print_states(program, request, made);
    const RunRecord& record = made.record;
    const std::vector<uint64_t>& events = made.event_digests;
    if (!request.write_file.empty()) {
        const auto problem =
            write_event_digests(request.write_file, {.seed = *request.run.seed, .digests = events});
        if (problem) return not_written(program, *problem);
    }
    const Session session = chosen.session_of(record);
    if (!has_digest(record)) {
        program.out << result_text(session, {.colour = program.out_has_colour,
                                             .brief = request.quiet,
                                             .names_build = program.out_width == 0,
                                             .columns = text_columns(program)});
        return exit_code(verdict_of(session));
    }
    if (record.events >= request.until) {
        const auto code = tell_stop(program, request, record);
        program.out << outline;
        return code;
    }
    if (request.details && record.verdict() != Verdict::Pass) {
        program.out << problem_text(session, session.runs[0]);
    }
    const bool compares = expected.digest || expected.event_digests;
    const bool same = !compares || compare(program, runner, run, expected, session, events);
    if (request.details && is_recorded(session.runs[0])) {
        for (const std::string& line : checks_in_words(record.checks)) program.out << line << "\n";
    }
    if (request.details) {
        program.out << result_lines(session.requirements) << note_lines(session.requirements);
        program.out << fmt::format("verdict {}\ndigest {}\n", name_of(verdict_of(session)),
                                   digest_text(record.digest));
    } else {
        // If the user asked for a description or a comparison, that output is enough, except for a
        // failure.
        const bool told = request.narrate || compares || !request.servers.empty();
        const bool brief = request.quiet || (told && record.verdict() == Verdict::Pass);
        program.out << result_text(session, {.colour = program.out_has_colour,
                                             .brief = brief,
                                             .is_outlined = options.outlines,
                                             .names_build = program.out_width == 0,
                                             .columns = text_columns(program)})
                    << outline;
    }
    if (request.compares) return same ? kExitPassed : kExitFailed;
    return exit_code(verdict_of(session));
}

// Without a seed on the command line, the run is compared with the record of its folder.
void compare_with_folder(const Selected& scenario, ReplayRequest& request) {
    if (request.compares || !scenario.recorded_seed) return;
    request.record_path = std::filesystem::path(scenario.file).parent_path().string();
    if (request.record_path.empty()) request.record_path = ".";
}

std::optional<Error> unknown_server(const char* option, const std::vector<ServerId>& servers,
                                    const Setup& setup) {
    for (const ServerId server : servers) {
        if (server.value() <= setup.servers) continue;
        return Error{fmt::format("{} {}: the scenario has servers 1 to {}", option, server.value(),
                                 setup.servers)};
    }
    return std::nullopt;
}

std::optional<Error> unrecorded_server(const ReplayRequest& request, const RecordedEngine& engine) {
    std::vector<ServerId> named = request.servers;
    if (request.narrate) std::ranges::copy(request.narrate->servers, std::back_inserter(named));
    for (const ServerId server : named) {
        if (std::ranges::count(engine.servers(), server) > 0) continue;
        return Error{fmt::format("these folders have no recording of server {}", server.value())};
    }
    return std::nullopt;
}

Result<int> replay_recorded(const Program& program, const Arguments& arguments,
                            const RunnerOptions& options, ReplayRequest request) {
    const Result<RecordedEngine> opened = RecordedEngine::open(arguments.words, options);
    if (!opened.ok()) return opened.error();
    const RecordedEngine& engine = opened.value();
    if (auto error = unrecorded_server(request, engine)) return *error;
    Runner runner(engine, options);
    if (request.until_time) {
        request.until = last_event_until(runner, engine.the_run(), *request.until_time);
    }
    std::optional<Session> session;
    const auto keep_session = [&](const RunRecord& record) {
        return session.emplace(recorded_session(runner.new_session(), arguments.words, record));
    };
    Result<int> code = replay(program, runner, request, {engine.the_run(), "", keep_session},
                              {.digest = request.digest, .event_digests = std::nullopt});
    if (!session || !option::kHtml.in(arguments)) return code;
    const auto problem = engine.write_page(runner, option::kHtml.text(arguments), *session);
    if (runner.signal() != 0) return kExitSignal + runner.signal();
    if (!problem) {
        program.err << fmt::format("{} shows it in a browser\n", option::kHtml.text(arguments));
        return code;
    }
    const int without_page = not_written(program, *problem);
    return code.ok() && code.value() == kExitPassed ? without_page : code;
}

Result<int> run_replay(const Program& program, const Arguments& arguments, Runner& runner) {
    Result<ReplayRequest> request = read_request(arguments);
    if (!request.ok()) return request.error();
    if (option::kRecorded.in(arguments)) {
        return replay_recorded(program, arguments, runner.options(), std::move(request.value()));
    }
    const auto selected = load_selection(runner, request.value().run.selection);
    if (!selected.ok()) {
        program.err << selected.error().message << "\n";
        return kExitUsage;
    }
    const bool has_seed = request.value().run.seed.has_value();
    const Result<Selected> scenario = the_scenario(selected.value(), &request.value().run);
    if (!scenario.ok()) return scenario.error();
    if (!has_seed) compare_with_folder(scenario.value(), request.value());
    const uint64_t seed = *request.value().run.seed;
    const Setup setup = setup_of(runner.engine(), scenario.value(), seed);
    if (auto error = unknown_server("--server", request.value().servers, setup)) return *error;
    if (const std::optional<TraceFilter>& filter = request.value().narrate) {
        if (auto error = unknown_server("--only", filter->servers, setup)) return *error;
    }
    if (const std::optional<Instant> time = request.value().until_time) {
        request.value().until = last_event_until(runner, {runner.engine(), setup, seed}, *time);
    }
    const Result<Expectation> expected = read_expectation(request.value());
    if (!expected.ok()) return expected.error();
    const RunToReplay chosen{.run = {runner.engine(), setup, seed},
                             .head = fmt::format("{}seed {}\n", selected.value().head, seed),
                             .session_of = [&](const RunRecord& record) {
                                 return session_of(runner, scenario.value(), setup, record);
                             }};
    return replay(program, runner, request.value(), chosen, expected.value());
}

}  // namespace

constexpr CommandRow kReplayRows[] = {
    row::text(R"(usage: wavetank replay SCENARIO --seed N [OPTIONS]      (or: replay N SCENARIO)
       wavetank replay --swarm --seed N [OPTIONS]
       wavetank replay FAILURE_FOLDER [OPTIONS]          (from 'run --out')
       wavetank replay --recorded DIR... [OPTIONS]       (from 'serve --record')

Repeats one run exactly, and lists its steps, faults and leaders in a dozen
lines. Recordings of real servers are checked against the safety rules.

)"),
    row::option(option::kNarrate, "RANGE",
                "describe each event: 500..560, 1s..1.2s, 670.., or all"),
    row::option(option::kOnly, "LIST",
                "only events of these servers and kinds: step, fault, leader, check, client, "
                "deliver, lost, wake, durable"),
    row::option(option::kUntil, "N|TIME", "stop after event N, or at a time such as 1.5s"),
    row::option(option::kServer, "ID", "show the state of this server at the end, or at --until"),
    row::option(option::kDigest, "HEX", "compare the run with an earlier one that had this digest"),
    row::text(R"(
examples:
  wavetank replay 7 leader_crash
  wavetank replay 7 leader_crash --narrate 1s..1.5s --only 2,deliver
  wavetank replay 7 leader_crash --until 553 --server 1 --server 2
  wavetank replay 17 --swarm --only fault,leader
  wavetank replay out/leader_crash-seed-7
)"),
    row::more(),
    row::text("\nmore options:\n"),
    row::as_for_run(option::kKnownFailure),
    row::as_for_run(option::kEndAtKnown),
    row::as_for_run(option::kSystem),
    row::as_for_run(option::kUpgrade),
    row::like(kExecutableOptions),
    row::as_for_run(option::kNoConformance),
    row::as_for_run(option::kMatrix),
    row::as_for_run(option::kSet),
    row::option(option::kJobs, "N", "accepted as for 'run'; one run needs only one process"),
    row::option(option::kRow, "N",
                "with --matrix: the scenario with the options of this row of 'run --matrix'"),
    row::option(option::kCompare, "PATH",
                "compare with a folder that 'run --out' wrote, or with its record.json"),
    row::output(option::kWriteEventDigests, "write the digest after every event", unless_scenario),
    row::option(option::kCompareEventDigests, "FILE",
                "compare with such a file, and name the first event that differs"),
    row::option(option::kDetails, "",
                "print all findings, and the lines \"verdict ...\" and \"digest ...\" at the end, "
                "for scripts"),
    row::option(option::kQuiet, "", "print only a short result"),
    row::option(option::kDebugger, "",
                "for gdb: run in this process, and do not stop before a crash"),
    row::option(option::kTimeout, "TIME", "as for 'run'; default: only a hang is stopped"),
    row::text(R"(
What the system under test prints goes to standard error.

With --recorded:
  Give the folders of all servers, or their parent folder. Use the program
  that recorded them. A turn that differs from its recording is a failure. If a
  part of the run was not recorded, the verdict is unknown at best.
)"),
    row::output(option::kHtml, "write the run as a page for a browser", unless_scenario),
    row::text(R"(
exit code: 0 passed, 1 failed, 2 unknown; but if an option asks for a
comparison, 0 the same, 1 different; 64 wrong usage or file, 74 a file could not
be written
)"),
    row::unlisted(option::kSwarm),
    row::unlisted(option::kSeed),
    row::unlisted(option::kRecorded),
    row::conflict(option::kDetails, option::kQuiet),
    row::conflict(option::kRecorded, option::kCompareEventDigests),
    row::conflict(option::kRecorded, option::kEndAtKnown),
    row::conflict(option::kRecorded, option::kKnownFailure),
    row::conflict(option::kRecorded, option::kMatrix),
    row::conflict(option::kRecorded, option::kNoConformance),
    row::conflict(option::kRecorded, option::kCompare),
    row::conflict(option::kRecorded, option::kRow),
    row::conflict(option::kRecorded, option::kSeed),
    row::conflict(option::kRecorded, option::kSet),
    row::conflict(option::kRecorded, option::kSwarm),
    row::conflict(option::kRecorded, option::kSystem),
    row::conflict(option::kRecorded, option::kExec),
    row::conflict(option::kRecorded, option::kUpgrade),
    row::conflict(option::kRecorded, option::kWriteEventDigests),
};

constexpr CommandTable kReplayCommand{
    .name = "replay",
    .summary = "repeat one run, and show what happened in it",
    .rows = kReplayRows,
    .run = [](const Program& program, const Arguments& arguments) {
        return show_with_runner(program, arguments, run_replay);
    }};

}  // namespace wavetank
