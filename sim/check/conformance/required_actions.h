// Required actions: the oracles of what servers must do. SafetyOracles finds wrong actions, but a
// server that did nothing would pass it. The oracles here find missing actions, and refusals
// without a reason, in the step in which they happen. Servers must answer messages (answers.h) and
// act when their timeouts end (timers.h). Leaders must do their work (leaders.h). Hosts and clients
// must get a result or a reason (admission.h, client_requests.h, status_answers.h). All work must
// be done as soon and as cheaply as the options allow (flow.h, broadcasts.h, local_work.h,
// arrivals.h).
#pragma once

#include "core/base/inlining.h"
#include "sim/check/conformance/admission.h"
#include "sim/check/conformance/answers.h"
#include "sim/check/conformance/arrivals.h"
#include "sim/check/conformance/broadcasts.h"
#include "sim/check/conformance/client_requests.h"
#include "sim/check/conformance/flow.h"
#include "sim/check/conformance/leaders.h"
#include "sim/check/conformance/local_work.h"
#include "sim/check/conformance/slow_votes.h"
#include "sim/check/conformance/status_answers.h"
#include "sim/check/conformance/timers.h"
#include "sim/check/safety/safety_oracles.h"

namespace wavetank {

class RequiredActions {
 public:
    // Both outlive this. `oracles` must receive every observation first.
    RequiredActions(SafetyOracles& oracles, Findings& findings);

    void on_step(const ServerShadow& server, const Observation& now);
    // These two require a server that is not abandoned; on_send, that it leads.
    void on_send(const ServerShadow& from, const ServerShadow& to, const Send& send);
    void on_match(const ServerShadow& leader, const ServerShadow& peer, LogIndex match);
    void on_request(ServerId server, const ClientRequest& request) {
        requests_.on_request(server, request);
        status_.on_request(server, request);
    }
    void on_reply(ServerId server, const ClientReply& reply) {
        requests_.on_reply(server, reply);
        status_.on_reply(server, reply, server == dying_);
    }
    void on_dying(ServerId server) { requests_.on_dying(server); }
    // Called when the faults have stopped and the cluster is idle.
    void finish() { requests_.finish(); }

 private:
    WAVETANK_OUTLINE void judge_reads(const ServerStep& step);

    SafetyOracles& oracles_;
    Shadow& shadow_;
    SlowVotes slow_votes_;
    LeaderOracle leaders_;
    AnswerOracle answers_;
    TimerOracle timers_;
    AdmissionOracle admission_;
    RequestOracle requests_;
    StatusOracle status_;
    FlowOracle flow_;
    BroadcastOracle broadcasts_;
    LocalWorkOracle local_work_;
    ArrivalOracle arrivals_;
    ServerId dying_;  // crashes in the present step
};

}  // namespace wavetank
