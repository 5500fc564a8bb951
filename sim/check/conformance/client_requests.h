// Oracle of client requests: a server answers each request once, in time, and with the true result.
//
// A request is answered at once, or when the core has reported its outcome. If that outcome is a
// commit or a read index, the server must first apply its log up to that index. The status must
// fit: a command that was executed is not reported as refused, and Busy has a reason. A command may
// stay without an answer only if its client no longer waits for it, as a later request of the
// session says. NotLeader names the leader that the server hears from. A client that opens a
// session gets the id of that session. A client is not told that its session is open when the
// session has ended. A repeated command gets no new entry if its reply is stored, or if it waits at
// this leader. At a leader, a query that can see the time waits for a new entry if the last one is
// half an election timeout old.
//
// Requests of operators reach the core unchanged. The exception is a membership change that was
// based on an older configuration than the one in force. The operator gets the result that the core
// reports.
//
// Most of this is the policy of our core. A reply that is false under every policy, and a change
// that is carried out against its condition, violate the safety rule "reply truth" instead.
//
// Evidence: requests as they reach a server, replies as they leave it, the outcome that the core
// reports for each proposal and read, and which commands were executed.
#pragma once

#include <boost/container/flat_map.hpp>
#include <optional>
#include <vector>

#include "core/base/inlining.h"
#include "core/env/client_messages.h"
#include "sim/check/safety/exactly_once.h"
#include "sim/check/shadow/shadow.h"
#include "sim/check/shadow/since_start.h"
#include "sim/observe/findings.h"
#include "sim/observe/observation.h"

namespace wavetank {

class RequestOracle {
 public:
    // All outlive the oracle.
    RequestOracle(Shadow& shadow, Findings& findings, const ExactlyOnce& executed)
        : shadow_(shadow), findings_(findings), executed_(executed), servers_(shadow) {}

    void on_request(ServerId server, const ClientRequest& request);
    // Called when the faults have stopped and the cluster is idle: no read and no operator's
    // request may be waiting for long.
    void finish();
    // The server crashes during this event, so its replies may be incomplete.
    void on_dying(ServerId server) { at(server).dying = true; }
    // Called when the shadow shows the state after the step.
    void on_step(const ServerShadow& server, const Observation& now) {
        Requests& requests = servers_[server];
        if (shadow_.queries_see_time() && requests.applied != server.memory.applied) {
            requests.applied = server.memory.applied;
            requests.applied_at = std::max(requests.stepped_at, now.clock.local);
        }
        if (requests.handled || requests.sized || !requests.waiting.empty() ||
            !requests.copies.empty())
            follow(server, requests, now);
        requests.stepped_at = now.clock.local;
        requests.led = now.role == Role::Leader ? now.current_term : Term();
    }
    void on_reply(ServerId server, const ClientReply& reply);

 private:
    struct Request {
        ClientId client;
        uint64_t request = 0;
        RequestKind kind = RequestKind::Query;
        SessionId session;
        uint64_t sequence = 0;
        Payload body;
        LogIndex members_since;        // at a leader: index of the configuration in force when the
                                       // request came
        Instant arrived;               // true time
        Instant own_time = {};         // the same moment, by the server's clock
        bool watches = false;          // a query that is answered when the answer changes
        bool begins_snapshot = false;  // it has made the server take a snapshot
        uint64_t ticket = 0;
        // The status that the core's report requires. It is due at once, or, if it is Ok, when
        // `index` is applied.
        std::optional<ReplyStatus> due;
        LogIndex index;
        // A query may wait for this entry, which tells the state machine the time.
        LogIndex latest = {};
        LogIndex confirmed = {};    // its read index, while it must wait for that entry
        bool has_waited = false;    // for the size of its snapshot, during a step of the core
        bool target_asked = false;  // of a transfer: TimeoutNow was sent since it came
        Term leads = {};            // the server's term when it came, if it was the leader
        LogIndex log_end = {};      // the end of the server's log then, if that was not applied
    };
    struct Requests {
        std::optional<Request> sized;    // waits until the size of its snapshot is known
        std::optional<Request> handled;  // received, but neither answered nor passed to the core
        std::vector<Request> waiting;    // passed to the core
        std::vector<Request> copies;     // commands that wait for an entry of an earlier request
        std::size_t due = 0;             // the number of them whose outcome is known
        bool dying = false;
        bool had_transfer = false;
        Term led;            // the term that it led after the step before; or zero
        LogIndex applied;    // these two: only if queries see the time
        Instant applied_at;  // by the server's clock
        // The step before. The server may have used its time, and the clock may have jumped since.
        Instant stepped_at;
    };

    // "request 3 of client 4 (get k1)"
    static Described name_of(const Request& request);
    void report_early(const ServerShadow& server, const Requests& requests,
                      const ClientReply& reply);
    std::string no_reason(const ServerShadow& server, const Requests& requests,
                          const Request& request, ReplyStatus status) const;

    Requests& at(ServerId id) { return servers_[shadow_.server(id)]; }
    WAVETANK_OUTLINE void follow(const ServerShadow& server, Requests& requests,
                                 const Observation& now);
    // Requires requests.handled.
    void pass_on(const ServerShadow& server, Requests& requests, const Observation& now);
    void judge_passed_on(const ServerShadow& server, const Request& request,
                         const Observation& now);
    bool takes_as_copy(Requests& requests);
    WAVETANK_RARE bool answers_copy(const ServerShadow& server, Requests& requests,
                                    const ClientReply& reply);
    void judge_repeated(const ServerShadow& server, const Requests& requests,
                        const Request& request);
    void judge_handled(const ServerShadow& server, Requests& requests);
    void become_due(Requests& requests, uint64_t ticket, ReplyStatus status, LogIndex index);
    void judge_overdue(const ServerShadow& server, Requests& requests);
    void unanswered(const ServerShadow& server, const Request& request);
    void judge_at_once(const ServerShadow& server, const Requests& requests, const Request& request,
                       const ClientReply& reply);
    void judge_status(const ServerShadow& server, const Request& request, const ClientReply& reply);
    ReplyStatus fitting_status(const ServerShadow& server, const Request& request,
                               ReplyStatus given) const;
    std::string_view rule_against(const ServerShadow& server, const Request& request,
                                  ReplyStatus status) const;
    bool may_be_false(const Request& request, ReplyStatus status) const;
    bool is_undone(const ServerShadow& server, const Request& request) const;
    void follow_transfers(const ServerShadow& server, Requests& requests, const Output& output);
    void judge_hint(const ServerShadow& server, const ClientReply& reply);
    static bool is_given_up(const ServerShadow& server, const Request& request,
                            const ClientReply& reply);
    bool was_given_up(const Request& request) const;

    Shadow& shadow_;
    Findings& findings_;
    const ExactlyOnce& executed_;
    SinceStart<Requests> servers_;
    // No client waits for replies below this sequence.
    boost::container::flat_map<SessionId, uint64_t> acknowledged_;
};

}  // namespace wavetank
