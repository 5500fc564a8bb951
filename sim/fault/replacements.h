// Lets a simulated operator replace servers whose disk is damaged, lost or rolled back. The server
// is removed from the configuration. When that is committed, its disk is emptied, and it starts as
// a new server without a vote. Then it is added again in its old role, and receives everything from
// the others. This needs a leader, and so a majority with intact disks.
//
// The server of a library never starts with an empty disk, because most Rafts do not allow a member
// that has forgotten its votes. Another server, which waits to be added, takes its place. If none
// waits, the cluster becomes smaller.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/fault/disk_health.h"
#include "sim/fault/fault.h"
#include "sim/world/agenda.h"
#include "sim/world/world.h"

namespace wavetank {

class Faults;

class Replacements {
 public:
    // All must outlive this object.
    Replacements(World& world, Agenda& agenda, const DiskHealth& health, Faults& faults)
        : world_(world), agenda_(agenda), health_(health), faults_(faults) {}

    // Does nothing if the server is already being replaced.
    void begin(uint32_t position);
    // False for the server of a library if it is no member, or no other one can take its place.
    bool possible(uint32_t position) const;
    // From now on, members that are down are started, and replaced if their disk prevents the
    // start.
    void look_after_all();
    void set_pause(Duration pause) { pause_ = pause; }
    // Gives up all replacements.
    void forget() { jobs_.clear(); }
    bool under_way() const { return !jobs_.empty(); }

 private:
    struct Job {
        uint32_t position = 0;
        bool returns = false;  // the server will be a member again
        MemberKind as = MemberKind::Voter;
        bool of_sound = false;  // its disk was intact when the replacement was requested
        bool emptied = false;
        Instant next_request;  // not before this time
    };
    void poll();
    void poll_soon();
    void start_what_is_down();
    // Returns true if the job is done.
    bool go_on(Job& job);
    void ask(Job& job, bool add);
    // True if its disk is intact, and its id may be added.
    bool is_fit(uint32_t position) const;
    // Such a server that is not a member.
    std::optional<uint32_t> waiting_server() const;

    World& world_;
    Agenda& agenda_;
    const DiskHealth& health_;
    Faults& faults_;
    std::vector<Job> jobs_;
    Duration pause_ = milliseconds(20);  // between two looks at the jobs
    bool looks_after_all_ = false;
    bool polling_ = false;
};

}  // namespace wavetank
