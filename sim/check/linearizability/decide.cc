// Runs the two algorithms in turns.
#include "sim/check/linearizability/decide.h"

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "sim/check/linearizability/frontier.h"
#include "sim/check/linearizability/search.h"

namespace wavetank::linearizability {
namespace {

constexpr uint64_t kFirstRound = 1'000;
constexpr uint64_t kPass = 16;  // expansions per operation that an easy problem needs
constexpr unsigned kGrowthBits = 3;
constexpr unsigned kRoundOfShortcut = 1;  // easy problems end before it, and it still costs little
constexpr unsigned kRoundsMax = 17;       // 1000 * 8^17 still fits into 64 bits

using Verdict = Decision::Verdict;

Verdict verdict_of(Progress progress) {
    switch (progress) {
        case Progress::Legal:
            return Verdict::Legal;
        case Progress::Illegal:
            return Verdict::Illegal;
        case Progress::OutOfBudget:
            return Verdict::Undecided;
        case Progress::Unable:
            return Verdict::Unable;
    }
    return Verdict::Undecided;
}

bool is_final(Verdict verdict) {
    return verdict == Verdict::Legal || verdict == Verdict::Illegal;
}

// Leaves out each compare-and-set of unknown outcome whose new value no answer shows, not even
// through another one. It can only explain why a compare-and-set has failed, which is seldom
// needed, but it keeps all writes of its expected value apart. Nothing if there is none.
std::optional<Problem> without_unseen_cas(const Problem& problem) {
    const std::vector<KeyOperation>& operations = problem.operations();
    std::vector<uint8_t> keep(operations.size(), 2);
    std::multimap<ValueId, std::size_t> unseen;  // by their new value
    std::vector<ValueId> seen;
    for (std::size_t i = 0; i < operations.size(); ++i) {
        const KeyOperation& each = operations[i];
        if (each.kind == Kind::Cas && each.optional) {
            unseen.emplace(each.b, i);
        } else if (each.kind == Kind::Cas || each.kind == Kind::Read) {
            seen.push_back(each.a);
        }
    }
    for (std::size_t i = 0; i < seen.size(); ++i) {
        while (const auto cas = unseen.extract(seen[i])) seen.push_back(operations[cas.mapped()].a);
    }
    if (unseen.empty()) return std::nullopt;
    for (const auto& [value, index] : unseen) keep[index] = 0;
    return problem.part({problem.initial(), static_cast<uint32_t>(problem.events().size()), keep});
}

}  // namespace

uint64_t round_budget(const Problem& problem, unsigned round) {
    return (kFirstRound << (kGrowthBits * std::min(round, kRoundsMax))) +
           kPass * problem.operations().size();
}

Decision decide_round(const Problem& problem, unsigned round, const DecideLimits& limits) {
    Decision decision;
    Verdict frontier_verdict = Verdict::Undecided;
    Verdict search_verdict = Verdict::Undecided;
    const auto budget = [&] {
        const uint64_t left =
            limits.expansions_max - std::min(limits.expansions_max, decision.expansions);
        return std::min(round_budget(problem, round), left);
    };
    const auto run_frontier = [&] {
        Frontier frontier(problem, limits.memory_bytes_max);
        frontier_verdict = verdict_of(frontier.run(budget()));
        decision.expansions += frontier.expansions();
        decision.failed_at = frontier.failed_at();
        return is_final(frontier_verdict);
    };
    const auto run_search = [&] {
        Search search(problem, limits.memory_bytes_max);
        search_verdict = verdict_of(search.run(budget()));
        decision.expansions += search.expansions();
        return is_final(search_verdict);
    };
    if (!run_frontier()) run_search();
    if (is_final(frontier_verdict)) {
        decision.verdict = frontier_verdict;
    } else if (is_final(search_verdict)) {
        decision.verdict = search_verdict;
    } else if (frontier_verdict == Verdict::Unable && search_verdict == Verdict::Unable) {
        decision.verdict = Verdict::Unable;
    }
    if (round != kRoundOfShortcut || is_final(decision.verdict)) return decision;
    // An operation of unknown outcome need not take effect, so an order without it is legal, too.
    if (const std::optional<Problem> smaller = without_unseen_cas(problem)) {
        const Decision tried = decide_round(*smaller, round, {budget(), limits.memory_bytes_max});
        decision.expansions += tried.expansions;
        if (tried.verdict == Verdict::Legal) decision.verdict = Verdict::Legal;
    }
    return decision;
}

Decision decide(const Problem& problem, const DecideLimits& limits) {
    Decision result;
    for (unsigned round = 0; round < kRoundsMax; ++round) {
        if (result.expansions >= limits.expansions_max) break;
        const uint64_t spent = result.expansions;
        result =
            decide_round(problem, round, {limits.expansions_max - spent, limits.memory_bytes_max});
        result.expansions += spent;
        if (result.verdict != Verdict::Undecided) break;
    }
    return result;
}

}  // namespace wavetank::linearizability
