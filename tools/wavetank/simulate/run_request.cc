// Reads the options of `wavetank run`.
#include "tools/wavetank/simulate/run_request.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "core/base/text.h"
#include "tools/wavetank/base/option_names.h"

namespace wavetank {
namespace {

constexpr uint64_t kFreshSeeds = 1000;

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
    request.has_seeds = option::kSeed.in(arguments) || option::kSeeds.in(arguments);
    request.only_one = option::kSeed.in(arguments);
    const std::string list = option::kSeeds.text(arguments);
    const bool is_open =
        list.ends_with("..") && option::kDuration.in(arguments) &&
        read_number("", list.substr(0, list.size() - 2), {.max = UINT64_MAX - kRunsMax}).ok();
    request.fresh = list == "fresh";
    request.is_shard = option::kShard.in(arguments);
    if (option::kSeed.in(arguments)) {
        uint64_t seed = 0;
        option::kSeed.read(arguments, &seed);
        request.seeds = {seed, seed};
    } else if (request.fresh) {
        request.seeds = fresh_seeds();
    } else if (request.has_seeds) {
        Result<SeedSet> seeds = read_seed_list(is_open ? list.substr(0, list.size() - 2) : list);
        if (!seeds.ok()) return seeds.error();
        request.seeds = std::move(seeds.value());
    }
    request.one_of_seeds = option::kSeeds.in(arguments) &&
                           read_number("", option::kSeeds.text(arguments), {.min = 2}).ok();
    if (request.is_shard) {
        if (!request.has_seeds || request.fresh || option::kSeed.in(arguments) ||
            option::kDuration.in(arguments)) {
            return Error{
                "--shard divides the seeds of --seeds A..B; give them, without --duration"};
        }
        return take_shard(option::kShard.text(arguments), &request.seeds);
    }
    if (!option::kDuration.in(arguments)) return std::nullopt;
    if (option::kSeed.in(arguments)) {
        return Error{"--duration needs many seeds; write --seeds N.. to begin with N"};
    }
    option::kDuration.read(arguments, &request.budget.emplace());
    request.has_open_end = !request.has_seeds || request.fresh || is_open;
    if (request.has_open_end) request.seeds = {request.seeds[0], request.seeds[0] + kRunsMax - 1};
    request.has_seeds = true;
    return std::nullopt;
}

std::optional<Error> read_reports(const Arguments& arguments, RunRequest& request) {
    request.out_directory = option::kOut.text(arguments);
    request.json_file = option::kJson.text(arguments);
    request.trace_file = option::kTrace.text(arguments);
    request.digests_file = option::kDigests.text(arguments);
    if (option::kKeep.text(arguments) == "all") {
        request.keep = UINT64_MAX;
    } else if (option::kKeep.in(arguments) &&
               read_option(arguments, option::kKeep.name, &request.keep.emplace(), {.min = 1})) {
        return Error{fmt::format("--keep must be a number from 1 on, or all, but it is '{}'",
                                 option::kKeep.text(arguments))};
    }
    return read_ci_reports(arguments, &request.reports);
}

}  // namespace

Result<RunRequest> read_run_request(const Arguments& given) {
    RunRequest request;
    Result<Selection> selection = read_selection(given, given.words);
    if (!selection.ok()) return selection.error();
    request.selection = std::move(selection.value());
    request.print_scenario = option::kPrintScenario.in(given);
    if (const auto error = read_seeds(given, request)) return *error;
    request.stop_on_failure = option::kStopOnFailure.in(given);
    request.strict_notes = option::kStrictNotes.in(given);
    request.strict_known = option::kStrictKnown.in(given);
    request.coverage = option::kCoverage.in(given);
    request.details = option::kDetails.in(given);
    request.quiet = option::kQuiet.in(given);
    request.merged_directory = option::kMerge.text(given);
    if (const auto error = read_reports(given, request)) return *error;
    return request;
}

ChosenSeeds chosen_seeds(const RunRequest& request) {
    using Kind = ChosenSeeds::Kind;
    const Kind given = request.only_one ? Kind::Only : Kind::Range;
    return {.kind = request.has_seeds ? given : Kind::Default, .range = request.seeds};
}

}  // namespace wavetank
