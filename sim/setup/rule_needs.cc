#include "sim/setup/rule_needs.h"

#include <algorithm>

#include "sim/record/oracles.h"

namespace wavetank {
namespace {

// Clients and steps are enough to notice these.
constexpr std::string_view kRulesOfClients[] = {
    kClientRules, kCrashRule,    kDeterminismRule, kHangRule,     kJudgementRule,
    kLimitRule,   kLivenessRule, kProgressRule,    kSessionRules, kLinearizabilityRule,
    kServiceRule, kTesterRule,   kTimelineRule};

bool is_about_terms(std::string_view rule) {
    return rule == kElectionSafety || rule == kVoteTruth || rule == kMonotonic;
}
bool is_about_logs(std::string_view rule) {
    return !std::ranges::contains(kRulesOfClients, rule) && !is_about_terms(rule);
}

struct NamedNeed {
    std::string_view name;
    bool Capabilities::*of;
    bool (*reveals)(std::string_view rule);
};
constexpr NamedNeed kNamedNeeds[] = {
    {"leaders", &Capabilities::shows_state, is_about_terms},
    {"votes", &Capabilities::shows_votes, [](std::string_view rule) { return rule == kVoteTruth; }},
    {"durable terms", &Capabilities::shows_durable_terms,
     [](std::string_view rule) { return rule == kVoteTruth || rule == kMonotonic; }},
    {"indexes", &Capabilities::shows_indexes,
     [](std::string_view rule) { return rule == kLivenessRule; }},
    {"logs", &Capabilities::shows_log, is_about_logs},
    {"compare-and-set", &Capabilities::cas, [](std::string_view rule) {
         return rule == kLinearizabilityRule || rule == kLivenessRule || rule == kCrashRule;
     }}};

}  // namespace

bool can_check(const Capabilities& can, std::string_view rule) {
    if (rule == kElectionSafety) return can.shows_state;
    if (rule == kVoteTruth) return can.shows_votes;
    if (rule == kMonotonic) return can.shows_durable_terms;
    if (rule == kServiceRule) return can.replaces_leaders;
    return !is_about_logs(rule) || can.shows_log || can.uses_our_machine;
}

std::vector<std::string> names_of_needs(const Capabilities& can, std::string_view rule) {
    std::vector<std::string> names;
    for (const NamedNeed& need : kNamedNeeds) {
        // Only a whole store can lack compare-and-set.
        if (need.of == &Capabilities::cas && can.uses_our_machine) continue;
        if (can.*need.of && need.reveals(rule)) names.emplace_back(need.name);
    }
    return names;
}

bool has_need_named(const Capabilities& can, std::string_view name) {
    const auto* need = std::ranges::find(kNamedNeeds, name, &NamedNeed::name);
    return need != std::end(kNamedNeeds) && can.*need->of;
}

}  // namespace wavetank
