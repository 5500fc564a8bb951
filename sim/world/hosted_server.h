// What runs on a node: our own core (own_server.h), the Raft of a library (sim/hosting/library), or
// a real process (sim/setup/real_servers.h). The node has the clock, the timer and the speed of the
// disk, and decides when the server crashes. The server has everything else, also what is stored,
// which stays while it is down.
//
// One place chooses the kind of server (sim/setup/start.cc). All others ask for an ability.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/result.h"
#include "core/base/time.h"
#include "core/env/client_messages.h"
#include "core/raft/input.h"
#include "sim/disk/disk_change.h"
#include "sim/observe/machine_use.h"
#include "sim/world/capabilities.h"
#include "sim/world/server_facts.h"

namespace wavetank {

class NodeDisk;
class Replica;

// From another server of the same kind, which fills in the field that it knows.
struct PeerMessage {
    const Input* input = nullptr;  // a Recv or Receiving
    ServerId from;
    std::string_view bytes;
};

class HostedServer {
 public:
    HostedServer() = default;
    virtual ~HostedServer() = default;
    HostedServer(const HostedServer&) = delete;
    HostedServer& operator=(const HostedServer&) = delete;

    virtual Capabilities capabilities() const = 0;

    // --- While it is down ---
    // What its disk holds for a start, as far as it shows it. Nothing if it cannot start.
    virtual std::optional<Recovered> recover() = 0;
    // Returns false if it ends at once because of its disk.
    [[nodiscard]] virtual bool start(const Recovered& recovered) = 0;

    // --- While it runs ---
    virtual void crash() = 0;
    virtual void receive(const PeerMessage& message) = 0;
    virtual void request(const ClientRequest& request) = 0;
    virtual void wake() = 0;
    virtual void take_snapshot() = 0;
    // For a server that also has inputs that the node does not hold back.
    virtual void set_paused(bool /*paused*/) {}
    // The inputs in between are one turn. It may keep back their output until the end.
    virtual void begin_turn() {}
    virtual void end_turn() {}
    // The time of the oldest write or sync is over. `finish_write` is what the disk then does, also
    // if the server crashes before it hears of it in `on_written`. It returns why the server stops
    // instead; usually null.
    virtual const char* finish_write() { return nullptr; }
    virtual void on_written() = 0;
    // The event of Drive::remind_at. Returns the same as finish_write.
    virtual const char* on_disk_idle() { return nullptr; }
    // Why it must stop after the present event, for example "cannot write to its disk"; or null.
    virtual const char* must_stop() = 0;
    // True if it stops although its disk is sound. It is then started again at once.
    virtual bool stops_on_purpose() const { return false; }
    virtual ServerFacts facts() const = 0;
    // False until this start has shown a term or a role. Its facts are then only fillers.
    virtual bool has_shown_state() const { return true; }
    // With Capabilities::shows_life: when its own code has last sent data to another server.
    virtual std::optional<Instant> last_message() const { return std::nullopt; }
    // The same as `facts`, but also if a change may be half done. No rule is judged by them.
    virtual ServerFacts latest_facts() const { return facts(); }
    // Of the last entry of its log; zero if that is not known.
    virtual Term last_term() const { return {}; }
    // Whom it takes for the leader; zero also if it does not show that.
    virtual ServerId known_leader() const { return {}; }
    // True if it leads, and refuses admin requests until it has committed an entry of its term.
    virtual bool is_new_leader() const { return false; }
    // Of its state machine and sessions.
    virtual uint64_t machine_digest() const = 0;
    // Also an idle one.
    virtual bool has_connection_to(ServerId /*peer*/) const { return false; }
    // True if it has gone on after an error of its disk.
    virtual bool goes_on_after_error() const { return false; }
    // Lines about its deadlock; empty if it knows of none.
    virtual std::string deadlock() { return {}; }
    // The description of its newest message of the most frequent kind; empty if it cannot tell.
    virtual std::string most_frequent_message() { return {}; }
    // At the end of the run: checks that the disk holds no more than the server needs.
    virtual void check_leftovers() {}

    // --- At any time ---
    virtual MachineUse machine_use() const { return MachineUse::Used; }
    // Null without Capabilities::shows_core. The replica is also null while the server is down.
    virtual const Replica* replica() const { return nullptr; }
    virtual NodeDisk* disk() { return nullptr; }
    // Not for Slow. `source` is the other server of a Clone. Returns an error if the given place
    // does not exist.
    virtual std::optional<Error> change_disk(const DiskChange& change, HostedServer* source) = 0;
    // The disk is faster or slower from now on.
    virtual void on_disk_speed() {}
    virtual DiskState disk_state() const = 0;
    // Several lines: role, term, log, progress, disk.
    virtual std::string describe() const = 0;
};

}  // namespace wavetank
