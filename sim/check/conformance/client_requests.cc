// The server passes a request to its core under a ticket. The oracle follows the request by that
// ticket.
#include "sim/check/conformance/client_requests.h"

#include <algorithm>

#include "core/base/text.h"
#include "core/env/administration.h"
#include "core/env/request_id.h"
#include "core/server/session_command.h"
#include "sim/observe/words.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

// True for an entry that the server itself wants, for the time or for the limits of sessions.
bool is_own(const Propose& propose) {
    return std::ranges::any_of(propose.commands, [](const Payload& payload) {
        const auto command = decode_session_command(payload.bytes());
        return command && !command->session && command->kind != SessionCommandKind::Open;
    });
}

bool is_write(RequestKind kind) {
    return kind == RequestKind::Command || kind == RequestKind::OpenSession ||
           kind == RequestKind::KeepAlive || kind == RequestKind::CloseSession;
}

bool is_read(RequestKind kind) {
    return kind == RequestKind::Query || kind == RequestKind::ConfirmIndex;
}

// True if the entry does to a session what this request asks for.
bool is_entry_for(const Propose& propose, RequestKind kind, CommandName name) {
    if (propose.commands.size() != 1) return false;
    const auto command = decode_session_command(propose.commands[0].bytes());
    if (!command) return true;  // it does nothing to any session
    if (command->kind == SessionCommandKind::Open) return kind == RequestKind::OpenSession;
    if (command->session != name.session) return false;
    if (command->kind == SessionCommandKind::Close) return kind == RequestKind::CloseSession;
    if (command->kind == SessionCommandKind::KeepAlive) return kind == RequestKind::KeepAlive;
    return kind == RequestKind::Command && command->sequence == name.sequence;
}

// The server finds out the size of a large state first, in several steps.
bool asks_for_snapshot(RequestKind kind) {
    return kind == RequestKind::TakeSnapshot || kind == RequestKind::ReadSnapshot;
}

bool is_for_operators(RequestKind kind) {
    return kind == RequestKind::ChangeMembers || kind == RequestKind::Transfer;
}

// The reply that an operator must get for a membership change or a leadership transfer.
template <class Status>
ReplyStatus reply_to_operator(Status status) {
    if (status == Status::Done) return ReplyStatus::Ok;
    if (status == Status::NotLeader) return ReplyStatus::NotLeader;
    if (status == Status::Busy) return ReplyStatus::Busy;
    return status == Status::Unknown ? ReplyStatus::Unknown : ReplyStatus::Refused;
}

Described request_of(ClientId client, uint64_t request) {
    Described words = client ? described("request {} of client {}", request, client)
                             : described("request {} of the operator", request);
    words.subject.request = request;
    return words;
}

// Since its last step, a server's clock counts as right. So one that takes no steps has no excuse.
Instant own_time_of(const ServerShadow& server, Instant now) {
    const MemoryShadow& memory = server.memory;
    if (memory.local_time == MemoryShadow::kNoTime) return memory.local_time;
    return memory.local_time + (now - memory.clock_read_at);
}

}  // namespace

Described RequestOracle::name_of(const Request& request) {
    Described name = request_of(request.client, request.request);
    const ClientRequest sent{.kind = request.kind,
                             .session = request.session,
                             .sequence = request.sequence,
                             .body = request.body};
    name.words += phrase(" ({})", words_of_wish(sent));
    if (request.sequence != 0) name.subject.add(CommandName{request.session, request.sequence});
    return name;
}

bool RequestOracle::was_given_up(const Request& request) const {
    if (request.kind != RequestKind::Command) return false;
    const auto acknowledged = acknowledged_.find(request.session);
    return acknowledged != acknowledged_.end() && request.sequence < acknowledged->second;
}

void RequestOracle::unanswered(const ServerShadow& server, const Request& request) {
    if (was_given_up(request)) return;
    Described why{"and does not pass it to its core", {}};
    if (request.due == ReplyStatus::Ok && request.index) {
        why = described("although it has applied entry {}, for which the request waited",
                        request.index);
    } else if (request.due) {
        why = described("although its core has reported the result \"{}\"", words_of(*request.due));
    }
    findings_.report(kRequests, "server {} ({}, term {}) does not answer {}, {}", server.id,
                     wavetank::name_of(server.memory.role), server.memory.term, name_of(request),
                     why);
}

