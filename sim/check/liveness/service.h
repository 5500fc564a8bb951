// Checks that clients are served during a run. A client may wait as long as it takes to elect a
// leader and to find it. This applies while a majority of the voters runs, is connected and has
// working disks, no clock stands still, and clients reach all servers. Each change of these
// conditions or of a clock can cause an election, so the time starts again. If a clock runs at half
// the speed, clients may wait twice as long.
//
// Raft does not promise this if an answer can take longer than an election timeout, if a majority
// may have only witnesses, or if a server may lose its vote with its disk. Then nothing is checked,
// and neither for a library that does not promise it. If limits are so small that clients displace
// each other, it is enough that some client is served.
//
// If messages are lost by chance, a wait beyond the limit proves nothing at first. It is only
// reported when it is too long for bad luck, too.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/ids.h"
#include "core/base/time.h"

namespace wavetank {

class ServiceJudge {
 public:
    struct Setup {
        Duration limit;  // if no clock is slow
        // The same with the worst luck that is credible; nothing if any wait is possible.
        std::optional<Duration> unlucky_limit;
        uint32_t clients = 0;
        bool each = true;  // every client is checked; else only that some client is served
        // Why a correct cluster may keep clients waiting for any time; empty if it may not.
        std::string unlimited_because;
    };
    explicit ServiceJudge(const Setup& setup);

    // Empty if some client has waited while it could be served, and no long wait was excused.
    std::string unchecked_because() const;
    // From `now` on clients can or cannot be served. To be called with every change of conditions.
    // `drift_ppm` is that of the slowest clock, or zero if none is slow.
    void on_conditions(bool calm, Instant now, int64_t drift_ppm = 0);
    // The clients had a reason to wait until `now`.
    void excuse(Instant now, const char* reason);
    bool has_excused() const { return excuse_ != nullptr; }
    bool checks_each_client() const { return setup_.each; }
    Duration limit() const { return limit_; }
    // A client of the workload, by position, starts an operation, or ends it with an answer or
    // without.
    void on_invoke(uint64_t client, Instant now);
    void on_complete(uint64_t client, bool ok, Instant now);
    // A client that has waited for too long.
    struct Complaint {
        ClientId client;
        std::string words;
    };
    std::optional<Complaint> complaint(Instant now);

 private:
    struct Waiting {
        bool open = false;
        Instant since;    // start of the present operation
        Duration before;  // time spent in operations without an answer since the last answer
    };
    void wait_anew(Instant now);
    Duration waited(const Waiting& client, Instant now) const;

    const Setup setup_;
    Duration limit_;  // these two: with the present clocks
    Duration unlucky_limit_;
    bool has_checked_ = false;
    const char* excuse_ = nullptr;  // for the last long wait
    std::vector<Waiting> clients_;
    std::optional<Instant> calm_since_;
    Instant served_at_;  // any client
    // Until then no client can have waited for too long, because waiting times grow at most as fast
    // as time passes.
    Instant no_complaint_until_{-1};
};

}  // namespace wavetank
