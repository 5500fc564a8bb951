// TurnGatherer: runs the handlers that are ready, so that they share a turn of a loop. To learn
// that none is left takes a system call. A loop with one busy connection would make that call in
// vain in every turn, so it asks less often after some calls in vain. Nothing is lost by that: a
// handler that was not asked for begins the next turn.
#pragma once

#include "core/tcp/sockets/asio.h"

namespace wavetank {

class TurnGatherer {
 public:
    // `has_room` is called before each handler, and returns false to end the turn.
    template <class HasRoom>
    void gather(asio::io_context& io, const HasRoom& has_room) {
        if (skips_left_ > 0) {
            --skips_left_;
            return;
        }
        int handlers = 0;
        while (handlers < kHandlersMax && has_room() && io.poll_one() > 0) ++handlers;
        if (handlers > 0 || !has_room()) {
            in_vain_ = 0;
        } else if (in_vain_ < kInVainMax) {
            ++in_vain_;
        } else {
            skips_left_ = kSkips;
        }
    }

 private:
    static constexpr int kHandlersMax = 63;  // so that a turn ends under any load
    static constexpr int kInVainMax = 4;
    static constexpr int kSkips = 15;

    int in_vain_ = 0;  // turns in a row without a further handler
    int skips_left_ = 0;
};

}  // namespace wavetank
