// The rules between the options of a server, for fields.h.
#pragma once

#include "core/config/block.h"
#include "core/config/fields.h"
#include "core/raft/options.h"

namespace wavetank {

void check_fields(const Block& block, Options* options);

}  // namespace wavetank
