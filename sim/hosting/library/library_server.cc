// Carries out what a library asks for, in order and in virtual time.
#include "sim/hosting/library/library_server.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>

#include "core/base/check.h"
#include "core/base/text.h"
#include "core/env/administration.h"
#include "sim/disk/disk_quality.h"
#include "sim/hosting/library/library_command.h"
#include "sim/hosting/library/library_libc.h"
#include "sim/hosting/loader/system_call_trap.h"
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

// The host's own system calls are real: it may write a trace, and map memory.
template <auto Function, class... Arguments>
auto LibraryServer::without_trap(wt_host* host, Arguments... arguments) {
    const SystemCallTrap trap(false);
    return (static_cast<Host*>(host)->server->*Function)(arguments...);
}

LibraryServer::Host LibraryServer::make_host() {
    using Self = LibraryServer;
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
        without_trap<&Self::send>(h, to, view_of(message));
    };
    host.write = [](wt_host* h, const char* file, uint64_t offset, wt_bytes data) {
        return without_trap<&Self::write>(h, file, offset, view_of(data));
    };
    host.truncate = without_trap<&Self::truncate>;
    host.read = without_trap<&Self::read>;
    host.sync = [](wt_host* h) { return without_trap<&Self::sync_all>(h, std::nullopt); };
    host.sync_later = [](wt_host* h, uint64_t token) { without_trap<&Self::sync_all>(h, token); };
    host.apply = [](wt_host* h, uint64_t index, wt_bytes command) {
        return without_trap<&Self::apply>(h, LogIndex(index), view_of(command));
    };
    host.save = without_trap<&Self::save>;
    host.load = [](wt_host* h, uint64_t index, wt_bytes saved) {
        without_trap<&Self::load>(h, LogIndex(index), view_of(saved));
    };
    host.reply = [](wt_host* h, uint64_t request, wt_bytes reply) {
        without_trap<&Self::reply>(h, request, view_of(reply));
    };
    host.refuse = [](wt_host* h, uint64_t request, uint32_t leader) {
        self(h).refuse(request, ServerId(leader));
    };
    host.log = [](wt_host* h, const char* line) {
        World& world = self(h).world_;
        if (!world.tracing() || self(h).has_ended_) return;
        const SystemCallTrap trap(false);
        World::TraceLine logged{TraceKind::Wake, ServerId(h->id), {}};
        logged.topic = TraceTopic::Log;
        world.trace(std::move(logged), without_colours(line));
    };
    host.stop = without_trap<&Self::stop>;
    host.rename = without_trap<&Self::rename>;
    host.remove = [](wt_host* h, const char* file) {
        return without_trap<&Self::rename>(h, file, nullptr);
    };
    host.file_size = without_trap<&Self::file_size>;
    host.list_files = without_trap<&Self::list_files>;
    host.system_call = without_trap<&Self::system_call>;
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
      host_(make_host()),
      linux_(*this, cluster_->connections, options_of_linux(setup)),
      folder_(linux_.first_working_folder()) {
    host_.server = this;
    host_.id = setup.options.id.value();
    const Configuration& of_cluster = world.committed_configuration().configuration;
    host_.servers = static_cast<uint32_t>(of_cluster.voters().size());
    host_.run_random = world.chance().draw(ChanceKind::LibraryRandom, 0, 0);
    host_.snapshot_entries = setup.options.snapshot_entries;
    host_.heartbeat_interval = setup.options.heartbeat_interval.nanos;
    host_.election_timeout_min = setup.options.election_timeout_min.nanos;
    host_.election_timeout_max = setup.options.election_timeout_max.nanos;
}

LinuxOptions LibraryServer::options_of_linux(const Node::Setup& setup) const {
    const SystemLibrary& first = *libraries_.first;
    const SystemLibrary& later = *libraries_.later;
    return {.server = setup.options.id.value(),
            .seed = world_.chance().draw(ChanceKind::LibraryDisk, setup.position, 0),
            .wall_ahead = kLibraryWallAhead,
            .heartbeat_interval = setup.options.heartbeat_interval,
            .election_timeout_min = setup.options.election_timeout_min,
            .election_timeout_max = setup.options.election_timeout_max,
            .syncs_cover_all_names = first.syncs_cover_all_names() || later.syncs_cover_all_names(),
            .keeps_addresses = !first.has_threads() || !later.has_threads(),
            .socket_buffer_bytes = setup.socket_buffer_bytes};
}

