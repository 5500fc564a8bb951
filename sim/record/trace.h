// The trace: all events of a run, in their total order. It is written only on request. The digest
// of the run always covers the same events.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/ids.h"
#include "core/base/time.h"

namespace wavetank {

enum class TraceKind : uint8_t {
    Deliver,  // a message arrives at `server` from `peer`
    Lost,     // a message from `peer` to `server` is lost (in the network, or the node is down)
    Wake,     // a deadline of `server` is reached
    Durable,  // a write of `server` is durable
    Client,   // a client's fiber continues, after a reply, a timeout or an invocation
    Fault,    // a fault begins or ends: crash, restart, partition, ...
    Check,    // a finding of an oracle, or a check of the timeline
    Step,     // a step of the timeline begins
};
const char* name_of(TraceKind kind);  // "deliver", "lost", ...

enum class FaultKind : uint8_t {
    Process,  // a crash or a start
    Stall,    // a process or a disk stops for some time, and loses nothing
    Network,
    Clock,
    Disk,
    Request,  // of the operator
    Command,  // one of the user's fault commands
};

// What a reader may look for, besides the kind of the event.
enum class TraceTopic : uint8_t {
    None,
    Elected,  // `server` begins to lead
    StepsDown,
    Log,        // a line that a library has logged
    Recovery,   // the faults of the run end
    NoTarget,   // a fault has found no server
    StepFails,  // the words have its label
    Storage,    // what the production storage has done with its files
    Sends,      // a library describes the message that it sends next; the gist is that text
    Device,     // a fault of the server's disk or clock; the words may have a subject of their own
    // A goroutine goes on. The gist is its place if its server has done something meanwhile, and
    // the fault is Stall if term or role have changed.
    HeldUp,
    HeldUpInGap,  // the same, between two locks of one mutex; it always has a gist
    CrashLoss,    // what the crash of a library's server has lost on its disk
};

struct TraceEvent {
    uint64_t number = 0;  // number of the event in the run, from 1
    Instant at;           // true time since the beginning of the run
    TraceKind kind = TraceKind::Deliver;
    ServerId server;    // zero if the event does not concern a server
    ServerId peer;      // the other server, if there is one
    std::string words;  // e.g. "AppendEntries term 3 prev (5, 2) entries 6..8 commit 5 -> success"
    FaultKind fault = FaultKind::Process;
    std::vector<ServerId> concerned = {};  // by a fault of the network
    TraceTopic topic = TraceTopic::None;
    std::string gist =
        {};  // of Elected and StepsDown: "leads term 3"; of a Step and of StepFails: its label
};

// Of one direction. A link that is both cut and clogged counts as cut.
enum class LinkState : uint8_t { Open, Cut, Clogged };

class TraceSink {
 public:
    virtual ~TraceSink() = default;
    virtual void on_event(const TraceEvent& event) = 0;
    // The server is about to handle an input, which may end the process. The words are "receives
    // ..." or the like. `number` is the event in which it arrived; a busy server handles it later.
    virtual void on_input(const TraceEvent& /*input*/) {}

    // The following has no line in the trace. It only reaches a sink that also observes the run.
    // A link has this state from now on. Server zero stands for the clients.
    virtual void on_link(ServerId /*from*/, ServerId /*to*/, LinkState) {}
    // A step begins that has waited for this: "a leader", "term to be at least 2".
    virtual void on_awaited(const std::string& /*condition*/) {}
};

}  // namespace wavetank
