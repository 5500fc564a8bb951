// The event loop of a real run. It lets the events of the world wait for the real clock, turns what
// the servers send into events, and measures how long the machine keeps the run waiting.
//
// The clock of the scenario stands still while a process is started, killed or paused, because the
// steps of a scenario take no time. The other servers go on meanwhile.
#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/real_servers.h"
#include "sim/setup.h"
#include "tools/wavetank/real/process_server.h"
#include "tools/wavetank/real/real_links.h"

namespace wavetank {

class RealCluster final : public RealServers {
 public:
    // For a process to start, end, stop or answer.
    static constexpr Duration kPatience = seconds(20);

    // `processes` must outlive this object, and this object the run.
    RealCluster(const LocalCluster& processes, const Setup& setup);

    // RealServers
    std::unique_ptr<HostedServer> make(Node& node) override;
    void attach(World& world, Agenda& agenda) override;
    void await_event(bool closely) override;
    void refresh() override;
    std::string excuse() const override;
    const std::optional<Problem>& problem() const override { return problem_; }
    // How the clock of the scenario was held up, if that may have mattered; otherwise empty.
    std::string standstill() const;

    // --- For its servers ---
    asio::io_context& io() { return io_; }
    const LocalCluster& processes() const { return processes_; }
    bool is_here() const { return !processes_.on_hosts(); }
    World& world() { return *world_; }
    // `what` becomes an event of the present real time.
    void as_event(std::function<void()> what) { agenda_->at(clock(), std::move(what)); }
    void mirror_links();
    void note_start();
    // Waits until each server that starts has shown its status.
    void await_starts();
    // Waits until the server has seen the request that it has just got, so that a refusal is known.
    void after_admin_request(ProcessServer& server);
    // `what` took this long: "a write to a disk".
    void note_delay(std::chrono::nanoseconds time, const char* what);
    // Only the first problem counts.
    void give_up(Problem problem);
    void give_up_on(ServerId silent);

    // The clock of the scenario stands still while such an object exists.
    class Standstill {
     public:
        explicit Standstill(RealCluster& cluster);
        ~Standstill();
        Standstill(const Standstill&) = delete;
        Standstill& operator=(const Standstill&) = delete;

     private:
        RealCluster& cluster_;
    };

 private:
    struct Slowness {
        Duration time;
        const char* what = "";
    };
    Instant clock() const;
    // Handles what arrives, at least one thing, but returns at `deadline`.
    void wait_until(WallTime deadline);
    // Waits until each of these has answered a request for its status that is made now.
    void await_statuses(const std::vector<ProcessServer*>& servers);
    void look(bool closely);
    void note_standstill(std::chrono::nanoseconds time);

    const LocalCluster& processes_;
    const Duration election_timeout_;  // the shortest
    const Duration harmful_;           // as a delay
    asio::io_context io_{1};
    asio::steady_timer timer_{io_};
    std::optional<WallTime> armed_;
    RealLinks links_{processes_};
    std::vector<ProcessServer*> servers_;
    World* world_ = nullptr;
    Agenda* agenda_ = nullptr;

    WallTime epoch_;        // when the clock of the scenario would have shown zero
    WallTime still_since_;  // of the outermost Standstill
    uint32_t standstills_ = 0;
    WallTime last_look_;
    Instant last_event_;                   // that a look has made
    std::optional<uint64_t> refreshed_;    // in this event
    bool has_starts_ = false;              // that nobody has waited for
    std::optional<Instant> last_request_;  // of the operator, or a restart
    Slowness longest_;
    Duration first_standstill_;
    std::deque<std::pair<Instant, Duration>> recent_;  // standstills
    Duration longest_standstill_;
    std::optional<Problem> problem_;
};

}  // namespace wavetank
