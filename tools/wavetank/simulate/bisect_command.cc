// `wavetank bisect`: builds commits in a temporary clone, and makes the same run with each of them.
// `git rev-list --bisect-all` says which commit tells most. The user's repository is only read.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <span>

#include "core/base/text.h"
#include "core/process/signal_guard.h"
#include "core/process/subprocess.h"
#include "core/process/temporary_folder.h"
#include "reports/causes.h"
#include "reports/stored/record_format.h"
#include "scenarios/language/parse.h"
#include "tools/wavetank/simulate/commands.h"
#include "tools/wavetank/simulate/runner_options.h"
#include "tools/wavetank/simulate/selection_options.h"

namespace wavetank {
namespace {

constexpr const char* kOwnBuild =
    "cmake --preset release && cmake --build build/release --target wavetank";
// With these variables, git would change the user's repository instead of the clone.
constexpr const char* kForgetRepository = "unset $(git rev-parse --local-env-vars); ";
constexpr std::size_t kLogLines = 8;
constexpr std::size_t kSuspectsShown = 15;

// The first line that a git command prints; nothing if it fails.
std::optional<std::string> git(const std::string& words) {
    const ProgramResult result = run_in_shell("git " + words + " 2>/dev/null");
    if (result.code != 0) return std::nullopt;
    return result.output.substr(0, result.output.find('\n'));
}

Result<std::string> commit_named(const std::string& name) {
    const auto commit =
        git("rev-parse --verify --end-of-options " + shell_quoted(name + "^{commit}"));
    if (!commit) return Error{fmt::format("'{}' is no commit of this git repository", name)};
    return *commit;
}

std::string title_of(const std::string& commit) {
    const auto title = git("log -1 --no-show-signature --format='%h %s' " + commit);
    return printable(title.value_or(commit));
}

class Bisection {
 public:
    struct Commands {
        std::string clone;  // its folder
        std::string build;
        std::string run;
        std::string result;  // a file for the JSON of the run
    };
    Bisection(const Program& program, Commands commands)
        : program_(program), commands_(std::move(commands)) {}

    // Returns the exit code.
    int run(const std::string& good, std::string bad) {
        if (!is(bad, Verdict::Fail) || !is(good, Verdict::Pass)) return ended_with(kExitFailed);
        std::string passing = good;
        std::set<std::string> left_out;
        while (signals_.caught() == 0) {
            const ProgramResult list =
                run_in_shell(fmt::format("git rev-list --bisect-all {} --not {}", bad, passing));
            if (list.code != 0) return ended_with(kExitNotWritten);
            std::vector<std::string> suspects;
            for (const std::string_view line : lines_of(list.output)) {
                suspects.emplace_back(line.substr(0, line.find(' ')));
            }
            const auto next = std::find_if(suspects.begin(), suspects.end(), [&](const auto& each) {
                return each != bad && !left_out.contains(each);
            });
            if (next == suspects.end()) return print(suspects);
            const Verdict verdict = verdict_with(*next);
            if (verdict == Verdict::Pass) passing += " " + *next;
            if (verdict == Verdict::Fail) bad = *next;
            if (verdict == Verdict::Unknown) left_out.insert(*next);
        }
        return ended_with(kExitUnknown);
    }

 private:
    int ended_with(int code) const {
        return signals_.caught() != 0 ? kExitSignal + signals_.caught() : code;
    }

    int in_clone(const std::string& command) {
        const ProgramResult result =
            run_in_shell(fmt::format("{}cd {} && ({}\n) 2>&1 </dev/null", kForgetRepository,
                                     shell_quoted(commands_.clone), command));
        log_ = result.output;
        return result.code;
    }

    // The oracle that has failed the last run; empty if its result does not say it.
    std::string failed_oracle() const {
        const Result<Session> session = session_from_json(read_file(commands_.result).value_or(""));
        if (!session.ok() || session.value().runs.empty()) return "";
        const Finding* finding = main_finding(session.value().runs[0].record);
        return finding == nullptr ? "" : finding->oracle;
    }

    struct Tried {
        Verdict verdict;
        std::string words;
    };
    Tried build_and_run(const std::string& commit) {
        // The build may not need a submodule that is missing.
        const std::string checkout = "git checkout -q -f --detach " + commit +
                                     " && { git -c protocol.file.allow=always submodule -q update "
                                     "--init --recursive --force || true; }";
        for (const std::string& command : {checkout, commands_.build}) {
            if (signals_.caught() == 0 && in_clone(command) == 0) continue;
            const std::vector<std::string_view> lines = lines_of(log_);
            const auto last = std::span(lines).last(std::min(lines.size(), kLogLines));
            log_ = fmt::format("{}\n", fmt::join(last, "\n"));
            return {Verdict::Unknown, "cannot be built"};
        }
        const int code = in_clone(fmt::format("rm -f {1}; {0} --json {1}", commands_.run,
                                              shell_quoted(commands_.result)));
        if (code == kExitPassed) return {Verdict::Pass, "passes"};
        if (code == kExitUsage) return {Verdict::Unknown, "no verdict: refuses the scenario"};
        if (code != kExitFailed) return {Verdict::Unknown, "no verdict"};
        const std::string oracle = failed_oracle();
        if (!oracle_) oracle_ = oracle;
        if (oracle != *oracle_) return {Verdict::Unknown, "left out: " + oracle};
        return {Verdict::Fail, oracle.empty() ? "fails" : "fails: " + oracle};
    }

