// Torture: puts load on a cluster of real processes while faults are injected (process_faults.h).
// The clients' operations are recorded as a history, and the linearizability checker of the
// simulator checks it. At the end every key is read once more, so the loss of an acknowledged write
// is detected. Then all servers must reach the same state.
//
// A long history would take too long to check, so it is divided into many short ones. After a while
// the lanes change to new keys. They do so earlier if many operations have an unknown outcome,
// because the checker must consider each of these for the rest of its key's history. So the history
// of a key does not grow with the length of the run.
//
// A disaster (disasters.h) takes back some replies. What survives it must be a state that the
// cluster has had in a known interval. So it is judged as a read of all keys that took this
// interval. Afterwards the lanes use new keys, and the old ones must stay as they are.
//
// Another application than the key-value store gets the commands of its examples, and the log of a
// server is the evidence (torture_log.h).
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/application/machine.h"
#include "core/tcp/client/client_loop.h"
#include "sim/kernel/chance.h"
#include "sim/record/history.h"
#include "sim/record/run_record.h"
#include "sim/workload/workload.h"
#include "tools/wavetank/cluster/local_cluster.h"
#include "tools/wavetank/load/disasters.h"
#include "tools/wavetank/load/process_faults.h"
#include "tools/wavetank/load/torture_log.h"

namespace wavetank {

struct TorturePlan {
    Duration span = seconds(60);
    uint32_t lanes = 16;
    Duration think = milliseconds(20);  // pause of a lane between two operations
    // The number of keys in use at a time, and when they are replaced.
    uint32_t keys = 50;
    Duration keys_span = seconds(20);
    uint64_t keys_unknown_max = 32;  // operations with an unknown outcome
    // For another application than the key-value store: what it is, and what clients send
    // (Application::examples).
    MakeMachine machine = nullptr;
    std::vector<std::string> examples;
    ProcessFaultPlan faults;
    Disasters* disasters = nullptr;  // null: none; only for the key-value store
    // Checked before each fault, and before the final checks.
    std::function<bool()> interrupted = [] { return false; };
};

struct TortureCounts {
    uint64_t operations = 0;
    uint64_t unknown = 0;  // operations without an answer
    uint64_t keys = 0;
};

class Torture {
 public:
    // `progress` is called from time to time.
    Torture(const LocalCluster& cluster, LinkCutter& cutter, const TorturePlan& plan,
            std::function<void(const std::string&)> progress);

    // Requires a running cluster. The error says why the test could not be completed (for example,
    // it was interrupted), or which server has ended by itself.
    Result<TortureVerdict> run();
    const TortureCounts& counts() const { return counts_; }
    const ProcessFaultCounts& fault_counts() const { return faults_.counts(); }

 private:
    void load(Duration span, std::optional<Disaster> ending);
    void operate(ClientLoop& loop, ClientLoop::Lane& lane, uint32_t number);
    // Returns the reply; nothing if the outcome is unknown.
    std::optional<std::string> carry_out(ClientSession& session, ClientLoop::Lane& lane,
                                         ClientId name, const Call& call);
    void wait_for_change(ClientSession& session, ClientLoop::Lane& lane, ClientId name,
                         const Call& call, const std::string& known);
    void run_faults(const ClientLoop& loop, ClientLoop::Lane& lane, Duration span);
    void report(Duration left);
    void turn_to_new_keys(Instant now);
    std::string name_of_key(uint64_t chapter, const std::string& key) const;
    std::unique_ptr<ClientLoop> make_loop() const;
    ClientSession make_session(const ClientLoop& loop, ClientLoop::Lane& lane,
                               SharedSession& shared) const;

    void begin_last_reads(Instant now);
    // The error says what is wrong with the cluster.
    std::optional<Error> read_all_keys();
    // The state that all servers have.
    Result<ServerStatus> await_equal_servers() const;
    TortureVerdict judge(const ServerStatus& all) const;
    TortureVerdict judge_keys() const;

    const LocalCluster& cluster_;
    const TorturePlan plan_;
    const std::function<void(const std::string&)> progress_;
    const Chance chance_;
    WorkloadSetup workload_;
    ProcessFaults faults_;
    std::string run_;  // the prefix of all keys, because an earlier run may have left its own
    bool over_ = false;
    std::optional<Error> failure_;
    // The current key set, when it was started, and the number of unknown outcomes at that time.
    uint64_t chapter_ = 1;
    Instant chapter_begun_;
    uint64_t chapter_unknown_ = 0;
    uint64_t first_chapter_ = 1;  // since the last disaster
    // By key: the open reads of these chapters, as places in the history, and the replies for
    // earlier chapters.
    std::map<std::string, std::size_t> last_reads_;
    std::map<std::string, std::string> survived_;
    Duration left_;  // of the span, after the present load
    History history_;
    TortureCounts counts_;
};

}  // namespace wavetank
