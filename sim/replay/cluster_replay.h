// ClusterReplay: merges the recordings of one cluster into one sequence of events. An event is a
// start, an end, or one input of a server; the last input of a turn also ends that turn.
//
// The next event is the earliest one by the servers' clocks, but no message arrives before it was
// sent. The clocks may be wrong, so this need not be the true order. It is an order that the
// cluster could have had, and a rule of safety holds in all of these.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "core/application/machine.h"
#include "sim/replay/recordings.h"
#include "sim/replay/replay_judge.h"
#include "sim/replay/replayed_server.h"

namespace wavetank {

// Something that the recordings lack, in a sentence, and where the replay meets it.
struct RecordingGap {
    std::string words;
    uint64_t event = 0;
    Instant at;
};

// The first turn in which a server is not as recorded.
struct TurnDifference {
    ServerId server;
    const StartFile* file = nullptr;
    uint64_t turn = 0;
    const char* how = "";
};

class ClusterReplay {
 public:
    // All of these must outlive the replay.
    struct Parts {
        const ClusterRecordings& recordings;
        MakeMachine machine;
        Instant origin;  // of the times in the record
        ReplayStage& stage;
        Findings& findings;
        Observer* observer;  // sees the run instead of the oracles; may be null
        std::vector<RecordingGap>& gaps;
    };
    explicit ClusterReplay(const Parts& parts);
    ClusterReplay(const ClusterReplay&) = delete;
    ClusterReplay& operator=(const ClusterReplay&) = delete;

    // Of the next event: zero and never if there is none.
    ServerId next_server() const { return next_ != nullptr ? next_->files->id : ServerId(); }
    Instant next_time() const;
    // Requires a next event, and no difference.
    void step();
    // Compares the turns that have begun, without showing them. No step may follow.
    void end_turns();

    const std::optional<TurnDifference>& difference() const { return difference_; }
    std::string describe(ServerId id) const;
    ReplayJudge& judge() { return *judge_; }
    // The cluster begins with a snapshot, so the oracles do not know its sessions.
    bool has_past() const { return past_ != nullptr; }
    // First members without a recording.
    std::vector<ServerId> missing_members() const;

 private:
    using MessageKey = std::tuple<ServerId, ServerId, uint64_t>;  // from, to, digest
    struct Server {
        const ServerRecordings* files = nullptr;
        std::size_t start = 0;                    // the present one, or the next
        std::unique_ptr<RecordingReader> reader;  // of the present one
        std::unique_ptr<ReplayedServer> running;
        RecordedCall call;  // the next one
        bool has_call = false;
        std::optional<MessageKey> receives;  // in that call
        Instant due;                         // the time of its next event
        bool followed = true;                // see ReplayJudge
        bool damaged = false;                // the recording of its last start
        bool founds = false;  // it has the first members on a new disk, and nothing else yet

        const StartFile& file() const { return files->starts[start]; }
        bool done() const { return start == files->starts.size(); }
    };

    Cluster cluster_for_oracles();
    uint64_t state_at_start(const StartFile& file) const;
    const Server* find(ServerId id) const;
    bool waits(const Server& server) const;
    void choose_next();
    void advance(Instant now);
    void note_gap(std::string words);
    void leave(Server& server, std::string because);
    void explain_disk(Server& server);
    void start(Server& server);
    void doubt_origin(const Server& receiver, ServerId from);
    void take_input(Server& server);
    void make_call(Server& server);
    void read_ahead(Server& server);
    void end(Server& server);

    const Parts parts_;
    ReplayStage& stage_;
    Configuration first_members_;
    const SnapshotMeta* past_ = nullptr;  // with which all first members begin
    std::vector<Server> servers_;
    std::unique_ptr<ReplayJudge> judge_;
    std::map<MessageKey, uint64_t> under_way_;  // the number of copies
    Server* next_ = nullptr;
    Instant now_;  // as StartFile::time_of
    std::optional<TurnDifference> difference_;
};

}  // namespace wavetank
