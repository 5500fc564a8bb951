// Signals, requests and replies.
#include "tools/real/process_server.h"

#include <fmt/format.h>
#include <sys/wait.h>

#include <csignal>
#include <cstring>
#include <filesystem>

#include "tools/real/real_cluster.h"

namespace wavetank {
namespace {

// The clients of a run are numbered from 1, and its operator is 0.
constexpr ClientId kRealOperator{uint64_t{1} << 40};
constexpr ClientId kStatusClient{kRealOperator.value() + 1};
constexpr ClientId kSnapshotClient{kRealOperator.value() + 2};
constexpr std::chrono::seconds kSuspiciousSilence(1);

Dialer::Setup dialer_for(const Deployed& deployed, ServerId id) {
    const ClientLoop::Setup client = client_setup(deployed, nullptr);
    return {.ours = {client.cluster, ServerId()},
            .server = id,
            .address = client.servers.at(id),
            .credentials = client.credentials,
            .pause_min = milliseconds(2),
            .pause_max = milliseconds(2),
            .silence_max = seconds(3600)};  // a pause may be long
}

bool is_bug_signal(int signal) {
    return signal == SIGABRT || signal == SIGSEGV || signal == SIGBUS || signal == SIGILL ||
           signal == SIGFPE || signal == SIGTRAP;
}

}  // namespace

ProcessServer::ProcessServer(RealCluster& cluster, Node& node)
    : cluster_(cluster), node_(node), id_(cluster.numbers().id_of(node.id())) {
    enter_cluster();
}

void ProcessServer::enter_cluster() {
    const LocalCluster& processes = cluster_.processes();
    std::error_code ignored;
    joins_ = !pipes_.empty() && !std::filesystem::exists(processes.data_of(id_), ignored);
    Pipe::User& user = *this;
    pipes_.emplace_back(cluster_.io(), dialer_for(processes.deployment(), id_), user,
                        [](const std::string&) {});
}

bool ProcessServer::start(const Recovered&) {
    const RealCluster::Standstill standstill(cluster_);
    cluster_.mirror_links();
    cluster_.note_start();
    latest_ = shown_ = {};
    answered_ = {};
    is_lost_ = false;
    state_ = State::Starting;
    heard_ = std::chrono::steady_clock::now();
    // The first start of a run takes over a server of a cluster that was started before.
    if (node_.starts() > 1 || !cluster_.is_here() || !cluster_.processes().process(id_).find()) {
        const auto problem = cluster_.processes().start(id_, joins_);
        if (problem) cluster_.give_up({problem->message});
    }
    if (cluster_.is_here()) child_ = cluster_.processes().process(id_).find().value_or(0);
    return true;
}

void ProcessServer::crash() {
    const RealCluster::Standstill standstill(cluster_);
    cluster_.mirror_links();
    await_if_silent();
    // A server that has crashed by itself must not pass for one that was killed.
    if (cluster_.is_here() || is_lost_) look_at_process();
    const KeptProcess process = cluster_.processes().process(id_);
    process.signal(SIGKILL);
    cluster_.note_kill();
    if (!process.await_end(cluster_.patience())) {
        cluster_.give_up({fmt::format("server {} does not end after kill -9", id_.value())});
    }
    state_ = State::Down;
    pipes_.back().close();
    asked_.reset();
    unsynced_.reset();
    admin_requests_.clear();
}

void ProcessServer::set_paused(bool paused) {
    cluster_.await_starts();
    const RealCluster::Standstill standstill(cluster_);
    cluster_.mirror_links();
    await_if_silent();
    const KeptProcess process = cluster_.processes().process(id_);
    const bool done = process.signal(paused ? SIGSTOP : SIGCONT) &&
                      (!paused || process.await_stop(cluster_.patience()));
    if (!done) {
        look_at_process();
        cluster_.give_up({fmt::format("server {} cannot be paused or resumed", id_.value())});
    }
    if (paused) cluster_.note_pause();
    heard_ = std::chrono::steady_clock::now();
    state_ = paused ? State::Paused : State::Running;
    asked_.reset();
    unsynced_.reset();
}

bool ProcessServer::send(const ClientRequest& request) {
    const Result<bool> accepted = pipes_.back().ask(request);
    if (!accepted.ok()) cluster_.give_up({accepted.error().message});
    pipes_.back().flush();
    return accepted.ok() && accepted.value();
}

void ProcessServer::request(const ClientRequest& request) {
    cluster_.await_starts();
    cluster_.mirror_links();
    if (request.client) {
        send(request);
        return;
    }
    ClientRequest own = cluster_.numbers().with_ids(request);
    own.client = kRealOperator;
    admin_requests_[own.request] = own.kind;
    send(own);
    cluster_.after_admin_request(*this);
}

void ProcessServer::take_snapshot() {
    cluster_.await_starts();
    ClientRequest request;
    request.client = kSnapshotClient;
    request.request = ++status_requests_;
    request.kind = RequestKind::TakeSnapshot;
    asked_.reset();
    send(request);
    cluster_.after_admin_request(*this);
}

void ProcessServer::ask_status() {
    if (is_lost_ && state_ != State::Down) look_at_process();
    const std::chrono::nanoseconds patience(cluster_.patience().nanos);
    if (asked_ && std::chrono::steady_clock::now() - *asked_ > patience) cluster_.give_up_on(id_);
    if (asked_ || !answers()) return;
    ClientRequest request;
    request.client = kStatusClient;
    request.request = ++status_requests_;
    request.kind = RequestKind::Status;
    asked_ = std::chrono::steady_clock::now();
    asked_in_run_ = cluster_.world().now();
    if (!send(request)) asked_.reset();
}

// A kill would cure a server that hangs, and so hide that.
void ProcessServer::await_if_silent() {
    const bool is_silent = std::chrono::steady_clock::now() - heard_ > kSuspiciousSilence;
    if (answers() && is_silent) cluster_.await_status(*this);
}

void ProcessServer::look_at_process() {
    const KeptProcess process = cluster_.processes().process(id_);
    siginfo_t end{};
    const bool is_child = child_ > 0 && ::waitid(P_PID, static_cast<id_t>(child_), &end,
                                                 WEXITED | WNOHANG | WNOWAIT) == 0;
    if (is_child ? end.si_pid == 0 : !process.gone()) return;
    const bool by_signal = is_child && end.si_code != CLD_EXITED;
    const std::string how =
        by_signal ? fmt::format(", by signal {} ({})", end.si_status, ::strsignal(end.si_status))
                  : "";
    cluster_.give_up({fmt::format("server {} has ended by itself{}; the end of its log:\n{}",
                                  id_.value(), how, process.end_of_log()),
                      cluster_.blames_servers() || (by_signal && is_bug_signal(end.si_status))});
}

void ProcessServer::on_lost(ServerId, bool) {
    is_lost_ = true;
    asked_.reset();
}

void ProcessServer::on_reply(ClientReply reply) {
    reply.leader = cluster_.numbers().number_of(reply.leader);
    if (reply.client == kStatusClient) {
        if (!asked_ || reply.request != status_requests_) return;
        std::optional<ServerStatus> status = decode_server_status(reply.body);
        if (status) return on_status(cluster_.numbers().with_numbers(std::move(*status)));
        cluster_.give_up({fmt::format("the status of server {} cannot be read", id_.value())});
    } else if (reply.client == kRealOperator) {
        on_admin_reply(std::move(reply));
    } else if (reply.client != kSnapshotClient) {
        cluster_.as_event([this, reply = std::move(reply)] { node_.reply(reply); });
    }
}

// At once, because the step that has asked waits for a refusal.
void ProcessServer::on_admin_reply(ClientReply reply) {
    const auto open = admin_requests_.extract(reply.request);
    if (open && reply.status == ReplyStatus::Ok) {
        RunCounts& counts = cluster_.world().counts();
        if (open.mapped() == RequestKind::ChangeMembers) ++counts.changes_done;
        if (open.mapped() == RequestKind::Transfer) ++counts.transfers_done;
    }
    reply.client = ClientId();
    node_.reply(std::move(reply));
    cluster_.as_event([] {});
}

void ProcessServer::on_status(ServerStatus status) {
    const WallTime now = std::chrono::steady_clock::now();
    answered_ = std::exchange(asked_, std::nullopt).value_or(now);
    heard_ = now;
    is_lost_ = joins_ = false;
    latest_ = std::move(status);
    cluster_.note_status(latest_, asked_in_run_);
    if (state_ != State::Running) return;
    cluster_.note_delay(now - answered_, "a server's answer");
    if (unsynced_) cluster_.note_delay(now - unsynced_->since, "a write to a disk");
    if (unsynced_ && latest_.durable >= std::min(unsynced_->last, latest_.last)) unsynced_.reset();
    if (!unsynced_ && latest_.durable < latest_.last) unsynced_ = {latest_.last, now};
}

bool ProcessServer::show() {
    if (!answers() || latest_ == shown_) return false;
    state_ = State::Running;
    shown_ = latest_;
    const bool wins = shown_.role == Role::Leader && led_ != shown_.term;
    if (wins) {
        led_ = shown_.term;
        own_entry_ = shown_.last;
    }
    cluster_.world().on_real_status(node_.position(), wins);
    return true;
}

const ServerStatus& ProcessServer::shown() const {
    if (starting()) cluster_.await_starts();
    return shown_;
}

ServerFacts ProcessServer::facts() const {
    const ServerStatus& now = shown();
    return {now.role, now.term, now.commit,        now.applied,
            now.base, now.last, now.configuration, now.configured_at};
}

bool ProcessServer::is_new_leader() const {
    return shown().role == Role::Leader && shown_.commit < own_entry_;
}

std::string ProcessServer::describe() const {
    if (state_ == State::Down) return "  down\n";
    return fmt::format(
        "  {}{} in term {}\n  members: {}\n  log: up to {}, on its disk {}, committed {}, applied "
        "{}\n",
        name_of(shown_.role), state_ == State::Paused ? " (paused)" : "", shown_.term.value(),
        shown_.configuration.to_string(), shown_.last.value(), shown_.durable.value(),
        shown_.commit.value(), shown_.applied.value());
}

Capabilities ProcessServer::capabilities() const {
    return capabilities_of_real_servers(cluster_.is_here());
}

}  // namespace wavetank