LibraryServer::~LibraryServer() {
    linux_.end_start();
    if (running()) destroy();
}

InsideServer LibraryServer::inside(const char* adapter_function) {
    // A server with threads turns the trap on by itself.
    return InsideServer(&host_, {.process = library_->is_sealed() ? &linux_.process() : nullptr,
                                 .traps = library_->is_sealed() && !library_->has_threads(),
                                 .traps_cycles = library_->may_read_cycles(),
                                 .adapter_function = adapter_function});
}

void LibraryServer::destroy() {
    const InsideServer scope = inside();
    if (library_->destroy != nullptr && !was_left_) library_->destroy(server_);
    server_ = nullptr;
}

void LibraryServer::broken(const std::string& what) const {
    SystemCallTrap::end();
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
    std::optional<uint64_t> damage;
    if (fails(changes_bits_, DiskError::Damage)) {
        damage = world_.chance().draw(ChanceKind::LibraryDisk, host_.id - 1, node_.starts());
    }
    library_ =
        (library_ == nullptr ? libraries_.first : libraries_.later)->for_a_start(world_, linux_);
    cluster_->connections.servers = world_.servers();
    linux_.start(damage);
    offer_hold_ups();
    world_.begin_input(world_.given_input());
    enter([this] { server_ = library_->create(&host_); });
    if (was_left_) server_ = this;  // it runs until its acts come to the stop, and gets no call
    if (server_ != nullptr) {
        carry_out();
        return true;
    }
    if (!has_ended_) broken("does not start: wavetank_create returned NULL");
    crash_machine();
    forget();
    return false;
}

void LibraryServer::crash() {
    CHECK(running());
    crash_machine();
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

// Unless a scenario asks for it, the cache keeps no data of wt_write, whose contract says that a
// start reads only what is durable. Nor does it keep the data of a failed sync, which Linux may
// evict.
void LibraryServer::crash_machine() {
    const uint64_t bits =
        mix(world_.chance().draw(ChanceKind::LibraryDisk, host_.id - 1, 0), node_.starts());
    const CrashCause cause =
        node_.crash_cause().value_or(drawn_crash_cause(on_crash_, bits, disk_has_failed_));
    const bool keeps_cache =
        cause == CrashCause::Kill && (node_.crash_cause() || !(writes_by_host_ || has_lost_sync_));
    has_lost_sync_ &= keeps_cache;
    if (keeps_cache && world_.tracing())
        trace(TraceKind::Wake, "only its process ends, so its unsynced writes stay in the cache");
    const std::vector<Tcp::Message> last =
        cause == CrashCause::Kill ? linux_.last_messages() : std::vector<Tcp::Message>();
    for (const auto& [to, segments] : last) {
        const std::string bytes = LibraryMessage{true, segments}.on_network();
        world_.send_bytes(node_.position(), ServerId(to), bytes, words_of_message(bytes), false);
    }
    tell_losses(linux_.crash(keeps_cache ? CrashCause::Kill : CrashCause::PowerCut));
}

// --- Events ---

void LibraryServer::enter(const std::function<void()>& what) {
    now();  // a step of the clock is noticed here, whether or not a look reads the clock
    update_hold_ups();
    linux_.begin_event();
    {
        const InsideServer scope = inside();
        was_left_ = !fork_at_stop_.call(what, [this] {
            if (running()) destroy();
        });
    }
    linux_.end_event();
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
        const auto [is_tcp, own] = LibraryMessage::of(bytes);
        if (is_tcp) return linux_.receive(from.value(), own);
        // In an upgrade, only one version may use wt_send.
        if (library_->receive != nullptr)
            library_->receive(server_, from.value(), {own.data(), own.size()});
    });
}

