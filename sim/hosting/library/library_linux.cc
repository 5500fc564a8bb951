#include "sim/hosting/library/library_linux.h"

#include <sys/syscall.h>
#include <unistd.h>

#include "core/base/text.h"
#include "sim/hosting/library/library_server.h"
#include "sim/hosting/library/threaded_library.h"
#include "sim/hosting/loader/system_call_trap.h"
#include "sim/world/world.h"

namespace wavetank {

static_assert(WT_CALL_WAITS == kCallWaits && WT_CALL_NOT_SIMULATED == kCallNotSimulated);

namespace {

// It is followed by kTcpMessage or kUdpMessage, or else by this byte.
constexpr std::string_view kMarkOfLinux = "\xf7T";
constexpr char kOfAdapter = 0;
static_assert(kOfAdapter != kTcpMessage && kOfAdapter != kUdpMessage);

}  // namespace

void print_for_server(std::string_view text, bool is_error) {
    for (ssize_t count = 0; count >= 0 && !text.empty();
         text.remove_prefix(static_cast<std::size_t>(std::max<ssize_t>(count, 0)))) {
        count = ::write(is_error ? STDERR_FILENO : STDOUT_FILENO, text.data(), text.size());
    }
}

LibraryMessage LibraryMessage::of(std::string_view on_network) {
    if (!on_network.starts_with(kMarkOfLinux)) return {false, on_network};
    on_network.remove_prefix(kMarkOfLinux.size());
    const bool is_of_linux = !on_network.starts_with(kOfAdapter);
    return {is_of_linux, on_network.substr(is_of_linux ? 0 : 1)};
}

std::string LibraryMessage::on_network() const {
    if (!is_of_linux && !bytes.starts_with(kMarkOfLinux)) return std::string(bytes);
    return std::string(kMarkOfLinux).append(is_of_linux ? 0 : 1, kOfAdapter).append(bytes);
}

void LibraryLinux::start(std::optional<uint64_t> damage) {
    if (damage) files_.damage(*damage);
    start_ = {};
    start_.is_of_kit = server_.start_.library->passes_system_calls();
    process_.emplace(files_.options().server, *this);
    is_up_ = true;
}

SimLinux& LibraryLinux::calls() {
    return calls_ ? *calls_ : calls_.emplace(*this, files_, directory_);
}

std::vector<Tcp::Message> LibraryLinux::last_messages() {
    return calls_ ? calls_->end_process() : std::vector<Tcp::Message>();
}

void LibraryLinux::end_start() {
    if (!std::exchange(is_up_, false)) return;
    process().drop_streams(server_.start_.library->has_threads());
    calls_.reset();
}

std::vector<std::string> LibraryLinux::crash(CrashCause cause) {
    end_start();
    if (cause == CrashCause::PowerCut) return files_.crash(server_.disk_.crash_rule());
    files_.end_process();
    return {};
}

void LibraryLinux::erase_files() {
    CHECK(!is_up_ && !serves_host_);
    const LinuxOptions options = files_.options();
    std::destroy_at(&files_);
    std::construct_at(&files_, *this, options);
}

void LibraryLinux::receive(uint32_t from, std::string_view message) {
    if (from == kCommandMachine) {  // it has no link with faults, and is no peer
        server_.has_received_ = false;
        calls().receive(from, message);
        return go_on();
    }
    World& world = server_.world_;
    const Network::Direction link{from - 1, server_.node_.position()};
    std::string left;
    if (const Ratio cut = world.network().present(link).quality.cut_connections; !cut.never()) {
        left = without_connections(message, [&](int64_t end) {
            const auto ordinal = static_cast<uint64_t>(end);
            return cut.happens(world.chance().draw(ChanceKind::CutConnection, 0, ordinal));
        });
        if (left != message) server_.trace(TraceKind::Lost, "the data of a cut connection is lost");
        message = left;
    }
    server_.has_received_ = !message.empty() && calls().receive(from, message);
    go_on();
}

void LibraryLinux::on_synced(uint64_t sync, bool fails) {
    count_ended_sync(fails);
    calls().on_synced(sync, fails);
    go_on();
}

// Also after a step of the wall clock, which moves the timers of threads.
void LibraryLinux::on_time() {
    start_.timer = Instant::never();
    if (calls_) calls_->on_time();
    go_on();
}

// A call that is woken meanwhile goes on in a later event.
void LibraryLinux::go_on() {
    if (server_.start_.library->has_threads())
        return threaded_server_of(server_.start_.server).run();
    std::vector<uint64_t> tokens;
    for (KitCall& each : start_.waiting) {
        if (std::exchange(each.is_woken, false)) tokens.push_back(each.token);
    }
    for (const uint64_t token : tokens) {
        if (!server_.start_.has_ended) server_.start_.library->synced(server_.start_.server, token);
    }
}

void LibraryLinux::end_event() {
    start_.is_in_event = false;
    if (server_.start_.has_ended || !calls_) return;
    start_.traffic = calls_->end_event();
    if (const auto tell = server_.start_.library->on_end_of_event; tell && server_.running())
        tell(server_.start_.server, start_.traffic.sends);
    // A timer that is no longer needed may fire. That is cheaper than moving it each time.
    Instant next = calls_->next_timer();
    // A kit's server has woken itself. If that took no time, a loop of refused connections would
    // hang.
    if (std::ranges::any_of(start_.waiting, &KitCall::is_woken))
        next = std::min(next, now() + files_.options().heartbeat_interval / 100);
    if (next >= start_.timer) return;
    start_.timer = next;
    server_.set_deadline();
}

// A connection also carries greetings, and replies that were made earlier. So data counts only if
// it answers the request that has just changed term or vote, or if it has waited for a sync that
// began after their change. A thread that is held up may be the one that stores them.
bool LibraryLinux::has_promised(bool has_new_term_or_vote) {
    const bool has_synced = has_synced_since_change(has_new_term_or_vote);
    const Tcp::Traffic& traffic = start_.traffic;
    const bool answers = has_new_term_or_vote && traffic.replies && !traffic.got_answer;
    return (answers || (has_synced && traffic.sends)) &&
           !(server_.start_.library->has_threads() &&
             threaded_server_of(server_.start_.server).is_busy());
}

bool LibraryLinux::has_synced_since_change(bool has_new_term_or_vote) {
    const uint64_t begun = std::exchange(start_.begun_before_event, start_.syncs_begun);
    if (has_new_term_or_vote) start_.begun_before_change = begun;
    // With an alarm that is due at once, a kit continues the work of this event in the next one.
    const bool continues = is_of_kit() && server_.alarm_ && *server_.alarm_ <= server_.now();
    return std::exchange(start_.has_ended_sync, start_.has_ended_sync && continues) &&
           start_.syncs_ended > start_.begun_before_change;
}

long LibraryLinux::attempt(SystemCall& call, bool blocks) {
    start_.blocks = blocks;
    const long result = calls().call(call);
    if (result != kCallWaits || call.sync == 0 || !blocks) return result;
    return start_.has_failed_sync ? -EIO : call.done;
}

// False for the functions that only show the state. How often they are called must not change the
// run.
bool LibraryLinux::runs_server() const {
    if (!start_.is_in_event) return false;
    return ThreadedProcess::running == nullptr || scheduler().in_thread();
}

// --- The library's own code ---

// Without threads, code goes on after wt_stop, and in wavetank_destroy.
long LibraryLinux::call(SystemCall& call) {
    if (is_up_ && !server_.start_.has_ended)
        return attempt(call, !server_.start_.library->has_threads());
    if (call.number == SYS_munmap && !is_up_)
        return SystemCallTrap::pass(call.number, call.arguments);
    if (call.number != SYS_write || static_cast<uint32_t>(call.integer(0)) > STDERR_FILENO)
        return call.number == SYS_close ? 0 : -EIO;
    print({call.pointer(1), call.size(2)}, call.integer(0) == STDERR_FILENO);
    return call.arguments[2];
}

Instant LibraryLinux::spend(Duration span) {
    if (!runs_server() || server_.start_.has_ended) return now();
    return server_.busy_until_ = now() + span;
}

// The functions of wt_host return their errors, and ask for wt_stop.
bool LibraryLinux::may_stop(bool exits) {
    if (!runs_server()) return false;
    const SystemLibrary& library = *server_.start_.library;
    if (server_.disk_.has_failed() && (start_.uses_files || library.has_threads())) return true;
    return exits && server_.running() && library.has_started(server_.start_.server) &&
           library.stops_on_purpose();
}

void LibraryLinux::stop() {
    if (server_.start_.library->has_threads()) return wt_stop(&server_.host_);
    SystemCallTrap::end();
    server_.end_here();
    server_.fork_at_stop_.leave();
}

bool LibraryLinux::ignores_sigpipe() {
    return server_.start_.library->has_rust();
}

// --- A kit ---

long LibraryLinux::call_of_kit(wt_system_call& asked) {
    // A kit asks once in a process, so this must leave no trace in the run.
    if (asked.number == kUseOfCall) return std::to_underlying(use_of_call(asked.arguments[0]));
    std::list<KitCall>& waiting = start_.waiting;
    std::list<KitCall>& spare = start_.spare;
    auto own = std::ranges::find(waiting, asked.token, &KitCall::token);
    if (own == waiting.end()) {
        if (spare.empty()) spare.emplace_back();
        waiting.splice(waiting.end(), spare, own = spare.begin());
        own->token = asked.token;
    }
    SystemCall& call = own->call;
    call.number = asked.number;
    call.process = static_cast<uint32_t>(asked.token >> 32);
    std::ranges::copy(asked.arguments, call.arguments.begin());
    start_.asked = asked;
    const long result = attempt(call, asked.blocks != 0);
    own->is_woken = false;
    if (result == kCallWaits) return result;
    asked.deed = call.deed.empty() ? "" : (start_.deed = std::move(call.deed)).c_str();
    call = {};
    spare.splice(spare.begin(), waiting, own);
    return result;
}

// Only what the server sends on connections that it has accepted counts as a reply.
bool LibraryLinux::has_kit_promised(const wt_state& now) {
    const bool is_new =
        now.role != WT_NOT_KNOWN_YET && (now.term != start_.term || now.vote != start_.vote);
    if (is_new) std::tie(start_.term, start_.vote) = std::pair(now.term, now.vote);
    const bool has_synced = has_synced_since_change(is_new);
    const Tcp::Traffic& traffic = start_.traffic;
    return (is_new && traffic.replies_as_callee && !traffic.got_answer) ||
           (has_synced && traffic.sends_as_callee);
}

void LibraryLinux::on_sync_begun(bool blocks, bool is_of_linux) {
    if (blocks) return files_.begin_pause();
    if (is_of_linux || is_of_kit()) ++start_.syncs_begun;
}

void LibraryLinux::count_ended_sync(bool fails) {
    ++start_.syncs_ended;
    start_.has_ended_sync = !fails;
}

uint64_t LibraryLinux::end_sync(bool blocks, bool fails) {
    const uint64_t sync = files_.end_sync(fails, server_.disk_.crash_rule());
    if (blocks) files_.end_pause();
    return sync;
}

// --- LinuxHost ---

Instant LibraryLinux::now_for_files() {
    if (start_.asked.wall == 0) return LinuxHost::now_for_files();
    return Instant{start_.asked.wall} - files_.options().wall_ahead;
}

Instant LibraryLinux::now() {
    return is_up_ ? Instant{server_.now()} : server_.last_clock_ + server_.clock_ahead_;
}

Duration LibraryLinux::wall_step() {
    now();  // it notices a step
    return server_.wall_step_;
}

uint64_t LibraryLinux::draw() {
    return server_.random();
}

void LibraryLinux::send(uint32_t server, std::string_view message) {
    if (!is_up_ || server_.start_.has_ended) return;
    if (Observer* observer = server_.world_.observer()) observer->on_library_socket();
    server_.acts_.emplace_back(
        LibraryServer::SendMessage{ServerId(server), LibraryMessage{true, message}.on_network()});
}

void LibraryLinux::wake(const void* object) {
    if (wake_threads) wake_threads(object);
    if (!is_up_) return;
    for (KitCall& each : start_.waiting) {
        if (each.call.awaited != object) continue;
        each.is_woken = true;
        if (each.call.sync != 0) return;  // syncs end in their order
    }
}

// The runner shows what a run has printed. Complaints about a disk fault are expected, so they go
// to the trace instead.
void LibraryLinux::print(std::string_view text, bool is_error) {
    if (!server_.disk_.has_failed() ||
        !(start_.uses_files || server_.start_.library->has_threads()))
        return print_for_server(text, is_error);
    for (const std::string_view line : lines_of(text))
        wt_log(&server_.host_, std::string(line).c_str());
}

int LibraryLinux::disk_error(DiskAccess access, uint64_t bytes) {
    if (serves_host_ || !runs_server()) return 0;
    start_.uses_files = true;
    if (access == DiskAccess::Read) return server_.disk_.fails_read() ? EIO : 0;
    const bool may_fail = access == DiskAccess::Growth || !is_disk_full();
    if (may_fail && server_.disk_.fails_write()) return is_disk_full() ? ENOSPC : EIO;
    server_.disk_.add_unsynced(bytes);
    server_.disk_.on_write(/*is_by_host=*/false);
    return 0;
}

bool LibraryLinux::is_disk_full() {
    return server_.disk_.is_full();
}

void LibraryLinux::begin_sync() {
    if (serves_host_) return;
    start_.uses_files = true;
    if (Observer* observer = server_.world_.observer()) observer->on_library_file_sync();
    const auto token = start_.blocks ? std::nullopt : std::optional<uint64_t>(0);
    start_.has_failed_sync = server_.sync(token, /*is_of_linux=*/true) != 0;
}

}  // namespace wavetank
