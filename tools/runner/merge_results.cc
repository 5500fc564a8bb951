// A part that its machine did not finish has no file, so the caller must count the runs.
// If a run is in several parts, no failure may be lost, and a run that reached a limit of one
// machine may have been finished by another. So failures are taken first, and unknown verdicts
// last.
#include "tools/runner/merge_results.h"

#include <fmt/format.h>

#include <algorithm>
#include <bitset>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <utility>

#include "core/base/text.h"
#include "reports/stored/record_format.h"

namespace wavetank {
namespace {

// Those of files are a part of their texts.
std::set<std::pair<std::string, bool>> known_by_options(const Session& session) {
    std::set<std::pair<std::string, bool>> all;
    for (const KnownFailures::Declared& each : session.known.declared()) {
        if (each.file.empty())
            all.emplace(printable(words_of(each.failure)), each.failure.ends_run);
    }
    return all;
}

// Empty if the part has run what `wanted` would run. The compiler does not matter. But one compiler
// in one folder makes two programs of a commit only if something was changed.
std::string what_differs(const Session& part, const Session& wanted) {
    if (part.build.version != wanted.build.version || part.build.commit != wanted.build.commit) {
        return "another build: " + printable(to_string(part.build));
    }
    if (part.tested != wanted.tested) return "another application, or another library as --system";
    if (part.program_digest != wanted.program_digest &&
        part.source_folder == wanted.source_folder &&
        to_string(part.build) == to_string(wanted.build)) {
        return "another build of the same commit; use one copy of the program on all machines";
    }
    if (part.without_conformance != wanted.without_conformance) {
        return part.without_conformance ? "runs with --no-conformance"
                                        : "runs without --no-conformance";
    }
    if (wanted.check_determinism && !part.check_determinism)
        return "runs without --check-determinism";
    if (known_by_options(part) != known_by_options(wanted)) return "runs with other known failures";
    for (const auto& [scenario, digest] : wanted.scenario_texts) {
        const auto found = part.scenario_texts.find(printable(scenario));
        if (found == part.scenario_texts.end() || found->second == digest) continue;
        return "another text of the scenario " + printable(scenario);
    }
    return "";
}

// A set of runs, in about one byte each.
class TakenRuns {
 public:
    // False if it was there.
    bool add(const RunEntry& run) {
        const uint64_t seed = run.record.seed;
        std::bitset<kSeeds>& seeds = seeds_[{run.record.scenario, run.file}][seed / kSeeds];
        const bool is_new = !seeds[seed % kSeeds];
        seeds[seed % kSeeds] = true;
        return is_new;
    }

 private:
    static constexpr std::size_t kSeeds = 128;
    std::map<std::pair<std::string, std::string>, std::map<uint64_t, std::bitset<kSeeds>>> seeds_;
};

Result<Session> read_part(const std::string& file, bool only_failed,
                          const std::function<void(RunEntry)>& take) {
    std::ifstream in(file, std::ios::binary);
    Result<Session> part = read_json(in, only_failed, take);
    if (part.ok()) return part;
    return Error{fmt::format("'{}': {}", file, part.error().message)};
}

}  // namespace

Result<Session> merge_results(const std::string& folder, const Session& wanted,
                              const std::function<void(RunEntry)>& take) {
    std::set<std::string> files;
    std::error_code failed;
    for (const auto& file : std::filesystem::directory_iterator(folder, failed)) {
        if (file.path().extension() == ".json") files.insert(file.path().string());
    }
    if (failed) return Error{fmt::format("cannot read '{}': {}", folder, failed.message())};
    Session merged;
    merged.program_digest = wanted.program_digest;
    std::vector<RunEntry> waiting;
    const auto wait = [&](RunEntry run) { waiting.push_back(std::move(run)); };
    for (const std::string& file : files) {
        Result<Session> part = read_part(file, true, wait);
        if (!part.ok()) return part;
        // The stand-in of a command that ended without a result names no build, and has no runs.
        if (part.value().build.version.empty() && part.value().build.commit.empty()) continue;
        if (const std::string other = what_differs(part.value(), wanted); !other.empty()) {
            return Error{fmt::format("'{}' has results of {}; make that part again", file, other)};
        }
        merged.sometimes_reached.merge(part.value().sometimes_reached);
        if (part.value().program_digest != wanted.program_digest) merged.program_digest = 0;
        merged.wall = std::max(merged.wall, part.value().wall);
    }
    TakenRuns taken;
    const auto take_once = [&](RunEntry run) {
        if (taken.add(run)) take(std::move(run));
    };
    for (RunEntry& run : std::exchange(waiting, {})) take_once(std::move(run));
    for (const std::string& file : files) {
        Result<Session> part = read_part(file, false, [&](RunEntry run) {
            if (run.record.verdict() == Verdict::Unknown) return wait(std::move(run));
            take_once(std::move(run));
        });
        if (!part.ok()) return part;
    }
    for (RunEntry& run : waiting) take_once(std::move(run));
    return merged;
}

}  // namespace wavetank
