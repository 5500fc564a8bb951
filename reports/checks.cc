// Each line is a sentence, whose objects are the names of checks.
#include "reports/checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sim/record/check_reasons.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

// As the records of all releases have them.
constexpr const char* kNotShown = "the library has not shown them";
constexpr const char* kNoLibraryShowsIt = "a library does not show them";
constexpr const char* kNotShownByExecutable = "the executable has not shown them";
constexpr const char* kNoExecutableShowsIt = "an executable does not show them";
constexpr const char* kNothingAnswered = "no operation was answered";
constexpr const char* kCheckOfWaits = "how long clients wait";

struct CountedCheck {
    Check check;
    std::size_t runs = 0;
};

// The runs of a scenario that have the same checks.
struct CheckedAlike {
    std::string scenario;
    std::vector<Check> checks;
    std::size_t runs = 0;
};

// In the order of their first occurrence.
std::vector<CheckedAlike> checked_alike(const Session& session) {
    std::vector<CheckedAlike> groups;
    std::map<std::pair<std::string, uint64_t>, std::size_t> places;
    for_each_run(session, [&](const RunEntry& run) {
        const RunRecord& record = run.record;
        const auto [place, is_new] =
            places.try_emplace({record.scenario, digest_of(record.checks)}, groups.size());
        if (is_new) groups.push_back({record.scenario, record.checks});
        ++groups[place->second].runs;
    });
    return groups;
}

// Each check with each of its reasons, in the order of their first occurrence.
std::vector<CountedCheck> counted_checks(const std::vector<CheckedAlike>& groups) {
    std::vector<CountedCheck> all;
    for (const CheckedAlike& group : groups) {
        for (const Check& check : group.checks) {
            const auto same = [&](const CountedCheck& known) { return known.check == check; };
            const auto found = std::find_if(all.begin(), all.end(), same);
            (found != all.end() ? *found : all.emplace_back(CountedCheck{check})).runs +=
                group.runs;
        }
    }
    return all;
}

// What only some seeds lack is chance, such as an idle link that the swarm has drawn.
bool is_missing_in_a_whole_scenario(const Check& check, const std::vector<CheckedAlike>& groups) {
    std::map<std::string_view, bool> always;
    for (const CheckedAlike& group : groups) {
        const std::vector<Check>& checks = group.checks;
        if (checks.empty()) continue;  // its process died
        const auto same = [&](const Check& other) {
            return other.what == check.what && !other.missing_because.empty();
        };
        always.try_emplace(group.scenario, true).first->second &= std::ranges::any_of(checks, same);
    }
    return std::ranges::any_of(always, [](const auto& each) { return each.second; });
}

// "a, b and c". If a name has a comma or an "and" itself, semicolons are between them.
std::string listed(const std::vector<std::string_view>& names) {
    const bool is_plain = std::ranges::none_of(names, [](std::string_view name) {
        return name.find(',') != name.npos || name.find(" and ") != name.npos;
    });
    std::string out(names.front());
    for (std::size_t i = 1; i + 1 < names.size(); ++i)
        out += fmt::format("{} {}", is_plain ? "," : ";", names[i]);
    if (names.size() > 1) out += fmt::format("{} and {}", is_plain ? "" : ";", names.back());
    return out;
}

std::vector<Check> missing_in(const std::vector<CheckedAlike>& groups, bool only_lost) {
    std::size_t runs = 0;
    for (const CheckedAlike& group : groups) runs += group.runs;
    const std::vector<CountedCheck> all = counted_checks(groups);
    const auto is_never_made = [&](const Check& check) {
        const bool is_choice = check.missing_because == kConformanceIsOff;
        const Check made{check.what, ""};
        return (is_choice || std::ranges::count(all, made, &CountedCheck::check) == 0) &&
               is_missing_in_a_whole_scenario(check, groups);
    };
    std::vector<Check> missing;
    for (const CountedCheck& each : all) {
        Check check = each.check;
        const bool is_mostly_idle = check.what == kCheckOfService && each.runs * 2 > runs;
        if (!check.is_lost && (only_lost || !(is_mostly_idle || is_never_made(check)))) continue;
        const auto is_alike = [&](const CountedCheck& other) {
            return other.check.missing_because == check.missing_because && other.runs == each.runs;
        };
        // Several checks of one reason share their count.
        std::string& words =
            std::ranges::count_if(all, is_alike) > 1 ? check.missing_because : check.what;
        if (each.runs < runs) words += fmt::format(" (in {} of {} runs)", each.runs, runs);
        missing.push_back(check);
    }
    return missing;
}

