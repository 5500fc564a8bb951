#include "reports/evidence_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "core/base/text.h"

namespace wavetank {
namespace {

constexpr std::size_t kEvidenceLinesOnScreen = 10;
constexpr std::size_t kAsksColumnsMax = 56;  // longer ones are not aligned

std::string number_words(uint64_t number) {
    std::string digits = std::to_string(number);
    for (std::size_t end = digits.size(); end > 3; end -= 3) digits.insert(end - 3, ",");
    return digits;
}

std::string value_words(uint64_t value, CheckUnit unit) {
    if (unit != CheckUnit::Nanos) return number_words(value);
    return rounded(Duration{static_cast<int64_t>(std::min<uint64_t>(value, INT64_MAX))});
}

// "3", "161 to 420 ms", "900 ms to 1.2 s"
std::string span_words(ValueRange range, CheckUnit unit = CheckUnit::Count) {
    std::string low = value_words(range.min, unit);
    std::string high = value_words(range.max, unit);
    if (low == high) return high;
    const std::size_t blank = low.find(' ');
    if (blank != std::string::npos && high.ends_with(low.substr(blank))) low.erase(blank);
    return low + " to " + high;
}

// "no write", "1 crash", "2 to 5 crashes"
std::string count_words(ValueRange range, CauseWords words) {
    if (range.max == 0) return std::string("no ") + words.one;
    return fmt::format("{} {}", span_words(range), range.max == 1 ? words.one : words.many);
}

std::string causes_words(const CheckEvidence& check) {
    std::vector<std::string> kinds;
    for (std::size_t kind = 0; kind < kCauseKinds; ++kind) {
        if (check.causes[kind].max > 0)
            kinds.push_back(count_words(check.causes[kind], kCauseWords[kind]));
    }
    if (kinds.empty()) return check.form == CheckForm::When && !check.margin ? "" : "with no fault";
    std::string all = kinds.back();
    kinds.pop_back();
    if (!kinds.empty()) all = fmt::format("{} and {}", fmt::join(kinds, ", "), all);
    if (check.form == CheckForm::Always) return "with " + all;
    // The age is that of the last step, so it says nothing of random faults.
    const bool is_random =
        kinds.size() == 1 && check.causes[static_cast<std::size_t>(CauseKind::RandomFault)].max > 0;
    const ValueRange spent = check.form == CheckForm::When ? check.time : check.last;
    const bool is_told = check.age == spent && check.form != CheckForm::Expect;
    if (is_random || is_told) return "after " + all;
    return fmt::format("{}{} after {}", check.form == CheckForm::When ? "until " : "",
                       span_words(check.age, CheckUnit::Nanos), all);
}

std::string servers_words(ValueRange range) {
    return "true of " + count_words(range, {"server", "servers"});
}

// What the check itself has found.
std::string result_words(const CheckEvidence& check) {
    const std::string time = span_words(check.time, CheckUnit::Nanos);
    const bool is_number = check.unit == CheckUnit::Count || check.unit == CheckUnit::Nanos;
    std::string last = span_words(check.last, check.unit);
    switch (check.form) {
        case CheckForm::When:
            if (check.unit == CheckUnit::Servers)
                return fmt::format("waited {}, {}", time, servers_words(check.last));
            return "waited " + time +
                   (is_number && check.time.min == 0 && check.last.max > 0 ? ", was " + last : "");
        case CheckForm::Expect:
            if (check.unit == CheckUnit::Servers) return servers_words(check.last);
            return is_number ? "was " + last : "held";
        case CheckForm::Always:
            if (check.unit == CheckUnit::Servers)
                return fmt::format("{} for {}", servers_words(check.nearest), time);
            if (check.unit == CheckUnit::Nanos)
                return fmt::format("at most {} in {}", value_words(check.nearest.max, check.unit),
                                   time);
            return is_number ? fmt::format("reached {} in {}", span_words(check.nearest), time)
                             : "held for " + time;
        case CheckForm::Measure:
            break;
    }
    if (check.unit != CheckUnit::Percent) return last;
    return check.last.max == 0  ? "never true"
           : check.last.min > 0 ? "always true"
                                : "true at times";
}

std::string activity_words(const CheckEvidence& check) {
    if (check.topic == CheckTopic::Elections)
        return count_words(check.elections, {"election", "elections"});
    const bool of_writes = check.topic == CheckTopic::Writes;
    const ValueRange work = of_writes ? check.writes : check.operations;
    const CauseWords words =
        of_writes ? CauseWords{"write", "writes"} : CauseWords{"operation", "operations"};
    if (check.topic == CheckTopic::None) return "";
    if (work.max > 0 && check.writes.max == 0) return "only reads";
    // A count of operations is its own evidence, unless some runs had no write among them.
    if (check.topic == CheckTopic::Operations && check.unit == CheckUnit::Count && work.max > 0)
        return check.writes.min > 0 ? "" : "at times no write";
    if (work.min == 0) return count_words(work, words) + " answered";
    return fmt::format("over {}{}", count_words(ValueRange::of(work.min), words),
                       work.min < work.max ? " or more" : "");
}

struct EvidenceRow {
    std::string place;
    std::string asks;
    std::string seen;
};

std::vector<EvidenceRow> aligned_rows(const std::vector<const CheckEvidence*>& checks) {
    std::vector<EvidenceRow> rows;
    std::size_t place = 0;
    std::size_t asks = 0;
    for (const CheckEvidence* check : checks) {
        std::string words = printable(check->asks);
        std::ranges::replace(words, '\n', ' ');
        rows.push_back({fmt::format("line {}", check->line), words, seen_by(*check)});
        place = std::max(place, rows.back().place.size());
        if (words.size() <= kAsksColumnsMax) asks = std::max(asks, words.size());
    }
    for (EvidenceRow& row : rows) {
        row.place.resize(place + 2, ' ');
        row.asks.resize(std::max(asks, row.asks.size()) + 2, ' ');
    }
    return rows;
}

std::vector<const CheckEvidence*> all_checks(const TimelineEvidence& evidence) {
    std::vector<const CheckEvidence*> checks;
    checks.reserve(evidence.checks.size());
    for (const CheckEvidence& check : evidence.checks) checks.push_back(&check);
    return checks;
}

}  // namespace

SessionEvidence evidence_of(const Session& session) {
    SessionEvidence all;
    for_each_run(session, [&](const RunEntry& entry) {
        const RunRecord& record = entry.record;
        if (record.evidence && record.verdict == Verdict::Pass)
            all[{record.scenario, entry.file}].add(*record.evidence);
    });
    return all;
}

std::string seen_by(const CheckEvidence& check) {
    if (check.rounds == 0) return "not checked";
    std::vector<std::string> parts = {
        result_words(check), causes_words(check), activity_words(check),
        check.down.max > 0 ? count_words(check.down, {"member", "members"}) + " down" : "",
        printable(check.remark)};
    std::erase(parts, "");
    std::string words = fmt::to_string(fmt::join(parts, ", "));
    std::ranges::replace(words, '\n', ' ');
    return words;
}

std::vector<std::string> evidence_lines(const TimelineEvidence& evidence) {
    std::vector<std::string> lines;
    for (const EvidenceRow& row : aligned_rows(all_checks(evidence))) {
        const CheckEvidence& check = evidence.checks[lines.size()];
        const ValueRange bounded = check.form == CheckForm::When ? check.time : check.nearest;
        const bool names_seed = check.margin && bounded.min < bounded.max;
        lines.push_back(
            row.place + row.asks + row.seen +
            (names_seed ? fmt::format("; nearest to the bound: seed {}", check.nearest_seed) : ""));
    }
    return lines;
}

std::vector<std::string> evidence_lines(const SessionEvidence& all, const Suite& suite) {
    const auto found = all.find({suite.scenario, suite.file});
    return found == all.end() ? std::vector<std::string>() : evidence_lines(found->second);
}

std::vector<std::string> evidence_on_screen(const TimelineEvidence& evidence, std::size_t columns) {
    std::vector<const CheckEvidence*> shown = all_checks(evidence);
    const bool is_cut = shown.size() > kEvidenceLinesOnScreen;
    if (is_cut) {
        // Waits without a bound only prepare the other checks, so they are left out first.
        std::stable_partition(shown.begin(), shown.end(), [](const CheckEvidence* check) {
            return check->form != CheckForm::When || check->margin;
        });
        shown.resize(kEvidenceLinesOnScreen - 1);
        std::ranges::sort(shown, {}, &CheckEvidence::number);
    }
    const std::vector<EvidenceRow> rows = aligned_rows(shown);
    std::vector<std::string> lines;
    std::vector<std::string> folded;
    for (const EvidenceRow& row : rows) {
        lines.push_back(row.place + row.asks + row.seen);
        folded.push_back(row.place + row.asks.substr(0, row.asks.find_last_not_of(' ') + 1));
        for (const std::string& line : wrapped(row.seen, columns - row.place.size() - 2))
            folded.push_back(std::string(row.place.size() + 2, ' ') + line);
    }
    const bool fits =
        std::ranges::all_of(lines, [&](const auto& line) { return line.size() <= columns; });
    if (!fits && folded.size() <= kEvidenceLinesOnScreen) return folded;
    if (is_cut) {
        lines.push_back(fmt::format("and {} more checks (--details shows all)",
                                    evidence.checks.size() - shown.size()));
    }
    return lines;
}

}  // namespace wavetank
