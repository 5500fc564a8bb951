// Carries out what a library asks for, in order and in virtual time.
#include "sim/library/library_server.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>

#include "core/base/check.h"
#include "core/base/text.h"
#include "core/env/administration.h"
#include "sim/library/library_command.h"
#include "sim/library/library_libc.h"
#include "sim/world/world.h"

namespace wavetank {
namespace {

constexpr std::size_t kSentKept = 16;
constexpr uint32_t kHostVersion = 6;
static_assert(kHostVersion >= WAVETANK_SYSTEM_VERSION);

std::string_view view_of(wt_bytes bytes) {
    return {static_cast<const char*>(bytes.data), bytes.size};
}
wt_bytes bytes_of(const std::string& text) {
    return {text.data(), text.size()};
}

}  // namespace

LibraryServer::Host LibraryServer::make_host() {
    static const auto self = [](wt_host* host) -> LibraryServer& {
        return *static_cast<Host*>(host)->server;
    };
    Host host;
    host.version = kHostVersion;
    host.now = [](wt_host* h) { return self(h).now(); };
    host.elapsed = [](wt_host* h) { return (self(h).world_.now() + self(h).ahead_).nanos; };
    host.random = [](wt_host* h) { return self(h).random(); };
    host.wake_at = [](wt_host* h, int64_t when) { self(h).wake_at(when); };
    host.send = [](wt_host* h, uint32_t to, wt_bytes message) {
        self(h).send(to, view_of(message));
    };
    host.write = [](wt_host* h, const char* file, uint64_t offset, wt_bytes data) {
        return self(h).write(file, offset, view_of(data));
    };
    host.truncate = [](wt_host* h, const char* file, uint64_t size) {
        return self(h).truncate(file, size);
    };
    host.read = [](wt_host* h, const char* file, uint64_t offset, void* to, std::size_t size) {
        return self(h).read(file, offset, to, size);
    };
    host.sync = [](wt_host* h) { return self(h).sync(std::nullopt); };
    host.sync_later = [](wt_host* h, uint64_t token) { self(h).sync(token); };
    host.apply = [](wt_host* h, uint64_t index, wt_bytes command) {
        return self(h).apply(LogIndex(index), view_of(command));
    };
    host.save = [](wt_host* h) { return self(h).save(); };
    host.load = [](wt_host* h, uint64_t index, wt_bytes saved) {
        self(h).load(LogIndex(index), view_of(saved));
    };
    host.reply = [](wt_host* h, uint64_t request, wt_bytes reply) {
        self(h).reply(request, view_of(reply));
    };
    host.refuse = [](wt_host* h, uint64_t request, uint32_t leader) {
        self(h).refuse(request, ServerId(leader));
    };
    host.log = [](wt_host* h, const char* line) {
        World& world = self(h).world_;
        if (!world.tracing() || self(h).has_ended_) return;
        World::TraceLine logged{TraceKind::Wake, ServerId(h->id), {}};
        logged.topic = TraceTopic::Log;
        world.trace(std::move(logged), without_colours(line));
    };
    host.stop = [](wt_host* h) { self(h).stop(); };
    host.rename = [](wt_host* h, const char* from, const char* to) {
        return self(h).rename({from, to});
    };
    host.remove = [](wt_host* h, const char* file) { return self(h).rename({file, std::nullopt}); };
    host.file_size = [](wt_host* h, const char* file) { return self(h).file_size(file); };
    host.list_files = [](wt_host* h, wt_bytes* names) { return self(h).list_files(names); };
    host.system_call = [](wt_host* h, wt_system_call* call) -> int64_t {
        if (self(h).has_kit_linux()) return self(h).linux_->call_of_kit(*call);
        call->deed = "uses sockets or files, which the library had not declared when it was loaded";
        return WT_CALL_NOT_SIMULATED;
    };
    return host;
}

Node::MakeServer library_servers(const Libraries& libraries) {
    const auto cluster = std::make_shared<LibraryServer::Cluster>();
    cluster->libraries = libraries;
    return [cluster](World& world, Node& node, const Node::Setup& setup) {
        return std::make_unique<LibraryServer>(world, node, setup, cluster);
    };
}

LibraryServer::LibraryServer(World& world, Node& node, const Node::Setup& setup,
                             std::shared_ptr<Cluster> cluster)
    : world_(world),
      node_(node),
      cluster_(std::move(cluster)),
      first_members_(setup.initial.configuration),
      make_machine_(setup.machine),
      on_crash_(setup.disk.on_crash),
      disk_(world.chance().draw(ChanceKind::LibraryDisk, setup.position, 0)),
      host_(make_host()) {
    host_.server = this;
    host_.id = setup.options.id.value();
    const Configuration& of_cluster = world.committed_configuration().configuration;
    host_.servers = static_cast<uint32_t>(of_cluster.voters().size());
    host_.run_random = world.chance().draw(ChanceKind::LibraryRandom, 0, 0);
    host_.snapshot_entries = setup.options.snapshot_entries;
    host_.heartbeat_interval = setup.options.heartbeat_interval.nanos;
    host_.election_timeout_min = setup.options.election_timeout_min.nanos;
    host_.election_timeout_max = setup.options.election_timeout_max.nanos;
    make_linux(setup);
}

void LibraryServer::make_linux(const Node::Setup& setup) {
    const SystemLibrary& first = *libraries_.first;
    const bool is_of_kit = first.passes_system_calls();
    if (!is_of_kit && !first.asks_for(WT_OWN_SOCKETS_AND_FILES)) return;
    const bool is_exact = is_of_kit ? first.declares(WT_EXACT_FOLDER_SYNCS) &&
                                          libraries_.later->declares(WT_EXACT_FOLDER_SYNCS)
                                    : !first.asks_for(WT_SYNCS_COVER_ALL_NAMES);
    linux_.emplace(
        *this, cluster_->connections,
        LinuxOptions{.server = host_.id,
                     .seed = world_.chance().draw(ChanceKind::LibraryDisk, setup.position, 0),
                     .wall_ahead = kLibraryWallAhead,
                     .heartbeat_interval = setup.options.heartbeat_interval,
                     .election_timeout_min = setup.options.election_timeout_min,
                     .election_timeout_max = setup.options.election_timeout_max,
                     .syncs_cover_all_names = !is_exact,
                     .keeps_addresses = is_of_kit},
        is_of_kit);
}

LibraryServer::~LibraryServer() {
    if (running()) destroy();
    linux_.reset();
}

void LibraryServer::destroy() {
    const InsideServer inside(&host_);
    if (library_->destroy != nullptr && !was_left_) library_->destroy(server_);
    server_ = nullptr;
}

void LibraryServer::broken(const std::string& what) const {
    std::fprintf(stderr, "server %u breaks a rule of wavetank_system.h: it %s\n", host_.id,
                 what.c_str());
    std::abort();
}

std::optional<Recovered> LibraryServer::recover() {
    return lost_ ? std::nullopt : std::optional(Recovered());
}

std::optional<Error> LibraryServer::change_disk(const DiskChange& change, HostedServer*) {
    if (change.kind == DiskChangeKind::Fail) errors_.set(change.errors);
    if (change.kind == DiskChangeKind::Fill)
        errors_.set({.write = true, .fault = change.errors.fault});
    is_full_ =
        change.kind == DiskChangeKind::Fill || (is_full_ && change.kind == DiskChangeKind::Rot);
    if (change.kind == DiskChangeKind::Rot) changes_bits_ = true;
    if (change.kind == DiskChangeKind::Mend) {
        errors_.set({});
        changes_bits_ = false;
    }
    if (change.kind == DiskChangeKind::Lose) {
        lost_ = true;
        if (world_.observer() != nullptr) world_.observer()->on_wiped(node_.id());
    }
    return std::nullopt;
}

bool LibraryServer::start(const Recovered&) {
    CHECK(!running());
    state_.emplace(make_machine_());
    applied_ = loaded_ = LogIndex();
    seen_ = wt_state{};
    learners_ = 0;
    last_term_ = Term();
    members_ = first_members_;
    next_sync_ = disk_free_ = world_.now();
    alarm_.reset();
    disk_has_failed_ = has_ended_ = stops_ = was_left_ = leaves_its_term_ = false;
    library_ = (library_ == nullptr ? libraries_.first : libraries_.later)
                   ->for_a_start(world_, read_disk());
    offer_hold_ups();
    world_.begin_input(world_.given_input());
    enter([this] { server_ = library_->create(&host_); });
    if (was_left_) server_ = this;  // it runs until its acts come to the stop, and gets no call
    if (server_ != nullptr) {
        carry_out();
        return true;
    }
    if (!has_ended_) broken("does not start: wavetank_create returned NULL");
    crash_disk();
    forget();
    return false;
}

LinuxPort* LibraryServer::read_disk() {
    std::optional<uint64_t> damage;
    if (fails(changes_bits_, DiskError::Damage)) {
        damage = world_.chance().draw(ChanceKind::LibraryDisk, host_.id - 1, node_.starts());
    }
    files_ = damage ? disk_.damaged_files(*damage) : disk_.durable_files();
    cluster_->connections.servers = world_.servers();
    return linux_ ? &linux_->start(damage) : nullptr;
}

void LibraryServer::crash() {
    CHECK(running());
    crash_disk();
    destroy();
    forget();
}

void LibraryServer::forget() {
    if (has_ended_) draws_ = draws_at_stop_;
    last_sent_.clear();
    acts_.clear();
    waiting_.clear();
    world_.library_traffic() -= std::exchange(unread_, {});
    open_.clear();
    held_.clear();
    syncing_.clear();
    unsynced_bytes_ = 0;
    ahead_ = {};
    has_sent_ = has_received_ = false;
}

void LibraryServer::crash_disk() {
    std::vector<std::string> of_linux = linux_ ? linux_->crash() : std::vector<std::string>();
    if (!world_.tracing()) return disk_.crash(on_crash_);
    LibraryDisk::Losses losses;
    disk_.crash(on_crash_, &losses);
    const std::string words = words_of_losses(losses, std::move(of_linux));
    if (words.empty()) return;
    World::TraceLine line{TraceKind::Wake, node_.id(), {}};
    line.topic = TraceTopic::CrashLoss;
    world_.trace(std::move(line), "its crash loses " + words);
    if (world_.observer() != nullptr) world_.observer()->on_library_loss(node_.id(), words);
}

// --- Events ---

void LibraryServer::enter(const std::function<void()>& what) {
    const InsideServer inside(&host_);
    update_hold_ups();
    if (linux_) linux_->begin_event();
    was_left_ = !fork_at_stop_.call(what, [this] {
        if (running()) destroy();
    });
    if (linux_) linux_->end_event();
}

void LibraryServer::call(std::function<void()> what) {
    if (!acts_.empty()) {
        waiting_.push_back({std::move(what), world_.given_input()});
        return;
    }
    world_.begin_input(world_.given_input());
    enter(what);
    carry_out();
}

void LibraryServer::receive(const PeerMessage& message) {
    const MessageLoad one{1, message.bytes.size()};
    unread_ += one;
    world_.library_traffic() += one;
    call([this, one, from = message.from, bytes = std::string(message.bytes)] {
        unread_ -= one;
        world_.library_traffic() -= one;
        has_received_ = true;
        ++received_;
        if (is_tcp(bytes)) return linux_->receive(from.value(), bytes);
        const std::string_view own = std::string_view(bytes).substr(linux_ ? 1 : 0);
        library_->receive(server_, from.value(), {own.data(), own.size()});
    });
}

// The node's clock may have been set back meanwhile, or the library may have set another alarm.
void LibraryServer::wake() {
    if (world_.tracing()) trace(TraceKind::Wake, "its timer fires");
    call([this] {
        if (linux_) linux_->on_time();
        if (!alarm_ || has_ended_) return;
        if (now() < *alarm_) return set_deadline();
        alarm_.reset();
        library_->wake(server_);
    });
}

// The library has made all its syncs in one call, so their times were set by the speed at its
// beginning. Those that have not begun get a new time. The library's clock may then be ahead.
void LibraryServer::on_disk_speed() {
    if (!running() || acts_.empty()) return;
    Instant before = std::get<Sync>(acts_.front()).done;
    disk_free_ = before;
    for (Act& act : acts_) {
        auto* sync = std::get_if<Sync>(&act);
        if (sync == nullptr) continue;
        if (sync->done != before) {  // otherwise it is done together with the last one
            before = sync->done;
            next_sync_ = disk_free_;
            disk_free_ = next_sync_ + node_.drive().time_of(sync->bytes);
        }
        sync->done = disk_free_;
    }
    node_.rearm(true);
}

void LibraryServer::on_written() {
    CHECK(!syncing_.empty());
    const Sync sync = syncing_.front();
    syncing_.pop_front();
    if (world_.tracing()) trace(TraceKind::Durable, sync.fails ? "a sync fails" : "a sync is done");
    if (!sync.fails) world_.member_history().on_durable(node_.id(), sync.members_shown);
    if (!sync.is_of_linux) sync.fails ? disk_.fail_sync(on_crash_) : disk_.end_sync();
    if (sync.token) {
        return call([this, sync] {
            if (sync.is_of_linux) return linux_->on_synced(sync.fails);
            if (has_kit_linux()) linux_->count_ended_sync(sync.fails);
            (sync.fails ? library_->sync_failed : library_->synced)(server_, *sync.token);
        });
    }
    if (has_kit_linux()) linux_->end_blocking_sync(sync.is_of_linux, sync.fails);
    CHECK(!acts_.empty() && std::holds_alternative<Sync>(acts_.front()));
    acts_.pop_front();
    carry_out();
}

// Continues until a sync takes time, or until nothing is left to do.
void LibraryServer::carry_out() {
    while (true) {
        for (; !acts_.empty(); acts_.pop_front()) {
            stops_ = std::holds_alternative<Stop>(acts_.front());
            if (stops_) return;
            carry_out(acts_.front());
            const auto* send = std::get_if<SendMessage>(&acts_.front());
            has_sent_ |= send != nullptr && !is_tcp(send->bytes);
            const auto* sync = std::get_if<Sync>(&acts_.front());
            if (sync == nullptr || sync->token) continue;
            if (has_sent_) look_at_log();
            return;
        }
        ahead_ = {};
        look();
        if (has_sent_ && std::exchange(term_of_last_send_, seen_.term) != seen_.term) {
            world_.pair_coverage().on_state(node_.position(), "a library speaks in a new term",
                                            world_.now());
        }
        has_sent_ = has_received_ = false;
        if (waiting_.empty()) return;
        const Waiting next = std::move(waiting_.front());
        waiting_.pop_front();
        world_.begin_input(next.input);
        enter(next.call);
    }
}

void LibraryServer::carry_out(const Act& act) {
    if (const auto* change = std::get_if<LibraryDisk::Change>(&act)) {
        disk_.change(*change);
    } else if (const auto* rename = std::get_if<LibraryDisk::Rename>(&act)) {
        disk_.change(*rename);
    } else if (const auto* sync = std::get_if<Sync>(&act)) {
        if (!sync->is_of_linux) disk_.begin_sync();
        syncing_.push_back(*sync);
        syncing_.back().members_shown = world_.member_history().shown(node_.id());
        const Instant done = std::max(world_.now(), sync->done);
        node_.drive().occupy_until(done);
        node_.drive().finish_at(done);
    } else if (const auto* send = std::get_if<SendMessage>(&act)) {
        if (!node_.message_leaves()) return;
        const bool is_bare = is_tcp(send->bytes) && has_only_acknowledgements(send->bytes);
        world_.send_bytes(node_.position(), send->to, send->bytes, words_of_message(send->bytes),
                          is_bare);
        if (!is_bare && (library_->describe != nullptr || linux_))
            last_sent_.push_back(send->bytes);
        if (last_sent_.size() > kSentKept) last_sent_.pop_front();
    } else if (const auto* applied = std::get_if<Applied>(&act)) {
        if (world_.observer() == nullptr) return;
        AppliedEntry application{applied->index, applied->entry, applied->executed,
                                 applied->machine_digest};
        application.request = applied->request;
        world_.observer()->on_apply(node_.id(), application);
    } else if (const auto* answer = std::get_if<Answer>(&act)) {
        carry_out(*answer);
    }
}

void LibraryServer::carry_out(const Answer& answer) {
    const auto asker = open_.extract(answer.request);
    if (asker.empty()) {
        auto operation = cluster_->store_requests.close(answer.request, answer.reply);
        if (operation) node_.reply(*std::move(operation));
        return;
    }
    const RequestKind kind = asker.mapped().kind;
    if (kind == RequestKind::ChangeMembers) answered_changes_.push_back(answer.request);
    const bool is_command = kind != RequestKind::Query && kind < RequestKind::Status;
    if (!answer.refuses) observe({LibraryRequest::Stage::Answered, answer.request});
    if (answer.refuses && is_command) observe({LibraryRequest::Stage::Refused, answer.request});
    ClientReply reply = answer.reply;
    reply.client = asker.mapped().client;
    reply.request = asker.mapped().request;
    if (reply.status == ReplyStatus::Busy) reply.leader = node_.id();
    const bool done = reply.status == ReplyStatus::Ok;
    if (done && kind == RequestKind::Transfer) {
        cluster_->transfers.on_claim(asker.mapped().transfer);
        count_transfers();
    }
    if (reply.request != 0) node_.reply(std::move(reply));
}

void LibraryServer::observe(const LibraryRequest& request) {
    if (world_.observer() != nullptr) world_.observer()->on_library_request(node_.id(), request);
}

void LibraryServer::count_transfers() {
    for (std::size_t left = cluster_->transfers.take_true_ones(); left > 0; --left) {
        world_.on_library_transfer();
    }
}

// --- What the library asks for ---

int64_t LibraryServer::now() {
    const Instant clock = node_.clock().local(world_.now() + ahead_);
    if (clock < last_clock_) clock_ahead_ = clock_ahead_ + (last_clock_ - clock);
    last_clock_ = clock;
    return (clock + clock_ahead_).nanos;
}

void LibraryServer::wake_at(int64_t when) {
    if (has_ended_) return;
    alarm_ = when;
    set_deadline();
}

void LibraryServer::set_deadline() {
    const int64_t when =
        std::min(alarm_.value_or(INT64_MAX), linux_ ? linux_->timer().nanos : INT64_MAX);
    // No run reaches such a time, and sums with it could overflow.
    const bool never = when > Instant::never().nanos / 4 * 3;
    node_.set_deadline(never ? Instant::never()
                             : Instant{std::max<int64_t>(when, 0)} - clock_ahead_);
}

void LibraryServer::send(uint32_t to, std::string_view message) {
    if (has_ended_) return;
    if (to == 0 || to > world_.servers()) broken(fmt::format("sends to server {}", to));
    if (library_->receive == nullptr) broken("calls wt_send, but does not export wavetank_receive");
    acts_.emplace_back(SendMessage{
        ServerId(to), std::string(linux_ ? 1 : 0, LibraryLinux::kOfAdapter).append(message)});
}

uint64_t LibraryServer::random() {
    return world_.chance().draw(ChanceKind::LibraryRandom, host_.id, draws_++);
}

// Decides at the time of the call, because a library that waits for a sync is told its result
// before that time has passed.
bool LibraryServer::fails(bool by_fault, DiskError error) {
    if (!by_fault) return false;
    const bool first = !std::exchange(disk_has_failed_, true);
    if (!has_ended_) world_.on_library_disk_error(node_.id(), error, first);
    return true;
}

int LibraryServer::write(const char* file, uint64_t offset, std::string_view bytes) {
    if (fails(errors_.write_fails(), DiskError::Write)) return WT_FAILED;
    files_[file].write(offset, bytes);
    unsynced_bytes_ += bytes.size();
    has_written_ = true;
    acts_.emplace_back(LibraryDisk::Change{file, offset, std::string(bytes)});
    return 0;
}

int LibraryServer::truncate(const char* file, uint64_t size) {
    if (fails(errors_.write_fails(), DiskError::Write)) return WT_FAILED;
    const auto found = files_.find(file);
    if (found == files_.end() || size >= found->second.size()) return 0;
    found->second.resize(size);
    acts_.emplace_back(LibraryDisk::Change{.file = file, .place = size, .bytes = {}, .cuts = true});
    return 0;
}

std::size_t LibraryServer::read(const char* file, uint64_t offset, void* to, std::size_t size) {
    if (fails(errors_.read_fails(), DiskError::Read)) {
        return static_cast<std::size_t>(WT_FAILED);
    }
    const auto found = files_.find(file);
    return found == files_.end() ? 0 : found->second.read(offset, static_cast<char*>(to), size);
}

int LibraryServer::rename(const LibraryDisk::Rename& rename) {
    if (fails(errors_.write_fails(), DiskError::Write)) return WT_FAILED;
    if (!files_.contains(rename.from)) return WT_NO_FILE;
    if (rename.to == rename.from) return 0;
    auto file = files_.extract(rename.from);
    if (rename.to) files_[*rename.to] = std::move(file.mapped());
    unsynced_bytes_ += rename.from.size() + 1;  // of the directory
    acts_.emplace_back(rename);
    return 0;
}

int64_t LibraryServer::file_size(const char* file) {
    if (fails(errors_.read_fails(), DiskError::Read)) return WT_FAILED;
    const auto found = files_.find(file);
    return found == files_.end() ? WT_NO_FILE : static_cast<int64_t>(found->second.size());
}

int LibraryServer::list_files(wt_bytes* names) {
    *names = {"", 0};
    if (fails(errors_.read_fails(), DiskError::Read)) return WT_FAILED;
    names_.clear();
    for (const auto& [name, content] : files_) names_.append(name).push_back('\0');
    *names = bytes_of(names_);
    return 0;
}

int LibraryServer::sync(std::optional<uint64_t> token, bool is_of_linux) {
    if (has_ended_) return errors_.sync_fails() ? WT_FAILED : 0;
    if (token && library_->synced == nullptr) {
        broken("calls sync_later, but does not export wavetank_synced");
    }
    if (is_of_linux || has_kit_linux()) linux_->on_sync_begun(!token);
    const uint64_t bytes = std::exchange(unsynced_bytes_, 0);
    const Duration takes = node_.drive().time_of(bytes);
    const Instant now = world_.now() + ahead_;
    if (next_sync_ <= now) {
        next_sync_ = std::max(disk_free_, now);
        disk_free_ = next_sync_ + takes;
    }
    if (!token) ahead_ = disk_free_ - world_.now();
    const bool failed = fails(errors_.sync_fails(), DiskError::Sync);
    acts_.emplace_back(Sync{disk_free_, bytes, token, failed, is_of_linux});
    return failed ? WT_FAILED : 0;
}

// The library may change its state now, so its log can no longer be compared. Therefore nobody may
// count on it: the messages of this event are lost.
void LibraryServer::stop() {
    if (std::exchange(has_ended_, true)) return;
    ends_on_purpose_ = !disk_has_failed_;
    if (ends_on_purpose_ && !library_->stops_on_purpose())
        broken("stops because of its disk, but the disk has not failed");
    if (ends_on_purpose_ && !(running() && library_->has_started(server_)))
        broken("stops in wavetank_create, but the disk has not failed");
    std::erase_if(acts_, [](const Act& act) { return std::holds_alternative<SendMessage>(act); });
    acts_.emplace_back(Stop{});
    draws_at_stop_ = draws_;
    now();  // a later call must find nothing to change
    if (!library_->has_threads()) fork_at_stop_.on_stop();
}

const char* LibraryServer::must_stop() {
    if (!stops_) return nullptr;
    return ends_on_purpose_ ? "stops on purpose" : "stops because of its disk";
}

wt_bytes LibraryServer::apply(LogIndex index, std::string_view bytes) {
    if (has_ended_) return bytes_of(answer_);
    const std::optional<LibraryCommand> command = decode_library_command(bytes);
    if (!command) {
        broken(fmt::format("applies {} bytes at index {}, which no client has sent", bytes.size(),
                           index.value()));
    }
    if (index && index <= applied_) {
        broken(fmt::format("applies index {} after {}", index.value(), applied_.value()));
    }
    if (index) applied_ = index;
    if (command->is_question) {
        observe({LibraryRequest::Stage::Read, command->request, applied_});
        answer_ = encode_library_reply(ClientReply{.body = state_->query(command->body)});
        return bytes_of(answer_);
    }
    if (!index) broken("applies a command that is no question with index 0");
    Entry entry;
    entry.kind = EntryKind::Command;
    entry.payload = Payload::copy_of(command->body);
    entry.time = command->time;
    const bool executed = state_->apply(index, entry);
    answer_ =
        encode_library_reply(reply_of(*state_, *decode_session_command(command->body), index));
    acts_.emplace_back(
        Applied{index, std::move(entry), executed, state_->digest(), command->request});
    return bytes_of(answer_);
}

wt_bytes LibraryServer::save() {
    if (has_ended_) return bytes_of(answer_);
    answer_.clear();
    state_->freeze();
    while (!state_->save_some(answer_, 1 << 20)) {
    }
    state_->thaw();
    world_.on_library_save();
    return bytes_of(answer_);
}

void LibraryServer::load(LogIndex index, std::string_view saved) {
    if (has_ended_) return;
    if (!state_->load(saved)) broken("loads a state that `save` has not returned");
    applied_ = loaded_ = index;
    world_.on_library_load(node_.id(), index, !running());
}

}  // namespace wavetank