// A check whose name begins with `check`, and whose reason contains `reason`, can be switched on.
// Those of one `row` share a line. All others are told with their reasons.
struct Cure {
    std::string_view check;
    std::string_view reason;
    int row;
    std::string_view what;
    std::string_view cure;
};
constexpr const char* kLook = "set them in wavetank_look";
constexpr Cure kCures[] = {
    {"leaders", kNotShown, 0, "leaders", kLook},
    {"terms", kNotShown, 0, "terms", kLook},
    {"votes", kNotShown, 0, "votes", kLook},
    {"logs and commits", kNotShown, 1, "logs, commits", "export wavetank_entry"},
    {"commits", kNotShown, 0, "commits", kLook},
    {"the entries that", kNotShown, 1, "applied entries", "call wt_apply"},
    {"that all servers end", "no server has shown", 1, "equal states", "call wt_apply"},
    {kCheckOfHistory, kNothingAnswered, 2, "linearizability, waits", "answer clients"},
    {"the recovery after", "does not ask for it", 2, "recovery", "write liveness { owed: true }"},
    {kCheckOfWaits, "WT_REPLACES_USELESS_LEADERS", 3, kCheckOfWaits,
     "promise WT_REPLACES_USELESS_LEADERS"},
    {kCheckOfWaits, "ReplacesUselessLeaders", 3, kCheckOfWaits,
     "set wavetank.ReplacesUselessLeaders"},
    {"admin requests", "WT_COMPLETES_ORDERS", 4, "admin requests at the end",
     "promise WT_COMPLETES_ORDERS"},
    {"admin requests", "CompletesOrders", 4, "admin requests at the end",
     "set wavetank.CompletesOrders"}};

// Instead of those of the first two rows.
constexpr std::string_view kCuresOfExecutable[] = {"give --status, or print a report line",
                                                   "write an adapter (docs/own-raft.md)"};

void add_once(std::string_view words, std::string* list) {
    if (list->find(words) == list->npos)
        *list += fmt::format("{}{}", list->empty() ? "" : ", ", words);
}

}  // namespace

std::vector<std::string> checks_in_words(const std::vector<Check>& checks) {
    std::vector<std::string> reasons{""};
    for (const Check& check : checks) {
        if (std::find(reasons.begin(), reasons.end(), check.missing_because) == reasons.end()) {
            reasons.push_back(check.missing_because);
        }
    }
    std::vector<std::string> lines;
    for (const std::string& reason : reasons) {
        std::vector<std::string_view> names;
        for (const Check& check : checks) {
            if (check.missing_because == reason) names.push_back(check.what);
        }
        if (names.empty()) continue;
        lines.push_back(reason.empty() ? fmt::format("Wavetank checked {}.", listed(names))
                                       : fmt::format("Wavetank did not check {}, because {}.",
                                                     listed(names), reason));
    }
    return lines;
}

std::vector<std::string> checks_in_words(const Session& session) {
    const std::size_t runs = run_count(session);
    std::vector<Check> checks;
    for (auto& [check, count] : counted_checks(checked_alike(session))) {
        if (count < runs) check.what += fmt::format(" (in {} of {} runs)", count, runs);
        checks.push_back(check);
    }
    return checks_in_words(checks);
}

MissingChecks missing_checks(const Session& session, const std::vector<Untested>& more) {
    std::vector<Check> missing = missing_in(checked_alike(session), false);
    const bool is_unanswered =
        std::ranges::count(missing, Check{kCheckOfHistory, kNothingAnswered}) > 0;
    std::map<int, Untested> rows;
    // The row of linearizability then names them.
    std::erase_if(missing, [&](const Check& check) {
        return is_unanswered && !check.is_lost && check.what == kCheckOfWaits;
    });
    const auto add_to_row = [&](const Cure& cure) {
        const auto is_cured = [&](const Check& check) {
            return !check.is_lost && check.what.starts_with(cure.check) &&
                   check.missing_because.find(cure.reason) != std::string::npos;
        };
        if (std::erase_if(missing, is_cured) == 0) return;
        add_once(cure.what, &rows[cure.row].what);
        add_once(cure.cure, &rows[cure.row].cure);
    };
    for (const Cure& cure : kCures) {
        add_to_row(cure);
        if (cure.row >= std::ssize(kCuresOfExecutable)) continue;
        add_to_row(
            {cure.check, kNotShownByExecutable, cure.row, cure.what, kCuresOfExecutable[cure.row]});
    }
    MissingChecks out;
    for (const auto& [place, row] : rows) out.rows.push_back(row);
    out.rows.insert(out.rows.end(), more.begin(), more.end());
    std::erase_if(missing, [&](const Check& check) {
        return !out.rows.empty() && (check.missing_because.starts_with(kNoLibraryShowsIt) ||
                                     check.missing_because.starts_with(kNoExecutableShowsIt));
    });
    out.sentences = checks_in_words(missing);
    return out;
}

std::vector<std::string> checks_lost(const Session& session) {
    return checks_in_words(missing_in(checked_alike(session), true));
}

std::map<std::string, std::vector<std::string>> checks_never_made_by_scenario(
    const Session& session) {
    std::map<std::string, std::vector<CheckedAlike>> groups;
    for (const CheckedAlike& group : checked_alike(session))
        groups[group.scenario].push_back(group);
    std::map<std::string, std::vector<std::string>> lines;
    for (const auto& [scenario, own] : groups)
        lines[scenario] = checks_in_words(missing_in(own, false));
    return lines;
}

std::string words_of_rule(std::string_view oracle, Verdict verdict) {
    const std::string_view rule = rule_of(oracle);
    if (verdict != Verdict::Fail || rule.empty()) return std::string(rule);
    return fmt::format("{}: {}", name_of(kind_of(oracle)), rule);
}

}  // namespace wavetank
