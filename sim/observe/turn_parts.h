// Divides the output of a turn among its inputs. The core collects messages and news until its next
// drain, so what an input has caused is what was not there before it. Observers are told of these
// messages at once, with the state in which they were made; that they leave at the end of the turn
// is like a delay in the network. Whatever leaves and was not told in this way belongs to the
// drain.
#pragma once

#include <cstddef>

#include "core/raft/output.h"

namespace wavetank {

class Raft;

class TurnParts {
 public:
    // What the last step has added. The result is valid until the next call.
    const Output& of_input(const Raft& raft);
    // True from the first input of a turn until its drain.
    bool open() const { return open_; }
    // What `output` has besides the parts of the inputs. Its messages are the last ones of
    // `output`.
    const Output& of_drain(const Output& output);

 private:
    bool open_ = false;
    Output told_;
    Output part_;
};

}  // namespace wavetank
