// A record does not say which declaration has covered a finding, so they are compared again.
#include "reports/known_failures.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "core/base/text.h"
#include "reports/causes.h"
#include "sim/record/run_end.h"

namespace wavetank {
namespace {

std::string with_reason(const KnownFailure& failure) {
    return fmt::format("'{}'{}", words_of(failure),
                       failure.reason.empty() ? "" : " (" + failure.reason + ")");
}

}  // namespace

const Finding* first_known(const RunRecord& record) {
    const auto found = std::ranges::find_if(record.findings, is_known);
    return found == record.findings.end() ? nullptr : &*found;
}

bool follows_known(const RunRecord& record) {
    const Finding* failure = record.verdict() == Verdict::Fail ? main_finding(record) : nullptr;
    if (failure == nullptr) return false;
    const Finding* death = death_in(record);
    return std::ranges::any_of(record.findings, [&](const Finding& finding) {
        const bool is_earlier = failure == death || finding.event <= failure->event;
        return is_known(finding) && &finding != death && is_earlier;
    });
}

std::string words_of(const KnownFailure& failure) {
    return failure.message.empty() ? failure.rule : failure.rule + ": " + failure.message;
}

void KnownFailures::declare(const KnownFailure& failure, const std::string& file) {
    const auto is_same = [&](const Declared& other) {
        return other.file == file && words_of(other.failure) == words_of(failure);
    };
    if (std::ranges::none_of(declared_, is_same)) declared_.push_back({failure, file});
}

bool KnownFailures::covers(const std::string& file, std::string_view oracle,
                           std::string_view message) const {
    return std::ranges::any_of(declared_, [&](const Declared& each) {
        return (each.file.empty() || each.file == file) && each.failure.covers(oracle, message);
    });
}

void KnownFailures::count(const RunEntry& entry) {
    if (declared_.empty()) return;
    const RunRecord& record = entry.record;
    const bool has_passed = record.verdict() == Verdict::Pass;
    if (has_passed) ++passed_by_file_[""];
    if (has_passed && !entry.file.empty()) ++passed_by_file_[entry.file];
    if (first_known(record) == nullptr) return;
    if (has_passed) ++passed_;
    if (follows_known(record)) ++failed_after_;
    const std::string label = label_of(entry.file, record.scenario);
    for (Declared& each : declared_) {
        if (!each.file.empty() && each.file != entry.file) continue;
        std::map<std::string, const Finding*> sites;
        for (const Finding& finding : record.findings) {
            if (each.failure.covers(finding.oracle, finding.message))
                sites.emplace(finding.site, &finding);
        }
        if (!sites.empty()) ++each.runs;
        for (const auto& [site, finding] : sites) {
            Occurrence& seen = each.by_site[site];
            if (++seen.runs == 1 || std::tie(label, record.seed) < std::tie(seen.label, seen.seed))
                seen = {seen.runs, label, record.seed, first_line_of(finding->message)};
        }
    }
}

void KnownFailures::count_limit(const std::string& file, std::string_view message) {
    for (Declared& each : declared_) {
        if ((each.file.empty() || each.file == file) && each.failure.covers(kLimitRule, message))
            ++each.runs;
    }
}

std::vector<std::string> KnownFailures::gone() const {
    std::vector<std::string> sentences;
    for (const Declared& each : declared_) {
        const auto passed = passed_by_file_.find(each.file);
        if (when_gone_ == WhenGone::Silent || each.runs > 0 || passed == passed_by_file_.end())
            continue;
        if (!each.is_checked) continue;
        sentences.push_back(printable(
            fmt::format("{}{} did not occur in {} that passed; if it is fixed, remove it",
                        with_reason(each.failure), each.file.empty() ? "" : " of " + each.file,
                        counted(passed->second, "run", "runs"))));
    }
    return sentences;
}

void KnownFailures::set_checked(const std::function<bool(const Declared&)>& is_checked) {
    for (Declared& each : declared_) each.is_checked = is_checked(each);
}

std::vector<std::string> KnownFailures::unchecked() const {
    std::vector<std::string> sentences;
    for (const Declared& each : declared_) {
        if (when_gone_ == WhenGone::Silent || each.runs > 0 || each.is_checked) continue;
        sentences.push_back(printable(fmt::format(
            "{}{} cannot occur, because the servers do not show what this rule is about",
            with_reason(each.failure), each.file.empty() ? "" : " of " + each.file)));
    }
    return sentences;
}

std::string KnownFailures::lines() const {
    std::string out;
    for (const Declared& each : declared_) {
        for (const auto& [site, seen] : each.by_site) {
            const std::string runs =
                seen.runs == 1 ? "" : fmt::format("{} runs, such as ", seen.runs);
            out += fmt::format("KNOWN {} in {}{}, seed {}: {}\n", with_reason(each.failure), runs,
                               seen.label, seen.seed, seen.message);
        }
    }
    for (const std::string& sentence : gone()) out += "GONE " + sentence + "\n";
    for (const std::string& sentence : unchecked()) out += "UNCHECKED " + sentence + "\n";
    if (failed_after_ > 0) {
        const auto ends_run = [](const Declared& each) { return each.failure.ends_run; };
        out += fmt::format("{} after a known failure, perhaps because of it{}\n",
                           counted(failed_after_, "run failed", "runs failed"),
                           std::ranges::all_of(declared_, ends_run) ? "" : "; see --end-at-known");
    }
    return printable(out);
}

}  // namespace wavetank
