// Carries out what a library asks for, in order and in virtual time.
#include "sim/hosting/library/library_server.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <type_traits>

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
    LibraryServer& server = *static_cast<Host*>(host)->server;
    if constexpr (std::is_invocable_v<decltype(Function), LibraryFiles&, Arguments...>) {
        return (server.files_.*Function)(arguments...);
    } else {
        return (server.*Function)(arguments...);
    }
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
        return without_trap<&LibraryFiles::write>(h, file, offset, view_of(data));
    };
    host.truncate = without_trap<&LibraryFiles::truncate>;
    host.read = without_trap<&LibraryFiles::read>;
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
    host.answer_unknown = [](wt_host* h, uint64_t request) {
        self(h).acts_.emplace_back(Answer{request, {.status = ReplyStatus::Unknown}});
    };
    host.is_given_up = [](wt_host* h, uint64_t request) {
        return self(h).cluster_->requests.of_store.is_given_up(request);
    };
    host.log = [](wt_host* h, const char* line) {
        World& world = self(h).world_;
        if (!world.tracing() || self(h).start_.has_ended) return;
        const SystemCallTrap trap(false);
        World::TraceLine logged{TraceKind::Wake, ServerId(h->id), {}};
        logged.topic = TraceTopic::Log;
        world.trace(std::move(logged), without_colours(line));
    };
    host.stop = without_trap<&Self::stop>;
    host.rename = without_trap<&LibraryFiles::rename>;
    host.remove = [](wt_host* h, const char* file) {
        return without_trap<&LibraryFiles::rename>(h, file, nullptr);
    };
    host.file_size = without_trap<&LibraryFiles::file_size>;
    host.list_files = without_trap<&LibraryFiles::list_files>;
    host.system_call = without_trap<&Self::system_call>;
    return host;
}

Node::MakeServer library_servers(const Libraries& libraries) {
    return library_servers(std::make_shared<LibraryServer::Cluster>(libraries));
}

