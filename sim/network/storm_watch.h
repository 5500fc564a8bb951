// Ends a run whose messages multiply, or whose time stands still, before it exhausts the memory or
// the patience of the user. It only counts, so its verdict is the same on every machine.
//
// Many messages alone are no storm: timers and clients fill a clogged link, and in a large cluster
// all servers may campaign at once. A storm is a growth that these causes cannot explain.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/ids.h"
#include "core/base/time.h"
#include "sim/network/network.h"

namespace wavetank {

class StormWatch {
 public:
    static constexpr uint64_t kEvery = 256;  // events between two calls of `look`

    struct Cluster {
        uint32_t servers = 0;
        Duration heartbeat;    // the shortest interval
        uint64_t entries = 0;  // in the longest log at the start
    };
    // `network` must outlive this object.
    StormWatch(const Network& network, Cluster cluster);

    struct Moment {
        Instant now;
        uint64_t events = 0;
        MessageLoad under_way;
        uint64_t operations = 0;  // that clients have finished
    };
    struct Alarm {
        bool is_storm = false;  // otherwise the run only exceeds what the simulator can hold
        std::string words;
        ServerId busiest;                 // sender; zero if no server has sent anything
        uint64_t events_at_one_time = 0;  // zero unless the time stands still
    };
    std::optional<Alarm> look(const Moment& moment);

 private:
    // The beginning of something suspicious.
    struct Since {
        Moment moment;
        std::vector<uint64_t> sent;  // by server, to other servers
    };
    std::optional<Alarm> look_at_messages(const Moment& moment);
    std::optional<Alarm> look_at_time(const Moment& moment);
    uint64_t explained_since(Instant begin, Instant now) const;
    std::vector<uint64_t> sent_by_servers() const;
    Alarm alarm(bool is_storm, std::string words, const Since& since) const;

    const Network& network_;
    const Cluster cluster_;
    const uint64_t pairs_;        // of servers
    std::optional<Since> flood_;  // many messages are under way
    uint64_t explained_ = 0;      // of them, when that was last computed
    Moment progress_;             // the last one with a new time, or a finished operation
    std::optional<Since> standstill_;
};

}  // namespace wavetank
