// The options of `wavetank run`, and the second part of its help.
#include "tools/wavetank/simulate/run_request.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "core/base/text.h"
#include "scenarios/generate/matrix.h"

namespace wavetank {
namespace {

constexpr uint64_t kFreshSeeds = 1000;
constexpr std::size_t kFactorWidth = 55;

// Each second has its own range of seeds.
SeedSet fresh_seeds() {
    const auto since_1970 = std::chrono::system_clock::now().time_since_epoch();
    const auto second = std::chrono::duration_cast<std::chrono::seconds>(since_1970).count();
    const uint64_t first = static_cast<uint64_t>(second) * kFreshSeeds;
    return {first, first + kFreshSeeds - 1};
}

// "18,25,100..200", in any order.
Result<SeedSet> read_seed_list(const std::string& text) {
    std::vector<SeedRange> ranges;
    for (std::size_t begin = 0, end = 0; begin <= text.size(); begin = end + 1) {
        end = std::min(text.find(',', begin), text.size());
        const std::size_t first = std::min(text.find_first_not_of(' ', begin), end);
        const std::string part = text.substr(first, end - first);
        if (begin > 0 && part.size() > 1 && part[0] == '0' && part[1] != '.') {
            return Error{fmt::format(
                "--seeds '{}': a comma separates seeds; write a large number without one", text)};
        }
        const Result<SeedRange> range = read_range("--seeds", part);
        if (!range.ok()) return range.error();
        ranges.push_back(range.value());
    }
    std::ranges::sort(ranges, {}, &SeedRange::first);
    SeedSet seeds;
    for (const SeedRange& range : ranges) {
        const bool fits = range.last - range.first < kRunsMax;
        if (fits) seeds.add(range.first, range.last);
        if (fits && seeds.size() <= kRunsMax) continue;
        return Error{fmt::format("--seeds {} are too many; at most {} at once", text, kRunsMax)};
    }
    return seeds;
}

// "2/8": the second of eight equal parts of the seeds, for several machines.
std::optional<Error> take_shard(const std::string& text, SeedSet* seeds) {
    const std::size_t slash = text.find('/');
    const auto part = read_number("--shard", text.substr(0, slash), {.min = 1});
    const auto parts = read_number(
        "--shard", slash == std::string::npos ? "" : text.substr(slash + 1), {.min = 1});
    const uint64_t count = seeds->size();
    if (!part.ok() || !parts.ok() || part.value() > parts.value() || parts.value() > count) {
        return Error{fmt::format(
            "--shard must be a part and the number of parts, such as 2/8, for at most {} seeds; it "
            "is '{}'",
            count, text)};
    }
    const auto begin = [&](uint64_t number) {
        return count / parts.value() * number + std::min(number, count % parts.value());
    };
    *seeds = seeds->part(begin(part.value() - 1), begin(part.value()));
    return std::nullopt;
}

// Returns nothing if there is no error.
std::optional<Error> read_seeds(const Arguments& arguments, RunRequest& request) {
    request.has_seeds = arguments.has("seed") || arguments.has("seeds");
    request.only_one = arguments.has("seed");
    request.fresh = arguments.text("seeds") == "fresh";
    request.is_shard = arguments.has("shard");
    if (auto error = exclusive(arguments, "seed", "seeds")) return error;
    if (arguments.has("seed")) {
        uint64_t seed = 0;
        if (auto error = read_option(arguments, "seed", &seed)) return error;
        request.seeds = {seed, seed};
    } else if (request.fresh) {
        request.seeds = fresh_seeds();
    } else if (request.has_seeds) {
        Result<SeedSet> seeds = read_seed_list(arguments.text("seeds"));
        if (!seeds.ok()) return seeds.error();
        request.seeds = std::move(seeds.value());
    }
    request.one_of_seeds =
        arguments.has("seeds") && read_number("", arguments.text("seeds"), {.min = 2}).ok();
    if (request.is_shard) {
        if (!request.has_seeds || request.fresh || arguments.has("seed") || arguments.has("for")) {
            return Error{"--shard divides the seeds of --seeds A..B; give them, without --for"};
        }
        return take_shard(arguments.text("shard"), &request.seeds);
    }
    if (!arguments.has("for")) return std::nullopt;
    if (arguments.has("seed")) {
        return Error{"--for needs many seeds; give --seeds A..B or none instead of --seed"};
    }
    if (auto error = read_option(arguments, "for", &request.budget.emplace())) return error;
    const bool is_range = request.has_seeds && !request.fresh;
    if (!is_range) request.seeds = {request.seeds[0], request.seeds[0] + kRunsMax - 1};
    request.has_seeds = true;
    return std::nullopt;
}

std::optional<Error> read_reports(const Arguments& arguments, RunRequest& request) {
    request.out_directory = arguments.text("out");
    request.json_file = arguments.text("json");
    request.trace_file = arguments.text("trace");
    request.digests_file = arguments.text("digests");
    if (arguments.has("keep") && !arguments.has("out")) {
        return Error{"--keep needs --out, in which the folders are kept"};
    }
    if (arguments.text("keep") == "all") {
        request.keep = UINT64_MAX;
    } else if (arguments.has("keep") &&
               read_option(arguments, "keep", &request.keep.emplace(), {.min = 1})) {
        return Error{fmt::format("--keep must be a number from 1 on, or all, but it is '{}'",
                                 arguments.text("keep"))};
    }
    return read_ci_reports(arguments, &request.reports);
}

}  // namespace

namespace {

constexpr const char* kRunMore = R"(
more options:
  --exclude TEXT        leave out the scenarios with this text in their names.
                        Like --filter, it may be repeated, and may have * and ?
  --known-failure RULE, --known-failure 'RULE: PART OF ITS MESSAGE'
                        this failure is expected, and the run goes on; may be
                        repeated. A file can have it as a field; see docs/ci.md
  --end-at-known        a known failure ends its run, so nothing follows from it
  --strict-known        fail if a known failure does not occur in any run
  --set PATH=VALUE      change a setting of the scenarios, such as servers=5;
                        'wavetank measure --help=all' shows all forms
  --vary PATH=A,B,...   run them with each of these values; several --vary:
                        with each combination
  --matrix SCENARIO...  run each scenario with a table of options in which every
                        two values occur together. The factors are below. With
                        matrix { leave_out: "loss" } a scenario keeps its loss
  --real                play the scenarios on real processes, with TCP and real
                        disks, one run at a time; see docs/real-runs.md
  --hosts A,B,C         with --real: on these hosts, which ssh reaches
  --dir DIR             with --real: the folder for the servers' data; default:
                        the one for temporary files
  --system LIBRARY      the servers are those of a shared library; see
                        docs/own-raft.md
  --upgrade LIBRARY     with --system: what each server runs after its first
                        restart, to test a rolling upgrade
  --no-conformance      check only safety and liveness, not the policy of our
                        core; to try a variant of Raft (docs/checks.md)
  --row N               only this row of the matrix
  --print-scenario      print the chosen scenario as a file, and run nothing
  --check-determinism   make each run twice. If they differ, this is a failure;
                        the first event that differs is printed
  -j, --jobs N          number of worker processes; default: number of cores
  --timeout SECONDS     real time of one run; default 120. A run that is stuck
                        in one event then fails; a slow one is unknown
  --shard I/N           only part I of N equal parts of the seeds
  --merge DIR           run nothing; read the results of all parts, which --json
                        wrote to DIR/*.json. If runs are missing, the verdict is
                        unknown
  --coverage            also print how many runs reached each rare code path
  --quiet               print only the verdict, a line for each failing file,
                        and a command for each cause
  --keep N              --out keeps only the N shortest runs of each cause, or
                        all, and moves older folders to DIR/earlier
  --junit-flavor F      strict (default), or gitlab: with file names and output
  --json FILE           write the results as JSON
  --trace FILE          write every event as a line of JSON; only for one run
  --digests FILE        write a line "scenario seed digest" for each run, to
                        compare two builds with diff

--details prints the lines "verdict ..." and "digest ..." last, for scripts. For
a scenario in a folder that --out wrote, the default is the seed that failed.
The SCENARIO - is read from standard input.

factors of the matrix:
FACTORS
more examples:
  wavetank run --swarm --for 10m --seeds fresh
  wavetank run my.textproto --seeds 1..50 --check-determinism
  wavetank run --swarm --seed 17 --print-scenario > seventeen.textproto
  wavetank run --matrix scenarios/library/general --seeds 1..20
  wavetank run out/my-seed-17

exit code: 0 passed, 1 failed, 2 unknown (and no failure), 64 wrong usage or
file, 74 passed, but a report could not be written, 130 Ctrl-C
)";

}  // namespace

std::string more_run_help() {
    std::string factors;
    for (const MatrixFactor& factor : matrix_factors()) {
        const std::vector<std::string> lines = wrapped(factor.words, kFactorWidth);
        factors += fmt::format("  {:<22} {}\n", factor.name, lines.at(0));
        for (std::size_t i = 1; i < lines.size(); ++i) {
            factors += fmt::format("  {:<22} {}\n", "", lines[i]);
        }
    }
    std::string text = kRunMore;
    const std::string_view place = "FACTORS\n";
    return text.replace(text.find(place), place.size(), factors + "\n");
}

Result<RunRequest> read_run_request(const Arguments& given) {
    RunRequest request;
    Result<Selection> selection = read_selection(given, given.words);
    if (!selection.ok()) return selection.error();
    request.selection = std::move(selection.value());
    request.print_scenario = given.has("print-scenario");
    if (const auto error = read_seeds(given, request)) return *error;
    request.stop_on_failure = given.has("stop-on-failure");
    request.strict_known = given.has("strict-known");
    request.coverage = given.has("coverage");
    request.details = given.has("details");
    request.quiet = given.has("quiet");
    request.merged_directory = given.text("merge");
    for (const char* other : {"for", "coverage", "trace"}) {
        if (auto error = exclusive(given, "merge", other)) return *error;
    }
    if (auto error = exclusive(given, "details", "quiet")) return *error;
    if (const auto error = read_reports(given, request)) return *error;
    return request;
}

ChosenSeeds chosen_seeds(const RunRequest& request) {
    using Kind = ChosenSeeds::Kind;
    const Kind given = request.only_one ? Kind::Only : Kind::Range;
    return {.kind = request.has_seeds ? given : Kind::Default, .range = request.seeds};
}

}  // namespace wavetank
