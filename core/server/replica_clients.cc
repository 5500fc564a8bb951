// Requests of clients: when they are proposed or read, and when they are answered.
#include "core/application/refuse.h"
#include "core/base/check.h"
#include "core/base/sizes.h"
#include "core/base/sometimes.h"
#include "core/env/backup_messages.h"
#include "core/server/replica.h"

namespace wavetank {
namespace {

constexpr const char* kOtherCommand =
    "this request id was used for another command; a new command needs a new id";

}  // namespace

void Replica::request(const ClientRequest& request) {
    if (stuck_) return;
    if (request.request == 0) return;  // our clients start at 1
    if (request.kind == RequestKind::Status) {
        reply(request, ReplyStatus::Ok, encode(status()));
        return;
    }
    switch (request.kind) {
        case RequestKind::Query:
        case RequestKind::ConfirmIndex:
            read(request);
            return;
        case RequestKind::ReadSnapshot:
            read_for_backup(request);
            return;
        case RequestKind::Figures:
            reply(request, ReplyStatus::Ok, encode_figures(state_.machine().application_figures()));
            return;
        case RequestKind::Command:
            write(request);
            return;
        case RequestKind::OpenSession:
            propose(request, SessionCommandKind::Open);
            return;
        case RequestKind::KeepAlive:
            propose(request, SessionCommandKind::KeepAlive);
            return;
        case RequestKind::CloseSession:
            propose(request, SessionCommandKind::Close);
            return;
        case RequestKind::ChangeMembers:
            change_members(request);
            return;
        case RequestKind::Transfer:
            transfer(request);
            return;
        case RequestKind::TakeSnapshot:
            ask_for_snapshot(request);
            return;
        case RequestKind::Status:
            return;  // answered above
    }
}

// If a query ended its server, the client would carry it to the next one.
std::string Replica::query(const WaitingRead& read) const {
    const auto answer = [&] {
        std::string whole = state_.query(read.question.bytes());
        if (whole.size() <= kClientPayloadBytesMax) return whole;
        return refuse_size("the answer", whole.size(), kClientPayloadBytesMax);
    };
    if (!environment_.refuses_throwing_queries()) return answer();
    try {
        return answer();
    } catch (const std::exception& thrown) {
        return refuse(std::string("the query has thrown an exception: ") + thrown.what());
    }
}

// The core limits the reads that wait there; this limits those that wait for our disk.
void Replica::read(const ClientRequest& request) {
    if (reads_.size() > raft_.options().pending_reads_max) {
        reply(request, ReplyStatus::Busy);
        return;
    }
    const uint64_t ticket = next_ticket_++;
    reads_.begin(ticket, {request.client, request.request, request.body, request.known_answer,
                          request.kind == RequestKind::ConfirmIndex});
    handle(Read{ticket});
}

// A repeated command that was already carried out is answered without a new entry. Nobody waits for
// the reply to an older command. Only the log can refuse a command, because this server may be
// behind: it may lack the session, or still have a request id that the cluster has forgotten.
void Replica::write(const ClientRequest& request) {
    if (request.sequence == 0) return;  // our clients start at 1
    const auto known = state_.sessions().find(request.session, request.sequence);
    if (known.verdict == SessionTable::Lookup::Verdict::Stale) return;
    if (known.verdict == SessionTable::Lookup::Verdict::Repeated) {
        SOMETIMES("a repeated request is answered from the session table");
        reply(request, ReplyStatus::Ok, *known.reply);
        return;
    }
    propose(request, SessionCommandKind::Command);
}

void Replica::propose(const ClientRequest& request, SessionCommandKind kind) {
    if (kind != SessionCommandKind::Open && !request.session) {
        reply(request, ReplyStatus::SessionExpired);  // zero is never the id of a session
        return;
    }
    if (writes_.size() + copies_.size() >= raft_.options().open_proposals_max) {
        reply(request, ReplyStatus::Busy);
        return;
    }
    if (kind == SessionCommandKind::Command) {
        if (const LogIndex index = pending_index({request.session, request.sequence})) {
            SOMETIMES("a repeated command waits for the entry that it already has");
            return copies_.wait_for(
                index, {request.client, request.request, kind, request.session, request.sequence});
        }
    }
    SessionCommand command;
    command.kind = kind;
    command.client = request.client;
    command.unacknowledged = request.unacknowledged;
    if (kind != SessionCommandKind::Open) command.session = request.session;
    if (kind == SessionCommandKind::Command) {
        command.sequence = request.sequence;
        command.body = request.body.bytes();
        command.has_limits = true;
    }
    const Payload payload = encode_session_command(command);
    const uint64_t ticket = next_ticket_++;
    writes_.begin(ticket,
                  {request.client, request.request, kind, command.session, command.sequence});
    handle(Propose{ticket, {&payload, 1}});
}

// A server that has just installed a snapshot may lead before it has loaded it.
LogIndex Replica::pending_index(CommandName name) {
    if (raft_.role() != Role::Leader || !raft_.log().in_memory(applied_.next())) return {};
    return pending_.find(raft_, applied_, name);
}

bool Replica::is_pending(const ForwardProposal& forwarded) {
    if (forwarded.entries.size() != 1) return false;
    const auto command = decode_session_command(forwarded.entries[0].payload.bytes());
    return command && command->sequence > 0 && pending_index({command->session, command->sequence});
}

// A copy has no effect itself. So unless the sessions have a reply, its client may ask again, and
// then gets an entry.
void Replica::answer_copies() {
    while (const auto due = copies_.take_due(applied_)) {
        const WaitingWrite& copy = due->request;
        const auto known = state_.sessions().find(copy.session, copy.sequence);
        if (known.verdict == SessionTable::Lookup::Verdict::Repeated) {
            reply(copy, ReplyStatus::Ok, *known.reply);
        } else if (known.verdict != SessionTable::Lookup::Verdict::Stale) {
            reply(copy, ReplyStatus::Busy);
        }
    }
    if (raft_.role() == Role::Leader) return;
    copies_.give_up_after(
        applied_, [this](const WaitingWrite& copy) { reply(copy, ReplyStatus::NotLeader); });
}

void Replica::take_proposed() {
    for (const ProposeDone& done : output_.proposed) {
        if (done.ticket < kTicketsOfOthers) --proposing_;
        if (done.status == ProposeStatus::Accepted || done.status == ProposeStatus::Forwarded) {
            continue;
        }
        const bool busy = done.status == ProposeStatus::Busy;
        // Tried again when the next entry is applied.
        if (done.ticket == limits_proposal_.ticket) limits_proposal_ = {};
        const auto write = writes_.take(done.ticket);
        if (write) reply(*write, busy ? ReplyStatus::Busy : ReplyStatus::NotLeader);
    }
}

void Replica::take_outcomes() {
    for (const Outcome& outcome : output_.outcomes) {
        const auto write = writes_.take(outcome.ticket);
        if (!write) continue;  // not one of ours
        switch (outcome.kind) {
            case OutcomeKind::Committed:
                if (outcome.index > applied_) {
                    writes_.wait_for(outcome.index, *write);
                } else {
                    SOMETIMES("a write is reported as committed after it was applied");
                    answer(*write, outcome.index, false);
                }
                break;
            case OutcomeKind::Lost:
                SOMETIMES("a write is reported as lost");
                reply(*write, ReplyStatus::NotLeader);
                break;
            case OutcomeKind::Unknown:
                SOMETIMES("the result of a write is unknown");
                reply(*write, ReplyStatus::Unknown);
                break;
        }
    }
}

void Replica::answer_due_writes(bool just_applied) {
    while (const auto due = writes_.take_due(applied_)) {
        answer(due->request, due->index, just_applied);
    }
}

// The entry of this write is applied; `just_applied`: it is the last applied entry. The sessions
// contain its result.
void Replica::answer(const WaitingWrite& write, LogIndex index, bool just_applied) {
    switch (write.kind) {
        case SessionCommandKind::Open:
            reply(write, ReplyStatus::Ok, {}, SessionId(index.value()));
            return;
        case SessionCommandKind::KeepAlive: {
            const bool there = state_.sessions().contains(write.session);
            reply(write, there ? ReplyStatus::Ok : ReplyStatus::SessionExpired);
            return;
        }
        case SessionCommandKind::Close:
            reply(write, ReplyStatus::Ok);
            return;
        case SessionCommandKind::Command:
            answer_command(write, just_applied);
            return;
        case SessionCommandKind::SetLimits:
            return;  // no client requests it
    }
}

void Replica::answer_command(const WaitingWrite& write, bool just_applied) {
    const auto known = state_.sessions().find(write.session, write.sequence);
    switch (known.verdict) {
        case SessionTable::Lookup::Verdict::Repeated:
            reply(write, ReplyStatus::Ok, *known.reply);
            return;
        case SessionTable::Lookup::Verdict::New:
            reply(write, ReplyStatus::Busy);  // refused, because too many replies are stored
            return;
        case SessionTable::Lookup::Verdict::Stale:
            return;  // nobody waits for the reply
        case SessionTable::Lookup::Verdict::Other:
            // Or the command was carried out, and its id was forgotten and used again after that.
            if (!just_applied) return reply(write, ReplyStatus::Unknown);
            reply(write, ReplyStatus::Refused, kOtherCommand);
            return;
        case SessionTable::Lookup::Verdict::NoSession:
            // Or the command was carried out, and the session was closed after that.
            reply(write, just_applied ? ReplyStatus::SessionExpired : ReplyStatus::Unknown);
            return;
    }
}

void Replica::take_reads() {
    for (const ReadDone& done : output_.reads) {
        auto read = reads_.take(done.ticket);
        if (!read) continue;  // not one of ours
        if (!done.ok) {
            // If a leader refuses a read, too many reads are waiting.
            const bool busy = raft_.role() == Role::Leader;
            reply(*read, busy ? ReplyStatus::Busy : ReplyStatus::NotLeader);
            continue;
        }
        if (done.index > applied_) SOMETIMES("a confirmed read waits for its index to be applied");
        const LogIndex index = index_to_read(*read, done.index);
        reads_.wait_for(index, *std::move(read));
    }
    answer_due_reads();
}

// A state machine knows the time only from entries. So on a quiet cluster, a query waits for one
// more. A follower has got it from its leader together with the read index. A watch does not wait:
// an answer that shows the time would change with each one.
LogIndex Replica::index_to_read(const WaitingRead& read, LogIndex confirmed) {
    if (!time_is_old() || read.of_index || read.known_answer != 0) return confirmed;
    refresh_time();
    const bool entry_comes = raft_.role() == Role::Leader || raft_.log().last_index() > applied_;
    return entry_comes ? std::max(confirmed, applied_.next()) : confirmed;
}

void Replica::answer_due_reads() {
    while (const auto due = reads_.take_due(applied_)) {
        const WaitingRead& read = due->request;
        if (read.of_index) {
            reply(read, ReplyStatus::Ok, encode_confirmed_index(applied_));
            continue;
        }
        std::string answer = query(read);
        if (read.known_answer == digest_of_answer(answer)) {
            watch(read);
        } else {
            reply(read, ReplyStatus::Ok, std::move(answer));
        }
    }
}

// Each client has one watch at most, the newest. If there are too many, the oldest gets the answer
// that it already has, and its client asks again.
void Replica::watch(WaitingRead read) {
    const auto same_client = [&](const WaitingRead& other) { return other.client == read.client; };
    std::erase_if(watches_, same_client);
    if (watches_.size() == raft_.options().sizes.watches) {
        const WaitingRead& oldest = watches_.front();
        reply(oldest, ReplyStatus::Ok, query(oldest));
        watches_.pop_front();
    }
    watches_.push_back(std::move(read));
}

// The state has changed. These reads were confirmed at an earlier index, so they may be answered
// from every later state.
void Replica::answer_watches() {
    std::erase_if(watches_, [this](const WaitingRead& watch) {
        std::string answer = query(watch);
        if (watch.known_answer == digest_of_answer(answer)) return false;
        SOMETIMES("a watch is answered");
        reply(watch, ReplyStatus::Ok, std::move(answer));
        return true;
    });
}

// Without a leader, nobody tells this server about new commits. If it was removed, nobody ever
// will, and a read that waits for an index not known to be committed would never be answered.
void Replica::give_up_reads() {
    reads_.give_up_after(raft_.commit_index(), [this](const WaitingRead& read) {
        SOMETIMES("a read fails because the leader is lost");
        reply(read, ReplyStatus::NotLeader);
    });
}

}  // namespace wavetank
