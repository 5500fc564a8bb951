#include "sim/run/standstill.h"

#include "sim/observe/findings.h"
#include "sim/record/oracles.h"

namespace wavetank {

void blame_deadlock(World& world, std::vector<Finding>& findings) {
    for (Finding& finding : findings) {
        const RuleKind kind = kind_of(finding.oracle);
        const bool waits = kind == RuleKind::Liveness || kind == RuleKind::Expectation;
        if (finding.verdict != Verdict::Fail || !waits) continue;
        for (uint32_t i = 0; i < world.servers(); ++i) {
            const std::string why = world.node(i).deadlock();
            if (why.empty()) continue;
            // The first line stays, because known failures match it.
            const std::size_t end = std::min(finding.message.find('\n'), finding.message.size());
            finding.message.replace(end, std::string::npos,
                                    phrase("\ndeadlock in server {}: {}", world.node(i).id(), why));
            finding.site = kDeadlockSite;
            finding.facts.clear();
            break;
        }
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
    const std::string kind = world.node(most.from).most_frequent_message();
    return phrase("{} messages went from server {} to server {}, and {} back", network.sent(most),
                  most.from + 1, most.to + 1, network.sent({most.to, most.from})) +
           (kind.empty() ? "" : "; at last mostly " + kind);
}

}  // namespace wavetank