// Requires a request that is neither answered nor passed to the core.
bool RequestOracle::takes_as_copy(Requests& requests) {
    const Request& request = requests.handled.value();
    const bool is_copy = request.kind == RequestKind::Command && request.request != 0 &&
                         request.sequence != 0 && request.leads && request.log_end;
    if (is_copy) requests.copies.push_back(*std::exchange(requests.handled, std::nullopt));
    return is_copy;
}

bool RequestOracle::answers_copy(const ServerShadow& server, Requests& requests,
                                 const ClientReply& reply) {
    const auto copy = std::ranges::find_if(requests.copies, [&](const Request& request) {
        return request.client == reply.client && request.request == reply.request;
    });
    if (copy == requests.copies.end()) return false;
    const bool fits = reply.status == ReplyStatus::NotLeader
                          ? server.memory.role != Role::Leader
                          : reply.status == ReplyStatus::Ok || reply.status == ReplyStatus::Busy;
    if (fits) requests.copies.erase(copy);
    return fits;
}

// Looks only at the newest requests, because each one passes here.
void RequestOracle::judge_repeated(const ServerShadow& server, const Requests& requests,
                                   const Request& request) {
    const auto newest =
        static_cast<std::ptrdiff_t>(std::min<std::size_t>(requests.waiting.size(), 64));
    const auto is_pending = [&](const Request& other) {
        return other.sequence == request.sequence && other.session == request.session &&
               other.kind == request.kind && other.leads == request.leads &&
               (!other.due || other.index > server.memory.applied);
    };
    if (std::none_of(requests.waiting.end() - newest, requests.waiting.end(), is_pending)) return;
    findings_.report(kRequests,
                     "server {} proposes command {} again, although it waits for its entry",
                     server.id, CommandName{request.session, request.sequence});
}

void RequestOracle::judge_handled(const ServerShadow& server, Requests& requests) {
    if (!requests.handled || takes_as_copy(requests)) return;
    const Request request = *std::exchange(requests.handled, std::nullopt);
    if (asks_for_snapshot(request.kind)) {
        const std::optional<Request> before = std::exchange(requests.sized, request);
        if (before && before->request != request.request) unanswered(server, *before);
        return;
    }
    const bool nonsense =
        request.request == 0 || (request.kind == RequestKind::Command && request.sequence == 0);
    if (!nonsense) unanswered(server, request);
}

void RequestOracle::judge_overdue(const ServerShadow& server, Requests& requests) {
    std::erase_if(requests.copies, [&](const Request& copy) {
        const bool is_over = copy.log_end <= server.memory.applied || requests.led != copy.leads;
        if (is_over) unanswered(server, copy);
        return is_over;
    });
    if (requests.due == 0) return;
    std::erase_if(requests.waiting, [&](const Request& request) {
        if (!request.due || request.latest > server.memory.applied) return false;
        if (request.watches) return false;
        unanswered(server, request);
        --requests.due;
        return true;
    });
}

void RequestOracle::on_request(ServerId id, const ClientRequest& request) {
    // Also at a dying server, which may still forward the request to the leader.
    if (request.unacknowledged != 0) {
        uint64_t& acknowledged = acknowledged_[request.session];
        acknowledged = std::max(acknowledged, request.unacknowledged);
    }
    Requests& requests = at(id);
    if (requests.dying) return;
    judge_handled(shadow_.server(id), requests);
    const ServerShadow& server = shadow_.server(id);
    if (!server.memory.in_turn) judge_overdue(server, requests);
    const bool leads = server.memory.role == Role::Leader;
    const ConfigurationId members = shadow_.tree[server.memory.log.last()].configuration;
    const LogIndex last = server.memory.log.last_index();
    requests.handled = Request{.client = request.client,
                               .request = request.request,
                               .kind = request.kind,
                               .session = request.session,
                               .sequence = request.sequence,
                               .body = request.body,
                               .members_since = leads ? shadow_.tree.index_of(members) : LogIndex(),
                               .arrived = shadow_.now,
                               .own_time = own_time_of(server, shadow_.now),
                               .watches = request.known_answer != 0,
                               .begins_snapshot = false,
                               .due = {},
                               .index = {},
                               .leads = leads ? server.memory.term : Term(),
                               .log_end = last > server.memory.applied ? last : LogIndex()};
}

