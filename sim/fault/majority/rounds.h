// Rounds of bare majorities. A defect of a server that shows only its answers counts only if it
// does harm, and a spare copy repairs most of them first. So the rounds leave no spare copy. In
// each, only a bare majority is connected. It mostly shares one server, the pivot, with the
// majority before it, and whatever the pivot has forgotten is lost.
//
// A round ends at something that a server does, such as its k-th sync or an answer. An election is
// a chain of syncs (campaign, vote, first entry), so a small k stops it at each stage. Crashes and
// requests are aimed at the same moments. The rounds know no message, term or role.
//
// plans.cc chooses each round, rounds.cc follows it, and service.cc judges one that serves nobody.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/fault/majority/dice.h"
#include "sim/fault/majority/faults.h"
#include "sim/fault/majority/requests.h"

namespace wavetank {

struct RoundsContext {
    Clients& clients;
    uint32_t value_bytes;
    uint32_t socket_buffer_bytes;
    bool may_crash;
    bool survives_kills;  // its start may read data that is only in the cache
    Duration exchange;    // a message, a sync and the reply
    Duration failover;    // until a majority serves without its leader, if no vote splits
    Duration start;       // of a slow server; otherwise zero
    Duration slow_link;   // a latency with which elections still succeed
    Duration stuck_after;
    const char* no_service_owed;  // why; null if it is owed
    bool knows_voters;            // otherwise the servers may have chosen them themselves
    std::function<void(std::string)> on_stuck;
    std::function<void(std::string)> on_doubt;  // a round is stuck, but perhaps rightly
    std::function<void()> on_end;               // all faults of the rounds have ended
};

class MajorityRounds final : private ServerWatcher {
 public:
    // All must outlive this object.
    MajorityRounds(World& world, Agenda& agenda, Faults& faults, RoundsContext context);
    ~MajorityRounds() override { world_.set_watcher(nullptr); }

    // All servers are connected before the first round, after the last one, and sometimes between.
    // `entry` is met when a bare majority serves, and must outlive this object.
    void start(uint32_t rounds, Requirements::Entry& entry);
    // Has no effect if they have ended.
    void end();

    // The rounds in which a bare majority has answered a write.
    uint64_t served() const { return served_; }
    // Null if each majority that had to serve has done so.
    const char* why_not_judged() const { return not_judged_; }

 private:
    // In percent. Each seed has its own share of each part, which may be zero (swarm testing).
    struct Mix {
        uint64_t early_ends, first_chains, long_rounds, streams, reads;
        uint64_t crashes, early_sends, recoveries, stumbles, transfers;
        uint64_t pauses, clogs, leaks, overtakes, stars;
        uint64_t visits, bursts, calm, contests;
    };
    enum class End : uint8_t { SyncBegins, SyncEnds, Answer };
    // Two servers try to win the same term, each with a majority of its own.
    enum class Contest : uint8_t { None, Calm, Campaigns, First, Second, FirstAgain };
    struct Round {
        ServerGroup group;
        End end = End::Answer;
        uint64_t left = 1;                    // such events
        uint64_t chain = 0;                   // what `left` is set to when a chain of syncs begins
        uint64_t lanes = 1;                   // requests at a time, after the first answer
        Duration stream_gap = {};             // between writes that wait for no answer; zero: none
        std::optional<uint32_t> centre = {};  // only its links work, so no other server can lead
        Contest contest = Contest::None;
        bool hits_early_send = false;
        bool stumbles = false;        // see `stumble`
        bool overtakes = false;       // see `cut_connections`
        uint64_t large_messages = 0;  // it ends with the last of these; zero: with none
        // What has happened:
        Instant chain_until = {};
        std::vector<uint32_t> synced = {};  // the servers of the last chain, in its order
        bool has_answer = false;
        bool has_served = false;  // a write that was sent in this round
        bool is_silent = false;   // it sends no more requests
        bool is_over = false;     // what is on its way still arrives
        bool is_judged = false;   // see service.cc
        uint64_t load = 0;        // messages since the last block; large ones count as several
        std::vector<Instant> blocks = {};     // when each block of messages of a judged round ended
        std::optional<uint32_t> actor = {};   // the server that has ended it
        std::optional<uint32_t> victim = {};  // of an aimed crash
        bool victim_has_cache = false;        // its disk may lack what it has read after the crash
    };
    struct Server {
        uint64_t syncs_until_crash = 0;  // in its recovery; zero: it does not crash there
        uint64_t refusals = 0;
        uint64_t messages = 0;    // in this round
        bool has_served = false;  // its last answer since its start was no refusal
        Instant waits_until;      // it gets no further request, unless it answers
        Instant recovers_until;
        Instant sent_at;
    };

    // --- plans.cc ---
    Mix draw_mix();
    void next_round();
    void begin_calm_round(Contest contest);
    void begin_campaigns();
    uint32_t draw_pivot(const Round& old);
    ServerGroup draw_group(const Round& old, uint32_t pivot);
    Round draw_round(ServerGroup group, Contest contest);
    void begin(Round next);
    void connect(bool connects_rest);
    void leave_behind(const Round& old);
    ServerGroup outside(const ServerGroup& group) const;

    // --- rounds.cc ---
    void on_sync(uint32_t position) override;
    void on_send(Network::Direction link, uint64_t bytes) override;
    void on_sync_begun(uint32_t at);
    bool is_recovering(uint32_t at);
    void on_sync_done(uint32_t at);
    void on_send_in_sync(uint32_t at);
    void on_large_message(Network::Direction link);
    void on_answer(const RoundRequests::Answer& answer);
    void count(End what, uint32_t at);
    void stumble(uint32_t at);
    void cut_connections();
    void visit_outsiders();
    void leak(uint32_t to);
    void crash(uint32_t at, std::optional<CrashCause> cause = {});
    void kill(uint32_t at);
    void restart(uint32_t at);
    void keep_asking(Duration pause);
    void ask_unless_busy(uint32_t at);
    void ask(uint32_t at, bool may_read);
    void burst(uint32_t at, uint64_t writes, Duration gap);
    void linger(Duration span);
    // Nothing happens if the round has changed meanwhile.
    void later(Duration wait, std::function<void()> what);

    // --- service.cc ---
    void on_time_out();
    void on_block_of_messages();
    void slow_down_links();
    void judge(ServerGroup group);
    void on_stuck(const std::string& symptom);

    World& world_;
    Agenda& agenda_;
    const RoundsContext context_;
    const ServerGroup all_ = outside({});
    RoundDice dice_{world_.chance()};
    const Mix mix_ = draw_mix();
    RoundFaults faults_;
    uint64_t number_ = 0;  // grows when a round begins, is judged or ends
    RoundRequests requests_;

    bool is_active_ = false;
    uint32_t rounds_left_ = 0;
    Requirements::Entry* entry_ = nullptr;
    Round round_;
    std::vector<Server> servers_{world_.servers()};
    uint32_t chief_ = 0;  // has answered last
    ServerGroup former_chiefs_;
    uint32_t pivot_ = 0;
    std::vector<uint32_t> rivals_;  // of the present contest, if they are known

    std::set<ServerGroup> have_served_;
    uint64_t served_ = 0;
    bool has_waited_ = false;  // for servers that may not have joined yet
    const char* not_judged_ = context_.no_service_owed;
};

}  // namespace wavetank
