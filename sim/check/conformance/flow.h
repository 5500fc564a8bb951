// Oracle of the flow from a leader to each follower. Other oracles know only upper limits, which a
// leader that sends too little keeps. This one follows what the leader knows of each member
// (core/quorum/progress.h), by the answers alone, and so knows the one message that may come next.
//
//   - Entries go out in the drain in which the window has room for them, and each message is as
//     full as the options and the chunks of the log allow.
//   - A message begins where the last one ended. After a rejection the leader goes back exactly to
//     where the logs may agree, and sends one message until it is answered. An answer that is out
//     of date changes nothing.
//   - Entries come from the disk only if they are not in memory.
//   - A member gets the snapshot only if the log no longer has its next entry; and then at once, if
//     it answers and the leader is free. For the pieces see piece_flow.h.
#pragma once

#include <cstddef>
#include <vector>

#include "core/base/inlining.h"
#include "sim/check/conformance/piece_flow.h"
#include "sim/check/conformance/server_step.h"
#include "sim/check/shadow/fifo.h"
#include "sim/check/shadow/since_start.h"
#include "sim/observe/findings.h"

namespace wavetank {

class FlowOracle {
 public:
    // Both outlive the oracle.
    FlowOracle(Shadow& shadow, Findings& findings)
        : shadow_(shadow), findings_(findings), leaders_(shadow) {}

    // Requires that the server leads after the step. `saves`: it may be taking a snapshot.
    void on_step(const ServerStep& step, bool saves);

 private:
    enum class State : uint8_t { Probe, Replicate, Snapshot };
    struct Peer {
        bool member = false;
        State state = State::Probe;
        uint64_t epoch = 0;
        bool begins_anew = false;  // the next message shows its new epoch
        LogIndex match;
        LogIndex next;
        bool probe_sent = false;
        Fifo<LogIndex> open;  // the last index of each unanswered message; only in Replicate
        LogIndex open_after;  // where the oldest of them begins
        bool votes = true;
        uint64_t no_vote = 0;
        Instant heard;
        PieceFlow pieces;  // only in Snapshot
    };
    struct Leader {
        Term term;
        ConfigurationId configuration;
        LogIndex last;            // of its log
        LogIndex saved;           // the snapshot on its disk
        LogIndex in_memory_from;  // after its last drain
        std::vector<Peer> peers;  // by position
        // The peers for which it may have something to send since its last drain.
        std::vector<std::size_t> moved;
        bool all_moved = false;
    };

    WAVETANK_RARE void begin_term(const ServerStep& step, Leader& leader);
    WAVETANK_RARE void take_members(const ServerStep& step, Leader& leader,
                                    ConfigurationId in_force);
    WAVETANK_RARE static void begin_anew(const ServerStep& step, Peer& peer, LogIndex next);
    void take_answer(const ServerStep& step, Leader& leader);
    void take_reply(const ServerStep& step, Peer& peer, const AppendEntriesReply& reply);
    WAVETANK_RARE void take_rejection(const ServerStep& step, Peer& peer,
                                      const AppendEntriesReply& reply);
    void judge_append(const ServerStep& step, Peer& peer, const Send& send);
    void judge_size(const ServerStep& step, const Send& send, LogIndex prev, uint64_t count);
    WAVETANK_RARE void judge_install(const ServerStep& step, Peer& peer, const Send& send);
    void judge_rest(const ServerStep& step, const Leader& leader, std::size_t position, bool saves);
    bool may_send_entries(const ServerShadow& server, const Peer& peer) const;
    WAVETANK_RARE bool may_begin_transfer(const ServerStep& step, const Leader& leader,
                                          const Peer& peer) const;
    uint64_t bytes_between(const ServerShadow& server, LogIndex after, LogIndex last) const;

    Shadow& shadow_;
    Findings& findings_;
    SinceStart<Leader> leaders_;
};

}  // namespace wavetank
