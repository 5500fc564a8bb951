#include "sim/check/liveness/standstill.h"

#include <algorithm>

#include "core/base/text.h"
#include "sim/observe/findings.h"
#include "sim/record/oracles.h"
#include "sim/world/stuck_mark.h"

namespace wavetank {
namespace {

// The facts of a stall begin with the server that is farthest behind, and end with the leader.
std::vector<ServerId> suspects_of(const Finding& finding, const World& world) {
    std::vector<ServerId> named = finding.subject.servers;
    for (const Fact& fact : finding.facts) {
        if (!fact.subject.servers.empty()) named.push_back(fact.subject.servers.front());
    }
    for (uint32_t i = 0; i < world.servers() && named.empty(); ++i) {
        const Node& node = world.node(i);
        if (node.running() && node.facts().role == Role::Leader) named.push_back(node.id());
    }
    if (named.empty()) return {ServerId(1)};
    if (named.front() == named.back()) return {named.front()};
    return {named.front(), named.back()};
}

void add_waiting_places(World& world, Finding& finding) {
    constexpr std::size_t kPlacesMax = 5;
    for (const ServerId id : suspects_of(finding, world)) {
        const std::string text = world.node(id.value() - 1).deadlock();
        const std::vector<std::string_view> lines = lines_of(text);
        for (std::size_t i = 1; i < lines.size() && i <= kPlacesMax; ++i) {
            if (lines[i].starts_with(kStuckMark)) continue;
            finding.facts.push_back(
                {phrase("server {}", id), std::string(lines[i]), finding.event});
        }
    }
}

// The same thread is often stuck in all servers, so only the first one is named.
void add_stuck_threads(World& world, Finding& finding) {
    constexpr std::size_t kThreadsMax = 2;
    std::size_t named = 0;
    for (uint32_t i = 0; i < world.servers() && named == 0; ++i) {
        const std::string text = world.node(i).deadlock();
        for (const std::string_view line : lines_of(text)) {
            if (!line.starts_with(kStuckMark) || ++named > kThreadsMax) continue;
            const std::string server = phrase("server {}", world.node(i).id());
            const std::string words(line.substr(kStuckMark.size()));
            // A short result has the facts of a liveness failure, and the message of a failed step.
            if (kind_of(finding.oracle) == RuleKind::Liveness) {
                finding.facts.push_back({server, words, finding.event});
            } else {
                finding.message += phrase("\nin {}, {}", server, words);
            }
        }
    }
}

}  // namespace

void blame_deadlock(World& world, std::vector<Finding>& findings) {
    for (Finding& finding : findings) {
        const RuleKind kind = kind_of(finding.oracle);
        const bool waits = kind == RuleKind::Liveness || kind == RuleKind::Expectation;
        if (finding.verdict() != Verdict::Fail || !waits) continue;
        for (uint32_t i = 0; i < world.servers(); ++i) {
            const std::string why = world.node(i).deadlock();
            if (why.empty() || why.front() == '\n') continue;
            // The first line stays, because known failures match it.
            const std::size_t end = std::min(finding.message.find('\n'), finding.message.size());
            finding.message.replace(end, std::string::npos,
                                    phrase("\ndeadlock in server {}: {}", world.node(i).id(), why));
            finding.site = kDeadlockSite;
            finding.facts.clear();
            break;
        }
        if (finding.site == kDeadlockSite) continue;
        add_stuck_threads(world, finding);
        if (kind == RuleKind::Liveness) add_waiting_places(world, finding);
    }
}

std::string busiest_link(const World& world) {
    const Network& network = world.network();
    Network::Direction most{0, 0};
    for (uint32_t from = 0; from < world.servers(); ++from) {
        for (uint32_t to = 0; to < world.servers(); ++to) {
            if (network.sent({from, to}) > network.sent(most)) most = {from, to};
        }
    }
    if (network.sent(most) == 0) return "";
    const std::string words = world.node(most.from).most_frequent_message();
    const std::string kind = words.substr(0, words.find_first_of("{( "));
    return phrase("{} messages went from server {} to server {}, and {} back", network.sent(most),
                  most.from + 1, most.to + 1, network.sent({most.to, most.from})) +
           (kind.empty() ? "" : "; at last mostly " + kind);
}

}  // namespace wavetank
