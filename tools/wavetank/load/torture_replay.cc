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

}  // namespace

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

TortureReplay replay_torture(const Program& program, const LocalCluster& cluster, Verdict history) {
    TortureReplay replay{.words = name_of(Verdict::Unknown)};
    const Result<std::string> folder = move_recordings(cluster);
    const Result<RunRecord> record =
        folder.ok() ? replay_recordings({folder.value()}, program.machine,
                                        {.program = program.name,
                                         .build = build_info(),
                                         .page = folder.value() + "/failure.html",
                                         .signal = &replay.signal})
                    : folder.error();
    if (!record.ok()) {
        program.out << "nothing was replayed: " << record.error().message << "\n";
        return replay;
    }
    replay.verdict = record.value().verdict();
    replay.words = name_of(replay.verdict);
    const Finding* finding = main_finding(record.value());
    if (replay.verdict == Verdict::Fail) replay.words += fmt::format(" ({})", finding->oracle);
    const Session session =
        recorded_session({.program = program.name}, {folder.value()}, record.value());
    if (history == Verdict::Pass && replay.verdict != Verdict::Fail && replay.signal == 0) {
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
