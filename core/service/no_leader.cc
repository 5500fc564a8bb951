// Counts who could vote for whom.
#include "core/service/no_leader.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/backup/founding.h"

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

// Its log has only the snapshot with which a restore or a recovery has founded its cluster.
bool is_just_founded(const ServerStatus& status) {
    return status.snapshot && status.last == status.snapshot && status.base == status.snapshot &&
           status.term.value() > kTermsLeftOut;
}

// Why too few servers have a vote. Empty if it may help to start others.
std::string why_no_votes(const std::vector<ServerStatus>& answers, const ServerStatus& newest) {
    for (const ServerStatus& older : answers) {
        if (older.joined || !is_just_founded(older) || !is_just_founded(newest) ||
            older.last == newest.last) {
            continue;
        }
        return fmt::format(
            "No leader: the servers were restored from different backups. That of server {} ends "
            "with entry {}, and that of server {} with entry {}. Stop all servers, and restore the "
            "same backup on each of them, into new folders.\n",
            newest.server.value(), newest.last.previous().value(), older.server.value(),
            older.last.previous().value());
    }
    const bool all_answer = std::ranges::all_of(newest.configuration.voters(), [&](ServerId id) {
        return std::ranges::count(answers, id, &ServerStatus::server) > 0;
    });
    if (!all_answer) return "";
    return fmt::format(
        "No leader: all voters of {} answer, but too few have a vote; the others have lost their "
        "data. Stop all servers, and use the command `recover` for server {} (docs/data.md).\n",
        newest.configuration.to_string(), newest.server.value());
}

bool is_only_voter(const ServerStatus& status) {
    return status.configuration.voters() == std::vector{status.server} && status.last;
}

// Nothing can change the members without their only voter.
bool are_split(const ServerStatus& one, const ServerStatus& other) {
    if (one.server == other.server) return false;
    const bool other_leads = other.role == Role::Leader;
    const bool are_apart = std::ranges::none_of(
        one.configuration.all(), [&](ServerId id) { return other.configuration.contains(id); });
    if (one.role == Role::Leader && other_leads && (one.term == other.term || are_apart))
        return true;
    return is_only_voter(one) && (other_leads || is_only_voter(other)) &&
           !one.configuration.contains(other.server) && !other.configuration.contains(one.server);
}

}  // namespace

std::string why_split(const std::vector<ServerStatus>& answers) {
    for (const ServerStatus& one : answers) {
        for (const ServerStatus& other : answers) {
            if (!are_split(one, other)) continue;
            return fmt::format(
                "ERROR: the cluster is split. Server {} has the members {} in term {}, and server "
                "{} has {} in term {}. It was probably recovered or created twice; see \"Two "
                "recoveries\" in docs/data.md.\n",
                one.server.value(), one.configuration.to_string(), one.term.value(),
                other.server.value(), other.configuration.to_string(), other.term.value());
        }
    }
    return "";
}

std::string why_no_leader(const std::vector<ServerStatus>& answers) {
    if (std::string split = why_split(answers); !split.empty()) return split;
    const auto leads = [](const ServerStatus& status) { return status.role == Role::Leader; };
    if (answers.empty() || std::ranges::any_of(answers, leads)) return "";
    const ServerStatus& newest = *std::ranges::max_element(answers, {}, [](const auto& status) {
        return std::tuple(status.last, status.joined, status.configuration.all().size());
    });
    const Configuration& members = newest.configuration;
    if (members.all().empty()) {
        return "No leader: the servers that answer were started with --join, and wait to be added. "
               "Start the members. The first servers of a new cluster need --create instead.\n";
    }
    if (!are_majority(members, answers, [](const ServerStatus& status) { return status.joined; })) {
        if (std::string why = why_no_votes(answers, newest); !why.empty()) return why;
        return fmt::format(
            "No leader: too few voters of {} answer and have a vote. Start those that are down. If "
            "the others or their data are "
            "gone for good, use the command `recover` (docs/data.md).\n",
            members.to_string());
    }
    return "";
}

}  // namespace wavetank