// The node's clock may have been set back meanwhile, or the library may have set another alarm.
void LibraryServer::wake() {
    if (world_.tracing()) trace(TraceKind::Wake, "its timer fires");
    call([this] {
        linux_.on_time();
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
    has_lost_sync_ |= sync.fails;
    const uint64_t number = linux_.end_sync(!sync.token, sync.fails);
    if (sync.token) {
        return call([this, sync, number] {
            if (sync.is_of_linux) return linux_.on_synced(number, sync.fails);
            if (linux_.is_of_kit()) linux_.count_ended_sync(sync.fails);
            (sync.fails ? library_->sync_failed : library_->synced)(server_, *sync.token);
        });
    }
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
            has_sent_ |= send != nullptr && !LibraryMessage::of(send->bytes).is_tcp;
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
    if (const auto* sync = std::get_if<Sync>(&act)) {
        syncing_.push_back(*sync);
        syncing_.back().members_shown = world_.member_history().shown(node_.id());
        const Instant done = std::max(world_.now(), sync->done);
        node_.drive().occupy_until(done);
        node_.drive().finish_at(done);
    } else if (const auto* send = std::get_if<SendMessage>(&act)) {
        if (!node_.message_leaves()) return;
        const auto [is_tcp, own] = LibraryMessage::of(send->bytes);
        const bool is_bare = is_tcp && has_only_acknowledgements(own);
        world_.send_bytes(node_.position(), send->to, send->bytes, words_of_message(send->bytes),
                          is_bare);
        if (!is_bare && (library_->describe != nullptr || is_tcp))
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
    const Duration steps = node_.clock().steps();
    if (const Duration step = steps - std::exchange(steps_seen_, steps); step < Duration()) {
        clock_ahead_ = clock_ahead_ - step;
        last_clock_ = last_clock_ + step;
        wall_step_ = wall_step_ + step;
    }
    if (clock < last_clock_) clock_ahead_ = clock_ahead_ + (last_clock_ - clock);
    last_clock_ = clock;
    return std::max(clock + clock_ahead_, busy_until_).nanos;
}

void LibraryServer::wake_at(int64_t when) {
    if (has_ended_) return;
    alarm_ = when;
    set_deadline();
}

void LibraryServer::set_deadline() {
    const int64_t when = std::min(alarm_.value_or(INT64_MAX), linux_.timer().nanos);
    // No run reaches such a time, and sums with it could overflow.
    const bool never = when > Instant::never().nanos / 4 * 3;
    node_.set_deadline(never ? Instant::never()
                             : Instant{std::max<int64_t>(when, 0)} - clock_ahead_);
}

void LibraryServer::send(uint32_t to, std::string_view message) {
    if (has_ended_) return;
    if (to == 0 || to > world_.servers()) broken(fmt::format("sends to server {}", to));
    if (library_->receive == nullptr) broken("calls wt_send, but does not export wavetank_receive");
    acts_.emplace_back(SendMessage{ServerId(to), LibraryMessage{false, message}.on_network()});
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

int64_t LibraryServer::system_call(wt_system_call* call) {
    if (linux_.is_of_kit()) return linux_.call_of_kit(*call);
    call->deed = "calls system_call of wt_host, but does not declare WT_PASSES_SYSTEM_CALLS";
    return WT_CALL_NOT_SIMULATED;
}

int LibraryServer::sync(std::optional<uint64_t> token, bool is_of_linux) {
    if (has_ended_) return errors_.sync_fails() ? WT_FAILED : 0;
    if (token && library_->synced == nullptr) {
        broken("calls sync_later, but does not export wavetank_synced");
    }
    linux_.on_sync_begun(!token, is_of_linux);
    const uint64_t bytes = std::exchange(unsynced_bytes_, 0);
    const Duration takes = node_.drive().time_of(bytes);
    const Instant now = world_.now() + ahead_;
    if (next_sync_ <= now) {
        next_sync_ = std::max(disk_free_, now);
        disk_free_ = next_sync_ + takes;
    }
    if (!token) ahead_ = disk_free_ - world_.now();
    const bool failed =
        fails((is_of_linux || is_told_of_errors()) && errors_.sync_fails(), DiskError::Sync);
    acts_.emplace_back(Sync{disk_free_, bytes, token, failed, is_of_linux});
    return failed ? WT_FAILED : 0;
}

void LibraryServer::stop() {
    if (has_ended_) return;
    end_here();
    if (!library_->has_threads() && library_->is_loaded()) fork_at_stop_.on_stop();
}

// The library may change its state now, so its log can no longer be compared. Therefore nobody may
// count on it: the messages of this event are lost.
void LibraryServer::end_here() {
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
