// Sorts and counts the runs of a session.
#include "reports/session.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>
#include <tuple>

#include "core/base/hash.h"
#include "core/base/text.h"

namespace wavetank {
namespace {

constexpr std::size_t kWholeRunsMax = 1000;

bool comes_before(const RunEntry& a, const RunEntry& b) {
    return std::tie(a.record.scenario, a.file, a.record.seed) <
           std::tie(b.record.scenario, b.file, b.record.seed);
}

}  // namespace

void add_run(Session& session, RunEntry entry) {
    for (const std::string& probe : entry.record.sometimes_reached) {
        ++session.sometimes_reached[probe];
    }
    for (const auto& [state, met] : entry.record.pairs) session.pairs[state] |= met;
    entry.record.pairs.clear();
    session.known.count(entry);
    const bool passed = entry.record.verdict() == Verdict::Pass;
    if (passed) entry.record.sometimes_reached = std::vector<std::string>();
    if (passed && session.runs.size() >= kWholeRunsMax) {
        session.further_runs.add(std::move(entry));
    } else {
        session.runs.push_back(std::move(entry));
    }
}

void complete(Session& session, std::span<const std::string> all_marks) {
    std::stable_sort(session.runs.begin(), session.runs.end(), comes_before);
    session.further_runs.sort();
    session.sometimes_not_reached.clear();
    for (const std::string& mark : all_marks) {
        if (!session.sometimes_reached.contains(mark)) session.sometimes_not_reached.insert(mark);
    }
}

std::size_t run_count(const Session& session) {
    return session.runs.size() + session.further_runs.size();
}

void for_each_run(const Session& session, const std::function<void(const RunEntry&)>& visit) {
    auto whole = session.runs.begin();
    for (std::size_t i = 0; i < session.further_runs.size(); ++i) {
        const RunEntry packed = session.further_runs[i];
        while (whole != session.runs.end() && comes_before(*whole, packed)) visit(*whole++);
        visit(packed);
    }
    std::for_each(whole, session.runs.end(), visit);
}

std::vector<Suite> suites_of(const Session& session) {
    std::vector<Suite> suites;
    for_each_run(session, [&](const RunEntry& entry) {
        const RunRecord& record = entry.record;
        if (suites.empty() || suites.back().scenario != record.scenario ||
            suites.back().file != entry.file) {
            suites.push_back({.scenario = record.scenario, .file = entry.file});
        }
        Suite& suite = suites.back();
        ++suite.runs;
        add(suite.counts, record.verdict());
        suite.wall = saturated(Instant() + suite.wall, entry.wall) - Instant();
        suite.events += record.events;
        if (record.verdict() == Verdict::Pass && first_known(record) != nullptr) ++suite.known;
        if (record.longest_outage <= suite.longest_outage) return;
        suite.longest_outage = record.longest_outage;
        suite.seed_of_outage = record.seed;
    });
    return suites;
}

VerdictCounts count_verdicts(std::span<const RunEntry> runs) {
    VerdictCounts counts;
    for (const RunEntry& entry : runs) add(counts, entry.record.verdict());
    return counts;
}

VerdictCounts count_verdicts(const Session& session) {
    VerdictCounts counts = count_verdicts(session.runs);
    counts.passed += session.further_runs.size();
    return counts;
}

Judgement judgement_of(const Session& session) {
    return judge(count_verdicts(session), session.requirements,
                 session.interrupted ? missing_runs(session) : "", session.known);
}

int exit_code(Verdict verdict) {
    return verdict == Verdict::Pass ? 0 : verdict == Verdict::Fail ? 1 : kExitCodeOfUnknown;
}

std::string missing_runs(const Session& session) {
    if (!session.interrupted && run_count(session) >= session.planned) return "";
    if (run_count(session) >= session.planned) {
        return "interrupted after " + counted(run_count(session), "run", "runs");
    }
    return fmt::format("{} after {} of {} runs",
                       session.interrupted ? "interrupted" : "stopped by a failure",
                       run_count(session), session.planned);
}

uint64_t digest_of(const Session& session) {
    Digest digest;
    for_each_run(session, [&](const RunEntry& entry) {
        digest.add_bytes(entry.record.scenario).add(entry.record.seed).add(entry.record.digest);
    });
    return digest.value();
}

std::string to_string(const VerdictCounts& counts) {
    std::string out;
    const auto add_count = [&](uint64_t count, const char* word) {
        if (count == 0) return;
        out += fmt::format("{}{} {}", out.empty() ? "" : ", ", count, word);
    };
    add_count(counts.passed, "passed");
    add_count(counts.failed, "failed");
    add_count(counts.unknown, "unknown");
    return out.empty() ? "0 runs" : out;
}

void write_digest_list(std::ostream& out, const Session& session) {
    for_each_run(session, [&](const RunEntry& entry) {
        out << fmt::format("{} {} {}\n", entry.record.scenario, entry.record.seed,
                           digest_text(entry.record.digest));
    });
}

std::string digest_list(const Session& session) {
    std::ostringstream out;
    write_digest_list(out, session);
    return out.str();
}

}  // namespace wavetank
