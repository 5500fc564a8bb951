// The chunks that the files of a running cluster need, read from its catalogue.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/client/session.h"

namespace wavetank {

struct ListedChunk {
    std::string name;
    bool stored = false;  // false: it is still being uploaded, or was reported as lost
};
// Nothing if the catalogue does not answer. Suspends.
std::optional<std::vector<ListedChunk>> list_chunks(ClientSession& session);

}  // namespace wavetank
