// Counts who could vote for whom.
#include "core/service/no_leader.h"

#include <fmt/format.h>

#include <algorithm>

namespace wavetank {
namespace {

// True if the servers for which `counts` holds are a majority of both sets of voters.
template <class Counts>
bool are_majority(const Configuration& members, const std::vector<ServerStatus>& answers,
                  const Counts& counts) {
    const auto of = [&](const std::vector<ServerId>& voters) {
        const auto count = std::ranges::count_if(answers, [&](const ServerStatus& status) {
            return std::ranges::count(voters, status.server) > 0 && counts(status);
        });
        return voters.empty() || static_cast<std::size_t>(count) > voters.size() / 2;
    };
    return of(members.members().voters) && of(members.members().outgoing);
}

}  // namespace

std::string why_no_leader(const std::vector<ServerStatus>& answers) {
    const auto leads = [](const ServerStatus& status) { return status.role == Role::Leader; };
    if (answers.empty() || std::ranges::any_of(answers, leads)) return "";
    const ServerStatus& newest = *std::ranges::max_element(answers, {}, &ServerStatus::last);
    const Configuration& members = newest.configuration;
    if (!are_majority(members, answers, [](const ServerStatus& status) { return status.joined; })) {
        return fmt::format(
            "No leader: too few voters of {} answer and have a vote. Start those that are down. If "
            "the others or their data are "
            "gone for good, use the command `recover` (docs/data.md).\n",
            members.to_string());
    }
    const auto can_win = [&](const ServerStatus& candidate) {
        return !candidate.never_leads && candidate.joined && members.is_voter(candidate.server) &&
               are_majority(members, answers, [&](const ServerStatus& voter) {
                   return voter.joined && voter.last <= candidate.last;
               });
    };
    if (!newest.never_leads || std::ranges::any_of(answers, can_win)) return "";
    return fmt::format(
        "No leader: server {0} has the newest entries, but has priority 0 and never leads. Start "
        "another server that has them. Or set the priority of server {0} to 1 in the cluster's "
        "file, and restart it.\n",
        newest.server.value());
}

}  // namespace wavetank
