// The event loop, and the Environment on top of it.
#include "core/tcp/tcp_server.h"

#include <fmt/format.h>
#include <malloc.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <filesystem>

#include "core/backup/claim.h"
#include "core/base/check.h"
#include "core/base/text.h"
#include "core/env/backup_messages.h"
#include "core/process/durable_file.h"
#include "core/process/entropy.h"
#include "core/recording/recorded_replica.h"
#include "core/storage/files/lost_files.h"
#include "core/tcp/acceptor.h"
#include "core/tcp/backup_marks.h"
#include "core/tcp/greetings.h"
#include "core/tcp/last_copy.h"
#include "core/tcp/peer.h"
#include "core/tcp/role_log.h"
#include "core/tcp/roster/roster_service.h"
#include "core/tcp/sockets/descriptor_budget.h"
#include "core/tcp/storage_worker.h"
#include "core/tcp/turn_gatherer.h"
#include "core/tcp/wall_clock.h"

namespace wavetank {
namespace {

// Handling a request takes about as long as this many bytes of its body.
constexpr uint64_t kRequestBytes = 256;
// For so long after a request for a snapshot, a failure of the disk may be its result.
constexpr Duration kAfterSnapshot = seconds(3);
constexpr std::chrono::milliseconds kBetweenLooksForLostFiles{100};

class RealServer final : public TcpServer, public Environment, public Acceptor::User {
 public:
    explicit RealServer(Setup setup);

    uint16_t port() const override { return acceptor_.port(); }
    void set_addresses(const std::map<ServerId, Address>& addresses) override {
        asio::post(*io_, [this, addresses] { move_peers(addresses); });
    }
    void isolate(bool isolated) override { isolated_ = isolated; }
    Result<bool> run() override;
    void stop() override {
        asio::post(*io_, [this] { begin_to_stop(); });
    }
    Counts counts() const override {
        return {.turns = shown_.turns.load(std::memory_order_relaxed),
                .steps = shown_.steps.load(std::memory_order_relaxed),
                .commits = shown_.commits.load(std::memory_order_relaxed),
                .writes = shown_.writes.load(std::memory_order_relaxed),
                .syncs = store_->syncs(),
                .traffic = {.received = shown_.received.load(std::memory_order_relaxed),
                            .sent = shown_.sent.load(std::memory_order_relaxed)},
                .disk_silence = disk_silence(),
                .term = Term(shown_.term.load(std::memory_order_relaxed)),
                .leader = ServerId(shown_.leader.load(std::memory_order_relaxed)),
                .busy = shown_.busy.load(std::memory_order_relaxed)};
    }

 private:
    // Environment
    ClockReading now() override { return request_time_ ? *request_time_ : clock_.now(); }
    void set_deadline(Instant deadline) override;
    void send(Send& send) override;
    void reply(ClientReply reply) override {
        if (reply.status == ReplyStatus::Refused && !replica_->taking_snapshot())
            serves_snapshot_until_ = {};
        if (reply.status == ReplyStatus::Busy) ++counts_.busy;
        acceptor_.reply(reply);
    }
    void write(Write& write) override { writes_.push_back(std::exchange(write, Write{})); }
    std::optional<EntryRange> read_entries(LogIndex first, uint32_t count) override {
        auto entries = store_->read_entries(first, count);
        look_for_damage();
        return entries;
    }
    std::optional<Payload> read_snapshot(LogIndex index, Payload::Part part) override {
        auto data = store_->read_snapshot(index, part);
        look_for_damage();
        return data;
    }
    uint64_t syncs() override { return store_->syncs(); }
    uint64_t free_bytes() override {
        std::error_code unknown;
        const std::filesystem::space_info space = std::filesystem::space(directory_, unknown);
        return unknown || space.capacity == 0 ? kNoKnownLimit : space.available;
    }
    uint64_t reusable_bytes() override { return store_->reusable_bytes(); }
    bool refuses_throwing_queries() const override { return true; }
    void stepped(const Raft& raft, const Input&, const Output& output) override;
    void applied(const Applied&) override {}
    void restored(const SnapshotMeta& snapshot, uint64_t) override;

