// SlowVotes: how much a server may add to its timeouts (core/raft/slack.h). It may add nothing,
// unless its last vote with an answer has waited for the minimum election timeout.
#pragma once

#include "core/raft/slack.h"
#include "sim/check/conformance/server_step.h"
#include "sim/check/shadow/since_start.h"

namespace wavetank {

class SlowVotes {
 public:
    explicit SlowVotes(Shadow& shadow) : votes_(shadow) {}

    // The largest slack that the server may have after this step.
    Duration slack_after(const ServerStep& step) {
        Vote& vote = votes_[step.server];
        const bool same_term = vote.term == step.now.current_term;
        if (vote.waits && same_term && is_answer(step)) {
            const Options& options = step.server.options;
            const Duration took = step.server.memory.local_time - vote.at;
            vote.waits = false;
            vote.slack = took < options.election_timeout_min
                             ? Duration{}
                             : options.election_timeout_max * kTimeoutsOfSlackMax;
        }
        if (!same_term || vote.candidate != step.now.voted_for) {
            vote = {.waits = step.now.voted_for != ServerId(),
                    .term = step.now.current_term,
                    .candidate = step.now.voted_for,
                    .at = step.server.memory.local_time,
                    .slack = vote.slack};
        }
        return vote.slack;
    }

 private:
    struct Vote {
        bool waits = false;
        Term term;
        ServerId candidate;
        Instant at;
        Duration slack;
    };

    static bool is_answer(const ServerStep& step) {
        if (step.refused) return false;
        if (const auto* reply = step.received<RequestVoteReply>())
            return reply->term == step.now.current_term;
        const auto& heard = step.server.memory.heard_leader;
        return heard.term == step.now.current_term && heard.at == step.server.memory.local_time &&
               (step.received<AppendEntries>() != nullptr ||
                step.received<InstallSnapshot>() != nullptr);
    }

    SinceStart<Vote> votes_;
};

}  // namespace wavetank