Node::MakeServer library_servers(const std::shared_ptr<LibraryServer::Cluster>& cluster) {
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
      start_{.id = setup.options.id.value()},
      disk_(world, node, start_, setup.disk.on_crash),
      host_(make_host()),
      linux_(*this, cluster_->connections, options_of_linux(setup)),
      files_(
          start_, disk_, linux_,
          libraries_.first->handles(WT_DISK_ERRORS) && libraries_.later->handles(WT_DISK_ERRORS)) {
    cluster_->all.push_back(this);
    host_.server = this;
    host_.id = setup.options.id.value();
    const Configuration& of_cluster = world.committed_configuration().configuration;
    host_.servers = static_cast<uint32_t>(of_cluster.voters().size());
    host_.run_random = world.chance().draw(ChanceKind::LibraryRandom, 0, 0);
    host_.snapshot_entries = setup.options.snapshot_entries;
    host_.heartbeat_interval = setup.options.heartbeat_interval.nanos;
    host_.election_timeout_min = setup.options.election_timeout_min.nanos;
    host_.election_timeout_max = setup.options.election_timeout_max.nanos;
    clock_ahead_ = clock_ahead_ + head_start(setup).whole_millis;
    // Only the wall clock can be further behind than `last_clock_`.
    wall_step_ = std::min(Duration(), Instant{} + setup.clock.offset - last_clock_);
}

// The servers of a library are created at the same instant, so their clocks differ instead. Those
// of an executable start later. In Go, each look at the shared clock moves it on.
StartDelay LibraryServer::head_start(const Node::Setup& setup) const {
    if (!libraries_.first->is_loaded() || !can_.own_clocks) return {};
    const uint64_t run_random = world_.chance().draw(ChanceKind::LibraryRandom, 0, 0);
    return StartDelay::of(setup.options.id.value(), run_random, run_random);
}

// No event causes such an offset, so a story would not know of it.
void LibraryServer::tell_wrong_clock() {
    const Duration ahead = node_.clock().local(world_.now()) - world_.now();
    const Duration size = std::max(ahead, ahead * -1);
    if (!world_.tracing() || size < seconds(1)) return;
    world_.trace(
        {.kind = TraceKind::Fault,
         .server = node_.id(),
         .fault = FaultKind::Clock,
         .topic = TraceTopic::Device},
        fmt::format("its clock is {} {}", rounded(size), ahead == size ? "ahead" : "behind"));
}

LinuxOptions LibraryServer::options_of_linux(const Node::Setup& setup) const {
    const SystemLibrary& first = *libraries_.first;
    const SystemLibrary& later = *libraries_.later;
    return {.server = setup.options.id.value(),
            .seed = world_.chance().draw(ChanceKind::LibraryDisk, setup.position, 0),
            .wall_ahead = first.date.value_or(later.date.value_or(kUsualDate)) -
                          kLibraryClockStart + head_start(setup).rest,
            .heartbeat_interval = setup.options.heartbeat_interval,
            .election_timeout_min = setup.options.election_timeout_min,
            .election_timeout_max = setup.options.election_timeout_max,
            .syncs_cover_all_names = first.syncs_cover_all_names() || later.syncs_cover_all_names(),
            .keeps_addresses = !first.has_threads() || !later.has_threads(),
            .socket_buffer_bytes = setup.socket_buffer_bytes,
            .real_paths = first.real_paths};
}

LibraryServer::~LibraryServer() {
    linux_.end_start();
    if (running()) destroy();
}

InsideServer LibraryServer::inside(const char* adapter_function) {
    // A server with threads turns the trap on by itself.
    return InsideServer(&host_,
                        {.process = start_.library->is_sealed() ? &linux_.process() : nullptr,
                         .traps = start_.library->is_sealed() && !start_.library->has_threads(),
                         .traps_cycles = start_.library->may_read_cycles(),
                         .adapter_function = adapter_function});
}

void LibraryServer::destroy() {
    const InsideServer scope = inside();
    if (start_.library->destroy != nullptr && !was_left_) start_.library->destroy(start_.server);
    start_.server = nullptr;
}

void LibraryStart::broken(const std::string& what) const {
    SystemCallTrap::end();
    std::fprintf(stderr, "server %u breaks a rule of wavetank_system.h: it %s\n", id, what.c_str());
    std::abort();
}

std::optional<Recovered> LibraryServer::recover() {
    return disk_.is_lost() ? std::nullopt : std::optional(Recovered());
}

std::optional<Error> LibraryServer::change_disk(const DiskChange& change, HostedServer*) {
    if (change.kind == DiskChangeKind::Lose && can_.runs_commands) {
        linux_.erase_files();
        if (world_.observer() != nullptr) world_.observer()->on_wiped(node_.id());
    } else {
        disk_.change(change);
    }
    return std::nullopt;
}

bool LibraryServer::start(const Recovered&) {
    CHECK(!running());
    if (start_.library == nullptr) tell_wrong_clock();
    state_.emplace(make_machine_());
    applied_ = loaded_ = LogIndex();
    seen_ = wt_state{};
    has_shown_state_ = false;
    learners_ = 0;
    last_term_ = Term();
    members_ = first_members_;
    alarm_.reset();
    start_.has_ended = stops_ = was_left_ = leaves_its_term_ = false;
    const std::optional<uint64_t> damage = disk_.start();
    start_.library = (start_.library == nullptr ? libraries_.first : libraries_.later)
                         ->for_a_start(world_, linux_);
    cluster_->connections.servers = world_.servers();
    linux_.start(damage);
    hold_ups_.offer(
        [](wt_host* host, uint64_t number, const char* where, int is_gap) {
            static_cast<Host*>(host)->server->hold_ups_.begin(number, where, is_gap != 0);
        },
        [](wt_host* host, uint64_t number) {
            LibraryServer& self = *static_cast<Host*>(host)->server;
            self.hold_ups_.end(number, self.latest_);
        });
    world_.begin_input(world_.given_input());
    enter([this] { start_.server = start_.library->create(&host_); });
    if (was_left_)
        start_.server = this;  // it runs until its acts come to the stop, and gets no call
    if (start_.server != nullptr) {
        carry_out();
        return true;
    }
    if (!start_.has_ended) start_.broken("does not start: wavetank_create returned NULL");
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
    if (start_.has_ended) draws_ = draws_at_stop_;
    last_sent_.clear();
    acts_.clear();
    waiting_.clear();
    world_.library_traffic() -= std::exchange(unread_, {});
    disk_.forget_syncs();
    requests_.on_crash();
    hold_ups_.on_crash();
    ahead_ = {};
    has_sent_ = has_received_ = false;
}

void LibraryServer::crash_machine() {
    const auto [kills_process, keeps_cache] = disk_.crash();
    if (keeps_cache && world_.tracing())
        trace(TraceKind::Wake, "only its process ends, so its unsynced writes stay in the cache");
    const std::vector<Tcp::Message> last =
        kills_process ? linux_.last_messages() : std::vector<Tcp::Message>();
    for (const auto& [to, segments] : last) {
        const std::string bytes = LibraryMessage{true, segments}.on_network();
        if (to == kCommandMachine) {
            world_.send_for_commands(node_.id(), {}, bytes);
        } else {
            world_.send_bytes(node_.position(), ServerId(to), bytes, words_of_message(bytes),
                              false);
        }
    }
    tell_losses(linux_.crash(keeps_cache ? CrashCause::Kill : CrashCause::PowerCut));
}

// --- Events ---

void LibraryServer::enter(const std::function<void()>& what) {
    now();  // a step of the clock is noticed here, whether or not a look reads the clock
    hold_ups_.update_offer();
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

// Only a message that must wait is copied.
void LibraryServer::receive(const PeerMessage& message) {
    if (acts_.empty()) return call([this, &message] { pass(message.from, message.bytes); });
    const MessageLoad one{1, message.bytes.size()};
    unread_ += one;
    world_.library_traffic() += one;
    call([this, one, from = message.from, bytes = std::string(message.bytes)] {
        unread_ -= one;
        world_.library_traffic() -= one;
        pass(from, bytes);
    });
}

void LibraryServer::pass(ServerId from, std::string_view message) {
    has_received_ = true;
    hold_ups_.on_message();
    const auto [is_tcp, own] = LibraryMessage::of(message);
    if (is_tcp) return linux_.receive(from ? from.value() : kCommandMachine, own);
    // In an upgrade, only one version may use wt_send.
    if (start_.library->receive != nullptr)
        start_.library->receive(start_.server, from.value(), {own.data(), own.size()});
}

void LibraryServer::request(const ClientRequest& request) {
    hold_ups_.on_message();
    if (LibraryRequests::Call passes = requests_.take(request, members_, Term(seen_.term)))
        call(std::move(passes));
}

void LibraryServer::take_snapshot() {
    if (LibraryRequests::Call passes = requests_.take_snapshot()) call(std::move(passes));
}

// The node's clock may have been set back meanwhile, or the library may have set another alarm.
void LibraryServer::wake() {
    if (world_.tracing()) trace(TraceKind::Wake, "its timer fires");
    call([this] {
        linux_.on_time();
        if (!alarm_ || start_.has_ended) return;
        if (now() < *alarm_) return set_deadline();
        alarm_.reset();
        start_.library->wake(start_.server);
    });
}

// The library has made all its syncs in one call, so their times were set by the speed at its
// beginning. Those that have not begun get a new time. The library's clock may then be ahead.
void LibraryServer::on_disk_speed() {
    if (!running() || acts_.empty()) return;
    Instant before = std::get<Sync>(acts_.front()).done;
    disk_.keep_until(before);
    for (Act& act : acts_) {
        if (auto* sync = std::get_if<Sync>(&act))
            disk_.plan_again(sync, std::exchange(before, sync->done));
    }
    node_.rearm(true);
}

void LibraryServer::on_written() {
    const Sync sync = disk_.end_oldest_sync();
    const uint64_t number = linux_.end_sync(!sync.token, sync.fails);
    if (sync.token) {
        return call([this, sync, number] {
            if (sync.is_of_linux) return linux_.on_synced(number, sync.fails);
            if (linux_.is_of_kit()) linux_.count_ended_sync(sync.fails);
            (sync.fails ? start_.library->sync_failed : start_.library->synced)(start_.server,
                                                                                *sync.token);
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

void LibraryServer::carry_out(Act& act) {
    if (const auto* sync = std::get_if<Sync>(&act)) {
        disk_.begin(*sync);
    } else if (auto* send = std::get_if<SendMessage>(&act)) {
        const auto [is_tcp, own] = LibraryMessage::of(send->bytes);
        has_sent_ |= !is_tcp;
        if (!node_.message_leaves()) return;
        if (send->to.value() == kCommandMachine)
            return world_.send_for_commands(node_.id(), {}, send->bytes);
        const bool is_bare = is_tcp && has_only_acknowledgements(own);
        world_.send_bytes(node_.position(), send->to, send->bytes, words_of_message(send->bytes),
                          is_bare);
        if (!is_bare && (start_.library->describe != nullptr || is_tcp))
            last_sent_.push_back(std::move(send->bytes));
        if (last_sent_.size() > kSentKept) last_sent_.pop_front();
    } else if (const auto* applied = std::get_if<Applied>(&act)) {
        if (world_.observer() == nullptr) return;
        AppliedEntry application{applied->index, applied->entry, applied->executed,
                                 applied->machine_digest};
        application.request = applied->request;
        world_.observer()->on_apply(node_.id(), application);
    } else if (const auto* answer = std::get_if<Answer>(&act)) {
        requests_.send(*answer);
    }
}

// --- What the library asks for ---

int64_t LibraryServer::now() {
    const Instant clock = node_.clock().local(world_.now() + ahead_);
    const Duration steps = node_.clock().steps();
    // A step that sets the clock right is no fault, so the steady clock does not follow it either.
    const Duration step = steps - std::exchange(steps_seen_, steps);
    if (step < Duration() ||
        (step > Duration() && node_.clock().local(world_.now()) == world_.now())) {
        clock_ahead_ = clock_ahead_ - step;
        last_clock_ = last_clock_ + step;
        wall_step_ = wall_step_ + step;
    }
    if (clock < last_clock_) clock_ahead_ = clock_ahead_ + (last_clock_ - clock);
    last_clock_ = clock;
    return std::max(clock + clock_ahead_, busy_until_).nanos;
}

void LibraryServer::wake_at(int64_t when) {
    if (start_.has_ended) return;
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
    if (start_.has_ended) return;
    if (to == 0 || to > world_.servers()) start_.broken(fmt::format("sends to server {}", to));
    if (start_.library->receive == nullptr)
        start_.broken("calls wt_send, but does not export wavetank_receive");
    acts_.emplace_back(SendMessage{ServerId(to), LibraryMessage{false, message}.on_network()});
}

uint64_t LibraryServer::random() {
    return world_.chance().draw(ChanceKind::LibraryRandom, host_.id, draws_++);
}

int64_t LibraryServer::system_call(wt_system_call* call) {
    if (linux_.is_of_kit()) return linux_.call_of_kit(*call);
    call->deed = "calls system_call of wt_host, but does not declare WT_PASSES_SYSTEM_CALLS";
    return WT_CALL_NOT_SIMULATED;
}

int LibraryServer::sync(std::optional<uint64_t> token, bool is_of_linux) {
    if (start_.has_ended) return disk_.would_fail_sync() ? WT_FAILED : 0;
    if (token && start_.library->synced == nullptr) {
        start_.broken("calls sync_later, but does not export wavetank_synced");
    }
    linux_.on_sync_begun(!token, is_of_linux);
    Sync sync = disk_.plan_sync(world_.now() + ahead_);
    if (!token) ahead_ = sync.done - world_.now();
    sync.token = token;
    sync.is_of_linux = is_of_linux;
    // The calls of the simulated Linux can always fail.
    sync.fails = (is_of_linux || files_.is_told_of_errors()) && disk_.fails_sync();
    acts_.emplace_back(sync);
    return sync.fails ? WT_FAILED : 0;
}

int LibraryServer::sync_all(std::optional<uint64_t> token) {
    if (!start_.has_ended) linux_.without_faults()->begin_sync(nullptr);
    return sync(token, /*is_of_linux=*/false);
}

void LibraryServer::reply(uint64_t request, std::string_view bytes) {
    if (start_.has_ended) return;
    if (std::optional<Answer> answer = requests_.reply(request, bytes))
        acts_.emplace_back(*std::move(answer));
}

void LibraryServer::refuse(uint64_t request, ServerId leader) {
    acts_.emplace_back(requests_.refusal(request, leader, Term(latest_.term)));
}

void LibraryServer::stop() {
    if (start_.has_ended) return;
    end_here();
    if (!start_.library->has_threads() && start_.library->is_loaded()) fork_at_stop_.on_stop();
}

// The library may change its state now, so its log can no longer be compared. Therefore nobody may
// count on it: the messages of this event are lost.
void LibraryServer::end_here() {
    if (std::exchange(start_.has_ended, true)) return;
    ends_on_purpose_ = !disk_.has_failed();
    if (ends_on_purpose_ && !start_.library->stops_on_purpose())
        start_.broken("stops because of its disk, but the disk has not failed");
    if (ends_on_purpose_ && !(running() && start_.library->has_started(start_.server)))
        start_.broken("stops in wavetank_create, but the disk has not failed");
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
    if (start_.has_ended) return bytes_of(answer_);
    const std::optional<LibraryCommand> command = decode_library_command(bytes);
    if (!command) {
        start_.broken(fmt::format("applies {} bytes at index {}, which no client has sent",
                                  bytes.size(), index.value()));
    }
    if (index && index <= applied_) {
        start_.broken(fmt::format("applies index {} after {}", index.value(), applied_.value()));
    }
    if (index) applied_ = index;
    if (command->is_question) {
        requests_.on_read(command->request, applied_);
        answer_ = encode_library_reply(ClientReply{.body = state_->query(command->body)});
        return bytes_of(answer_);
    }
    if (!index) start_.broken("applies a command that is no question with index 0");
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
    if (start_.has_ended) return bytes_of(answer_);
    answer_.clear();
    state_->freeze();
    while (!state_->save_some(answer_, 1 << 20)) {
    }
    state_->thaw();
    ++world_.counts().snapshots_taken;
    return bytes_of(answer_);
}

void LibraryServer::load(LogIndex index, std::string_view saved) {
    if (start_.has_ended) return;
    if (!state_->load(saved)) start_.broken("loads a state that `save` has not returned");
    applied_ = loaded_ = index;
    world_.on_library_load(node_.id(), index, !running());
}

}  // namespace wavetank
