// The chunks that the files need, read from the catalogue.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/application/machine.h"
#include "core/client/session.h"

namespace wavetank {

struct ListedChunk {
    std::string name;
    bool stored = false;  // false: it is still being uploaded, or was reported as lost
};
// Nothing if the catalogue does not answer. Suspends.
std::optional<std::vector<ListedChunk>> list_chunks(ClientSession& session);
std::vector<ListedChunk> list_chunks(const Machine& catalogue);

}  // namespace wavetank
