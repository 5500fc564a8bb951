// Only formats text.
#include "sim/observe/words.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "core/applications/key_value/kv.h"
#include "core/env/administration.h"
#include "core/env/request_id.h"
#include "core/raft/raft.h"
#include "core/raft/reasons.h"
#include "sim/record/history.h"

namespace wavetank {
namespace {

std::string position(LogIndex index, Term term) {
    return fmt::format("({}, t{})", index.value(), term.value());
}

std::string range_words(uint64_t first, uint64_t last) {
    return first == last ? fmt::format("{}", first) : fmt::format("{}..{}", first, last);
}

std::string vote_words(ServerId voted_for) {
    return voted_for ? fmt::format("voted for {}", voted_for.value()) : "no vote";
}

// "1 command", "2 commands".
std::string number_of(std::size_t count, const char* what) {
    return fmt::format("{} {}{}", count, what, count == 1 ? "" : "s");
}

std::string entries_words(const EntryRange& entries) {
    const uint64_t first_term = entries[0].term.value();
    const uint64_t last_term = entries[entries.size() - 1].term.value();
    std::string text = entries.size() == 1 ? "entry " : "entries ";
    text += range_words(entries.first_index().value(), entries.last_index().value());
    text += first_term == last_term ? fmt::format(" (t{})", first_term)
                                    : fmt::format(" (t{}..t{})", first_term, last_term);
    for (uint32_t i = 0; i < entries.size(); ++i) {
        if (entries[i].kind != EntryKind::Configuration) continue;
        const auto members = decode_configuration(entries[i].payload.bytes());
        text += fmt::format(", {} is the configuration {}", entries.first_index().plus(i).value(),
                            members ? members->to_string() : "(unreadable)");
    }
    return text;
}

std::string snapshot_words(const SnapshotMeta& meta) {
    return "snapshot " + position(meta.index(), meta.last.term);
}

struct MessageWords {
    std::string operator()(const PreVote& m) {
        return fmt::format("PreVote for term {}: log up to {}", m.term.value(),
                           position(m.last_log_index, m.last_log_term));
    }
    std::string operator()(const PreVoteReply& m) {
        return fmt::format("PreVoteReply term {}: {} for term {}", m.term.value(),
                           m.granted ? "granted" : "refused", m.campaign_term.value());
    }
    std::string operator()(const RequestVote& m) {
        return fmt::format("RequestVote term {}: log up to {}{}", m.term.value(),
                           position(m.last_log_index, m.last_log_term),
                           m.transfer ? ", for a leadership transfer" : "");
    }
    std::string operator()(const RequestVoteReply& m) {
        return fmt::format("RequestVoteReply term {}: {}", m.term.value(),
                           m.granted ? "granted" : "refused");
    }
    std::string operator()(const AppendEntries& m) {
        return fmt::format("AppendEntries term {}: {} after {}, commit {}{}{}", m.term.value(),
                           m.entries.empty() ? "no entries" : entries_words(m.entries),
                           position(m.prev_log_index, m.prev_log_term), m.leader_commit.value(),
                           round_words(m.round), m.gives_vote != 0 ? ", gives the vote back" : "");
    }
    std::string operator()(const AppendEntriesReply& m) {
        if (m.only_term()) return fmt::format("AppendEntriesReply term {}", m.term.value());
        const std::string what = m.success
                                     ? fmt::format("match {}", m.match_index.value())
                                     : fmt::format("rejects {}, hint {}", m.rejected_index.value(),
                                                   position(m.hint_index, m.hint_term));
        return fmt::format("AppendEntriesReply term {}: {}{}{}", m.term.value(), what,
                           round_words(m.round), m.no_vote != 0 ? ", has no vote" : "");
    }
    std::string operator()(const InstallSnapshot& m) {
        return fmt::format("InstallSnapshot term {}: {}, bytes {}..{} of {}", m.term.value(),
                           snapshot_words(m.meta), m.offset, m.offset + m.data.size(),
                           m.meta.bytes);
    }
    std::string operator()(const InstallSnapshotReply& m) {
        return fmt::format("InstallSnapshotReply term {}: has {} bytes of snapshot {}",
                           m.term.value(), m.next_offset, m.index.value());
    }
    std::string operator()(const TimeoutNow& m) {
        return fmt::format("TimeoutNow term {}", m.term.value());
    }
    std::string operator()(const ReadIndex& m) {
        return fmt::format("ReadIndex term {}: read {:x}", m.term.value(), m.context);
    }
    std::string operator()(const ReadIndexReply& m) {
        if (!m.ok) return fmt::format("ReadIndexReply term {}: refused", m.term.value());
        return fmt::format("ReadIndexReply term {}: index {}", m.term.value(), m.index.value());
    }
    std::string operator()(const ForwardProposal& m) {
        return fmt::format("ForwardProposal term {}: {}", m.term.value(),
                           number_of(m.entries.size(), "command"));
    }
    std::string operator()(const ForwardProposalReply& m) {
        if (!m.accepted) {
            return fmt::format("ForwardProposalReply term {}: refused", m.term.value());
        }
        return fmt::format("ForwardProposalReply term {}: appended at {}", m.term.value(),
                           m.index.value());
    }

