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

#include "sim/setup/real_servers.h"
#include "sim/setup/setup.h"
#include "tools/real/completeness.h"
#include "tools/real/process_server.h"
#include "tools/real/real_links.h"

namespace wavetank {

class RealCluster final : public RealServers {
 public:
    struct Manner {
        // For a long run without exact steps, whose limits of time are far beyond any delay of a
        // machine. Clients go on while a server starts, no delay excuses anything, and a server
        // that ends or falls silent fails the run, whatever the reason.
        bool endurance = false;
        RealLinks::Ways links = {};
        std::function<void(const std::string&)> tell = nullptr;  // of each new cluster
    };
    struct Counts {
        uint64_t kills = 0;
        uint64_t pauses = 0;
        uint64_t cuts = 0;
    };

    // `processes` must outlive this object, and this object the run. Servers may run already.
    RealCluster(LocalCluster& processes, const Setup& setup, Manner manner);

    // RealServers
    std::unique_ptr<HostedServer> make(Node& node) override;
    void attach(World& world, Agenda& agenda) override;
    void await_event(bool closely) override;
    // Asks all servers for their status, and waits for it. Within one event it does so only once,
    // unless a server got an admin request since.
    bool refresh() override {
        ask_all();
        return true;
    }
    Duration grace(Duration within) const override { return std::max(within, seconds(2)); }
    std::optional<Founding> restore(const SavedState& backup, Instant began) override;
    std::optional<Founding> recover_from(uint32_t position) override;
    std::string judge_by_log(const History& history, Findings& findings) override;
    std::string excuse(const std::string& of_question) const override {
        return of_question.empty() ? excuse_of_machine() : of_question;
    }
    std::optional<Problem> problem() const override { return problem_; }
    // How the clock of the scenario was held up, if that may have mattered; otherwise empty.
    std::string standstill() const;
    Counts counts() const { return {kills_, pauses_, links_.cuts_begun()}; }

    // --- For its servers ---
    asio::io_context& io() { return io_; }
    const LocalCluster& processes() const { return processes_; }
    const ServerNumbers& numbers() const { return numbers_; }
    // For a process to start, end, stop or answer.
    Duration patience() const { return seconds(manner_.endurance ? 60 : 20); }
    bool blames_servers() const { return manner_.endurance; }
    bool is_here() const { return !processes_.on_hosts(); }
    World& world() { return *world_; }
    // `what` becomes an event of the present real time.
    void as_event(std::function<void()> what) { agenda_->at(clock(), std::move(what)); }
    void mirror_links();
    void note_start();
    void note_kill() { ++kills_; }
    void note_pause() { ++pauses_; }
    void note_status(const ServerStatus& status, Instant asked) {
        completeness_.on_status(status, asked);
    }
    // Waits until each server that starts has shown its status.
    void await_starts();
    // Waits until this one answers.
    void await_status(ProcessServer& server) { await_statuses({&server}); }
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
    void ask_all();
    std::string excuse_of_machine() const;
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
    std::optional<Founding> begin_cluster(const std::function<Result<SavedState>()>& found,
                                          Instant complete_until, const char* words);

    LocalCluster& processes_;
    const Manner manner_;
    const MakeMachine machine_;
    const ServerNumbers numbers_{processes_.servers()};
    const Duration election_timeout_;  // the shortest
    const Duration harmful_;           // as a delay
    asio::io_context io_{1};
    asio::steady_timer timer_{io_};
    std::optional<WallTime> armed_;
    RealLinks links_{processes_, numbers_, manner_.links};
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
    Completeness completeness_;
    uint64_t kills_ = 0;
    uint64_t pauses_ = 0;
    std::optional<Problem> problem_;
};

}  // namespace wavetank