    Verdict verdict_with(const std::string& commit) {
        program_.err << fmt::format("{:<46.44}", title_of(commit)) << std::flush;
        const Tried tried = build_and_run(commit);
        program_.err << (signals_.caught() != 0 ? "interrupted" : printable(tried.words)) << "\n";
        return tried.verdict;
    }

    // With a wrong end, the search would name a commit that has nothing to do with the failure.
    bool is(const std::string& commit, Verdict expected) {
        const Verdict verdict = verdict_with(commit);
        if (signals_.caught() != 0) return false;
        if (verdict == expected) return true;
        program_.err << (expected == Verdict::Fail ? "\nthe run must fail with BAD:\n"
                                                   : "\nthe run must pass with GOOD:\n");
        const std::vector<std::string_view> lines = lines_of(log_);
        for (const auto line : std::span(lines).first(std::min(lines.size(), kLogLines))) {
            program_.err << line << "\n";
        }
        return false;
    }

    int print(const std::vector<std::string>& suspects) const {
        if (suspects.size() == 1) {
            program_.out << fmt::format(
                "the first commit with which the run fails:\n  {}\n\nwhat it changes:\n  git show "
                "{:.12}\n",
                title_of(suspects[0]), suspects[0]);
            return kExitPassed;
        }
        program_.out << fmt::format("it is one of {} commits, because some were left out:\n",
                                    suspects.size());
        for (std::size_t i = 0; i < std::min(suspects.size(), kSuspectsShown); ++i) {
            program_.out << "  " << title_of(suspects[i]) << "\n";
        }
        if (suspects.size() > kSuspectsShown) program_.out << "  ...\n";
        return kExitUnknown;
    }

