// One start of one server of an executable: its process, perhaps that of the user's client program,
// and the link of the clients. They all share the node's simulated Linux.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "core/system/wavetank_system.h"
#include "sim/hosting/exec/executable_plan.h"
#include "sim/hosting/exec/maelstrom/maelstrom_node.h"
#include "sim/hosting/exec/printed_status.h"
#include "sim/hosting/exec/server_link.h"
#include "sim/hosting/exec/written_values.h"
#include "sim/hosting/library/system_library.h"
#include "sim/hosting/sealed/real_files.h"
#include "sim/hosting/sealed/sealed_process.h"
#include "sim/hosting/trial.h"

namespace wavetank {

// What all servers of a run share.
struct ExecutableRun {
    ExecutablePlan plan;
    ExecutableTraits traits;
    ExecutableFacts* wanted_facts;  // may be null
    bool compares_data;             // of entries; two versions may print it differently
    ExecutableFacts own_facts = {};
    ExecutableFacts& facts = wanted_facts != nullptr ? *wanted_facts : own_facts;
    RealFiles files{plan.readable, facts.on_opened};
    uint32_t last_to_answer = 0;  // a server
    PrintedKinds printed = {};
    MaelstromCluster maelstrom = {};
    WrittenValues written = {};
    // The kinds of operations that have lately got an answer that is not understood, each with the
    // number of operations that were done since.
    std::map<std::size_t, int> kinds_not_understood = {};
    // By command: the features that its processes have asked for in vain, and have done without.
    std::map<std::string, std::set<std::string>> needless_features = {};
};

// Each function that gets an event may end this process (run_exit.h).
class ExecutableServer {
 public:
    // `host` and `run` outlive it.
    ExecutableServer(FullHost* host, ExecutableRun& run, const std::string& command);
    ~ExecutableServer();

    // After any event of the node.
    void go_on();
    void ask(uint64_t request, const wt_operation& operation);
    void receive(std::string_view message);
    void on_end_of_event(bool node_has_sent);

    wt_state state() const;
    // Requires an index of the log that `state` shows.
    wt_entry entry(uint64_t index) const;
    OutputFacts output_facts() const;

 private:
    // The node, as one process or the link sees it.
    class Program final : public ProcessHost {
     public:
        Program(ExecutableServer& server, bool is_server) : owner_(server), is_server_(is_server) {}

        Instant now() override;
        Duration wall_ahead() override;
        long call(Call& call) override;
        void on_line(std::string_view line, bool is_error, Instant at) override;
        void on_doing_without(const std::string& feature) override;

        void start(const std::string& command);
        bool run() { return process && !process->end() && process->run(); }
        // True if it has ended, and the cause may be a feature that the simulated Linux lacks.
        bool may_lack_feature() const;
        std::string name() const;
        std::string last_lines() const;
        void forget_old_lines();

        std::unique_ptr<SealedProcess> process;

     private:
        ExecutableServer& owner_;
        bool is_server_;
        std::string command_;
        std::deque<std::string> lines_;  // of the present event, and a few earlier ones
    };

    std::unique_ptr<ServerLink> make_link();
    void read_wall_clock();
    void on_answer(uint64_t request, int kind, const ServerAnswer& answer);
    void on_value(const ServerAnswer& answer);
    void note_open_port(long socket, bool of_server);
    void note_sent_data(long descriptor);
    void note_message();
    void on_end(const Program& program);

    FullHost* host_;
    ExecutableRun& run_;
    Program server_{*this, true};
    Program client_{*this, false};
    std::unique_ptr<ServerLink> link_ = make_link();
    PrintedStatus status_;
    Duration wall_ahead_;
    std::optional<Instant> last_message_;
    bool has_written_to_loopback_ = false;  // the server's own process, in this event
    bool has_disk_error_ = false;
    bool has_stopped_ = false;
};

}  // namespace wavetank
