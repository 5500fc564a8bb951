// The recordings are moved before their replay, so that its result names the folder that stays.
#include "tools/wavetank/load/torture_replay.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "core/process/private_files.h"
#include "reports/causes.h"
#include "reports/checks.h"
#include "reports/recorded_session.h"
#include "reports/result.h"
#include "reports/tally.h"
#include "sim/record/oracles.h"
#include "sim/record/run_end.h"
#include "tools/runner/recorded/replay_recordings.h"
#include "tools/wavetank/base/build_info.h"

namespace wavetank {
namespace {

bool has_recording(const LocalCluster& cluster, ServerId id) {
    std::error_code error;
    return std::filesystem::exists(cluster.recording_of(id), error);
}

// Returns the new folder.
Result<std::string> move_recordings(const LocalCluster& cluster) {
    std::string folder;
    std::error_code error;
    for (uint64_t number = 1; folder.empty() || std::filesystem::exists(folder, error); ++number) {
        folder = fmt::format("{}/recording-{}", cluster.directory(), number);
    }
    if (!create_private_folder(folder)) error.assign(errno, std::generic_category());
    for (const ServerId id : cluster.servers()) {
        if (error || !has_recording(cluster, id)) continue;
        std::filesystem::rename(cluster.recording_of(id), fmt::format("{}/{}", folder, id.value()),
                                error);
    }
    if (!error) return folder;
    return Error{fmt::format("cannot move the recordings to {}: {}", folder, error.message())};
}

// Without commands, because the recordings do not stay.
void print_checks(const Program& program, const Session& session) {
    const RunRecord& record = session.runs[0].record;
    program.out << headline_of(session) << "\n";
    if (const Finding* finding = main_finding(record)) program.out << finding->message << "\n";
    for (const std::string& line : checks_in_words(record.checks)) {
        program.out << "  " << line << "\n";
    }
}

// With a past, the replay is waived only if it has ended, and lacks nothing but inputs.
Requirement::State state_of_replay(const Result<RunRecord>& record, bool has_past) {
    using enum Requirement::State;
    if (!record.ok()) return Open;
    const Verdict verdict = record.value().verdict();
    if (verdict != Verdict::Unknown) return verdict == Verdict::Pass ? Met : Broken;
    const Finding* const doubt = main_finding(record.value());
    const bool has_gaps =
        doubt != nullptr && doubt->oracle == kJudgementRule && has_digest(record.value());
    return has_past && has_gaps ? Waived : Open;
}

Verdict verdict_of_torture(Verdict run, Requirement::State replay) {
    VerdictCounts runs;
    add(runs, run);
    const Requirement row{RequirementKind::OfCheck, "torture", "", "replay", replay, ""};
    return judge(runs, {row}, "", {}).verdict;
}

}  // namespace

bool has_run_before(const LocalCluster& cluster) {
    return std::ranges::any_of(cluster.servers(), [&](ServerId id) {
        return std::filesystem::exists(cluster.data_of(id) + "/raft.db");
    });
}

std::optional<Error> begin_recordings(const Program& program, LocalCluster& cluster,
                                      Duration span) {
    // Each start records the server's log again, so half an hour takes about 1 GB.
    constexpr Duration kForOneGiB = seconds(600);
    cluster.record(static_cast<uint64_t>(1 + span.nanos / kForOneGiB.nanos) << 30);
    const auto is_old = [&](ServerId id) { return has_recording(cluster, id); };
    if (std::ranges::none_of(cluster.servers(), is_old)) return std::nullopt;
    const Result<std::string> folder = move_recordings(cluster);
    if (!folder.ok()) return folder.error();
    program.err << fmt::format("the recordings of an earlier run are now in {}\n", folder.value());
    return std::nullopt;
}

void remove_recordings(const LocalCluster& cluster) {
    for (const ServerId id : cluster.servers()) {
        std::error_code ignored;
        if (cluster.process(id).gone())
            std::filesystem::remove_all(cluster.recording_of(id), ignored);
    }
}

TortureReplay replay_torture(const Program& program, const LocalCluster& cluster, Verdict run,
                             bool has_past) {
    TortureReplay replay{.words = name_of(Verdict::Unknown)};
    const Result<std::string> folder = move_recordings(cluster);
    const Result<RunRecord> record =
        folder.ok() ? replay_recordings({folder.value()}, program.machine,
                                        {.program = program.name,
                                         .build = build_info(),
                                         .page = folder.value() + "/failure.html",
                                         .signal = &replay.signal})
                    : folder.error();
    const Requirement::State state = state_of_replay(record, has_past);
    replay.verdict = verdict_of_torture(run, state);
    if (!record.ok()) {
        program.out << "nothing was replayed: " << record.error().message << "\n";
        if (folder.ok()) program.out << fmt::format("the recordings are in {}\n", folder.value());
        return replay;
    }
    replay.words = name_of(record.value().verdict());
    if (state == Requirement::State::Waived)
        replay.words += " (not required, because the cluster has run before)";
    const Finding* finding = main_finding(record.value());
    if (state == Requirement::State::Broken) replay.words += fmt::format(" ({})", finding->oracle);
    const Session session =
        recorded_session({.program = program.name}, {folder.value()}, record.value());
    if (replay.verdict == Verdict::Pass && replay.signal == 0) {
        print_checks(program, session);
        std::error_code ignored;
        std::filesystem::remove_all(folder.value(), ignored);
        return replay;
    }
    if (replay.signal == 0)
        program.out << result_text(
            session, {.colour = program.out_has_colour, .columns = text_columns(program)});
    program.out << fmt::format("the recordings are in {}\n", folder.value());
    return replay;
}

}  // namespace wavetank