    // Acceptor::User
    bool knows(ServerId server) override { return peers_.contains(server); }
    void on_message(ServerId from, Message&& message) override {
        const bool is_for_core = greetings_.admit(from, message);
        if (isolated_ || last_copy_) return;
        if (is_for_core) return handle(Recv{from, std::move(message)});
        if (const auto theirs = claim_in(from, message)) look_for_split(*theirs);
    }
    void on_part(ServerId from) override;
    void on_request(const ClientRequest& request) override;
    void on_roster_request(const ClientRequest& request, const CertificateName* caller) override {
        if (!roster_service_ || last_copy_) return on_request(request);
        roster_service_->request(request, caller, clock_.now().local);
    }

    void open_administration(MembersGuard guard);
    void move_peers(const std::map<ServerId, Address>& addresses);
    void send_to(ServerId server, Message&& message);
    void handle(const Input& input);
    Duration disk_silence() const;
    void show_counts();
    StorageWorker::Events storage_events();
    bool goes_on() const { return !failure_ && !lost_file_ && !(stopping_ && may_end()); }
    void take_turn(std::optional<WriteId> written);
    std::optional<WriteId> commit_here();
    void flush();
    void return_memory();
    void arm_timer();
    void on_written(WriteId upto);
    void on_write_failed(WriteId id, const Error& why);
    void stop_if(const std::optional<Error>& problem);
    void stop_for_disk(const char* verb, const Error& why);
    void wait_for_files();
    void keep_last_copy();
    void refuse_as_last_copy(const Error& why);
    std::optional<std::string> answer_for_backup(const ClientRequest& request);
    void claim_store();
    void look_for_damage();
    void look_for_fork();
    LeaderClaim our_claim() const;
    void claim_leadership(Instant now);
    void look_for_split(const LeaderClaim& theirs);
    void look_for_refused_snapshot();
    void look_for_unreadable_data();
    void look_at_session_limits();
    void begin_to_stop();
    bool may_end() const;

    const std::unique_ptr<asio::io_context> io_ =  // destroyed last
        std::make_unique<asio::io_context>(1);
    const ServerId id_;
    const ClusterId cluster_;
    const std::string directory_;
    // A file that keeps the loser of a split from starting first the next time, and so from
    // winning.
    const std::string split_note_;
    const SessionLimits sessions_;   // from the options
    SessionLimits sessions_before_;  // the replicated limits when they were last looked at
    const OperatorLog log_;
    Companion* const companion_;  // may be null
    RoleLog role_log_;
    Greetings greetings_;
    Rivals rivals_;
    const Configuration founders_;
    Instant next_claim_;
    WallClock clock_;
    std::unique_ptr<Store> store_;
    std::shared_ptr<Credentials> credentials_;
    Counts counts_;
    Acceptor acceptor_;
    std::map<ServerId, std::unique_ptr<Peer>> peers_;  // all servers except this one
    std::vector<std::pair<ServerId, Peer*>> senders_;  // those of them that have messages
    std::map<ServerId, Instant> last_part_;            // that the replica was told of
    quick::EncodedRanges encoded_;
    std::atomic<bool> isolated_ = false;

    asio::steady_timer timer_;
    Instant deadline_ = Instant::never();  // of the replica
    Instant armed_for_ =
        Instant::never();  // the time for which the timer is set; never: it is not set

    uint64_t log_bytes_peak_ = 0;  // in memory, since return_memory has acted
    LogIndex loads_upto_;  // the end of a log or snapshot that was loaded, until it is applied
    bool log_has_shrunk_ = false;  // since the start
    uint64_t group_bytes_ = 0;     // of the requests in this turn
    std::vector<Write> writes_;    // of this turn
    // The requests that one handler passes on have all arrived before the first of them is handled.
    // So they share a reading of the clock.
    std::optional<ClockReading> request_time_;
    TurnGatherer gatherer_;
    TurnGatherer gatherer_after_commit_;
    WriteId last_write_;  // the newest write given to the worker
    WriteId last_written_;
    std::atomic<int64_t> silent_since_ =
        0;  // local clock, see Counts::disk_silence; 0 if no write is pending
    std::optional<Error> failure_;
    std::optional<Error> disk_failure_;  // if that is the cause of `failure_`
    std::optional<Error> lost_file_;     // no write has failed, so the server may go on later
    Instant serves_snapshot_until_;
    std::unique_ptr<LastCopy> last_copy_;
    Origin origin_;
    bool stopping_ = false;
    Instant stop_by_ = Instant::never();
    struct {
        std::atomic<uint64_t> turns = 0, steps = 0, commits = 0, writes = 0, received = 0, sent = 0,
                              term = 0, busy = 0;
        std::atomic<uint32_t> leader = 0;
    } shown_;  // a copy of `counts_` for other threads

