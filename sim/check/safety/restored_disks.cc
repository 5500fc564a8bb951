// Compares what each server says about its vote with what it has received.
#include "sim/check/safety/restored_disks.h"

#include "sim/record/oracles.h"

namespace wavetank {

void RestoredDiskOracle::on_start(ServerId server) {
    servers_.try_emplace(server);
}

void RestoredDiskOracle::list_checks(Checks& checks) const {
    checks.made_if(!servers_.empty(), "votes after the restore", "no server has started since");
    for (const std::string_view what :
         {kChecksOfLogs, kChecksOfDisks, kChecksOfSessions, kChecksOfConformance}) {
        checks.lost(what, "a disk was restored from an older copy");
    }
}

void RestoredDiskOracle::judge_rejection(const Observation& now, const AppendEntries& request) {
    for (const Send& send : now.output->sends) {
        const auto* reply = std::get_if<AppendEntriesReply>(&send.message);
        if (reply == nullptr || reply->success || reply->no_vote != 0) continue;
        // A later hint means that the entry is in its snapshot.
        const bool lacks = reply->rejected_index && reply->hint_index <= reply->rejected_index;
        if (!lacks || reply->rejected_index > request.acknowledged) continue;
        findings_.report(kVoteTruth,
                         "server {} has acknowledged the log up to index {} in term {} and now "
                         "lacks entry {}, but keeps its vote",
                         now.server, request.acknowledged, request.term, reply->rejected_index);
    }
}

void RestoredDiskOracle::on_step(const Observation& now) {
    const auto found = servers_.find(now.server);
    if (found == servers_.end()) return;
    Server& server = found->second;
    const auto* recv = std::get_if<Recv>(now.input);
    const auto* request = recv == nullptr ? nullptr : std::get_if<AppendEntries>(&recv->message);
    if (request != nullptr && request->term == now.current_term) {
        if (request->gives_vote == server.no_vote) server.given = server.no_vote;
        // A message of an earlier epoch may be about a loss that is already repaired.
        if (const std::pair epoch(request->term, request->epoch); epoch >= server.epoch) {
            server.epoch = epoch;
            judge_rejection(now, *request);
        }
    }
    for (const Send& send : now.output->sends) {
        const auto* reply = std::get_if<AppendEntriesReply>(&send.message);
        if (reply != nullptr && reply->no_vote != 0) server.no_vote = reply->no_vote;
        const bool claims_vote = std::holds_alternative<PreVote>(send.message) ||
                                 (reply != nullptr && !reply->only_term() && reply->no_vote == 0);
        if (!claims_vote || server.given == server.no_vote) continue;
        findings_.report(kVoteTruth,
                         "server {} (term {}) has reported that it lost entries, and acts as a "
                         "voter again, although no leader has given its vote back",
                         now.server, now.current_term);
    }
}

}  // namespace wavetank
