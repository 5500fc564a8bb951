// Only the first seeds of each failure are kept, and seeds are gathered in blocks.
#include "reports/ci/overview.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <functional>
#include <map>
#include <tuple>

#include "core/base/text.h"
#include "reports/causes.h"
#include "reports/evidence_text.h"
#include "reports/reproduction.h"
#include "reports/result.h"
#include "reports/stored/failure_folder.h"

namespace wavetank {
namespace {

constexpr std::size_t kSeedsColumns = 30;  // no seed is added after so many characters
constexpr uint64_t kBlocksOfRowMax = 100;
constexpr uint64_t kBlocksMax = 20'000;
constexpr std::size_t kPagesOfCauseMax = 20;

std::string existing_page(const Session& session, const RunRecord& record) {
    const std::string page = page_of_failure(session, record);
    std::error_code none;
    return !page.empty() && std::filesystem::exists(page, none) ? page : "";
}

std::string name_of_run(const RunEntry& run) {
    return fmt::format("{}, seed {}", label_of(run.file, run.record.scenario), run.record.seed);
}

Overview::CauseRow row_of(const Session& session, const Cause& cause) {
    const RunEntry& shortest = *cause.runs[0];
    const Finding* finding = main_finding(shortest.record);
    Overview::CauseRow row{.verdict = cause.verdict,
                           .key = cause_key(shortest.record),
                           .oracle = cause.oracle,
                           .runs = cause.runs.size(),
                           .shortest = name_of_run(shortest),
                           .message = finding == nullptr ? "" : first_line_of(finding->message),
                           .command = reproduction_command(session, shortest)};
    for (const NextCommand& next : explaining_commands(session, shortest)) {
        if (next.label == kPageLabel) row.page_command = next.command;
    }
    for (const RunEntry* run : cause.runs) {
        std::string page = existing_page(session, run->record);
        if (!page.empty()) row.pages.push_back({name_of_run(*run), std::move(page)});
        if (row.pages.size() == kPagesOfCauseMax) break;
    }
    return row;
}

std::vector<Overview::ScenarioRow> scenario_rows(const Session& session) {
    const std::vector<Suite> suites = suites_of(session);
    const auto is_calm = [](const Suite& suite) {
        return suite.counts.passed == suite.runs && suite.known == 0;
    };
    const auto others = static_cast<uint64_t>(std::ranges::count_if(suites, std::not_fn(is_calm)));
    const uint64_t blocks = std::clamp<uint64_t>(kBlocksMax / (others + 1), 1, kBlocksOfRowMax);
    const SessionEvidence evidence = evidence_of(session);
    std::vector<Overview::ScenarioRow> rows;
    uint64_t left = 0;  // in the present suite
    uint64_t of_block = 0;
    for_each_run(session, [&](const RunEntry& entry) {
        const RunRecord& record = entry.record;
        if (left == 0) {
            const Suite& suite = suites[rows.size()];
            rows.push_back({suite.scenario, suite.file, suite.counts, suite.known});
            rows.back().evidence = evidence_rows(evidence, suite);
            left = suite.runs;
            of_block = is_calm(suite) ? suite.runs : (suite.runs + blocks - 1) / blocks;
        }
        std::vector<Overview::Block>& row = rows.back().blocks;
        if ((suites[rows.size() - 1].runs - left--) % of_block == 0)
            row.push_back({.first = record.seed});
        Overview::Block& block = row.back();
        block.last = record.seed;
        add(block.counts, record.verdict());
        if (record.verdict() == Verdict::Pass && first_known(record) != nullptr) ++block.known;
        if (block.page.empty()) block.page = existing_page(session, record);
    });
    return rows;
}

}  // namespace

std::string FailedSeeds::finding() const {
    if (!messages_differ) return fmt::format("{}: {}", oracle, message);
    return fmt::format("{}: in seed {}: {}", oracle, seeds[0], message);
}

void FailedSeeds::add(uint64_t seed, std::string_view its_message) {
    messages_differ |= first_line_of(its_message) != message;
    const bool is_complete = seeds.size() == runs++;
    const bool is_next = runs > 1 && seed - seeds[seeds.size() - 1] == 1;
    if (is_complete && (is_next || seeds.text().size() < kSeedsColumns)) seeds.add(seed, seed);
}

std::vector<FailedSeeds> failed_seeds_of(const Session& session) {
    std::vector<FailedSeeds> all;
    std::map<std::tuple<std::string, std::string, Verdict, std::string, bool>, std::size_t> places;
    for (const RunEntry& entry : session.runs) {
        const RunRecord& record = entry.record;
        if (record.verdict() == Verdict::Pass) continue;
        const std::string cause = cause_key(record);
        const bool follows = follows_known(record);
        const auto [place, is_new] = places.try_emplace(
            {record.scenario, entry.file, record.verdict(), cause, follows}, all.size());
        const Finding* finding = main_finding(record);
        if (is_new) {
            all.push_back({.scenario = record.scenario,
                           .file = entry.file,
                           .verdict = record.verdict(),
                           .cause = cause,
                           .oracle = finding == nullptr ? "no finding" : finding->oracle,
                           .message = finding == nullptr ? "" : first_line_of(finding->message),
                           .follows_known = follows});
        }
        all[place->second].add(record.seed, finding == nullptr ? "" : finding->message);
    }
    std::ranges::stable_sort(all, {}, [](const FailedSeeds& failed) {
        return std::pair(failed.verdict, failed.follows_known);
    });
    return all;
}

std::string words_of(const FailedSeeds& failed) {
    const uint64_t more = failed.runs - failed.seeds.size();
    return fmt::format("{} {}{}{}: {}", failed.runs == 1 ? "seed" : "seeds", failed.seeds.text(),
                       more == 0 ? "" : fmt::format(" and {} more", more),
                       failed.follows_known ? ", after a known failure" : "", failed.finding());
}

std::string failure_lines(const std::vector<FailedSeeds>& all, std::size_t lines_max) {
    std::string out;
    const std::size_t shown = all.size() <= lines_max ? all.size() : lines_max - 1;
    for (const FailedSeeds& failed : std::span(all).first(shown)) {
        out += fmt::format("{} {}, {}\n", failed.verdict == Verdict::Fail ? "FAILED" : "UNKNOWN",
                           label_of(failed.file, failed.scenario), words_of(failed));
    }
    if (shown == all.size()) return out;
    return out + fmt::format("and {} more such lines (--quiet prints all)\n", all.size() - shown);
}

std::string result_lines(const std::vector<Requirement>& rows, bool brief) {
    using enum Requirement::State;
    std::string out;
    bool has_idle_step = false;
    for (const Requirement& row : rows) {
        const bool is_harmless = verdict_of(row.state) == Verdict::Pass;
        if (row.kind == RequirementKind::OfRuns) continue;
        if (is_harmless && (brief || row.kind != RequirementKind::OfLimit)) continue;
        const char* word = row.state == Waived   ? "SKIPPED"
                           : row.state == Met    ? "PASSED"
                           : row.state == Broken ? "FAILED"
                                                 : "UNKNOWN";
        out +=
            fmt::format("{} {}{} {}\n", word, label_of(row.file, row.scenario),
                        row.message.starts_with("line ") ? "," : ":", first_line_of(row.message));
        out += indented(brief || row.explanation.empty() ? row.command : row.explanation, "  ");
        has_idle_step |= row.kind == RequirementKind::OfStep;
    }
    return has_idle_step
               ? out + "If a step need not have an effect, write may_be_idle: true in it.\n"
               : out;
}

std::string file_lines(const Session& session) {
    std::map<std::string, Suite> sums;
    for (const Suite& suite : suites_of(session)) {
        Suite& sum = sums[suite.file];
        sum.runs += suite.runs;
        sum.counts.passed += suite.counts.passed;
        sum.known += suite.known;
    }
    std::map<std::string, std::string> lines;
    for (const auto& [file, sum] : sums) {
        lines[file] =
            sum.counts.passed < sum.runs
                ? ""
                : fmt::format(
                      "RAN {}: {} passed{}\n", printable(file), counted(sum.runs, "run", "runs"),
                      sum.known == 0 ? "" : fmt::format(", {} with a known failure", sum.known));
    }
    for (const Requirement& row : session.requirements) {
        if (verdict_of(row.state) != Verdict::Pass) {
            lines[row.file] = "";
        } else if (row.kind == RequirementKind::OfFile) {
            lines.try_emplace(row.file, fmt::format("SKIPPED {}: {}\n", printable(row.file),
                                                    first_line_of(row.message)));
        }
    }
    lines.erase("");
    std::string out;
    for (const auto& [file, line] : lines) out += line;
    return lines.size() > 1 ? out : "";
}

std::string build_line(const Session& session, bool files_name_libraries) {
    std::string tested = session.system.empty() ? "Wavetank's own Raft" : printable(session.system);
    if (files_name_libraries) tested += ", or the library that a file names";
    return fmt::format("build {}; tested: {}\n", to_string(session.build), tested);
}

std::string note_lines(const std::vector<Requirement>& rows, std::size_t lines_max) {
    std::string out;
    std::size_t notes = 0;
    for (const Requirement& row : rows) {
        const bool is_note = row.state == Requirement::State::Waived &&
                             row.kind != RequirementKind::OfFile &&
                             row.kind != RequirementKind::OfLimit;
        if (!is_note || ++notes > lines_max) continue;
        out += fmt::format("NOTE {}, {}\n", label_of(row.file, row.scenario),
                           first_line_of(row.message));
    }
    if (notes <= lines_max) return out;
    return out + fmt::format("and {} (--quiet prints all)\n",
                             counted(notes - lines_max, "more note", "more notes"));
}

void Overview::add(const std::vector<FailedSeeds>& all) {
    std::map<std::string, std::size_t> places;
    for (std::size_t i = 0; i < scenarios.size(); ++i) places.emplace(scenarios[i].scenario, i);
    for (const FailedSeeds& failed : all) {
        const auto [place, is_new] = places.try_emplace(failed.scenario, scenarios.size());
        if (is_new) scenarios.push_back({failed.scenario, failed.file});
        scenarios[place->second].failed.push_back(failed);
    }
}

std::string origin_of(const Session& session) {
    return fmt::format("{}{}{}; started {} UTC on {}", to_string(session.build),
                       session.system.empty() ? "" : " with ", session.system, session.started,
                       session.host);
}

Overview overview_of(const Session& session) {
    const std::vector<Cause> causes = causes_of(session);
    const std::string missing = missing_runs(session);
    Overview overview{.verdict = verdict_of(session),
                      .headline = headline_of(session),
                      .notes = (missing.empty() ? "" : missing + "\n") + session.known.lines(),
                      .origin = origin_of(session),
                      .scenarios = scenario_rows(session),
                      .requirements = session.requirements};
    for (const Cause& cause : causes) overview.causes.push_back(row_of(session, cause));
    overview.add(failed_seeds_of(session));
    return overview;
}

}  // namespace wavetank