void RequestOracle::pass_on(const ServerShadow& server, Requests& requests,
                            const Observation& now) {
    const Input& input = *now.input;
    uint64_t ticket = 0;
    const auto* propose = std::get_if<Propose>(&input);
    if (propose != nullptr && !is_own(*propose)) ticket = propose->ticket;
    if (const auto* read = std::get_if<Read>(&input)) ticket = read->ticket;
    if (const auto* change = std::get_if<ChangeMembers>(&input)) ticket = change->ticket;
    if (const auto* transfer = std::get_if<Transfer>(&input)) ticket = transfer->ticket;
    if (ticket == 0 || asks_for_snapshot(requests.handled->kind)) return;
    judge_passed_on(server, *requests.handled, now);
    if (requests.handled->kind == RequestKind::Command && requests.handled->leads)
        judge_repeated(server, requests, *requests.handled);
    requests.waiting.push_back(*std::exchange(requests.handled, std::nullopt));
    requests.waiting.back().ticket = ticket;
    const RequestKind kind = requests.waiting.back().kind;
    requests.had_transfer |= kind == RequestKind::Transfer;
    if (is_for_operators(kind)) return;
    const bool writes = is_write(kind);
    const uint64_t limit =
        writes ? server.options.open_proposals_max : server.options.pending_reads_max + uint64_t{1};
    if (requests.waiting.size() <= limit) return;
    const auto waiting = static_cast<uint64_t>(std::count_if(
        requests.waiting.begin(), requests.waiting.end(), [&](const Request& request) {
            return is_write(request.kind) == writes && !is_for_operators(request.kind) &&
                   !request.watches;
        }));
    if (waiting <= limit) return;
    findings_.report(kBounds, "{} clients wait at server {} for their {}; the limit is {}", waiting,
                     server.id, writes ? "commands" : "reads", limit);
}

void RequestOracle::judge_passed_on(const ServerShadow& server, const Request& request,
                                    const Observation& now) {
    const Input& input = *now.input;
    const bool has_newest_state = server.memory.applied == shadow_.last_applied();
    if (request.kind == RequestKind::Command && has_newest_state &&
        executed_.has_reply(request.session, request.sequence)) {
        findings_.report(kRequests,
                         "server {} proposes command {} again, although it has the reply to it",
                         server.id, CommandName{request.session, request.sequence});
    }
    bool as_asked = true;
    std::string_view rule = kRequests;  // RequestScope judges what comes of an operator's request
    if (const auto* propose = std::get_if<Propose>(&input)) {
        as_asked = is_entry_for(*propose, request.kind, {request.session, request.sequence});
        rule = kRequestScope;
    } else if (const auto* transfer = std::get_if<Transfer>(&input)) {
        const auto wanted = decode_transfer_request(request.body.bytes());
        as_asked = wanted && wanted->target == transfer->target;
    } else if (const auto* change = std::get_if<ChangeMembers>(&input)) {
        const auto wanted = decode_members_request(request.body.bytes());
        as_asked =
            wanted && wanted->members == change->members && wanted->checked != change->asks_first;
        // A repeated request is answered at once, and changes nothing.
        const bool accepted = now.output->changes.empty();
        if (wanted && wanted->expected < request.members_since && accepted) {
            findings_.report(as_asked ? kReplyTruth : kRequests,
                             "server {}, leader of term {}, accepts a membership change that was "
                             "based on the members of index {}; since index {} there are others",
                             server.id, server.memory.term, wanted->expected,
                             request.members_since);
        }
    }
    if (as_asked) return;
    findings_.report(rule, "server {} passes something else to its core than {}", server.id,
                     name_of(request));
}

