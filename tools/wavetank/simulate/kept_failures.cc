// A folder is known by its record, so nothing else in the same place is touched.
#include "tools/wavetank/simulate/kept_failures.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>

#include "core/base/text.h"
#include "reports/causes.h"
#include "reports/stored/failure_folder.h"

namespace wavetank {

std::set<std::pair<std::string, uint64_t>> failures_to_keep(const Session& session,
                                                            uint64_t count) {
    std::set<std::pair<std::string, uint64_t>> kept;
    for (const Cause& cause : causes_of(session)) {
        for (std::size_t i = 0; i < std::min<uint64_t>(count, cause.runs.size()); ++i) {
            kept.emplace(cause.runs[i]->record.scenario, cause.runs[i]->record.seed);
        }
    }
    return kept;
}

bool has_record(const std::string& folder) {
    std::error_code none;
    return std::filesystem::exists(folder + "/" + kRecordFile, none);
}

EarlierFolders put_aside_earlier(
    const Session& session, const std::function<bool(const RunRecord&)>& is_own,
    const std::function<std::string(const RunRecord&)>& scenario_text) {
    std::map<std::string, const RunRecord*> failed;
    for (const RunEntry& entry : session.runs) {
        const RunRecord& record = entry.record;
        if (record.verdict() == Verdict::Pass) continue;
        failed[failure_folder(session.failures, {record.scenario, record.seed})] = &record;
    }
    EarlierFolders out;
    uint64_t moved = 0;
    uint64_t others = 0;
    const auto move = [&](const std::string& folder) {
        std::optional<std::string> problem = put_aside(folder);
        if (problem) {
            out.problem = std::move(problem);
        } else {
            ++moved;
        }
    };
    for (const auto& [folder, stored] : stored_failures(session)) {
        const auto now = failed.find(folder);
        const RunRecord* record = now == failed.end() ? nullptr : now->second;
        if (record != nullptr && cause_key(*record) == cause_key(stored)) {
            const bool is_same_run = record->digest == stored.digest;
            if (is_same_run) out.unchanged.insert(folder);
            // The folder may have the only copy of another scenario with this name.
            if (is_same_run ||
                (has_folder(session, *record) &&
                 read_file(folder + "/" + kScenarioFile) == scenario_text(*record))) {
                failed.erase(now);
                continue;
            }
        }
        if (is_own(stored)) {
            move(folder);
        } else if (record == nullptr || !has_folder(session, *record)) {
            ++others;
        }
    }
    // What is still in the place of a new folder has another cause, scenario or system.
    for (const auto& [folder, record] : failed) {
        if (has_folder(session, *record) && has_record(folder)) move(folder);
    }
    if (moved > 0) {
        out.notes = fmt::format("{} moved to {}/{}\n",
                                counted(moved, "older folder was", "older folders were"),
                                session.failures, kEarlierFolder);
    }
    if (others > 0) {
        out.notes += fmt::format("{} also has {} of other commands\n", session.failures,
                                 counted(others, "folder", "folders"));
    }
    return out;
}

void remove_files_of_run(const std::string& folder) {
    std::error_code missing;
    for (const char* file : {kPageFile, kEventDigestsFile}) {
        std::filesystem::remove(folder + "/" + file, missing);
    }
}

bool make_room(const Session& session) {
    constexpr uint64_t kFullBelowBytes = 64 << 10;
    std::error_code unknown;  // then the result is the largest number
    if (std::filesystem::space(session.failures, unknown).available >= kFullBelowBytes)
        return false;
    for (const RunEntry& entry : session.runs) {
        const RunRecord& record = entry.record;
        if (!has_folder(session, record)) continue;
        remove_files_of_run(failure_folder(session.failures, {record.scenario, record.seed}));
    }
    return true;
}

std::string UnfinishedFailures::next_folder(const Session& session, const RunRecord& record,
                                            uint64_t keep) {
    if (++runs_by_cause_[{record.verdict(), cause_key(record)}] > keep) return "";
    for (int number = 1; directory_.empty(); ++number) {
        const std::string place =
            session.failures + "/unfinished" + (number == 1 ? "" : fmt::format(".{}", number));
        std::error_code failed;
        if (std::filesystem::create_directory(place, failed)) directory_ = place;
        if (failed && failed != std::errc::file_exists) return "";
    }
    return failure_folder(directory_, {record.scenario, record.seed});
}

void UnfinishedFailures::remove() {
    std::error_code ignored;
    if (!directory_.empty()) std::filesystem::remove_all(directory_, ignored);
    directory_.clear();
}

std::string note_on_folders(const Session& session) {
    const std::vector<Cause> causes = causes_of(session);
    if (causes.empty()) return "";
    // That of the run that the result describes.
    const std::string page = page_of_failure(session, causes[0].runs[0]->record);
    const bool has_page = !page.empty() && std::filesystem::exists(page);
    const std::string out = has_page ? page + " shows it; " : "";
    const VerdictCounts counts = count_verdicts(session);
    const uint64_t all = counts.failed + counts.unknown;
    // An earlier command may have left the folders of further runs.
    const auto is_there = [&](const RunEntry& run) {
        return run.record.verdict() != Verdict::Pass &&
               (has_folder(session, run.record) ||
                has_record(
                    failure_folder(session.failures, {run.record.scenario, run.record.seed})));
    };
    const uint64_t kept = session.kept_failures
                              ? static_cast<uint64_t>(std::ranges::count_if(session.runs, is_there))
                              : all;
    if (has_page && kept == all) return out + "each run that did not pass has such a folder\n";
    if (kept == all) return session.failures + " has a folder for each run that did not pass\n";
    return out + fmt::format("{} has folders for {} of these {} runs (--keep)\n", session.failures,
                             kept, all);
}

}  // namespace wavetank
