#include "core/backup/continuity.h"

#include <algorithm>

namespace wavetank {
namespace {

using Servers = std::vector<ServerHistory>;

Continuity compare_logs(const LogBase& earlier, const LogBase& later, const Servers& servers) {
    const auto by_chain = [&](uint64_t chain) {
        return chain == earlier.chain ? Continuity::Continues : Continuity::Differs;
    };
    if (later.index < earlier.index || later.term < earlier.term) return Continuity::Differs;
    if (later.index == earlier.index) return by_chain(later.chain);
    for (const ServerHistory& server : servers) {
        if (server.chains.earlier != 0 && server.chains.later == later.chain)
            return by_chain(server.chains.earlier);
    }
    return Continuity::Unknown;
}

// Without a chosen name, only the origin names the class.
const std::string& application_of(const Backup& backup) {
    const SavedState& state = backup.state;
    return state.application.empty() && state.origin ? state.origin->name : state.application;
}

bool leads_term(const ServerHistory& server, Term term) {
    return server.folder.status.role == Role::Leader && server.folder.status.term == term;
}

// True if no server remembers a start of the backup, and replacements cannot be the reason: one has
// the same folder, one leads the backup's term, or most of the founders are still the majority.
bool was_reset(const Origin& backup, Term term, const Servers& servers) {
    bool should_remember = false;
    std::size_t founders = 0;
    for (const ServerHistory& server : servers) {
        if (std::ranges::find_first_of(server.starts, backup.starts) != server.starts.end())
            return false;
        if (backup.starts.empty() || server.starts.size() >= Origin::kStartsKept) continue;
        for (const uint64_t start : backup.starts)
            should_remember |= ((start ^ server.starts.front()) & Origin::kFolderBits) == 0;
        should_remember |= leads_term(server, term);
        if (server.chains.founders == 0) continue;
        // Most founders may have missed a backup from the memory of a minority.
        if (backup.starts.size() * 2 <= server.chains.founders) continue;
        const std::size_t voters = server.folder.status.configuration.voters().size();
        should_remember |= ++founders * 2 > std::max<std::size_t>(server.chains.founders, voters);
    }
    return should_remember;
}

}  // namespace

Continuity continuity_of(const Backup& earlier, const Backup& later, const Servers& servers) {
    if (earlier.cluster != later.cluster) return Continuity::Differs;
    const LogBase& last = earlier.state.last;
    const Origin origin = earlier.state.origin.value_or(Origin());
    const Continuity logs = compare_logs(last, later.state.last, servers);
    if (logs == Continuity::Continues) {
        // After --adopt, the same log may lead to another state.
        return application_of(earlier) == application_of(later) ? logs : Continuity::Unknown;
    }
    if (was_reset(origin, last.term, servers)) return Continuity::Differs;
    if (logs == Continuity::Differs) {
        // A later leader may rightly have dropped such entries.
        return origin.has_uncommitted && later.state.last.term > last.term ? Continuity::Unknown
                                                                           : logs;
    }
    return Continuity::Unknown;
}

}  // namespace wavetank