void RequestOracle::become_due(Requests& requests, uint64_t ticket, ReplyStatus status,
                               LogIndex index) {
    const auto found =
        std::find_if(requests.waiting.begin(), requests.waiting.end(),
                     [&](const Request& request) { return request.ticket == ticket; });
    if (found == requests.waiting.end() || found->due) return;
    found->due = status;
    found->index = found->latest = index;
    ++requests.due;
}

void RequestOracle::follow(const ServerShadow& server, Requests& requests, const Observation& now) {
    for (std::optional<Request>* request : {&requests.handled, &requests.sized}) {
        if (!*request) continue;
        (*request)->has_waited = true;
        (*request)->begins_snapshot |= std::holds_alternative<BeginSnapshot>(*now.input);
    }
    if (requests.handled) pass_on(server, requests, now);
    // The server may process a slice of a snapshot first.
    if (requests.handled && !takes_as_copy(requests) && requests.handled->arrived < shadow_.now) {
        judge_handled(server, requests);
    }
    if (!server.memory.before.in_turn) judge_overdue(server, requests);
    if (requests.waiting.empty()) return;
    const auto due = [&](uint64_t ticket, ReplyStatus status, LogIndex index = {}) {
        become_due(requests, ticket, status, index);
    };
    const Output& output = *now.output;
    for (const ProposeDone& done : output.proposed) {
        if (done.status == ProposeStatus::Busy) due(done.ticket, ReplyStatus::Busy);
        if (done.status == ProposeStatus::NotLeader) due(done.ticket, ReplyStatus::NotLeader);
    }
    for (const Outcome& outcome : output.outcomes) {
        if (outcome.kind == OutcomeKind::Committed) {
            due(outcome.ticket, ReplyStatus::Ok, outcome.index);
        } else {
            const bool lost = outcome.kind == OutcomeKind::Lost;
            due(outcome.ticket, lost ? ReplyStatus::NotLeader : ReplyStatus::Unknown);
        }
    }
    for (const ReadDone& read : output.reads) {
        due(read.ticket, read.ok ? ReplyStatus::Ok : ReplyStatus::NotLeader, read.index);
        if (!read.ok || !shadow_.queries_see_time()) continue;
        const auto query = std::ranges::find(requests.waiting, read.ticket, &Request::ticket);
        if (query == requests.waiting.end() || query->kind != RequestKind::Query) continue;
        query->latest = std::max(read.index, server.memory.applied.next());
        const bool is_old = std::min(requests.stepped_at, now.clock.local) - requests.applied_at >
                            server.options.election_timeout_min / 2;
        if (is_old && !query->watches && server.memory.role == Role::Leader)
            query->confirmed = std::exchange(query->index, query->latest);
    }
    // The server decides at the end of its turn, and only a leader can append that entry.
    if (shadow_.queries_see_time() && server.memory.role != Role::Leader) {
        for (Request& query : requests.waiting) {
            if (query.confirmed) query.index = std::exchange(query.confirmed, {});
        }
    }
    for (const ChangeDone& done : output.changes) due(done.ticket, reply_to_operator(done.status));
    if (requests.had_transfer) follow_transfers(server, requests, output);
}

// A transfer whose target was never asked is not done, whatever the core reports.
void RequestOracle::follow_transfers(const ServerShadow& server, Requests& requests,
                                     const Output& output) {
    const auto asks = [](const Send& send) {
        return std::holds_alternative<TimeoutNow>(send.message);
    };
    if (server.memory.write_failed || std::ranges::any_of(output.sends, asks)) {
        for (Request& request : requests.waiting) request.target_asked = true;
    }
    for (const TransferDone& done : output.transfers) {
        const auto request = std::ranges::find(requests.waiting, done.ticket, &Request::ticket);
        const bool is_false = done.status == TransferStatus::Done &&
                              request != requests.waiting.end() && is_undone(server, *request);
        become_due(requests, done.ticket,
                   is_false ? ReplyStatus::Unknown : reply_to_operator(done.status), {});
    }
}

