// The faults that the rounds (rounds.h) turn on and off. Each change happens in a nanosecond of its
// own, in the order of the calls. So the steps that DrawnFaults writes down repeat the run exactly.
// A call that would change nothing at its moment has no effect.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <tuple>

#include "sim/fault/faults.h"

namespace wavetank {

class RoundFaults {
 public:
    // All must outlive this object.
    RoundFaults(World& world, Agenda& agenda, DrawnFaults& drawn)
        : world_(world), agenda_(agenda), drawn_(drawn) {}

    // `act` returns false if it has done nothing.
    void in_turn(std::function<bool()> act);
    void write_down(const Action& action) { drawn_.write_down(action); }

    // `change` is Cut or Clog.
    void block(Network::Direction link, LinkChange change);
    void open(Network::Direction link) { end({Kind::Block, link.from, link.to}); }
    void change_quality(Network::Direction link, const LinkQuality& quality);
    void restore_qualities() { end_each(Kind::Quality); }
    void pause(uint32_t position);
    void resume(uint32_t position) { end({Kind::Pause, position, 0}); }
    // Without a cause, the disk draws one.
    void crash(uint32_t position, std::optional<CrashCause> cause);
    // Also starts a server that has stopped because of its disk.
    void restart(uint32_t position);
    void fail_next_sync(uint32_t position);
    void mend_disks() { end_each(Kind::Disk); }
    void end_all();

 private:
    enum class Kind : uint8_t { Disk, Quality, Block, Pause, Crash };  // in the order of end_all
    using Place = std::tuple<Kind, uint32_t, uint32_t>;  // with a server, or both ends of a link
    void begin(Place place, Action action);
    void end(Place place);
    bool end_now(Place place);
    void end_each(Kind kind);
    void do_next();

    World& world_;
    Agenda& agenda_;
    DrawnFaults& drawn_;
    std::deque<std::function<bool()>> waiting_;
    bool is_planned_ = false;  // a call of do_next; true while anything waits
    std::map<Place, EndOfFault> in_force_;
};

}  // namespace wavetank
