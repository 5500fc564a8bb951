// Oracle of admission: a server refuses a request of its host only with a reason, and reports the
// end of every request.
//
//   - A leader accepts commands unless too much is uncommitted, too many proposals are open, or a
//     leadership transfer is under way. An interim leader accepts no command and no read.
//   - Another server forwards commands, if its options allow it and it hears from a leader, unless
//     four of them are unanswered. It may forward no command and no read for some election
//     timeouts after one has timed out.
//   - A server refuses a read only if it does not lead, or if too many reads are waiting.
//   - A read ends when its ReadIndex round is confirmed, or when the leadership ends.
//   - The outcome of a proposal is reported in the step in which all of its entries are committed.
//   - A request that a follower has forwarded to its leader ends when the leader refuses it, or
//     after an election timeout without an answer; and not before, while that leader is known.
//   - A removed server ends its open proposals. It does so at once if it was the leader, otherwise
//     when it has not heard from a leader for several election timeouts.
#pragma once

#include <vector>

#include "core/base/inlining.h"
#include "sim/check/conformance/leaders.h"
#include "sim/check/conformance/server_step.h"
#include "sim/check/shadow/since_start.h"
#include "sim/observe/findings.h"

namespace wavetank {

class AdmissionOracle {
 public:
    // All outlive the oracle.
    AdmissionOracle(Shadow& shadow, Findings& findings, const LeaderOracle& leaders)
        : findings_(findings), leaders_(leaders), servers_(shadow) {}

    // The numbers of proposals and reads that are still open after the step.
    struct Waiting {
        std::size_t proposals;
        std::size_t reads;  // only used if the step answers reads
    };
    WAVETANK_OUTLINE void on_step(const ServerStep& step, const Waiting& waiting);
    // False if on_step would do nothing, as for most steps.
    bool has_work(const ServerStep& step) const {
        const Output& output = *step.now.output;
        return asks(step) || !output.proposed.empty() || !output.reads.empty() ||
               !servers_[step.server].passed_on.empty();
    }
    bool forwards(const ServerShadow& server) const { return !servers_[server].passed_on.empty(); }
    // `ticket` names a proposal that is committed but was not reported; zero if there is none.
    WAVETANK_OUTLINE void judge_overdue(const ServerStep& step, uint64_t ticket);
    // A removed server does not learn the outcome of its `open` proposals, and must say so.
    void follow_removal(const ServerStep& step, std::size_t open) {
        if (step.before.role == Role::Leader) {
            servers_[step.server].led_at = step.server.memory.local_time;
        }
        if (open > 0 && step.now.role != Role::Leader) judge_removed(step, open);
    }
    // A server whose disk has failed must not take part in the protocol any more.
    WAVETANK_RARE void judge_failed(const Observation& now);
    // The step has a ReadIndex as its input, after which `waiting` reads are open.
    WAVETANK_OUTLINE void judge_read_of_follower(const ServerStep& step, std::size_t waiting);
    WAVETANK_RARE void report_read(const ServerStep& step, uint64_t ticket);

 private:
    // A proposal or read that a follower has forwarded to its leader.
    struct PassedOn {
        uint64_t ticket = 0;
        uint64_t context = 0;
        Term term;
        Instant give_up;
        uint64_t commands = 0;  // their number, for a proposal
        LogIndex last;          // index of the last one, once the leader has accepted them
    };
    static bool asks(const ServerStep& step) {
        return std::holds_alternative<Propose>(*step.now.input) ||
               std::holds_alternative<Read>(*step.now.input);
    }
    // Requires open > 0, and that the server does not lead.
    WAVETANK_RARE void judge_removed(const ServerStep& step, std::size_t open);
    void judge_proposal(const ServerStep& step, const ProposeDone& done, std::size_t open);
    void judge_read(const ServerStep& step, const ReadDone& done, std::size_t waiting);
    struct Server {
        std::vector<PassedOn> passed_on;
        Instant led_at;                          // by its own clock
        Instant may_refuse_until = {INT64_MIN};  // instead of forwarding
    };
    static void note_passed_on(const ServerStep& step, std::vector<PassedOn>& passed_on);
    void judge_passed_on(const ServerStep& step, std::vector<PassedOn>& passed_on);
    void judge_end(const ServerStep& step, const PassedOn& question);
    static bool is_over(const ServerStep& step, PassedOn& question);

    Findings& findings_;
    const LeaderOracle& leaders_;
    SinceStart<Server> servers_;
};

}  // namespace wavetank