// True if the cluster shows that an operator's request is not carried out.
bool RequestOracle::is_undone(const ServerShadow& server, const Request& request) const {
    const MemoryShadow& memory = server.memory;
    if (request.kind == RequestKind::TakeSnapshot) {
        return memory.snapshot < memory.applied && !memory.in_turn && !server.disk.partial &&
               server.disk.unsynced_count == 0;
    }
    if (request.kind == RequestKind::ChangeMembers) {
        const auto wanted = decode_members_request(request.body.bytes());
        const Configuration& committed =
            shadow_.configuration_at(server, memory.log.find(memory.commit));
        return wanted && Configuration(wanted->members).members() != committed.members();
    }
    const auto wanted = decode_transfer_request(request.body.bytes());
    if (request.kind != RequestKind::Transfer || !wanted) return false;
    if (memory.role == Role::Leader) return wanted->target != server.id;
    const LeadershipRecord* next = shadow_.leaderships.find(memory.term);
    return !request.target_asked &&
           (next == nullptr || (wanted->target && next->server != wanted->target));
}

// True if this status tells a client something that is false, or that the server cannot know: that
// a session exists or does not, that a request had no effect, or that an old time is the present.
bool RequestOracle::may_be_false(const Request& request, ReplyStatus status) const {
    if (status == ReplyStatus::Unknown) return false;
    const bool is_open = executed_.is_open(request.session);
    const bool is_done = request.due == ReplyStatus::Ok;
    if (status == ReplyStatus::Ok) {
        if (request.confirmed) return true;
        if (request.kind == RequestKind::KeepAlive) return !is_done || !is_open;
        return !is_done && (request.kind == RequestKind::OpenSession ||
                            (request.kind == RequestKind::CloseSession && is_open));
    }
    if (status == ReplyStatus::SessionExpired && is_open) return true;
    const bool changes = request.kind == RequestKind::Command || is_for_operators(request.kind);
    if (!changes || request.ticket == 0) return false;
    if (!is_done) return !request.due || request.due == ReplyStatus::Unknown;
    const Applied* const applied = request.index ? shadow_.find_applied(request.index) : nullptr;
    return applied == nullptr || applied->executed;
}

// The rule for a reply that our core must not give.
std::string_view RequestOracle::rule_against(const ServerShadow& server, const Request& request,
                                             ReplyStatus status) const {
    const bool is_false = status == ReplyStatus::Ok && is_undone(server, request);
    return is_false || may_be_false(request, status) ? kReplyTruth : kRequests;
}

void RequestOracle::finish() {
    for (const ServerShadow& server : shadow_.servers()) {
        if (!server.memory.running) continue;
        const Duration most = server.options.election_timeout_max * 10;
        // No timeout of a server ends while its clock stands still.
        const auto waited = [&](const Request& request) {
            const Duration passed = shadow_.now - request.arrived;
            if (request.own_time == MemoryShadow::kNoTime) return passed;
            return std::min(passed, own_time_of(server, shadow_.now) - request.own_time);
        };
        const std::optional<Request>& sized = at(server.id).sized;
        if (sized && waited(*sized) > server.options.election_timeout_max)
            unanswered(server, *sized);
        for (const Request& request : at(server.id).waiting) {
            // The outcome of a write is known only when the commit index reaches its place again.
            if (waited(request) <= most || is_write(request.kind)) continue;
            if (request.watches && request.due) continue;
            // With timers the log never rests, so a slow follower may still be on its way there.
            const bool is_behind = server.memory.applied < request.latest &&
                                   request.latest <= shadow_.chosen.last_index();
            if (request.due && is_behind && shadow_.depends_on_time()) continue;
            findings_.report(kRequests, "server {} ({}, term {}) has not answered {} for {}",
                             server.id, wavetank::name_of(server.memory.role), server.memory.term,
                             name_of(request), rounded(shadow_.now - request.arrived));
        }
    }
}

// True for a read at an index that the server does not know to be committed, while it knows no
// leader.
bool RequestOracle::is_given_up(const ServerShadow& server, const Request& request,
                                const ClientReply& reply) {
    return is_read(request.kind) && reply.status == ReplyStatus::NotLeader && !reply.leader &&
           request.latest > server.memory.commit;
}

