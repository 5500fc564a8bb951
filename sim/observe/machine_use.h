// Whether a server has a state machine, and has used it since its start.
#pragma once

#include <cstdint>

namespace wavetank {

enum class MachineUse : uint8_t {
    Used,
    Unused,  // it has applied no command, and loaded no snapshot
    None,    // it is a witness of another Raft (WT_WITNESS)
};

}  // namespace wavetank
