// One thread: the servers' replies are only read while it waits.
#include "tools/real/real_cluster.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/text.h"
#include "sim/world/members.h"
#include "tools/real/judge_by_log.h"
#include "tools/real/new_cluster.h"

namespace wavetank {
namespace {

using std::chrono::steady_clock;

// How often the servers are asked for their status: while a question waits, and otherwise.
constexpr std::chrono::milliseconds kCloseLook(3);
constexpr std::chrono::milliseconds kCalmLook(20);
// A run without any event would be taken for a hang.
constexpr Duration kCalmEvent = milliseconds(100);
// A delay of a third of the election timeout, or of this time, can change the course of a run.
constexpr Duration kHarmfulDelay = milliseconds(500);
// A real server goes on after a request or its start, also if the next step comes at once.
constexpr Duration kTooSoon = milliseconds(20);

Duration span_of(std::chrono::nanoseconds time) {
    return nanoseconds(time.count());
}

}  // namespace

RealCluster::RealCluster(LocalCluster& processes, const Setup& setup, Manner manner)
    : processes_(processes),
      manner_(std::move(manner)),
      machine_(setup.machine),
      election_timeout_(setup.options.election_timeout_min),
      harmful_(std::min(election_timeout_ / 3, kHarmfulDelay)) {}

RealCluster::Standstill::Standstill(RealCluster& cluster) : cluster_(cluster) {
    if (cluster_.standstills_++ == 0) cluster_.still_since_ = steady_clock::now();
}

RealCluster::Standstill::~Standstill() {
    if (--cluster_.standstills_ > 0) return;
    const std::chrono::nanoseconds time = steady_clock::now() - cluster_.still_since_;
    cluster_.epoch_ += time;
    cluster_.note_standstill(time);
}

std::unique_ptr<HostedServer> RealCluster::make(Node& node) {
    auto server = std::make_unique<ProcessServer>(*this, node);
    servers_.push_back(server.get());
    return server;
}

void RealCluster::attach(World& world, Agenda& agenda) {
    world_ = &world;
    agenda_ = &agenda;
    epoch_ = steady_clock::now();
}

Instant RealCluster::clock() const {
    return Instant() + span_of((standstills_ > 0 ? still_since_ : steady_clock::now()) - epoch_);
}

void RealCluster::give_up(Problem problem) {
    if (problem_) return;
    // The processes of a lost host seem to have ended.
    const std::optional<Error> lost = processes_.check_hosts(processes_.servers());
    problem_ = lost ? Problem{lost->message} : std::move(problem);
}

void RealCluster::give_up_on(ServerId silent) {
    give_up({fmt::format("server {} runs, but has not answered for {}", silent.value(),
                         to_string(patience())),
             blames_servers()});
}

void RealCluster::mirror_links() {
    if (const auto error = links_.mirror(world_->network())) give_up({error->message});
}

void RealCluster::note_delay(std::chrono::nanoseconds time, const char* what) {
    if (span_of(time) > longest_.time) longest_ = {span_of(time), what};
}

// Short ones add up if they come within one election timeout. At the beginning no server waits for
// another one, but the first of them may win an election.
void RealCluster::note_standstill(std::chrono::nanoseconds time) {
    if (world_->counts().events == 0) {
        first_standstill_ = first_standstill_ + span_of(time);
        if (first_standstill_ >= election_timeout_) longest_standstill_ = first_standstill_;
        return;
    }
    recent_.emplace_back(world_->now(), span_of(time));
    while (recent_.front().first + election_timeout_ < world_->now()) recent_.pop_front();
    Duration sum;
    for (const auto& [when, span] : recent_) sum = sum + span;
    longest_standstill_ = std::max(longest_standstill_, sum);
}

void RealCluster::note_start() {
    has_starts_ = !manner_.endurance || world_->counts().events == 0;
    if (world_->counts().events > 0) last_request_ = world_->now();
}

void RealCluster::wait_until(WallTime deadline) {
    if (armed_ != deadline) {
        armed_ = deadline;
        timer_.expires_at(deadline);
        timer_.async_wait([this](const auto& cancelled) {
            if (!cancelled) armed_.reset();
        });
    }
    io_.restart();
    io_.run_one();
}

void RealCluster::await_statuses(const std::vector<ProcessServer*>& servers) {
    const WallTime begun = steady_clock::now();
    for (WallTime tick = begun; !problem_; wait_until(tick)) {
        const ProcessServer* silent = nullptr;
        for (ProcessServer* server : servers) {
            if (!server->answers() || server->has_status_since(begun)) continue;
            silent = server;
            server->ask_status();
        }
        if (silent == nullptr) return;
        const WallTime now = steady_clock::now();
        if (tick <= now) tick = now + kCloseLook;
        if (span_of(now - begun) >= patience()) give_up_on(silent->id());
    }
}

void RealCluster::await_starts() {
    if (!std::exchange(has_starts_, false)) return;
    const Standstill standstill(*this);
    std::vector<ProcessServer*> starting = servers_;
    std::erase_if(starting, [](const ProcessServer* server) { return !server->starting(); });
    await_statuses(starting);
    for (ProcessServer* server : starting) server->show();
}

void RealCluster::after_admin_request(ProcessServer& server) {
    last_request_ = world_->now();
    refreshed_.reset();
    await_statuses({&server});
}

void RealCluster::ask_all() {
    if (std::exchange(refreshed_, world_->counts().events) == world_->counts().events) return;
    await_starts();
    mirror_links();
    await_statuses(servers_);
    for (ProcessServer* server : servers_) server->show();
}

void RealCluster::look(bool closely) {
    const WallTime now = steady_clock::now();
    if (now >= last_look_ + (closely ? kCloseLook : kCalmLook)) {
        last_look_ = now;
        for (ProcessServer* server : servers_) server->ask_status();
    }
    bool has_news = clock() >= last_event_ + kCalmEvent;
    for (ProcessServer* server : servers_) has_news |= server->show();
    if (!has_news) return;
    last_event_ = clock();
    as_event([] {});
}

void RealCluster::await_event(bool closely) {
    // A signal comes at any moment of a process, so also in an event.
    for (const ProcessServer* server : servers_) {
        if (server->node().marked_for_crash()) world_->crash(server->node().position());
    }
    await_starts();
    mirror_links();
    while (!problem_) {
        io_.restart();
        io_.poll();
        look(closely);
        const Instant next = world_->time_of_next_event();
        const Instant now = clock();
        if (next <= now) return note_delay(std::chrono::nanoseconds((now - next).nanos), "a timer");
        const WallTime next_look = last_look_ + (closely ? kCloseLook : kCalmLook);
        const Duration due = std::min(next, last_event_ + kCalmEvent) - Instant();
        const WallTime deadline = std::min(next_look, epoch_ + std::chrono::nanoseconds(due.nanos));
        wait_until(deadline);
        note_delay(steady_clock::now() - deadline, "a timer");
    }
}

std::optional<RealServers::Founding> RealCluster::restore(const SavedState& backup, Instant began) {
    const auto found = [&]() -> Result<SavedState> {
        if (auto problem = restore_all(processes_, machine_, backup)) return *problem;
        return backup;
    };
    return begin_cluster(found, began, "all disks were lost, and a backup was restored");
}

std::optional<RealServers::Founding> RealCluster::recover_from(uint32_t position) {
    const ProcessServer& survivor = *servers_.at(position);
    return begin_cluster([&] { return recover_one(processes_, machine_, survivor.id()); },
                         completeness_.until(survivor.node().id()),
                         "all disks but one were lost, and that server was recovered");
}

std::optional<RealServers::Founding> RealCluster::begin_cluster(
    const std::function<Result<SavedState>()>& found, Instant complete_until, const char* words) {
    const WallTime begun = steady_clock::now();
    Result<SavedState> source = found();
    auto on_disks = source.ok() ? first_states(processes_, machine_) : source.error();
    epoch_ += steady_clock::now() - begun;  // no server has run meanwhile, so this excuses nothing
    if (!on_disks.ok()) {
        give_up({on_disks.error().message, blames_servers()});
        return std::nullopt;
    }
    completeness_ = Completeness(world_->now());
    for (ProcessServer* server : servers_) server->enter_cluster();
    if (manner_.tell) manner_.tell(words);
    return Founding{std::move(source.value()), complete_until, std::move(on_disks.value())};
}

std::string RealCluster::judge_by_log(const History& history, Findings& findings) {
    const std::optional<uint32_t> position = current_leader(*world_);
    if (!position || servers_[*position]->is_new_leader()) {
        return "no server is known to have all commands in its log";
    }
    const ProcessServer& leader = *servers_[*position];
    const auto log = read_log(processes_.data_of(leader.id()), leader.facts().applied);
    if (!log.ok()) return log.error().message;
    wavetank::judge_by_log(machine_, log.value(), leader.machine_digest(), history.operations(),
                           findings);
    return "";
}

std::string RealCluster::standstill() const {
    if (longest_standstill_ < harmful_) return "";
    return "starting or stopping servers took " + rounded(longest_standstill_);
}

std::string RealCluster::excuse_of_machine() const {
    if (const auto lost = processes_.check_hosts(processes_.servers())) return lost->message;
    if (problem_) return problem_->words;
    if (manner_.endurance) return "";
    if (longest_.time >= harmful_) {
        return fmt::format("{}: {} was {} late", kMachineMayBeSlow, longest_.what,
                           rounded(longest_.time));
    }
    if (const std::string words = standstill(); !words.empty()) {
        return fmt::format("{}: {}", kMachineMayBeSlow, words);
    }
    if (last_request_ && world_->now() < *last_request_ + kTooSoon) {
        return "a real server does not wait for the step after a request or its restart";
    }
    return "";
}

}  // namespace wavetank
