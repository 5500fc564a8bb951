// The chunk service: the part of a server that stores chunks. It answers clients and other servers
// (remote_chunks.h), fetches the chunks that this server lacks, and deletes those that no file
// needs any more. It is a client of the replicated catalogue, with a thread of its own.
#pragma once

#include <memory>
#include <string>

#include "core/tcp/client/client_loop.h"
#include "core/tcp/client/loop_thread.h"
#include "core/tcp/sockets/listener.h"

namespace wavetank {

class ChunkGuard;

struct ChunkServiceSetup {
    ServerId server;
    std::string folder;         // of the chunks
    Listener listener;          // must be listening
    std::string address;        // at which others reach the listener
    ClientLoop::Setup cluster;  // with the catalogue
    // The certificate of this server. Without it, connections are not encrypted.
    std::shared_ptr<Credentials> credentials;
    OperatorLog log;                         // is called in the thread of the service
    std::shared_ptr<ChunkGuard> guard = {};  // if not null, the service does its work
};

// The service ends with the returned object.
std::unique_ptr<LoopThread> start_chunk_service(const ChunkServiceSetup& setup);

}  // namespace wavetank
