// Oracle of timers: what a server does because time has passed, and when it asks to be woken.
//
// --- Election timeouts (paper 5.2, 9.3; Options::priority) ---
//
// The timeout begins when the server last got data from its leader, voted, sent its vote, or
// campaigned. It is a random time between the minimum and the maximum, plus an extra time for a low
// priority. The server does not campaign earlier, and a voter does not wait longer. The times must
// be random over their whole range: servers with equal timeouts would split the votes again and
// again. A candidate becomes leader in the step in which it gets the votes of a majority, also
// after its timeout. A pre-candidate campaigns in the step in which it gets the pre-votes of a
// majority. A server that may not campaign stops asking its leader after the timeout. After a slow
// election, the upper limits here are longer (slow_votes.h).
//
// --- Heartbeats (paper 5.2) ---
//
// A leader sends AppendEntries to every member when it is elected, and in each heartbeat interval.
//
// --- Stalled disk ---
//
// A leader steps down if its disk finishes nothing for the maximum election timeout. It gives this
// reason in no other case. Directly after a write that took so long, it waits twice that time at
// least. It never waits for more than twice its slowest write.
//
// No server asks for pre-votes while its disk has finished nothing for the minimum election
// timeout, and none must while its term or vote is not durable. A campaign that is due then begins
// with the next finished write.
//
// All of these actions need a wake-up. So the oracle also checks the deadline that the server asks
// for: a server that is never woken would do nothing more, and so nothing wrong. All times are by
// the server's own clock.
#pragma once

#include <vector>

#include "core/base/inlining.h"
#include "sim/check/conformance/server_step.h"
#include "sim/check/shadow/since_start.h"
#include "sim/observe/findings.h"

namespace wavetank {

class TimerOracle {
 public:
    // Both outlive the oracle.
    TimerOracle(Shadow& shadow, Findings& findings)
        : shadow_(shadow), findings_(findings), timers_(shadow) {}

    // `forwards`: the server waits for its leader to answer a request.
    void on_step(const ServerStep& step, bool forwards);

 private:
    struct Timers {
        bool running = false;
        // The election timeout began at `since`. Its duration is between `least` and `most`.
        Instant since;
        const char* began_with = "";  // "voted"
        Duration least;
        Duration most;
        uint32_t fruitless = 0;         // timeouts since the server last heard from a leader
        bool leader_is_silent = false;  // the timeout has passed, but it may not campaign
        bool has_drawn = false;         // since its last drain
        Duration drawn;                 // the random part of the last timeout
        uint32_t drawn_again = 0;       // how often in a row it was the same
        uint32_t draws = 0;
        std::vector<ServerId> pre_votes;  // of the present round
        std::vector<ServerId> votes;      // of its last campaign
        Term campaign;  // its term; zero if there was none, or if it has been a follower since
        bool waits_for_disk = false;  // its campaign does
        Duration last_write;          // the time until the disk last moved
        Duration slowest_write;       // the longest of these times
        Instant heartbeat;            // the leader's last heartbeat to all members
        bool heartbeat_due = false;   // at the next drain
        Instant disk_moved;           // a write was done, or the first one was issued
        WriteId issued;
        WriteId written;

        bool disk_stalls(const ServerShadow& server) const {
            return written < issued &&
                   server.memory.local_time - disk_moved >= server.options.election_timeout_min;
        }
    };

    void begin_timeout(const ServerStep& step, Timers& timers, const char* with);
    bool restarts_timeout(const ServerStep& step) const;
    WAVETANK_RARE void follow_events(const ServerStep& step, Timers& timers);
    // Requires that the server was a candidate or pre-candidate before the step.
    WAVETANK_RARE void count_votes(const ServerStep& step, Timers& timers);
    void judge_follower(const ServerStep& step, Timers& timers, bool forwards);
    WAVETANK_RARE void judge_without_leader(const ServerStep& step);
    void judge_randomness(const ServerStep& step, Timers& timers);
    void judge_leader(const ServerStep& step, Timers& timers);
    WAVETANK_OUTLINE void judge_heartbeat(const ServerStep& step);
    WAVETANK_OUTLINE void judge_disk(const ServerStep& step, const Timers& timers);
    // True for a voter that can win.
    WAVETANK_RARE bool must_campaign(const ServerShadow& server) const;

    Shadow& shadow_;
    Findings& findings_;
    SinceStart<Timers> timers_;
    // Of all servers: whether a timeout was in the first third of its range, and in the last.
    bool has_short_ = false;
    bool has_long_ = false;
    uint32_t starts_with_many_draws_ = 0;
};

}  // namespace wavetank
