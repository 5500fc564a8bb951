#include "reports/evidence_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "core/base/text.h"

namespace wavetank {
namespace {

constexpr std::size_t kChecksOnScreen = 10;
constexpr std::size_t kEvidenceColumns = 94;  // and 100 with their indentation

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

// "a, b and c"
std::string joined_words(std::vector<std::string> parts) {
    if (parts.size() < 2) return parts.empty() ? "" : parts.front();
    const std::string last = parts.back();
    parts.pop_back();
    return fmt::format("{} and {}", fmt::join(parts, ", "), last);
}

bool has_cause(const CheckEvidence& check, CauseKind first, CauseKind last) {
    return std::any_of(check.causes.begin() + static_cast<int>(first),
                       check.causes.begin() + static_cast<int>(last) + 1,
                       [](ValueRange count) { return count.max > 0; });
}

bool has_fault(const CheckEvidence& check) {
    return check.ever_in_force.any() || has_cause(check, CauseKind::Crash, CauseKind::RandomFault);
}

std::string causes_words(const CheckEvidence& check) {
    std::vector<std::string> kinds;
    for (std::size_t kind = 0; kind < kCauseKinds; ++kind) {
        if (check.causes[kind].max > 0)
            kinds.push_back(count_words(check.causes[kind], kCauseWords[kind]));
    }
    if (kinds.empty()) return "";
    if (check.form == CheckForm::Always) return "with " + joined_words(kinds);
    // The age is that of the last step, so it says nothing of random faults.
    const bool is_random =
        kinds.size() == 1 && has_cause(check, CauseKind::RandomFault, CauseKind::RandomFault);
    const bool has_age = check.form == CheckForm::Expect && !is_random;
    return (has_age ? span_words(check.age, CheckUnit::Nanos) + " " : "") + "after " +
           joined_words(kinds);
}

// Empty if the fault lasted as long as the check, or if an earlier release has not stored its time.
std::string time_words(const CheckEvidence& check, std::size_t kind) {
    const ValueRange time = check.time_in_force[kind];
    return time.max == 0 || time == check.time ? "" : " for " + span_words(time, CheckUnit::Nanos);
}

// That nothing was in force is news only if the check seems to be about a fault that lasts.
std::string in_force_words(const CheckEvidence& check) {
    constexpr auto kDown = static_cast<std::size_t>(InForce::Down);
    std::vector<std::string> always;
    std::vector<std::string> at_times;
    for (std::size_t kind = 0; kind < kInForceKinds; ++kind) {
        const bool is_counted = kind == kDown && check.down.max + check.most_down.max > 0;
        if (check.ever_in_force[kind] && !is_counted)
            (check.in_force[kind] ? always : at_times)
                .push_back(kInForceWords[kind] + time_words(check, kind));
    }
    std::string words = always.empty() ? "" : "under " + joined_words(always);
    if (!at_times.empty())
        words += (words.empty() ? "at times under " : ", at times ") + joined_words(at_times);
    // Those that are still down have their own words.
    if (check.most_down.max > check.down.max) {
        words += fmt::format(
            "{}{}{} down{}", words.empty() ? "" : ", ", check.most_down.max > 1 ? "up to " : "",
            counted(check.most_down.max, "server", "servers"), time_words(check, kDown));
    }
    if (check.ever_in_force.any() || check.down.max > 0) return words;
    const bool expects_fault = check.form == CheckForm::Always
                                   ? !has_cause(check, CauseKind::Crash, CauseKind::Switch)
                                   : has_cause(check, CauseKind::Crash, CauseKind::LinkFault);
    return expects_fault ? "no fault in force" : "";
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
    const bool of_writes = check.topic == CheckTopic::Writes;
    const ValueRange work = of_writes ? check.writes : check.operations;
    const CauseWords words =
        of_writes ? CauseWords{"write", "writes"} : CauseWords{"operation", "operations"};
    if (check.topic == CheckTopic::None || check.topic == CheckTopic::Elections) return "";
    if (work.max > 0 && check.writes.max == 0) return "only reads";
    // A count of operations is its own evidence, unless some runs had no write among them.
    if (check.topic == CheckTopic::Operations && check.unit == CheckUnit::Count && work.max > 0)
        return check.writes.min > 0 ? "" : "at times no write";
    if (work.min == 0) return count_words(work, words) + " answered";
    return (work.min < work.max ? "at least " : "") + count_words(ValueRange::of(work.min), words);
}

EvidenceRow row_of(const CheckEvidence& check) {
    std::string asks = printable(check.asks);
    std::ranges::replace(asks, '\n', ' ');
    return {fmt::format("line {}", check.line), asks, seen_by(check)};
}

// A row that is wider than `columns` has what it saw below what it asks.
std::vector<std::string> lines_within(const std::vector<EvidenceRow>& rows, std::size_t columns) {
    std::size_t place = 0;
    for (const EvidenceRow& row : rows) place = std::max(place, row.place.size() + 2);
    const auto fits = [&](const EvidenceRow& row, std::size_t asks) {
        return place + std::max(asks, row.asks.size()) + 2 + row.seen.size() <= columns;
    };
    // The rows that fit are aligned as far as all of them still fit.
    std::size_t asks = 0;
    std::size_t room = columns;
    for (const EvidenceRow& row : rows) {
        if (!fits(row, 0)) continue;
        asks = std::max(asks, row.asks.size());
        room = std::min(room, columns - place - 2 - row.seen.size());
    }
    std::vector<std::string> lines;
    for (const EvidenceRow& row : rows) {
        std::string left = fmt::format("{:<{}}", row.place, place);
        if (fits(row, 0)) {
            lines.push_back(
                fmt::format("{}{:<{}}  {}", left, row.asks, std::min(asks, room), row.seen));
            continue;
        }
        for (const std::string& line : wrapped(row.asks, columns - place))
            lines.push_back(std::exchange(left, std::string(place, ' ')) + line);
        for (const std::string& line : wrapped(row.seen, columns - place - 2))
            lines.push_back(std::string(place + 2, ' ') + line);
    }
    return lines;
}

}  // namespace

SessionEvidence evidence_of(const Session& session) {
    SessionEvidence all;
    for_each_run(session, [&](const RunEntry& entry) {
        const RunRecord& record = entry.record;
        if (record.evidence && record.verdict() == Verdict::Pass)
            all[{record.scenario, entry.file}].add(*record.evidence);
    });
    return all;
}

std::string seen_by(const CheckEvidence& check) {
    if (check.rounds == 0) return "not checked";
    std::vector<std::string> parts = {
        result_words(check),
        causes_words(check),
        in_force_words(check),
        check.topic == CheckTopic::Elections || has_fault(check)
            ? count_words(check.elections, {"election", "elections"})
            : "",
        activity_words(check),
        check.down.max > 0 ? count_words(check.down, {"member", "members"}) + " down" : "",
        printable(check.remark)};
    std::erase(parts, "");
    std::string words = fmt::to_string(fmt::join(parts, ", "));
    std::ranges::replace(words, '\n', ' ');
    return words;
}

std::vector<EvidenceRow> evidence_rows(const TimelineEvidence& evidence) {
    std::vector<EvidenceRow> rows;
    for (const CheckEvidence& check : evidence.checks) {
        rows.push_back(row_of(check));
        const ValueRange bounded = check.form == CheckForm::When ? check.time : check.nearest;
        if (check.margin && bounded.min < bounded.max)
            rows.back().seen += fmt::format("; nearest to the bound: seed {}", check.nearest_seed);
    }
    return rows;
}

std::vector<EvidenceRow> evidence_rows(const SessionEvidence& all, const Suite& suite) {
    const auto found = all.find({suite.scenario, suite.file});
    return found == all.end() ? std::vector<EvidenceRow>() : evidence_rows(found->second);
}

std::vector<std::string> evidence_lines(const std::vector<EvidenceRow>& rows) {
    return lines_within(rows, kEvidenceColumns);
}

std::vector<std::string> evidence_on_screen(const TimelineEvidence& evidence, std::size_t columns) {
    std::vector<CheckEvidence> shown = evidence.checks;
    if (shown.size() > kChecksOnScreen) {
        // Waits without a bound only prepare the other checks, so they are left out first.
        std::stable_partition(shown.begin(), shown.end(), [](const CheckEvidence& check) {
            return check.form != CheckForm::When || check.margin;
        });
        shown.resize(kChecksOnScreen - 1);
        std::ranges::sort(shown, {}, &CheckEvidence::number);
    }
    std::vector<EvidenceRow> rows(shown.size());
    std::ranges::transform(shown, rows.begin(), row_of);
    std::vector<std::string> lines = lines_within(rows, std::min(columns, kEvidenceColumns));
    if (shown.size() < evidence.checks.size()) {
        lines.push_back(fmt::format("and {} more checks (--details shows all)",
                                    evidence.checks.size() - shown.size()));
    }
    return lines;
}

}  // namespace wavetank