    const Program& program_;
    const Commands commands_;
    const SignalGuard signals_{SignalGuard::Second::Ends};
    std::string log_;                    // the output of the last command
    std::optional<std::string> oracle_;  // that fails the run with BAD
};

// The command that makes the run in the clone. The scenario is copied to `file`, because other
// commits may not have it, or may draw another one.
Result<std::string> run_command_of(const Program& program, const Arguments& given,
                                   const std::string& file) {
    Result<ChosenRun> run = read_chosen_run(given);
    if (!run.ok()) return run.error();
    run.value().selection.is_for_other_builds = true;
    Runner runner(*program.engine, {.machine = program.machine});
    const auto selected = load_selection(runner, run.value().selection);
    if (!selected.ok()) return selected.error();
    const Result<Selected> scenario = the_scenario(selected.value(), &run.value());
    if (!scenario.ok()) return scenario.error();
    const uint64_t seed = *run.value().seed;
    const ScenarioOrigin origin = origin_of(scenario.value().text.value_or(""));
    if (origin.real || !origin.upgrade.empty() || !origin.executable.command.empty())
        return Error{"bisect cannot repeat a run with --real, --upgrade or --exec"};
    if (!origin.system.empty() && !option::kSystem.in(given))
        return Error{"this is a run with --system; give the library that --build makes"};
    if (!origin.application.empty() && !option::kProgram.in(given))
        return Error{"this is a run of an application; give its program with --program"};
    const char* checks = origin.check_determinism ? " --check-determinism" : "";
    if (const auto problem =
            write_file(file, text_for_other_builds(*program.engine, scenario.value(), seed))) {
        return Error{*problem};
    }
    const auto path = [](const std::string& inside) { return shell_quoted("./" + inside); };
    if (!option::kSystem.in(given)) {
        return fmt::format("{} run {} --seed {}{}",
                           path(option::kProgram.in(given) ? option::kProgram.text(given)
                                                           : "build/release/wavetank"),
                           shell_quoted(file), seed, checks);
    }
    // The swarm draws what the library can do.
    return fmt::format("{} run {} --seed {} --system {}{}",
                       shell_quoted(std::filesystem::read_symlink("/proc/self/exe").string()),
                       run.value().selection.swarm ? scenario.value().words : shell_quoted(file),
                       seed, path(option::kSystem.text(given)), checks);
}

// Submodules are cloned from the user's copies of them, so no other repository is needed.
bool make_clone(const std::string& top, const std::string& clone) {
    const std::string use_copy = fmt::format(R"(git config -f {} "submodule.$name.url" "$PWD")",
                                             shell_quoted(clone + "/.git/config"));
    const std::string command = fmt::format(
        "{0}git clone -q --shared --no-checkout {1} {2} && git -C {1} submodule -q foreach {3}",
        kForgetRepository, shell_quoted(top), shell_quoted(clone), shell_quoted(use_copy));
    return run_in_shell(command).code == 0;
}

std::optional<Error> check_bisect_options(const Arguments& given) {
    if (given.words.size() < (option::kSeed.in(given) ? 2 : 3))
        return Error{"give a good commit, a bad commit, and the run"};
    for (const Option* built : {&option::kProgram, &option::kSystem}) {
        if (!built->text(given).starts_with('/')) continue;
        return Error{fmt::format(
            "--{} is built in a clone; give its path from the top of the repository", built->name)};
    }
    return std::nullopt;
}

Result<int> run_bisect(const Program& program, const Arguments& arguments) {
    if (auto error = check_bisect_options(arguments)) return *error;
    const auto top = git("rev-parse --show-toplevel");
    if (!top) return Error{"this needs git, and a working folder inside a git repository"};
    const Result<std::string> good = commit_named(arguments.words[0]);
    const Result<std::string> bad = commit_named(arguments.words[1]);
    if (!good.ok() || !bad.ok()) return good.ok() ? bad.error() : good.error();
    if (good.value() == bad.value() ||
        !git(fmt::format("merge-base --is-ancestor {} {}", good.value(), bad.value()))) {
        return Error{fmt::format("'{}' does not come before '{}'; give the good commit first",
                                 arguments.words[0], arguments.words[1])};
    }
    const Result<TemporaryFolder> made = TemporaryFolder::make("bisect");
    if (!made.ok()) {
        program.err << made.error().message << "\n";
        return kExitNotWritten;
    }
    const TemporaryFolder& folder = made.value();
    const std::string clone = folder.path_of("clone");
    Arguments rest = arguments;
    rest.words.erase(rest.words.begin(), rest.words.begin() + 2);
    const Result<std::string> run =
        run_command_of(program, rest, folder.path_of("scenario.textproto"));
    if (!run.ok()) return run.error();
    if (!make_clone(*top, clone)) return kExitNotWritten;  // git has said why
    Bisection bisection(
        program,
        {.clone = clone,
         .build = option::kBuild.in(arguments) ? option::kBuild.text(arguments) : kOwnBuild,
         .run = run.value(),
         .result = folder.path_of("result.json")});
    return bisection.run(good.value(), bad.value());
}

}  // namespace

constexpr CommandRow kBisectRows[] = {
    row::text(R"(usage: wavetank bisect GOOD BAD SCENARIO --seed N [OPTIONS]
       wavetank bisect GOOD BAD --swarm --seed N [OPTIONS]
       wavetank bisect GOOD BAD FAILURE_FOLDER [OPTIONS]

Finds the first commit at which a run fails. GOOD and BAD are commits in the
current git repository. Each candidate is built in a temporary clone. It is
skipped if it cannot be built, gives no verdict, or violates a different rule
than BAD. The seed may also precede the scenario.

)"),
    row::option(option::kBuild, "COMMAND",
                "the build command, run at the root of the clone; default: the commands that build "
                "build/release/wavetank"),
    row::option(option::kProgram, "PATH",
                "the program that COMMAND builds, such as your application"),
    row::option(option::kSystem, "PATH",
                "or the library that it builds; this program then runs it"),
    row::as_for_run(option::kMatrix),
    row::as_for_run(option::kRow),
    row::as_for_run(option::kSet),
    row::as_for_run(option::kKnownFailure),
    row::as_for_run(option::kEndAtKnown),
    row::text(R"(
examples:
  wavetank bisect HEAD~20 HEAD out/failures/swarm-seed-7
  wavetank bisect v1.2 HEAD 19 --swarm --build make --system libraft.so

exit code: 0 the commit was found; 1 GOOD does not pass, or BAD does not fail;
2 it is one of several commits; 64 wrong usage or file; 74 git failed
)"),
    row::unlisted(option::kSwarm),
    row::unlisted(option::kSeed),
    row::conflict(option::kProgram, option::kSystem),
    row::needs(option::kProgram, option::kBuild, ", which makes it"),
    row::needs(option::kSystem, option::kBuild, ", which makes it"),
};

constexpr CommandTable kBisectCommand{.name = "bisect",
                                      .summary = "find the first commit at which a run fails",
                                      .rows = kBisectRows,
                                      .run = run_bisect};

}  // namespace wavetank