    std::unique_ptr<RecordedReplica> recorded_;  // gets all calls that change the replica
    const Replica* replica_ = nullptr;
    std::unique_ptr<BackupMarks> marks_;
    std::unique_ptr<MembersGate> gate_;
    std::shared_ptr<Roster> roster_;
    std::unique_ptr<RosterService> roster_service_;  // null without a roster
    std::unique_ptr<StorageWorker> worker_;
};

RealServer::RealServer(Setup setup)
    : id_(setup.options.id),
      cluster_(setup.cluster),
      directory_(real_path_of(setup.directory)),
      split_note_(directory_.empty()
                      ? ""
                      : fmt::format("{}/split-of-{}", setup.directory, setup.cluster.value())),
      sessions_(setup.sessions),
      log_(setup.log),
      companion_(setup.companion),
      role_log_(setup.log),
      greetings_(*setup.machine, setup.log),
      rivals_(setup.options.election_timeout_max),
      founders_(setup.recovered.configuration),
      clock_(setup.clock_error),
      store_(std::move(setup.store)),
      credentials_(std::move(setup.credentials)),
      acceptor_(setup.listener.accept_in(*io_),
                {.ours = {setup.cluster, setup.options.id},
                 .credentials = credentials_,
                 .users = setup.listener.users(),
                 .traffic = &counts_.traffic,
                 .connections_max = descriptor_budget().native,
                 .greeting = greetings_.ours()},
                *this, setup.log),
      timer_(*io_) {
    if (!setup.adopt) stop_if(refuse_foreign_data(*store_, setup.recovered, *setup.machine));
    RecordedStart start{.cluster = cluster_.value(),
                        .clock_ahead = clock_.ahead(),
                        .setup = {.options = setup.options,
                                  .recovered = std::move(setup.recovered),
                                  .seed = random_word(),
                                  .sessions = sessions_}};
    recorded_ = std::make_unique<RecordedReplica>(*this, setup.recording, std::move(start),
                                                  std::move(setup.machine));
    replica_ = &recorded_->replica();
    log_bytes_peak_ = replica_->raft().log().bytes_in_memory();
    loads_upto_ = replica_->raft().log().last_index();
    marks_ = std::make_unique<BackupMarks>(directory_, replica_->raft(), *store_);
    roster_ = std::move(setup.roster);
    open_administration(std::move(setup.members_guard));
}

void RealServer::open_administration(MembersGuard guard) {
    const auto send_reply = [this](const ClientReply& reply) { acceptor_.reply(reply); };
    gate_ = std::make_unique<MembersGate>(*recorded_, std::move(guard), send_reply);
    if (!roster_) return;
    roster_service_ = std::make_unique<RosterService>(RosterService::Setup{
        .roster = *roster_,
        .replica = *replica_,
        .gate = *gate_,
        .reply = send_reply,
        .reaches = [this](ServerId id) { return knows(id) && peers_.at(id)->reached(); },
        .connect =
            [this](ServerId id, const Address& at) {
                move_peers({{id, at}});
            }});
}

void RealServer::move_peers(const std::map<ServerId, Address>& addresses) {
    for (const auto& [server, address] : addresses) {
        if (server == id_) continue;
        if (const auto known = peers_.find(server); known != peers_.end()) {
            known->second->move_to(address);
            continue;
        }
        Dialer::Setup dialer{.ours = {cluster_, id_},
                             .server = server,
                             .address = address,
                             .credentials = credentials_,
                             .traffic = &counts_.traffic};
        const auto on_message = [this, from = server](Message&& message) {
            RealServer::on_message(from, std::move(message));
        };
        auto peer = std::make_unique<Peer>(*io_, std::move(dialer), on_message, log_);
        peer->greet_with(greetings_.ours());
        peer->report_parts_to([this, from = server] { on_part(from); });
        // Connect at once: the other servers may not know our new address.
        peer->connect();
        peers_[server] = std::move(peer);
    }
}

void RealServer::stop_if(const std::optional<Error>& problem) {
    if (!problem || failure_) return;
    failure_ = Error{fmt::format("server {} stops: {}", id_.value(), problem->message)};
}

Result<bool> RealServer::run() {
    if (const std::optional<std::string> words = read_file(split_note_)) {
        stop_if(Error{fmt::format("{}. To keep this part, stop the other one, and remove {}",
                                  *words, split_note_)});
    }
    if (failure_) return *failure_;
    recorded_->start();
    look_for_refused_snapshot();
    if (!failure_) claim_store();
    if (failure_) return *failure_;
    const Duration silence = StorageWorker::silence_max(replica_->raft().options());
    worker_ = std::make_unique<StorageWorker>(*store_, storage_events(), silence / 4, silence);
    const auto work = asio::make_work_guard(*io_);
    acceptor_.open();
    flush();
    while (goes_on()) {
        const std::optional<WriteId> written = commit_here();
        if (written || goes_on()) take_turn(written);
        if (lost_file_) wait_for_files();
    }
    worker_->submit(writes_);
    for (const auto& [server, peer] : peers_) peer->close();
    show_counts();
    if (disk_failure_ && !stopping_) keep_last_copy();
    acceptor_.close();
    worker_.reset();  // makes the writes that it already has durable
    if (failure_) return *failure_;
    return true;
}

void RealServer::claim_store() {
    stop_if(claim(*store_, replica_->machine()));
    const Result<Origin> origin = note_start(*store_, random_word());
    if (!origin.ok()) return stop_if(origin.error());
    origin_ = origin.value();
}

// The replica gets no inputs meanwhile. For the protocol, this is a pause of the process.
void RealServer::wait_for_files() {
    shown_.leader = 0;
    while (lost_file_ && !stopping_ && !failure_) {
        refuse_as_last_copy(*lost_file_);
        const auto next_look = std::chrono::steady_clock::now() + kBetweenLooksForLostFiles;
        acceptor_.flush();
        while (io_->run_one_until(next_look) > 0) acceptor_.flush();
        lost_file_ = store_->lost_file();
        // A backup has applied entries that may not be committed.
        if (!lost_file_ && replica_->stuck())
            lost_file_ = Error{"its files are back and intact, so a restart is enough"};
    }
    if (lost_file_) return stop_for_disk("write to", *lost_file_);
    log_("its files are back, so it goes on");
    last_copy_.reset();
    request_time_.reset();
    if (silent_since_ != 0) silent_since_ = clock_.now().local.nanos;
    worker_->resume();
    flush();
}

void RealServer::keep_last_copy() {
    recorded_->hold();
    handle(WriteFailed{last_write_});  // a leader steps down, and waiting clients learn of it
    recorded_->release();
    show_counts();
    worker_.reset();
    const std::optional<Error> loss = store_->lost_file();
    if (!loss && clock_.now().local >= serves_snapshot_until_) return;
    if (loss) log_("ERROR: " + loss->message);
    refuse_as_last_copy(
        {disk_failure_.value().message + ". It needs a restart when the disk is mended"});
    for (acceptor_.flush(); !stopping_; acceptor_.flush()) io_->run_one();
}

void RealServer::refuse_as_last_copy(const Error& why) {
    const std::string words = fmt::format(
        "server {} has lost its disk, and acknowledges nothing: {}. If the others have no leader, "
        "run `backup` "
        "before you stop it (docs/data.md, \"Lost files\")",
        id_.value(), why.message);
    if (!last_copy_) last_copy_ = std::make_unique<LastCopy>(*recorded_, "");
    if (last_copy_->set_reason(words)) log_("ERROR: " + words);
}

StorageWorker::Events RealServer::storage_events() {
    StorageWorker::Events events{
        .written = [this](WriteId upto) { asio::post(*io_, [this, upto] { on_written(upto); }); },
        .failed =
            [this](WriteId id, const Error& why) {
                asio::post(*io_, [this, id, why] { on_write_failed(id, why); });
            }};
    if (!replica_->machine().allows_other_threads()) return events;
    events.stand_in = [this] {
        while (goes_on() && worker_->held_up()) take_turn(std::nullopt);
    };
    events.wake = [this] { asio::post(*io_, [] {}); };
    return events;
}

// Commits the writes that `flush` has left, and returns the last one if it is durable now.
std::optional<WriteId> RealServer::commit_here() {
    if (writes_.empty()) return std::nullopt;
    const WriteId first = writes_.front().id;
    const std::optional<Result<WriteId>> upto = worker_->commit_here(writes_);
    if (!upto) return std::nullopt;
    if (upto->ok()) return upto->value();
    asio::post(*io_, [this, first, why = upto->error()] { on_write_failed(first, why); });
    return std::nullopt;
}

// A turn begins with a commit of the loop itself, or else it waits for something to happen.
void RealServer::take_turn(std::optional<WriteId> written) {
    recorded_->hold();
    group_bytes_ = 0;
    if (written) {
        on_written(*written);
    } else {
        io_->run_one();
    }
    (written ? gatherer_after_commit_ : gatherer_).gather(*io_, [this] {
        request_time_.reset();
        return group_bytes_ < kGroupBytes;
    });
    request_time_.reset();
    if (const auto ticket = companion_ ? companion_->next_read() : std::nullopt) {
        handle(Read{*ticket});
    }
    const Instant turn_time = clock_.now().local;
    gate_->turn(turn_time);
    if (roster_service_) roster_service_->turn(turn_time);
    recorded_->release();
    if (turn_time >= next_claim_) claim_leadership(turn_time);
    if (turn_time < serves_snapshot_until_ && replica_->taking_snapshot())
        serves_snapshot_until_ = turn_time + kAfterSnapshot;
    look_at_session_limits();
    look_for_fork();
    look_for_refused_snapshot();
    look_for_unreadable_data();
    flush();
    marks_->after_turn();
    return_memory();
    ++counts_.turns;
    show_counts();
}

// --- What happens ---

void RealServer::handle(const Input& input) {
    ++counts_.steps;
    if (!last_copy_) recorded_->handle(input);
}

void RealServer::on_part(ServerId from) {
    const Instant now = clock_.now().local;
    Instant& last = last_part_[from];
    if (isolated_ || magnitude(now - last) < replica_->raft().options().heartbeat_interval) return;
    last = now;
    handle(Receiving{from});
}

void RealServer::on_request(const ClientRequest& request) {
    ++counts_.steps;
    if (!request_time_) request_time_ = clock_.now();
    if (auto body = answer_for_backup(request))
        return reply({request.client, request.request, ReplyStatus::Ok, {}, {}, *std::move(body)});
    if (last_copy_) return reply(last_copy_->answer(request));
    if (request.kind == RequestKind::ReadSnapshot || request.kind == RequestKind::TakeSnapshot)
        serves_snapshot_until_ = request_time_->local + kAfterSnapshot;
    if (request.kind == RequestKind::ChangeMembers) return gate_->request(request);
    recorded_->request(request);
    group_bytes_ += request.body.size() + kRequestBytes;
}

std::optional<std::string> RealServer::answer_for_backup(const ClientRequest& request) {
    if (request.kind == RequestKind::Status && request.body.bytes() == kAskForFolder)
        return encode(FolderReply{encode(origin_), last_copy_ != nullptr, replica_->status()});
    if (request.kind != RequestKind::ReadSnapshot) return std::nullopt;
    // A snapshot that this turn has installed is not reported yet.
    if (!last_copy_) {
        recorded_->release();
        recorded_->hold();
    }
    // A busy server may compact this entry before the client asks for its chain.
    const auto piece = decode_snapshot_piece_request(request.body.bytes());
    const std::optional<SnapshotMeta>& snapshot = replica_->raft().snapshot();
    if (piece && snapshot && snapshot->index() >= piece->at_least) marks_->mark(snapshot->index());
    const std::optional<ChainsRequest> wanted = decode_chains_request(request.body.bytes());
    if (!wanted) return std::nullopt;
    const auto& founders = founders_.voters();
    const bool is_founder = std::ranges::count(founders, id_) > 0;
    return encode(ChainsReply{.earlier = marks_->mark(wanted->earlier),
                              .later = marks_->mark(wanted->later),
                              .founders = is_founder ? static_cast<uint32_t>(founders.size()) : 0});
}

void RealServer::show_counts() {
    counts_.commits = replica_->commits();
    counts_.writes = worker_->writes();
    shown_.turns.store(counts_.turns, std::memory_order_relaxed);
    shown_.busy.store(counts_.busy, std::memory_order_relaxed);
    shown_.steps.store(counts_.steps, std::memory_order_relaxed);
    shown_.commits.store(counts_.commits, std::memory_order_relaxed);
    shown_.writes.store(counts_.writes, std::memory_order_relaxed);
    shown_.received.store(counts_.traffic.received, std::memory_order_relaxed);
    shown_.sent.store(counts_.traffic.sent, std::memory_order_relaxed);
    shown_.term.store(replica_->raft().current_term().value(), std::memory_order_relaxed);
    shown_.leader.store(replica_->raft().leader().value(), std::memory_order_relaxed);
}

Duration RealServer::disk_silence() const {
    const int64_t since = silent_since_.load(std::memory_order_relaxed);
    return since == 0 ? Duration{} : clock_.now().local - Instant{since};
}

void RealServer::on_written(WriteId upto) {
    // The worker's event may come after a later commit of the loop itself.
    last_written_ = std::max(last_written_, upto);
    silent_since_ = last_written_ < last_write_ ? clock_.now().local.nanos : 0;
    handle(Written{upto});
}

void RealServer::on_write_failed(WriteId id, const Error& why) {
    if (!failure_ && worker_->has_lost_file()) {
        lost_file_ = why;
        return;
    }
    handle(WriteFailed{id});
    stop_for_disk("write to", why);
}

void RealServer::stop_for_disk(const char* verb, const Error& why) {
    if (failure_) return;
    disk_failure_ = why;
    failure_ = Error{
        fmt::format("server {} cannot {} its disk and stops: {}", id_.value(), verb, why.message)};
}

// After a start or a long backlog, the allocator would keep the memory of the log for ever.
// A start loads at most log_memory_bytes, so the first drop is smaller than later ones.
void RealServer::return_memory() {
    const Raft& raft = replica_->raft();
    const uint64_t held = raft.log().bytes_in_memory();
    log_bytes_peak_ = std::max(log_bytes_peak_, held);
    const uint64_t worth_returning = log_has_shrunk_ ? 64 << 20 : 8 << 20;
    const bool has_shrunk = log_bytes_peak_ - held >= worth_returning;
    const bool has_loaded =
        loads_upto_ && raft.last_applied() >= std::min(loads_upto_, raft.log().last_index());
    if (!has_loaded && !has_shrunk) return;
    if (has_loaded) loads_upto_ = {};
    log_has_shrunk_ |= has_shrunk;
    log_bytes_peak_ = held;
#ifdef __GLIBC__
    ::malloc_trim(0);
#endif
}

void RealServer::look_for_damage() {
    if (const std::optional<Error> damage = store_->damage()) stop_for_disk("read", *damage);
}

void RealServer::look_for_fork() {
    const std::optional<HistoryForked>& fork = replica_->raft().forked();
    if (!fork || failure_) return;
    failure_ = Error{fmt::format("server {} stops: {}", id_.value(), words_of(*fork))};
}

LeaderClaim RealServer::our_claim() const {
    const Raft& raft = replica_->raft();
    const std::size_t voters = raft.configuration().voters().size();
    return {.server = id_,
            .term = raft.current_term(),
            .voters = static_cast<uint8_t>(std::min<std::size_t>(voters, UINT8_MAX))};
}

void RealServer::claim_leadership(Instant now) {
    const Raft& raft = replica_->raft();
    if (raft.role() != Role::Leader || isolated_) return;
    next_claim_ = now + raft.options().heartbeat_interval / 2;
    for (const auto& [server, peer] : peers_) {
        const bool is_connected = peer->reached() || acceptor_.connection_of(server) != nullptr;
        if (is_connected && !raft.configuration().contains(server)) {
            send_to(server, greetings_.with(our_claim()));
        }
    }
}

// An only voter is about to lead, so it need not do so yet. Then it answers no client before it
// stops.
void RealServer::look_for_split(const LeaderClaim& theirs) {
    const Raft& raft = replica_->raft();
    const bool always_alone = founders_.all() == std::vector{id_} &&
                              raft.configuration() == founders_ && raft.log().last_index();
    if (raft.role() != Role::Leader && !always_alone) return;
    LeaderClaim ours = our_claim();
    if (raft.role() != Role::Leader) ours.voters = 0;  // one that leads already goes first
    const auto split = rivals_.hear(theirs, ours, always_alone, clock_.now().local);
    if (!split) return;
    if (!split->we_stop) return log_("ERROR: " + split->words);
    // One claim may be the proof, and the other leader may have had none of ours yet.
    if (raft.role() == Role::Leader) claim_leadership(clock_.now().local);
    stop_if(Error{split->words});
    if (split_note_.empty()) return;
    if (const auto error = replace_durably({split_note_}, split->words)) log_(error->message);
}

void RealServer::look_for_refused_snapshot() {
    if (!replica_->snapshot_refused() || failure_) return;
    failure_ =
        Error{fmt::format("server {} stops: this release cannot load its snapshot at {}. Either a "
                          "newer release or another application wrote "
                          "it, or the application's state changed without `since` "
                          "(docs/own-service.md). Start the release "
                          "that wrote the snapshot, or replace the server (docs/real-hosts.md)",
                          id_.value(), replica_->raft().snapshot()->index().value())};
}

// The remaining reason for a replica to be stuck: the store has noticed no damage, but has returned
// nothing, or other data than it was given.
void RealServer::look_for_unreadable_data() {
    if (!replica_->stuck()) return;
    stop_for_disk("read",
                  Error{"an entry or its snapshot is missing there, or differs from what was "
                        "written. Check the disk, and replace the server (docs/real-hosts.md)"});
}

void RealServer::begin_to_stop() {
    if (stopping_) return;
    stopping_ = true;
    stop_by_ = clock_.now().local + replica_->raft().options().election_timeout_max * 2;
    if (replica_->raft().role() == Role::Leader) {
        log_("stopping; transferring the leadership");
        handle(Transfer{Replica::kTicketsOfOthers, ServerId()});
    } else {
        log_("stopping");
    }
}

// True if another server leads by now, if the transfer has ended, or if it takes too long.
bool RealServer::may_end() const {
    const Raft& raft = replica_->raft();
    return raft.role() != Role::Leader || !raft.transferring() || clock_.now().local >= stop_by_;
}

// --- Environment ---

void RealServer::send(Send& send) {
    if (!isolated_) send_to(send.to, std::move(send.message));
}

void RealServer::send_to(ServerId server, Message&& message) {
    const auto found = peers_.find(server);
    if (found == peers_.end()) return;
    Peer& peer = *found->second;
    if (!peer.has_messages()) senders_.emplace_back(server, &peer);
    peer.send(std::move(message));
}

void RealServer::stepped(const Raft& raft, const Input&, const Output& output) {
    role_log_.stepped(raft, output);
    marks_->stepped(output);
    if (companion_) companion_->stepped(raft, output);
}

void RealServer::restored(const SnapshotMeta& snapshot, uint64_t) {
    loads_upto_ = std::max(loads_upto_, snapshot.index());
    log_(fmt::format("loaded the snapshot at {}", snapshot.index().value()));
}

void RealServer::look_at_session_limits() {
    const SessionLimits& limits = replica_->sessions().limits();
    if (limits == sessions_before_) return;
    sessions_before_ = limits;
    log_(limits == sessions_
             ? "the limits of client sessions are now those in the cluster's file"
             : "the limits of client sessions differ from `sessions` in this server's copy of the "
               "cluster's file; they change when a server with this copy becomes the leader");
}

// First the messages, because other servers must write entries to their disks, too. Then our own
// writes. Replies are last, because their outcome is already decided. Writes that the loop commits
// itself stay in `writes_`.
void RealServer::flush() {
    for (const auto& [server, peer] : senders_)
        peer->flush(acceptor_.connection_of(server), &encoded_);
    std::erase_if(senders_, [](const auto& sender) { return !sender.second->has_messages(); });
    for (quick::EncodedRange& each : encoded_) each.entries = {};  // or they would stay in memory
    if (!writes_.empty()) {
        last_write_ = writes_.back().id;
        if (silent_since_ == 0) silent_since_ = clock_.now().local.nanos;
    }
    if (!worker_->may_commit_here(writes_)) worker_->submit(writes_);
    acceptor_.flush();
    arm_timer();
}

void RealServer::set_deadline(Instant deadline) {
    deadline_ = deadline;
}

// If the deadline has moved to a later time, the timer stays as it is. It then fires too early, and
// is set again.
void RealServer::arm_timer() {
    if (armed_for_ <= deadline_) return;
    armed_for_ = deadline_;
    timer_.expires_at(clock_.steady(deadline_));
    timer_.async_wait([this](const auto& error) {
        if (error) return;  // the timer was set again
        armed_for_ = Instant::never();
        if (clock_.now().local >= deadline_) handle(Wake{});
    });
}

}  // namespace

std::unique_ptr<TcpServer> TcpServer::make(Setup setup) {
    return std::make_unique<RealServer>(std::move(setup));
}

}  // namespace wavetank