 private:
    // Only reads need a round.
    static std::string round_words(uint64_t round) {
        return round == 0 ? "" : fmt::format(", round {}", round);
    }
};

struct EventWords {
    std::string operator()(const BecameFollower& e) {
        return e.leader
                   ? fmt::format("follows server {} in term {}", e.leader.value(), e.term.value())
                   : fmt::format("becomes follower in term {}", e.term.value());
    }
    std::string operator()(const BecamePreCandidate& e) {
        return fmt::format("becomes pre-candidate in term {}", e.term.value());
    }
    std::string operator()(const BecameCandidate& e) {
        return fmt::format("becomes candidate in term {}", e.term.value());
    }
    std::string operator()(const BecameLeader& e) {
        return fmt::format("BECOMES LEADER of term {}", e.term.value());
    }
    std::string operator()(const SteppedDown& e) {
        return fmt::format("steps down as leader of term {}: {}", e.term.value(),
                           words_of(e.reason));
    }
    std::string operator()(const Committed& e) {
        return fmt::format("commits up to {}", e.index.value());
    }
    std::string operator()(const Refused& e) {
        return fmt::format("REFUSES a message of server {}: {}", e.from.value(),
                           words_of(e.reason));
    }
    std::string operator()(const HistoryForked& e) {
        return fmt::format("STOPS: its entry {} contradicts {} in the log of server {}",
                           position(e.here, e.here_term), position(e.there, e.there_term),
                           e.leader.value());
    }
    std::string operator()(const EntriesLost& e) {
        if (!e.acknowledged) {
            return fmt::format("gives up its vote: server {} shows that the cluster is not new",
                               e.leader.value());
        }
        return fmt::format("has lost entries: it had acknowledged up to {} to server {}",
                           e.acknowledged.value(), e.leader.value());
    }
    std::string operator()(const PeerLostEntries& e) {
        return fmt::format("learns that server {} has lost entries: it had acknowledged up to {}",
                           e.peer.value(), e.acknowledged.value());
    }
    std::string operator()(const ConfigurationChanged& e) {
        return fmt::format("uses the configuration at {}", e.index.value());
    }
    std::string operator()(const SnapshotInstalled& e) {
        return fmt::format("installs snapshot {}", e.index.value());
    }
    std::string operator()(const Compacted& e) {
        return fmt::format("compacts its log up to {}", e.index.value());
    }
};

struct InputWords {
    std::string operator()(const Recv& recv) { return wavetank::words_of(recv.message); }
    std::string operator()(const Receiving&) { return "a part of a large message"; }
    std::string operator()(const Wake&) { return "timer"; }
    std::string operator()(const Propose& propose) {
        return "proposal of " + number_of(propose.commands.size(), "command");
    }
    std::string operator()(const Read& read) { return fmt::format("read {}", read.ticket); }
    std::string operator()(const Written& written) {
        return fmt::format("write {} is durable", written.upto.value());
    }
    std::string operator()(const WriteFailed& failed) {
        return fmt::format("write {} FAILED", failed.id.value());
    }
    std::string operator()(const ChangeMembers& change) {
        return "request to change the members to " + Configuration(change.members).to_string();
    }
    std::string operator()(const Transfer& transfer) {
        return "request to transfer the leadership to " +
               (transfer.target ? fmt::format("server {}", transfer.target.value()) : "any server");
    }
    std::string operator()(const BeginSnapshot&) { return "request to take a snapshot"; }
    std::string operator()(const SnapshotRead&) { return "a backup reads the snapshot"; }
    std::string operator()(const SnapshotSlice& slice) {
        return fmt::format("bytes {}..{} of snapshot {} are ready{}", slice.offset,
                           slice.offset + slice.data.size(), slice.index.value(),
                           slice.last ? ", the last ones" : "");
    }
};

std::string words_of_change(std::string_view body) {
    const auto wanted = decode_members_request(body);
    return "change the members" +
           (wanted ? " to " + Configuration(wanted->members).to_string() : std::string());
}

std::string words_of_transfer(std::string_view body) {
    const auto wanted = decode_transfer_request(body);
    const ServerId target = wanted ? wanted->target : ServerId();
    return "transfer the leadership to " +
           (target ? fmt::format("server {}", target.value()) : "any server");
}

// The sender of a request: a client or an operator.
std::string sender(ClientId client) {
    return client ? fmt::format("client {}", client.value()) : "operator";
}

}  // namespace

std::string words_of_wish(const ClientRequest& request) {
    switch (request.kind) {
        case RequestKind::OpenSession:
            return "open a session";
        case RequestKind::KeepAlive:
            return fmt::format("keep session {} alive", request.session.value());
        case RequestKind::CloseSession:
            return fmt::format("close session {}", request.session.value());
        case RequestKind::Status:
            return "report the status";
        case RequestKind::ChangeMembers:
            return words_of_change(request.body.bytes());
        case RequestKind::Transfer:
            return words_of_transfer(request.body.bytes());
        case RequestKind::TakeSnapshot:
            return "take a snapshot";
        case RequestKind::ConfirmIndex:
            return "confirm the index for a backup";
        case RequestKind::ReadSnapshot:
            return "read the snapshot for a backup";
        case RequestKind::Figures:
            return "report the figures of the application";
        case RequestKind::Query:
        case RequestKind::Command:
            break;
    }
    const std::string what = words_of_command(request.body.bytes());
    // The numbers of a request id are only a hash.
    if (request.kind == RequestKind::Query || has_request_id(request.session)) return what;
    return fmt::format("{} (session {}, command {})", what, request.session.value(),
                       request.sequence);
}

namespace {

// The result of a command or read. The result of a write says whether it had an effect.
std::string result_words(const ClientReply& reply) {
    if (!reply.client || reply.status != ReplyStatus::Ok) return "";
    const auto result = decode_kv_result(reply.body);
    if (!result) return reply.body.empty() ? "" : ", " + words_of_command(reply.body);
    if (!result->ok) return ", no such value";
    return result->value.empty() ? "" : ", " + short_value(result->value);
}

std::string words_of(const Write& write) {
    std::vector<std::string> parts;
    if (write.hard_state) {
        parts.push_back(fmt::format("term {} vote {}", write.hard_state->current_term.value(),
                                    write.hard_state->voted_for.value()));
    }
    for (const SnapshotPiece& piece : write.pieces) {
        parts.push_back(fmt::format("bytes {}..{} of {}", piece.offset,
                                    piece.offset + piece.data.size(), snapshot_words(piece.meta)));
    }
    if (write.snapshot) parts.push_back(snapshot_words(*write.snapshot) + " is complete");
    if (write.compaction) {
        parts.push_back(
            fmt::format("{} begins after {}", write.compaction->whole_log ? "new log" : "log",
                        position(write.compaction->base.index, write.compaction->base.term)));
    }
    if (write.truncate_from) {
        parts.push_back(fmt::format("removes entries from {} on", write.truncate_from->value()));
    }
    for (const EntryRange& range : write.append) {
        if (!range.empty()) parts.push_back(entries_words(range));
    }
    return fmt::format("writes #{}: {}", write.id.value(), fmt::join(parts, ", "));
}

std::string words_of(const Send& send) {
    std::string text = wavetank::words_of(send.message);
    if (send.entries_to_fetch > 0) {
        text += fmt::format(" + {} {} from the disk", send.entries_to_fetch,
                            send.entries_to_fetch == 1 ? "entry" : "entries");
    }
    if (send.bytes_to_fetch > 0) {
        text += fmt::format(" + {} bytes from the disk", send.bytes_to_fetch);
    }
    return text;
}

// The disk of a node, which exists whether its server runs or not.
std::string disk_words(const MemoryStorage& disk, bool stalled) {
    const uint64_t first = disk.base().index.next().value();
    const uint64_t last = disk.last_index().value();
    std::string text =
        fmt::format("  disk: term {}, {}, {}; writes not durable yet: {}{}\n",
                    disk.hard_state().current_term.value(), vote_words(disk.hard_state().voted_for),
                    first > last ? "no entries" : "entries " + range_words(first, last),
                    disk.pending(), stalled ? "; it hangs" : "");
    if (disk.snapshot()) {
        text +=
            fmt::format("  disk: {} of {} bytes, members {}\n", snapshot_words(*disk.snapshot()),
                        disk.snapshot()->bytes, disk.snapshot()->configuration.to_string());
    }
    if (const auto partial = disk.partial()) {
        text += fmt::format("  disk: the first {} bytes of {}\n", partial->bytes,
                            snapshot_words(partial->meta));
    }
    return text;
}

// For example "after (171, t8), entries 172..180 (t8) 181..183 (t9)".
std::string log_words(const Log& log) {
    constexpr std::size_t kTermsMax = 10;
    const uint64_t last = log.last_index().value();
    std::vector<std::string> terms;
    for (uint64_t first = log.first_index().value(), end = first; first <= last; first = end) {
        const Term term = log.term_at(LogIndex(first));
        while (end <= last && log.term_at(LogIndex(end)) == term) ++end;
        terms.push_back(fmt::format(" {} (t{})", range_words(first, end - 1), term.value()));
    }
    std::string text = log.base().index.value() == 0
                           ? ""
                           : "after " + position(log.base().index, log.base().term) + ", ";
    text += terms.empty() ? "no entries" : "entries";
    const std::size_t left_out = terms.size() - std::min(terms.size(), kTermsMax);
    if (left_out > 0) text += " ...";
    for (std::size_t i = left_out; i < terms.size(); ++i) text += terms[i];
    return text;
}

std::string peer_words(ServerId peer, const Progress& progress) {
    std::string text = fmt::format("  peer {}: match {}, next {}, ", peer.value(),
                                   progress.match_index.value(), progress.next_index.value());
    switch (progress.state) {
        case ProgressState::Probe:
            return text + "probing\n";
        case ProgressState::Replicate:
            return text +
                   fmt::format("replicating, messages in flight: {}\n", progress.inflight.count());
        case ProgressState::Snapshot:
            return text + fmt::format("receives the snapshot at {}, {} of {} bytes, attempt {}\n",
                                      progress.transfer.snapshot().index.value(),
                                      progress.transfer.acknowledged(),
                                      progress.transfer.snapshot().bytes, progress.transfers_begun);
    }
    return text + "?\n";
}

}  // namespace

std::string words_of(const Message& message) {
    return std::visit(MessageWords{}, message);
}

const char* words_of(ChangeStatus status) {
    switch (status) {
        case ChangeStatus::Done:
            return "done";
        case ChangeStatus::NotLeader:
            return "not the leader";
        case ChangeStatus::Busy:
            return "busy";
        case ChangeStatus::Invalid:
            return "not valid";
        case ChangeStatus::CatchUpFailed:
            return "the new members did not catch up";
        case ChangeStatus::Unknown:
            return "outcome unknown";
    }
    return "?";
}

const char* words_of(TransferStatus status) {
    switch (status) {
        case TransferStatus::Done:
            return "done";
        case TransferStatus::NotLeader:
            return "not the leader";
        case TransferStatus::Busy:
            return "busy";
        case TransferStatus::Invalid:
            return "not valid";
        case TransferStatus::TimedOut:
            return "took too long";
        case TransferStatus::Unknown:
            return "outcome unknown";
    }
    return "?";
}

std::string words_of(const Event& event) {
    return std::visit(EventWords{}, event);
}

std::string words_of(const ClientRequest& request) {
    return fmt::format("{} request {}: {}", sender(request.client), request.request,
                       words_of_wish(request));
}

const char* words_of(ReplyStatus status) {
    static constexpr const char* kAnswerWords[] = {"ok",       "not the leader",          "busy",
                                                   "unknown",  "the session has expired", "refused",
                                                   "forbidden"};
    return kAnswerWords[static_cast<std::size_t>(status)];
}

std::string words_of_answer(const ClientReply& reply) {
    return words_of(reply.status) + result_words(reply);
}

std::string words_of(const ClientReply& reply) {
    return fmt::format("reply to {} request {}: {}", sender(reply.client), reply.request,
                       words_of_answer(reply));
}

std::string words_of_arrival(const Recv& recv) {
    return fmt::format("receives from server {}: {}", recv.from.value(), words_of(recv.message));
}

std::string words_of_bytes(std::string_view message) {
    constexpr std::size_t kTextMin = 16;
    constexpr std::size_t kTextMax = 160;
    constexpr std::size_t kBytesMax = 24;
    const auto is_binary = [](char c) { return c < ' ' || c > '~'; };
    // A text may follow a binary head.
    const std::string_view text(std::find_if(message.rbegin(), message.rend(), is_binary).base(),
                                message.end());
    if (text.size() >= kTextMin && text.size() * 2 >= message.size()) {
        return fmt::format("{}{}", text.substr(0, kTextMax), text.size() > kTextMax ? "..." : "");
    }
    std::string words = number_of(message.size(), "byte") + (message.empty() ? "" : ",");
    for (std::size_t i = 0; i < std::min(message.size(), kBytesMax); ++i) {
        words += fmt::format("{}{:02x}", i % 4 == 0 ? " " : "", static_cast<uint8_t>(message[i]));
    }
    return message.size() > kBytesMax ? words + "..." : words;
}

std::string words_of_leadership(const Output& output) {
    std::string words;
    for (const Event& event : output.events) {
        if (const auto* won = std::get_if<BecameLeader>(&event)) {
            words = fmt::format("leads term {}", won->term.value());
        }
        if (std::holds_alternative<SteppedDown>(event)) words = words_of(event);
    }
    return words;
}

std::vector<std::string> words_of(const std::vector<Send>& sends) {
    std::vector<std::string> texts;
    std::string to = "to";
    for (std::size_t i = 0; i < sends.size(); ++i) {
        to += fmt::format(" {}", sends[i].to.value());
        const std::string what = words_of(sends[i]);
        if (i + 1 < sends.size() && words_of(sends[i + 1]) == what) continue;
        texts.push_back(to + ": " + what);
        to = "to";
    }
    return texts;
}

std::vector<std::string> words_of_results(const Output& output) {
    std::vector<std::string> results;
    const auto add = [&](std::string words) { results.push_back(std::move(words)); };
    for (const Event& event : output.events) add(words_of(event));
    if (output.write.id) add(words_of(output.write));
    if (output.restore) add("loads " + snapshot_words(*output.restore));
    if (output.apply_from <= output.apply_upto) {
        add("applies " + range_words(output.apply_from.value(), output.apply_upto.value()));
    }
    if (output.slice_wanted) {
        add(output.slice_wanted->offset == 0 ? "begins a snapshot" : "continues its snapshot");
    }
    for (const ChangeDone& done : output.changes) {
        add(fmt::format("membership change: {}", words_of(done.status)));
    }
    for (const TransferDone& done : output.transfers) {
        add(fmt::format("leadership transfer: {}", words_of(done.status)));
    }
    for (const ReadDone& done : output.reads) {
        if (!done.by_lease) continue;
        add(fmt::format("read {} at index {}, under the lease", done.ticket, done.index.value()));
    }
    return results;
}

std::string words_of_step(const Raft& raft, const Input* input, const Output& output) {
    std::string text = input == nullptr ? kEndsTurn : std::visit(InputWords{}, *input);
    std::vector<std::string> results = words_of_results(output);
    for (std::string& sent : words_of(output.sends)) results.push_back(std::move(sent));
    if (!results.empty()) text += fmt::format(" -> {}", fmt::join(results, "; "));
    return fmt::format("[{} t{}] {}", name_of(raft.role()), raft.current_term().value(), text);
}

std::string words_of_disk(const MemoryStorage& disk, bool stalled) {
    return disk_words(disk, stalled);
}

std::string words_of_core(const Raft& raft, bool paused, const std::string& disk) {
    const std::string leader =
        raft.leader() ? fmt::format("the leader is {}", raft.leader().value()) : "knows no leader";
    std::string text = fmt::format(
        "  {}{}{} in term {}, {}{}\n", name_of(raft.role()), paused ? " (paused)" : "",
        raft.transferring() ? " (transfers its leadership)" : "", raft.current_term().value(),
        vote_words(raft.voted_for()), raft.role() == Role::Leader ? "" : ", " + leader);
    const uint64_t changed = raft.configuration_index().value();
    text += fmt::format("  members: {}{}\n", raft.configuration().to_string(),
                        changed == 0 ? "" : fmt::format(", from entry {}", changed));
    text += fmt::format("  log: {}\n", log_words(raft.log()));
    text +=
        fmt::format("  up to: durable {}, committed {}, applied {}\n", raft.durable_index().value(),
                    raft.commit_index().value(), raft.last_applied().value());
    text += disk;
    if (raft.role() != Role::Leader) return text;
    for (const ServerId peer : raft.configuration().all()) {
        const Progress* progress = raft.progress(peer);
        if (peer != raft.id() && progress != nullptr) text += peer_words(peer, *progress);
    }
    return text;
}

}  // namespace wavetank
