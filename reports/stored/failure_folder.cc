// Replaces existing files, so the same failure gives the same folder again.
#include "reports/stored/failure_folder.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "core/base/hash.h"
#include "core/base/output_file.h"
#include "core/base/text.h"
#include "reports/causes.h"
#include "reports/reproduction.h"
#include "reports/stored/record_format.h"
#include "reports/summary.h"
#include "sim/record/oracles.h"
#include "sim/record/run_end.h"

namespace wavetank {

std::string failure_folder(const std::string& out_directory, const RunName& run) {
    std::string name = run.scenario;
    for (char& c : name) {
        const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                           (c >= '0' && c <= '9') || c == '.' || c == '_' || c == '-';
        if (!plain) c = '-';
    }
    if (name != run.scenario) name += fmt::format("-{:08x}", hash_bytes(run.scenario) >> 32);
    return fmt::format("{}/{}-seed-{}", out_directory, name, run.seed);
}

bool has_folder(const Session& session, const RunRecord& record) {
    if (session.failures.empty() || record.verdict() == Verdict::Pass) return false;
    return !session.kept_failures ||
           session.kept_failures->contains({record.scenario, record.seed});
}

std::string page_of_failure(const Session& session, const RunRecord& record) {
    if (!has_folder(session, record) || !session.real_runs.empty()) return "";
    const Finding* finding = main_finding(record);
    if (!has_digest(record) && (finding == nullptr || finding->event == 0)) return "";
    const std::string page =
        failure_folder(session.failures, {record.scenario, record.seed}) + "/" + kPageFile;
    std::error_code none;  // no page is made after a signal
    return session.stopped_by_signal && !std::filesystem::exists(page, none) ? "" : page;
}

// The inverse of shell_quoted, for the first line that is no comment.
static std::vector<std::string> words_of_command(std::string_view text) {
    while (text.starts_with('#'))
        text.remove_prefix(std::min(text.find('\n'), text.size() - 1) + 1);
    std::vector<std::string> words(1);
    bool is_quoted = false;
    for (std::size_t i = 0; i < text.size() && (is_quoted || text[i] != '\n'); ++i) {
        if (text[i] == '\'') {
            is_quoted = !is_quoted;
        } else if (text[i] == ' ' && !is_quoted) {
            words.emplace_back();
        } else {
            words.back() += text[text[i] == '\\' && !is_quoted && i + 1 < text.size() ? ++i : i];
        }
    }
    return words;
}

Result<std::optional<FailedRun>> recorded_run(const std::string& scenario_file) {
    const std::filesystem::path path(scenario_file);
    const std::filesystem::path record = path.parent_path() / kRecordFile;
    std::error_code error;
    if (path.filename() != kScenarioFile || !std::filesystem::exists(record, error)) {
        return std::optional<FailedRun>();
    }
    const std::string json = read_file(record).value_or("");
    const Result<RunRecord> run = record_from_json(json);
    if (!run.ok()) {
        return Error{fmt::format("'{}' should say which seed failed: {}", record.string(),
                                 run.error().message)};
    }
    // The first releases have the options only in their commands.
    std::optional<std::string> system = system_from_json(json).value();
    if (!system) system = read_file(path.parent_path() / kReproduceFile);
    return std::optional(FailedRun{
        {run.value().scenario, run.value().seed},
        words_of_command(system.value_or("")),
        std::ranges::count(run.value().findings, kDeterminismRule, &Finding::oracle) > 0});
}

std::vector<StoredFailure> stored_failures(const Session& session) {
    std::vector<StoredFailure> all;
    std::error_code failed;
    for (std::filesystem::directory_iterator at(session.failures, failed), end;
         !failed && at != end; at.increment(failed)) {
        std::error_code ignored;
        if (!std::filesystem::is_directory(at->symlink_status(ignored))) continue;
        const std::string folder = session.failures + "/" + at->path().filename().string();
        const std::string json = read_file(folder + "/" + kRecordFile).value_or("");
        Result<RunRecord> record = record_from_json(json);
        if (!record.ok()) continue;
        const std::optional<std::string> system = system_from_json(json).value();
        const RunName run{record.value().scenario, record.value().seed};
        if (system.value_or(session.system) == session.system &&
            failure_folder(session.failures, run) == folder) {
            all.push_back({folder, std::move(record.value())});
        }
    }
    return all;
}

std::optional<std::string> put_aside(const std::string& folder) {
    const std::size_t slash = folder.rfind('/');
    const std::string earlier = folder.substr(0, slash + 1) + kEarlierFolder;
    if (auto problem = make_folder(earlier)) return problem;
    std::error_code failed;
    std::string place = earlier + folder.substr(slash);
    for (int number = 2; std::filesystem::exists(place, failed); ++number) {
        place = fmt::format("{}{}.{}", earlier, folder.substr(slash), number);
    }
    std::filesystem::rename(folder, place, failed);
    if (failed == std::errc::no_such_file_or_directory) return std::nullopt;  // another shard did
    if (failed) return fmt::format("cannot move '{}' to '{}': {}", folder, place, failed.message());
    const std::string file = place + "/" + kReproduceFile;
    std::string commands = read_file(file).value_or("");
    const std::string before = " " + path_word(folder);
    const std::string after = " " + path_word(place);
    if (commands.find(before) == std::string::npos) return std::nullopt;
    for (std::size_t at = 0; (at = commands.find(before, at)) != std::string::npos; ++at) {
        commands.replace(at, before.size(), after);
    }
    return write_whole(file, commands);
}

std::optional<std::string> write_failure(const std::string& folder, const Session& session,
                                         const RunEntry& run, const std::string& scenario_text) {
    // The folder has everything that is needed, even if the scenario file changes or moves later.
    RunEntry entry = run;
    entry.selection = path_word(folder);
    const std::string guide = fmt::format(
        "{}\n# What was found, by {}:\n{}\n# The scenario as it was read: {}\n# The verdict and "
        "the "
        "figures: {}\n",
        reproduction_guide(session, entry), to_string(session.build),
        indented(problem_text(session, entry), "# "), kScenarioFile, kRecordFile);
    auto problem = make_folder(folder);
    if (!problem)
        problem = write_whole(folder + "/" + kRecordFile,
                              record_to_json(entry.record, session.build, session.system));
    if (!problem) problem = write_whole(folder + "/" + kScenarioFile, scenario_text);
    if (!problem) problem = write_whole(folder + "/" + kReproduceFile, guide);
    return problem;
}

}  // namespace wavetank
