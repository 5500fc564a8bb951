// Each line is a sentence, whose objects are the names of checks.
#include "reports/checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sim/record/check_reasons.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

std::vector<Check> with_words(std::vector<Check> checks) {
    for (Check& check : checks) check.missing_because = why_missing(check);
    return checks;
}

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
        if (is_new) groups.push_back({record.scenario, with_words(record.checks)});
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
            check.reason != CheckReason::Other || std::ranges::count_if(all, is_alike) > 1
                ? check.missing_because
                : check.what;
        if (each.runs < runs) words += fmt::format(" (in {} of {} runs)", each.runs, runs);
        missing.push_back(check);
    }
    return missing;
}

// A check that is missing for this reason can be switched on. Those of one `row` share a line. All
// others are told with their reasons.
struct Cure {
    CheckReason reason;
    int row;
    std::string_view what;  // empty: the name of the check
    std::string_view cure;
    std::string_view of_executable = {};  // empty: the same
};
constexpr std::string_view kWriteAdapter = "write an adapter (docs/own-raft.md)";
constexpr Cure kCures[] = {
    {CheckReason::StateNotShown, 0, "", "set them in wavetank_look",
     "give --status, or print a report line"},
    {CheckReason::LogNotShown, 1, "logs, commits", "export wavetank_entry", "print entry lines"},
    {CheckReason::AppliedNotShown, 1, "applied entries", "call wt_apply", kWriteAdapter},
    {CheckReason::NoStateToCompare, 1, "equal states", "call wt_apply",
     "write a --check (docs/workloads.md)"},
    {CheckReason::NothingAnswered, 2, "linearizability, waits", "answer clients"},
    {CheckReason::RecoveryNotAsked, 2, "recovery", "write liveness { owed: true }"},
    {CheckReason::ServiceNotPromised, 3, "", "promise WT_REPLACES_USELESS_LEADERS"},
    {CheckReason::ServiceNotPromisedInGo, 3, "", "set wavetank.ReplacesUselessLeaders"},
    {CheckReason::OrdersNotPromised, 4, "admin requests at the end", "promise WT_COMPLETES_ORDERS"},
    {CheckReason::OrdersNotPromisedInGo, 4, "admin requests at the end",
     "set wavetank.CompletesOrders"}};

void add_once(std::string_view words, std::string* list) {
    if (list->find(words) == list->npos)
        *list += fmt::format("{}{}", list->empty() ? "" : ", ", words);
}

}  // namespace

std::string why_missing(const Check& check) {
    if (!check.missing_because.empty() || check.is_made()) return check.missing_because;
    if (check.reason == CheckReason::NeverShown)
        return check.is_of_executable ? "an executable does not show them"
                                      : "a library does not show them";
    if (check.is_of_executable) return "the executable has not shown them";
    return check.reason == CheckReason::NoStateToCompare ? "no server has shown a state"
                                                         : "the library has not shown them";
}

std::vector<std::string> checks_in_words(const std::vector<Check>& all) {
    const std::vector<Check> checks = with_words(all);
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
    const bool is_unanswered = std::ranges::any_of(missing, [](const Check& check) {
        return check.reason == CheckReason::NothingAnswered && !check.is_lost;
    });
    std::map<int, Untested> rows;
    // The row of linearizability then names them.
    std::erase_if(missing, [&](const Check& check) {
        return is_unanswered && !check.is_lost && check.what == kCheckOfWaits;
    });
    for (const Cure& cure : kCures) {
        std::erase_if(missing, [&](const Check& check) {
            if (check.is_lost || check.reason != cure.reason) return false;
            const bool has_own = check.is_of_executable && !cure.of_executable.empty();
            add_once(cure.what.empty() ? check.what : cure.what, &rows[cure.row].what);
            add_once(has_own ? cure.of_executable : cure.cure, &rows[cure.row].cure);
            return true;
        });
    }
    MissingChecks out;
    for (const auto& [place, row] : rows) out.rows.push_back(row);
    out.rows.insert(out.rows.end(), more.begin(), more.end());
    std::erase_if(missing, [&](const Check& check) {
        return !out.rows.empty() && check.reason == CheckReason::NeverShown;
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