void RequestOracle::on_reply(ServerId id, const ClientReply& reply) {
    const ServerShadow& server = shadow_.server(id);
    Requests& requests = at(id);
    if (requests.dying) return;
    judge_hint(server, reply);
    const auto is_it = [&](const Request& request) {
        return request.client == reply.client && request.request == reply.request;
    };
    if (requests.handled && is_it(*requests.handled)) {
        judge_at_once(server, requests, *requests.handled, reply);
        requests.handled.reset();
        return;
    }
    if (requests.sized && is_it(*requests.sized)) {
        requests.sized->has_waited = true;
        judge_at_once(server, requests, *requests.sized, reply);
        return requests.sized.reset();
    }
    // If there are several copies of the request, prefer one that is due and whose status fits this
    // reply.
    const auto is_due = [&](const Request& request) {
        return is_it(request) && request.due &&
               (request.index <= server.memory.applied || is_given_up(server, request, reply));
    };
    const auto fits = [&](const Request& request) {
        return is_due(request) && (is_given_up(server, request, reply) ||
                                   fitting_status(server, request, reply.status) == reply.status);
    };
    auto found = std::ranges::find_if(requests.waiting, [&](const Request& request) {
        return fits(request) && !is_given_up(server, request, reply);
    });
    if (found == requests.waiting.end()) found = std::ranges::find_if(requests.waiting, fits);
    if (found == requests.waiting.end()) {
        if (answers_copy(server, requests, reply)) return;
        found = std::find_if(requests.waiting.begin(), requests.waiting.end(), is_due);
    }
    if (found == requests.waiting.end()) return report_early(server, requests, reply);
    if (!is_given_up(server, *found, reply)) judge_status(server, *found, reply);
    requests.waiting.erase(found);
    --requests.due;
}

// No request is due for this reply.
void RequestOracle::report_early(const ServerShadow& server, const Requests& requests,
                                 const ClientReply& reply) {
    const auto open = std::ranges::find_if(requests.waiting, [&](const Request& request) {
        return request.client == reply.client && request.request == reply.request;
    });
    const bool is_open = open != requests.waiting.end();
    std::string why = "but that request is not open there";
    if (is_open && open->due) {
        why = phrase("but that must wait for entry {}, and it has applied only up to {}",
                     open->index, server.memory.applied);
    } else if (is_open) {
        why = "before its core has reported the result";
    }
    findings_.report(is_open ? rule_against(server, *open, reply.status) : kRequests,
                     "server {} answers {} with \"{}\", {}", server.id,
                     is_open ? name_of(*open) : request_of(reply.client, reply.request),
                     words_of(reply.status), why);
}

// Why the server must not give this answer at once; empty if it may.
std::string RequestOracle::no_reason(const ServerShadow& server, const Requests& requests,
                                     const Request& request, ReplyStatus status) const {
    const RequestKind kind = request.kind;
    if (status == ReplyStatus::Busy) {
        if (asks_for_snapshot(kind) && request.has_waited) return "";
        if (!is_read(kind) && !is_write(kind)) return "its core has not seen it";
        const auto waiting =
            static_cast<uint64_t>(std::ranges::count_if(requests.waiting, [&](const Request& r) {
                return is_read(kind) ? is_read(r.kind) : is_write(r.kind);
            }));
        const uint64_t limit = is_read(kind) ? server.options.pending_reads_max + uint64_t{1}
                                             : server.options.open_proposals_max;
        if (waiting + (is_read(kind) ? 0 : requests.copies.size()) >= limit) return "";
        return phrase("{} such requests wait, and the limit is {}", waiting, limit);
    }
    bool has_reason = true;
    if (status == ReplyStatus::SessionExpired) {
        has_reason = !request.session && kind != RequestKind::OpenSession;
    } else if (status == ReplyStatus::Ok) {  // a repeated request
        has_reason =
            kind == RequestKind::Command || kind == RequestKind::Status || request.begins_snapshot;
    } else if (status == ReplyStatus::Refused) {
        has_reason = kind == RequestKind::ChangeMembers ||
                     (kind == RequestKind::TakeSnapshot && !request.begins_snapshot);
    } else if (status == ReplyStatus::NotLeader || status == ReplyStatus::Unknown) {
        has_reason = false;
    }
    return has_reason ? "" : "its core has not seen it";
}

