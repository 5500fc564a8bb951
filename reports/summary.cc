// Writes plain text without colours, because scripts read it.
#include "reports/summary.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>

#include "core/base/text.h"
#include "reports/checks.h"
#include "reports/evidence_text.h"
#include "reports/facts.h"
#include "reports/recorded_session.h"
#include "reports/reproduction.h"
#include "reports/steps.h"
#include "sim/record/run_end.h"

namespace wavetank {
namespace {

double in_seconds(Duration span) {
    return static_cast<double>(span.nanos) / 1e9;
}

std::string finding_text(const Finding& finding) {
    std::string where;
    if (finding.at != Instant()) {
        where = fmt::format(" at {:.3f} s", in_seconds(finding.at - Instant()));
    }
    if (finding.event != 0) where += fmt::format(" (event {})", finding.event);
    const std::string message = printable(finding.message);
    const auto lines = lines_of(message);
    if (is_known(finding)) where += ", a known failure";
    std::string out = fmt::format("  {}{}: {}\n", finding.oracle, where,
                                  lines.empty() ? std::string_view("no message") : lines.front());
    for (std::size_t i = 1; i < lines.size(); ++i) out += fmt::format("    {}\n", lines[i]);
    if (finding.verdict() == Verdict::Fail) {
        out += fmt::format("    {}\n", words_of_rule(finding.oracle, finding.verdict()));
    }
    for (const std::string& line : facts_table(finding.facts)) {
        out += fmt::format("    {}\n", line);
    }
    return out;
}

// Real servers do not show their messages, snapshots and leases.
std::string figures_of_real_run(const RunEntry& entry) {
    const RunRecord& record = entry.record;
    return fmt::format(
        "{} on real servers\noperations: {} ok, {} fail, {} info\n{} seen, {}, {}, {}, highest "
        "term {}, highest commit {}\n",
        rounded(entry.wall), record.operations_ok, record.operations_fail, record.operations_info,
        counted(record.elections_won, "election", "elections"),
        counted(record.crashes, "crash", "crashes"),
        counted(record.changes_done, "membership change", "membership changes"),
        counted(record.transfers_done, "transfer", "transfers"), record.highest_term,
        record.highest_commit);
}

std::string figures(const RunEntry& entry) {
    const RunRecord& record = entry.record;
    std::string out =
        fmt::format("{}, {} of virtual time in {}\n", counted(record.events, "event", "events"),
                    rounded(record.ended - Instant()), rounded(entry.wall));
    out += fmt::format("{} sent between servers, {}\n",
                       counted(record.messages_sent, "message", "messages"),
                       counted(record.deliveries, "delivery", "deliveries"));
    out += fmt::format("operations: {} ok, {} fail, {} info\n", record.operations_ok,
                       record.operations_fail, record.operations_info);
    out += fmt::format("{} won, {}, highest term {}, highest commit {}\n",
                       counted(record.elections_won, "election", "elections"),
                       counted(record.crashes, "crash", "crashes"), record.highest_term,
                       record.highest_commit);
    const uint64_t rarer = record.changes_done + record.transfers_done + record.snapshots_taken +
                           record.snapshots_installed + record.lease_reads;
    if (rarer > 0) {
        out += fmt::format("{}, {}, {} taken and {} installed, {}\n",
                           counted(record.changes_done, "membership change", "membership changes"),
                           counted(record.transfers_done, "transfer", "transfers"),
                           counted(record.snapshots_taken, "snapshot", "snapshots"),
                           record.snapshots_installed,
                           counted(record.lease_reads, "lease read", "lease reads"));
    }
    for (const RunCount& count : kRunCounts) {
        if (count.words == nullptr || record.*count.value == 0) continue;
        out += fmt::format("{}: {}\n", count.words, record.*count.value);
    }
    if (record.lease_margin && record.lease_drift_ppm) {
        out += fmt::format("closest lease: {} from breaking, or clocks drifting apart by {} ppm\n",
                           rounded(*record.lease_margin), *record.lease_drift_ppm);
    }
    // Zero means that it was not measured, because there were no oracles or no clients. In all
    // other runs, the first election takes some time.
    if (record.longest_unavailability > Duration{}) {
        out += fmt::format("longest wait with a healthy majority {}\n",
                           rounded(record.longest_unavailability));
    }
    if (record.longest_outage > Duration{})
        out += fmt::format("longest outage {}\n", rounded(record.longest_outage));
    return out;
}

std::string pairs_text(const ReachedPairs& pairs) {
    if (pairs.empty()) return "";
    // A kind of storage without any pair was not used.
    uint32_t storages = 0;
    for (const auto& [state, met] : pairs) {
        for (uint32_t rest = met; rest != 0; rest >>= 2) storages |= rest & 3;
    }
    const bool has_both = storages == 3;
    std::string lines;
    int reached = 0;
    for (const auto& [state, met] : pairs) {
        reached += std::popcount(met);
        std::string missing;
        for (std::size_t change = 0; change < kServerChanges; ++change) {
            const bool model = (met & pair_bit(change, false)) != 0;
            const bool real = (met & pair_bit(change, true)) != 0;
            if (has_both ? model && real : model || real) continue;
            missing += fmt::format(", {}{}", kServerChangeNames[change],
                                   model  ? " (real storage)"
                                   : real ? " (model storage)"
                                          : "");
        }
        if (!missing.empty())
            lines += fmt::format("  {}\n    {}\n", printable(state), missing.substr(2));
    }
    return fmt::format(
        "{} of {} pairs of a state and a change reached, of the states that occurred\n{}{}",
        reached, pairs.size() * kServerChanges * (has_both ? 2 : 1),
        lines.empty() ? "" : "these changes have never met these states:\n", lines);
}

}  // namespace

std::string coverage_text(const Session& session) {
    std::vector<std::pair<uint64_t, std::string>> probes;
    for (const std::string& probe : session.sometimes_not_reached) probes.emplace_back(0, probe);
    for (const auto& [probe, runs] : session.sometimes_reached) probes.emplace_back(runs, probe);
    std::sort(probes.begin(), probes.end());
    const double all = std::max<double>(1, static_cast<double>(run_count(session)));
    std::string out = fmt::format("coverage probes, by how many of {} reached them:\n",
                                  counted(run_count(session), "run", "runs"));
    for (const auto& [runs, probe] : probes) {
        out += fmt::format("{:>8} {:>7.2f} %  {}\n", runs, 100 * static_cast<double>(runs) / all,
                           printable(probe));
    }
    return out + pairs_text(session.pairs);
}

namespace {

// One line per scenario file, and its evidence.
std::string scenario_lines(const Session& session) {
    const std::vector<Suite> suites = suites_of(session);
    const SessionEvidence evidence = evidence_of(session);
    std::size_t width = 0;
    for (const Suite& suite : suites) width = std::max(width, suite.scenario.size());
    std::string out;
    for (const Suite& suite : suites) {
        out += fmt::format("{:<{}}  {}, {}", suite.scenario, width, to_string(suite.counts),
                           counted(suite.events, "event", "events"));
        if (suite.longest_outage > Duration{}) {
            out += fmt::format(", longest outage {} (seed {})", rounded(suite.longest_outage),
                               suite.seed_of_outage);
        }
        out += "\n";
        for (const std::string& line : evidence_lines(evidence_rows(evidence, suite)))
            out += "  " + line + "\n";
    }
    return out;
}

std::string totals(const Session& session, const VerdictCounts& counts) {
    const double elapsed = std::max(in_seconds(session.wall), 1e-6);
    std::string out =
        fmt::format("{} in {} ({:.1f} per second): {}\n",
                    counted(run_count(session), "run", "runs"), rounded(session.wall),
                    static_cast<double>(run_count(session)) / elapsed, to_string(counts));
    const std::string missing = missing_runs(session);
    return missing.empty() ? out : out + missing + "\n";
}

}  // namespace

std::string problem_text(const Session& session, const RunEntry& entry) {
    const RunRecord& record = entry.record;
    std::string out = fmt::format(
        "{} {}{}\n", record.verdict() == Verdict::Fail ? "FAILED" : "UNKNOWN", record.scenario,
        is_recorded(entry) ? "" : fmt::format(" seed {}", record.seed));
    for (const Finding& finding : record.findings) out += finding_text(finding);
    out += indented(story_and_steps(record), "  ");
    out += fmt::format("  reproduce: {}\n", reproduction_command(session, entry));
    return out;
}

std::string run_summary(const Session& session, const RunEntry& entry) {
    const RunRecord& record = entry.record;
    std::string out;
    if (has_digest(record))
        out = session.real_runs.empty() ? figures(entry) : figures_of_real_run(entry);
    if (record.verdict() != Verdict::Pass) out += problem_text(session, entry);
    if (record.verdict() == Verdict::Pass && record.evidence) {
        for (const std::string& line : evidence_lines(evidence_rows(*record.evidence)))
            out += line + "\n";
    }
    for (const std::string& line : checks_in_words(record.checks)) out += line + "\n";
    out += fmt::format("verdict {}\n", name_of(record.verdict()));
    out += fmt::format("digest {}\n", has_digest(record) ? digest_text(record.digest) : "none");
    return out;
}

std::string session_summary(const Session& session) {
    const VerdictCounts counts = count_verdicts(session);
    std::string out = scenario_lines(session);
    for (const RunEntry& entry : session.runs) {
        if (entry.record.verdict() != Verdict::Pass) out += problem_text(session, entry);
    }
    for (const std::string& line : checks_in_words(session)) out += line + "\n";
    out += totals(session, counts);
    out += fmt::format("verdict {}\n", name_of(verdict_of(session)));
    out += fmt::format("digest {}\n", digest_text(digest_of(session)));
    return out;
}

}  // namespace wavetank
