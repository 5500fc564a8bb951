// A part that its machine did not finish has no file, so the caller must count the runs.
#include "scenarios/run/merge_results.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <tuple>

#include "core/base/text.h"
#include "reports/record_format.h"

namespace wavetank {
namespace {

// Empty if the part has run what `wanted` would run. The compiler does not matter.
std::string what_differs(const Session& part, const Session& wanted) {
    if (part.build.version != wanted.build.version || part.build.commit != wanted.build.commit) {
        return "another build: " + printable(to_string(part.build));
    }
    if (part.tested != wanted.tested) return "another application, or another library as --system";
    if (part.without_conformance != wanted.without_conformance) {
        return part.without_conformance ? "runs with --no-conformance"
                                        : "runs without --no-conformance";
    }
    if (wanted.check_determinism && !part.check_determinism)
        return "runs without --check-determinism";
    for (const auto& [scenario, digest] : wanted.scenario_texts) {
        const auto found = part.scenario_texts.find(printable(scenario));
        if (found == part.scenario_texts.end() || found->second == digest) continue;
        return "another text of the scenario " + printable(scenario);
    }
    return "";
}

// For a run that is in several parts. No failure may be lost, and a run that reached a limit of one
// machine may have been finished by another.
int weight_of(const RunRecord& record) {
    return record.verdict == Verdict::Fail ? 2 : record.verdict == Verdict::Pass ? 1 : 0;
}

}  // namespace

Result<Session> merge_results(const std::string& folder, const Session& wanted) {
    Session merged;
    std::map<std::tuple<std::string, std::string, uint64_t>, std::size_t> taken;
    std::error_code failed;
    for (const auto& file : std::filesystem::directory_iterator(folder, failed)) {
        if (file.path().extension() != ".json") continue;
        Result<Session> part = session_from_json(read_file(file.path()).value_or(""));
        if (!part.ok()) {
            return Error{fmt::format("'{}': {}", file.path().string(), part.error().message)};
        }
        if (const std::string other = what_differs(part.value(), wanted); !other.empty()) {
            return Error{fmt::format("'{}' has results of {}; make that part again",
                                     file.path().string(), other)};
        }
        for (RunEntry& run : part.value().runs) {
            const RunRecord& record = run.record;
            const auto [place, is_new] =
                taken.try_emplace({record.scenario, run.file, record.seed}, merged.runs.size());
            if (is_new) {
                merged.runs.push_back(std::move(run));
            } else if (weight_of(record) > weight_of(merged.runs[place->second].record)) {
                merged.runs[place->second] = std::move(run);
            }
        }
        merged.sometimes_reached.merge(part.value().sometimes_reached);
        merged.wall = std::max(merged.wall, part.value().wall);
    }
    if (failed) return Error{fmt::format("cannot read '{}': {}", folder, failed.message())};
    return merged;
}

}  // namespace wavetank
