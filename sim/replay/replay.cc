// Replays one cluster after the other, and makes the verdict.
#include "sim/replay/replay.h"

#include <algorithm>
#include <set>
#include <utility>

#include "core/base/text.h"
#include "sim/record/check_reasons.h"
#include "sim/record/oracles.h"
#include "sim/replay/cluster_replay.h"

namespace wavetank {
namespace {

constexpr std::string_view kCheckOfTurns = "that each turn matches its recording";
constexpr std::string_view kCheckWithoutCauses =
    "that there is one leader in a term, and that the states are equal";
constexpr const char* kIncomplete = "the recordings are not complete";

}  // namespace

class Replay::Impl {
 public:
    Impl(const Recordings& recordings, Setup setup);

    bool over() const { return has_found() || !cluster_->next_server(); }
    void step();
    RunRecord finish();
    const ReplayStage& stage() const { return stage_; }
    const ClusterReplay& cluster() const { return *cluster_; }

 private:
    bool has_found() const { return findings_.ends_run() || cluster_->difference().has_value(); }
    bool is_of_other_build(const StartFile& file) const {
        return !setup_.build.empty() && file.build != setup_.build;
    }
    bool has_other_build() const;
    void begin_cluster();
    void end_cluster();
    Finding finding_of(const TurnDifference& difference) const;
    Finding finding_of_gaps() const;
    std::vector<Finding> all_findings();
    std::vector<Check> all_checks();