void RequestOracle::judge_at_once(const ServerShadow& server, const Requests& requests,
                                  const Request& request, const ClientReply& reply) {
    if (request.kind == RequestKind::ReadSnapshot) return;  // it never needs the core's answer
    const std::string why_not = no_reason(server, requests, request, reply.status);
    if (why_not.empty()) return;
    findings_.report(rule_against(server, request, reply.status),
                     "server {} ({}, term {}) answers {} at once with \"{}\" without a reason; {}",
                     server.id, wavetank::name_of(server.memory.role), server.memory.term,
                     name_of(request), words_of(reply.status), why_not);
}

// The status that a request must get when its outcome is known. Returns `given` if that is allowed.
ReplyStatus RequestOracle::fitting_status(const ServerShadow& server, const Request& request,
                                          ReplyStatus given) const {
    const bool write =
        request.kind == RequestKind::Command || request.kind == RequestKind::KeepAlive;
    const bool refused_read = is_read(request.kind) && *request.due != ReplyStatus::Ok;
    if (refused_read && server.memory.role == Role::Leader) return ReplyStatus::Busy;
    if (*request.due != ReplyStatus::Ok || !write) return *request.due;
    const Applied* const applied = shadow_.find_applied(request.index);
    const Applied entry = applied == nullptr ? Applied() : *applied;
    // When a session has ended, the results of its commands are no longer known.
    const bool later =
        server.memory.applied > request.index || server.memory.snapshot >= request.index;
    if (request.kind == RequestKind::KeepAlive) {
        if (!entry.in_session) return ReplyStatus::SessionExpired;
        return later && given == ReplyStatus::SessionExpired ? given : ReplyStatus::Ok;
    }
    if (given == ReplyStatus::Unknown && (later || !entry.executed)) return given;
    if (entry.executed || given == ReplyStatus::Ok) return ReplyStatus::Ok;
    // The command was not executed. Either its request id names another command, or its session has
    // ended or holds too many replies.
    if (has_request_id(request.session)) return ReplyStatus::Refused;
    return entry.in_session ? ReplyStatus::Busy : ReplyStatus::SessionExpired;
}

void RequestOracle::judge_status(const ServerShadow& server, const Request& request,
                                 const ClientReply& reply) {
    const ReplyStatus fitting = fitting_status(server, request, reply.status);
    if (reply.status != fitting) {
        findings_.report(rule_against(server, request, reply.status),
                         "server {} answers {} with \"{}\"; it should be \"{}\"", server.id,
                         name_of(request), words_of(reply.status), words_of(fitting));
    }
    const bool opened = request.kind == RequestKind::OpenSession && fitting == ReplyStatus::Ok;
    if (!opened || reply.session == SessionId(request.index.value())) return;
    findings_.report(kReplyTruth, "server {} tells client {} that its new session is {}; it is {}",
                     server.id, request.client, reply.session, request.index);
}

void RequestOracle::judge_hint(const ServerShadow& server, const ClientReply& reply) {
    const auto& heard = server.memory.heard_leader;
    const bool hears = server.memory.role == Role::Follower && heard.term == server.memory.term &&
                       server.memory.local_time - heard.at < server.options.election_timeout_min;
    const LeadershipRecord* leadership = shadow_.leaderships.find(server.memory.term);
    if (reply.status != ReplyStatus::NotLeader || server.memory.write_failed || !hears ||
        leadership == nullptr)
        return;
    if (reply.leader == leadership->server) return;
    findings_.report(
        kRequests,
        "server {} refers client {} to {}, but it hears server {}, the leader of term {}",
        server.id, reply.client, server_or(reply.leader, "no server"), leadership->server,
        server.memory.term);
}

}  // namespace wavetank
