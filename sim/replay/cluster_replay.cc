// Each server reads one call ahead, so that the time and the message of its next event are known.
#include "sim/replay/cluster_replay.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "sim/network/message_digest.h"
#include "sim/observe/words.h"

namespace wavetank {
namespace {

// The same for the sender and for the receiver.
uint64_t name_of_message(Message message) {
    // Recordings of 0.7.0 and earlier may have these two only at the sender.
    if (auto* append = std::get_if<AppendEntries>(&message)) append->time = {};
    if (auto* reply = std::get_if<PreVoteReply>(&message)) reply->longer_log = false;
    uint64_t start = 0;  // digest_of leaves it out
    if (const auto* request = std::get_if<RequestVote>(&message)) start = request->start;
    if (const auto* reply = std::get_if<RequestVoteReply>(&message)) start = reply->start;
    return mix(digest_of(message), start);
}

// The file was found with its start, but somebody may have changed it since.
RecordedStart start_in(RecordingReader& reader) {
    std::optional<RecordedStart> start = reader.read_start();
    const bool recording_is_still_there = start.has_value();
    CHECK(recording_is_still_there);
    return *std::move(start);
}

}  // namespace

ClusterReplay::ClusterReplay(const Parts& parts)
    : parts_(parts), stage_(parts.stage), now_(parts.recordings.begins()) {
    for (const ServerRecordings& files : parts.recordings.servers) {
        Server& server = servers_.emplace_back();
        server.files = &files;
        server.due = server.file().time_of(server.file().clock);
    }
    judge_ = std::make_unique<ReplayJudge>(cluster_for_oracles(), parts.findings, stage_.record);
    stage_.observer = parts.observer != nullptr ? parts.observer : judge_.get();
    choose_next();
}

Cluster ClusterReplay::cluster_for_oracles() {
    std::vector<const StartFile*> founders;
    // Nobody has asked the operators to keep a majority of the disks.
    Cluster cluster{.servers = {}, .initial = {}, .beyond_limit = true};
    for (const Server& server : servers_) {
        cluster.servers.push_back(server.files->id);
        if (!server.file().disk.configuration.all().empty()) founders.push_back(&server.file());
    }
    if (founders.empty()) return cluster;
    const Recovered& first = founders.front()->disk;
    cluster.initial = first_members_ = first.configuration;
    const auto is_restored = [&](const StartFile* file) {
        const Recovered& disk = file->disk;
        return disk.snapshot && disk.snapshot == first.snapshot &&
               disk.snapshot->last == disk.base &&
               disk.snapshot->configuration == disk.configuration;
    };
    if (std::ranges::all_of(founders, is_restored)) {
        past_ = &*first.snapshot;
        cluster.past = {first.base, state_at_start(*founders.front())};
    }
    return cluster;
}

uint64_t ClusterReplay::state_at_start(const StartFile& file) const {
    Observer nobody;
    ReplayStage unseen{.observer = &nobody};
    RecordingReader reader(file.path, file.bytes, file.tail);
    ReplayedServer server(unseen, start_in(reader), parts_.machine(), {});
    if (RecordedCall call; reader.read_call(call)) server.make(call);
    return server.replica().machine_digest();
}

const ClusterReplay::Server* ClusterReplay::find(ServerId id) const {
    const auto found =
        std::ranges::find(servers_, id, [](const Server& server) { return server.files->id; });
    return found != servers_.end() ? &*found : nullptr;
}

std::vector<ServerId> ClusterReplay::missing_members() const {
    std::vector<ServerId> missing = first_members_.all();
    std::erase_if(missing, [this](ServerId id) { return find(id) != nullptr; });
    return missing;
}

std::string ClusterReplay::describe(ServerId id) const {
    const Server* server = find(id);
    if (server == nullptr || !server->running) return "  down\n";
    return words_of_core(server->running->replica().raft(), false, "");
}

// --- The order ---

// True if its next input is a message that may still be sent.
bool ClusterReplay::waits(const Server& server) const {
    if (!server.followed || !server.receives || under_way_.contains(*server.receives)) return false;
    const Server* sender = find(std::get<0>(*server.receives));
    return sender != nullptr && sender->followed && !sender->done();
}

// If all wait, a message was sent while its sender was not recorded.
void ClusterReplay::choose_next() {
    next_ = nullptr;
    std::pair<bool, Instant> best;
    for (Server& server : servers_) {
        if (server.done() || (next_ != nullptr && best <= std::pair(false, server.due))) continue;
        const std::pair rank(waits(server), server.due);
        if (next_ != nullptr && best <= rank) continue;
        next_ = &server;
        best = rank;
    }
}

Instant ClusterReplay::next_time() const {
    if (next_ == nullptr) return Instant::never();
    return std::max(stage_.record.ended,
                    Instant{} + saturated_difference(next_->due, parts_.origin));
}

void ClusterReplay::advance(Instant now) {
    now_ = std::max(now_, now);
    judge_->on_true_time(now_);
}

void ClusterReplay::step() {
    CHECK(next_ != nullptr);
    CHECK(!difference_);
    Server& server = *next_;
    RunRecord& record = stage_.record;
    record.ended = next_time();
    ++record.events;
    parts_.findings.now(record.events, record.ended);
    stage_.observer->on_event(record.events, record.ended);
    advance(server.due);
    if (!server.running) {
        start(server);
    } else if (server.has_call) {
        take_input(server);
    } else {
        end(server);
    }
    choose_next();
}

// --- What the recordings lack ---

void ClusterReplay::note_gap(std::string words) {
    parts_.gaps.push_back({std::move(words), stage_.record.events, stage_.record.ended});
}

void ClusterReplay::leave(Server& server, std::string because) {
    if (!std::exchange(server.followed, false)) return;
    judge_->leave(server.files->id);
    note_gap(std::move(because));
}

// Decides how the server has come to the disk from which it starts.
void ClusterReplay::explain_disk(Server& server) {
    const StartFile& file = server.file();
    const ServerId id = server.files->id;
    const bool is_new = file.disk_is_new();
    if (file.continues && !server.damaged) return;
    server.founds = is_new && !file.disk.configuration.all().empty();
    if (server.start == 0) {
        const bool fits = past_ != nullptr
                              ? file.disk.snapshot == *past_ && file.disk.base == past_->last
                              : !file.disk.snapshot;
        if (is_new || (fits && !file.disk.partial)) return;
        return leave(server, phrase("server {} has data from before its first recording", id));
    }
    if (!is_new) {
        return leave(server, phrase("the disk of server {} may have changed between its "
                                    "recordings, before {}",
                                    id, file.path));
    }
    stage_.tell_fault(id, "has lost its disk");
    stage_.observer->on_wiped(id);
    const auto founders =
        static_cast<std::size_t>(std::ranges::count_if(servers_, &Server::founds));
    if (!server.founds || founders <= first_members_.voters().size() / 2) return;
    judge_->leave_all();
    note_gap("a majority of the servers was created again, so this is another cluster");
}

// --- Events ---

void ClusterReplay::start(Server& server) {
    const StartFile& file = server.file();
    const ServerId id = server.files->id;
    explain_disk(server);
    stage_.tell_fault(id, "starts");
    ReplayedServer::Hooks hooks;
    hooks.reads_clock = [this, &file](const ClockReading& clock) { advance(file.time_of(clock)); };
    hooks.sends = [this, &server, id](const Send& send) {
        if (server.followed) ++under_way_[{id, send.to, name_of_message(send.message)}];
    };
    server.reader = std::make_unique<RecordingReader>(file.path, file.bytes, file.tail);
    server.running = std::make_unique<ReplayedServer>(stage_, start_in(*server.reader),
                                                      parts_.machine(), std::move(hooks));
    read_ahead(server);
    if (server.has_call) make_call(server);
}

// The receiver has a message that the sender has not sent. No rule holds between two runs.
void ClusterReplay::doubt_origin(const Server& receiver, ServerId from) {
    const Server* sender = find(from);
    if (!receiver.followed || sender == nullptr || !sender->followed || sender->damaged) return;
    const auto is_whole = [](const StartFile& file) { return file.cut_because.empty(); };
    if (std::ranges::all_of(sender->files->starts, is_whole)) judge_->leave_all();
}

void ClusterReplay::take_input(Server& server) {
    if (server.receives) {
        const auto sent = under_way_.find(*server.receives);
        const ServerId from = std::get<0>(*server.receives);
        if (sent == under_way_.end()) {
            doubt_origin(server, from);
            leave(server,
                  phrase("server {} gets a message from server {}, {}", server.files->id, from,
                         find(from) == nullptr
                             ? "which has no recording"
                             : "whose recording does not have it, or is of another run"));
        } else if (--sent->second == 0) {
            under_way_.erase(sent);
        }
    }
    make_call(server);
    if (server.has_call && server.call.tag == RecordingTag::Release) make_call(server);
    if (server.running->replica().raft().commit_index()) server.founds = false;
}

void ClusterReplay::make_call(Server& server) {
    server.running->make(server.call);
    const char* how = server.running->difference();
    if (how == nullptr) return read_ahead(server);
    server.has_call = false;
    difference_ = {server.files->id, &server.file(), server.running->turn(), how};
}

void ClusterReplay::read_ahead(Server& server) {
    server.receives.reset();
    server.has_call = server.reader->read_call(server.call);
    if (!server.has_call) return;
    const RecordedCall& call = server.call;
    if (const auto* recv = std::get_if<Recv>(&call.input)) {
        server.receives = {recv->from, server.files->id, name_of_message(recv->message)};
    }
    if (call.answers.empty() || call.ends_turn()) return;
    if (const auto* clock = std::get_if<ClockReading>(&call.answers.front())) {
        server.due = server.file().time_of(*clock);
    }
}

void ClusterReplay::end(Server& server) {
    const StartFile& file = server.file();
    const ServerId id = server.files->id;
    ++server.start;
    server.damaged = server.reader->damaged();
    const std::string cut = server.damaged ? "is damaged" : file.cut_because;
    if (!cut.empty()) {
        note_gap(phrase("{} {}, after turn {} of server {}", file.path, cut, server.running->turn(),
                        id));
        stage_.tell_fault(id, "is not recorded any more");
    } else if (file.head.end == RecordingEnd::Stopped) {
        stage_.tell_fault(id, "stops");
    } else {
        stage_.record.crashes += server.done() ? 0U : 1U;
        stage_.tell_fault(id, server.done() ? "crashes, or still runs" : "crashes");
    }
    const bool judged = parts_.observer == nullptr && server.running->is_seen();
    if (judged) judge_->compare_log(id, server.running->replica().raft().log());
    stage_.observer->on_crash(id);
    server.running.reset();
    server.reader.reset();
    if (!server.done()) server.due = server.file().time_of(server.file().clock);
}

void ClusterReplay::end_turns() {
    for (Server& server : servers_) {
        if (server.running) server.running->hide();
        while (!difference_ && server.has_call && server.running->in_turn()) make_call(server);
    }
}

}  // namespace wavetank
