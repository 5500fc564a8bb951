// Moves many chunks between this process and all servers at the same time. A server gets the next
// chunk when it has finished one, so a fast or idle server does more of the work. When a chunk
// takes long, another server is asked for it as well, so a busy one holds up nothing.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tools/applications/files/chunks/remote_chunks.h"

namespace wavetank {

struct ChunkPlace {
    std::string chunk;
    uint64_t offset = 0;  // in the file
    uint64_t size = 0;
};

struct TransferSetup {
    ClientLoop& loop;  // of a client of the catalogue
    std::shared_ptr<Credentials> credentials;
    std::vector<ServerId> servers;
    std::vector<ChunkPlace> chunks;
    std::size_t copies = 1;  // the number of servers that must do their part for each chunk
    // Moves the chunk from or to this server. An error means that this server cannot do it.
    // Suspends.
    std::function<std::optional<Error>(RemoteChunks& server, const ChunkPlace& chunk)> move;
    // Is called from time to time, and at the end, with the chunks that were finished since the
    // last call. May suspend.
    std::function<void(const std::vector<ChunkPlace>& finished)> progress;
    std::function<bool()> cancelled = {};  // if it returns true, the transfer fails soon
};

struct TransferResult {
    std::string problem;            // empty: all chunks were moved
    std::vector<std::string> lost;  // chunks of which no server has an intact copy
};

// Suspends until the end. Then a slow server may still be at work; stop the loop in the end.
TransferResult transfer(ClientLoop::Lane& lane, TransferSetup setup);

}  // namespace wavetank
