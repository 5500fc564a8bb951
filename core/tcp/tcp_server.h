// TcpServer: one server of a real cluster. It runs a Replica, and implements the replica's
// Environment with sockets, the system's clock and a thread for the disk.
//
// There are two threads: the event loop, which owns the replica and all sockets, and the storage
// worker. Each turn of the loop waits until something happens, reads everything that has arrived,
// and then lets the replica process all of it. The results are sent together: first the messages to
// other servers, then the writes to the disk, then the replies. So a turn processes everything that
// arrived during the previous one, and batches grow with the load. A turn ends early if it has a
// full group of requests (kGroupBytes). The worker combines all groups that wait for the disk.
// If the disk is fast, the loop commits between two turns, and the worker's thread runs the loop if
// that takes long (storage_worker.h). So "the loop's thread" is one thread at a time.
//
// A failed write is final: the server reports it and stops. Somebody must check the disk before the
// server is started again. If a file is lost, or the disk fails in a request for a snapshot, the
// process stays until it is stopped (last_copy.h).
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "core/application/machine.h"
#include "core/base/result.h"
#include "core/raft/durable.h"
#include "core/raft/options.h"
#include "core/server/session_limits.h"
#include "core/storage/store.h"
#include "core/tcp/operator_log.h"
#include "core/tcp/roster/members_guard.h"
#include "core/tcp/sockets/listener.h"
#include "core/tcp/sockets/stream.h"
#include "core/tls/credentials.h"
#include "core/wire/handshake.h"

namespace wavetank {

class Raft;
class RecordingFile;
class Roster;
struct Output;

class TcpServer {
 public:
    // Other code in this process that follows the server's core, and lets it confirm that it still
    // leads. Called in the loop's thread.
    class Companion {
     public:
        virtual ~Companion() = default;
        // What the core has done (see Environment::stepped).
        virtual void stepped(const Raft& raft, const Output& output) = 0;
        // The ticket of a Read for the core, at least Replica::kTicketsOfOthers; or nothing. Called
        // in every turn of the loop. A leader has at least one turn in each heartbeat interval.
        virtual std::optional<uint64_t> next_read() = 0;
    };
    struct Setup {
        ClusterId cluster;
        Options options;  // must be valid
        SessionLimits sessions;
        Listener listener;  // must be listening
        // With credentials, all connections use TLS 1.3 with certificates on both sides. Without
        // them, connections are not encrypted, and every client may request everything.
        std::shared_ptr<Credentials> credentials;
        // The error bound of the system's clock, for leases. Unknown by default.
        Duration clock_error = ClockReading::kUnknown;
        std::unique_ptr<Store> store;
        Recovered recovered;  // from `store`
        std::unique_ptr<Machine> machine;
        OperatorLog log;                  // called in the loop's thread
        Companion* companion = nullptr;   // if not null, it must outlive the server
        MembersGuard members_guard = {};  // may be empty
        // Receives the addresses of servers that join. If it is null, none can join by itself.
        std::shared_ptr<Roster> roster = {};
        // Use the store although it carries the name of another application, and rename it.
        bool adopt = false;
        // Receives all that the replica gets. If not null, it must outlive the server.
        RecordingFile* recording = nullptr;
        // The folder of `store`. If it is given, a snapshot that is only asked for needs room
        // there.
        std::string directory = {};
    };
    // The server answers nobody before `run`.
    static std::unique_ptr<TcpServer> make(Setup setup);
    virtual ~TcpServer() = default;

    virtual uint16_t port() const = 0;
    // The addresses of the cluster's servers; this server may be among them. A server that was
    // never in this list is refused when it connects. Can be called from any thread, also while the
    // server runs, to add servers and to change the addresses of others.
    virtual void set_addresses(const std::map<ServerId, Address>& addresses) = 0;
    // For tests of services: while `isolated`, all messages to and from other servers are lost. Can
    // be called from any thread.
    virtual void isolate(bool isolated) = 0;
    // Runs the event loop. Returns after `stop` was called and everything is on the disk, or with
    // an error if this server cannot continue.
    virtual Result<bool> run() = 0;
    // Asks the loop to end. A leader first transfers its leadership, if it can. Can be called from
    // any thread.
    virtual void stop() = 0;

    struct Counts {
        uint64_t turns = 0;    // of the loop
        uint64_t steps = 0;    // inputs and requests
        uint64_t commits = 0;  // of the storage worker
        uint64_t writes = 0;   // in these commits
        uint64_t syncs = 0;    // of the store's files; always current
        Traffic traffic;       // with other servers and clients
        // For how long the store has not finished any of the pending writes; zero if none is
        // pending. Always current.
        Duration disk_silence;
        Term term;
        ServerId leader;    // zero: none is known
        uint64_t busy = 0;  // requests of clients that were answered with Busy
    };
    // The values at the end of the last turn. Can be called from any thread.
    virtual Counts counts() const = 0;
};

}  // namespace wavetank
