// A call cannot be left in the middle. If an answer is missing, the replica gets a harmless one,
// and nobody sees the rest of the call.
#include "sim/replay/replayed_server.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/server/session_command.h"
#include "sim/observe/observe_step.h"
#include "sim/observe/step_line.h"
#include "sim/observe/words.h"

namespace wavetank {
namespace {

void count_step(const Raft& raft, const Output& output, RunRecord& record) {
    record.highest_term = std::max(record.highest_term, raft.current_term().value());
    record.highest_commit = std::max(record.highest_commit, raft.commit_index().value());
    for (const Event& event : output.events) {
        record.elections_won += std::holds_alternative<BecameLeader>(event) ? 1U : 0U;
        record.snapshots_installed += std::holds_alternative<SnapshotInstalled>(event) ? 1U : 0U;
    }
    for (const ReadDone& read : output.reads) record.lease_reads += read.by_lease ? 1U : 0U;
}

std::pair<TraceKind, std::string> words_of_call(const RecordedCall& call) {
    switch (call.tag) {
        case RecordingTag::Start:
            return {TraceKind::Fault, "starts from its disk"};
        case RecordingTag::Release:
            return {TraceKind::Wake, kEndsTurn};
        case RecordingTag::Request:
            return {TraceKind::Deliver, "receives " + words_of(call.request)};
        case RecordingTag::Recv:
            return {TraceKind::Deliver, words_of_arrival(std::get<Recv>(call.input))};
        case RecordingTag::Written:
        case RecordingTag::WriteFailed:
            return {TraceKind::Durable, "learns the result of its last write"};
        case RecordingTag::Read:
            return {TraceKind::Client, "is asked whether it still leads"};
        case RecordingTag::Transfer:
            return {TraceKind::Wake, "is told to stop"};
        default:
            return {TraceKind::Wake, "its timer fires"};
    }
}

}  // namespace

ReplayedServer::ReplayedServer(ReplayStage& stage, RecordedStart start,
                               std::unique_ptr<Machine> machine, Hooks hooks)
    : stage_(stage), hooks_(std::move(hooks)), id_(start.setup.options.id), clock_(start.clock) {
    observer().on_start(start.setup.options, start.setup.recovered);
    replica_ = std::make_unique<Replica>(static_cast<Environment&>(*this), std::move(start.setup),
                                         std::move(machine));
}

void ReplayedServer::make(const RecordedCall& call) {
    CHECK(difference_ == nullptr);
    call_ = &call;
    answers_taken_ = 0;
    if (!held_) ++turn_;
    if (call.tag != RecordingTag::Start && !std::exchange(held_, true)) replica_->hold();
    announce(call);
    give(call);
    if (answers_taken_ < call.answers.size()) differ("it asks less of its clock or its disk");
    call_ = nullptr;
    if (!call.digest) return;
    const uint64_t digest = digest_.take();
    stage_.digest.add(id_.value(), digest);
    if (digest != *call.digest) differ("its messages, writes, replies or states are different");
}

void ReplayedServer::announce(const RecordedCall& call) {
    if (!seen_) return;
    if (call.tag == RecordingTag::Request && traces()) {
        stage_.trace->on_event(stage_.line(TraceKind::Deliver, id_, words_of(call.request)));
    }
    ++stage_.inputs;
    if (!traces()) return;
    auto [kind, words] = words_of_call(call);
    TraceEvent input = stage_.line(kind, id_, std::move(words));
    if (const auto* recv = std::get_if<Recv>(&call.input)) input.peer = recv->from;
    stage_.trace->on_input(input);
}

void ReplayedServer::give(const RecordedCall& call) {
    if (call.tag == RecordingTag::Start) return replica_->start();
    if (call.tag == RecordingTag::Release) {
        held_ = false;
        return replica_->release();
    }
    if (call.tag == RecordingTag::Request) {
        observer().on_request(id_, call.request);
        return replica_->request(call.request);
    }
    if (const auto* written = std::get_if<Written>(&call.input)) {
        observer().on_durable(id_, written->upto);
    }
    replica_->handle(call.input);
}

void ReplayedServer::differ(const char* how) {
    if (difference_ == nullptr) difference_ = how;
    hide();
}

template <class Answer>
const Answer* ReplayedServer::next_answer() {
    const bool has_more = answers_taken_ < call_->answers.size();
    const auto* answer = has_more ? std::get_if<Answer>(&call_->answers[answers_taken_]) : nullptr;
    if (answer != nullptr) {
        ++answers_taken_;
    } else if (has_more || call_->whole) {
        differ("it asks something else of its clock or its disk");
    } else {
        hide();
    }
    return answer;
}

ClockReading ReplayedServer::now() {
    if (call_ == nullptr) return clock_;  // the replica is being made
    if (const auto* reading = next_answer<ClockReading>()) {
        clock_ = *reading;
        hooks_.reads_clock(clock_);
    }
    return clock_;
}

std::optional<EntryRange> ReplayedServer::read_entries(LogIndex, uint32_t) {
    const auto* entries = next_answer<std::optional<EntryRange>>();
    return entries != nullptr ? *entries : std::nullopt;
}

std::optional<Payload> ReplayedServer::read_snapshot(LogIndex, Payload::Part) {
    const auto* piece = next_answer<std::optional<Payload>>();
    return piece != nullptr ? *piece : std::nullopt;
}

uint64_t ReplayedServer::syncs() {
    const auto* count = next_answer<uint64_t>();
    return count != nullptr ? *count : 0;
}

// Release 0.2.0 did not ask for this.
uint64_t ReplayedServer::free_bytes() {
    const bool recorded = answers_taken_ < call_->answers.size() &&
                          std::holds_alternative<uint64_t>(call_->answers[answers_taken_]);
    return recorded ? *next_answer<uint64_t>() : kNoKnownLimit;
}

// --- What the observer sees ---

void ReplayedServer::show(const Raft& raft, const Input& input, const Output& output,
                          StepPart part) {
    if (!seen_) return;
    count_step(raft, output, stage_.record);
    if (traces()) {
        TraceEvent line = line_of_step(raft, input, output, part);
        line.number = stage_.record.events;
        line.at = stage_.record.ended;
        stage_.trace->on_event(line);
    }
    observe_step(observer(), raft, input, output, {.clock = clock_, .part = part});
}

void ReplayedServer::held(const Raft& raft, const Input& input) {
    const Output& part = parts_.of_input(raft);
    show(raft, input, part, StepPart::Held);
    for (const Send& send : part.sends) observer().on_send(id_, send);
}

void ReplayedServer::stepped(const Raft& raft, const Input& input, const Output& output) {
    const bool ends_turn = parts_.open();
    const Output& part = ends_turn ? parts_.of_drain(output) : output;
    told_sends_ = output.sends.size() - part.sends.size();
    show(raft, input, part, ends_turn ? StepPart::Drain : StepPart::Whole);
}

void ReplayedServer::send(Send& send) {
    digest_.add(send);
    if (!seen_) return;
    ++stage_.record.messages_sent;
    if (told_sends_ == 0) {
        observer().on_send(id_, send);
    } else {
        --told_sends_;
    }
    hooks_.sends(send);
}

void ReplayedServer::reply(ClientReply reply) {
    digest_.add(reply);
    observer().on_reply(id_, reply);
}

void ReplayedServer::applied(const Applied& what) {
    digest_.add(what.index, what.machine_digest);
    const SessionTable& sessions = replica_->sessions();
    const auto command =
        what.executed ? decode_session_command(what.entry.payload.bytes()) : std::nullopt;
    const std::string* reply =
        command ? sessions.find(command->session, command->sequence).reply : nullptr;
    observer().on_apply(id_, {.index = what.index,
                              .entry = what.entry,
                              .executed = what.executed,
                              .machine_digest = what.machine_digest,
                              .open_sessions = sessions.size(),
                              .reply_bytes = reply != nullptr ? reply->size() : 0,
                              .time = sessions.time()});
}

void ReplayedServer::restored(const SnapshotMeta& snapshot, uint64_t machine_digest) {
    digest_.add(snapshot.index(), machine_digest);
    observer().on_restored(id_, snapshot, machine_digest);
}

}  // namespace wavetank