    const Recordings& recordings_;
    const Setup setup_;
    ReplayStage stage_;
    Findings findings_;
    std::vector<RecordingGap> gaps_;
    std::size_t clusters_begun_ = 0;
    std::unique_ptr<ClusterReplay> cluster_;
    std::set<std::string> made_;  // the checks that the oracles of some cluster have made
    std::set<ServerId> missing_;
    bool has_past_ = false;
    bool is_mixed_ = false;
};

Replay::Impl::Impl(const Recordings& recordings, Setup setup)
    : recordings_(recordings), setup_(std::move(setup)) {
    stage_.trace = setup_.trace;
    findings_.ignore_conformance();
    findings_.count_inputs_with(&stage_.inputs);
    findings_.tell([this](const Finding& finding) {
        if (setup_.on_finding && finding.verdict() == Verdict::Fail) setup_.on_finding(finding);
    });
    begin_cluster();
}

void Replay::Impl::begin_cluster() {
    cluster_.reset();
    cluster_ = std::make_unique<ClusterReplay>(
        ClusterReplay::Parts{.recordings = recordings_.clusters[clusters_begun_++],
                             .machine = setup_.machine,
                             .origin = recordings_.clusters.front().begins(),
                             .stage = stage_,
                             .findings = findings_,
                             .observer = setup_.observer,
                             .gaps = gaps_});
    for (const ServerId id : cluster_->missing_members()) missing_.insert(id);
    has_past_ |= cluster_->has_past();
    std::vector<KnownFailure> of_sessions;
    for (const std::string_view rule : {kSessionRules, kExactlyOnce, kAcknowledgedWrites}) {
        if (cluster_->has_past()) of_sessions.push_back({.rule = std::string(rule)});
    }
    findings_.expect(std::move(of_sessions));
}

void Replay::Impl::end_cluster() {
    if (over() && !has_found()) cluster_->judge().finish();
    is_mixed_ |= cluster_->judge().has_left_all();
    Checks checks;
    cluster_->judge().list_checks(checks);
    for (Check& check : checks.take()) {
        if (check.is_made()) made_.insert(std::move(check.what));
    }
}

void Replay::Impl::step() {
    cluster_->step();
    if (!over() || has_found() || clusters_begun_ == recordings_.clusters.size()) return;
    end_cluster();
    if (!has_found()) begin_cluster();
}

bool Replay::Impl::has_other_build() const {
    const auto is_other = [this](const StartFile& file) { return is_of_other_build(file); };
    return std::ranges::any_of(recordings_.clusters[clusters_begun_ - 1].servers,
                               [&](const ServerRecordings& server) {
                                   return std::ranges::any_of(server.starts, is_other);
                               });
}

Finding Replay::Impl::finding_of(const TurnDifference& difference) const {
    const bool other_build = is_of_other_build(*difference.file);
    std::string message =
        phrase("server {} differs from its recording in turn {} of {}: {}", difference.server,
               difference.turn, difference.file->path, difference.how);
    message += other_build ? phrase(". Build {} has recorded it, and this is {}; use that one",
                                    printable(difference.file->build), setup_.build)
                           : ". Another program has recorded it, or this one is not deterministic";
    return {.oracle = std::string(other_build ? kJudgementRule : kDeterminismRule),
            .kind = other_build ? Finding::Kind::Doubt : Finding::Kind::Violation,
            .message = std::move(message),
            .at = stage_.record.ended,
            .event = stage_.record.events,
            .subject = subject_of(difference.server)};
}

// The first gap is the cause of most others.
Finding Replay::Impl::finding_of_gaps() const {
    Finding finding{.oracle = std::string(kJudgementRule), .kind = Finding::Kind::Doubt};
    const std::vector<std::string>& unusable = recordings_.unusable;
    finding.message =
        phrase("{}: {}", kIncomplete, unusable.empty() ? gaps_.front().words : unusable.front());
    if (!unusable.empty()) return finding;
    finding.event = gaps_.front().event;
    finding.at = gaps_.front().at;
    finding.message += phrase(". All oracles have seen the first {} of {} events",
                              finding.event - 1, stage_.record.events);
    return finding;
}

std::vector<Finding> Replay::Impl::all_findings() {
    // What another build does with these inputs says nothing about the run.
    if (findings_.ends_run() && has_other_build()) cluster_->end_turns();
    if (cluster_->difference()) return {finding_of(*cluster_->difference())};
    std::vector<Finding> all = findings_.kept();
    for (Finding& finding : all) {
        const bool of_reads = finding.oracle == kLeaseExclusivity || finding.oracle == kReadIndex;
        if (!of_reads || !cluster_->judge().leases_have_no_ground()) continue;
        finding.message =
            "the clocks were further apart than --clock-error says, so the order of "
            "the replay may be the cause of this: " +
            finding.message;
        finding.oracle = kJudgementRule;
        finding.kind = Finding::Kind::Doubt;
    }
    if (all.empty() && !(gaps_.empty() && recordings_.unusable.empty())) {
        all.push_back(finding_of_gaps());
    }
    return all;
}

std::vector<Check> Replay::Impl::all_checks() {
    const bool complete = gaps_.empty() && recordings_.unusable.empty();
    Checks checks;
    checks.made(kCheckOfTurns);
    if (!complete)
        checks.made_if(!is_mixed_, kCheckWithoutCauses, "the recordings are from different runs");
    const auto list = [&](std::string_view what, std::string_view because) {
        if (!complete) return checks.skipped(what, kIncomplete);
        checks.made_if(made_.contains(std::string(what)), what, because);
    };
    list(kChecksOfLogs, "no server ran");
    list(kChecksOfDisks, "no server wrote anything");
    if (has_past_) {
        checks.skipped(kChecksOfSessions, "a cluster begins with a snapshot");
    } else {
        list(kChecksOfSessions, "no server answered a client");
    }
    for (const ServerId id : missing_)
        checks.skipped(phrase("server {}", id), "it has no recording");
    for (const std::string& folder : recordings_.too_deep)
        checks.skipped("the recording in " + folder, "it is more than one folder deep");
    checks.skipped(kChecksOfConformance, "the timing of real servers is not exact");
    checks.skipped(kCheckOfHistory, "clients are not recorded");
    return checks.take();
}

RunRecord Replay::Impl::finish() {
    end_cluster();
    RunRecord record = stage_.record;
    record.digest = stage_.digest.value();
    record.findings = all_findings();
    record.checks = all_checks();
    return record;
}

Replay::Replay(const Recordings& recordings, Setup setup)
    : impl_(std::make_unique<Impl>(recordings, std::move(setup))) {}
Replay::~Replay() = default;

bool Replay::over() const {
    return impl_->over();
}
void Replay::step() {
    impl_->step();
}
uint64_t Replay::events() const {
    return impl_->stage().record.events;
}
uint64_t Replay::digest() const {
    return impl_->stage().digest.value();
}
RunRecord Replay::finish() {
    return impl_->finish();
}
std::string Replay::describe(ServerId server) const {
    return impl_->cluster().describe(server);
}
ServerId Replay::server_of_next_event() const {
    return impl_->cluster().next_server();
}
Instant Replay::time_of_next_event() const {
    return impl_->cluster().next_time();
}

}  // namespace wavetank
