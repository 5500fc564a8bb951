// One start of one server of an executable: its process, perhaps that of the user's client program,
// the commands on its machine, and the link of the clients.
// They all share the node's simulated Linux.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "core/system/wavetank_system.h"
#include "sim/hosting/exec/program.h"
#include "sim/hosting/exec/server_link.h"
#include "sim/hosting/library/system_library.h"

namespace wavetank {

// Each function that gets an event may end this process (run_exit.h).
class ExecutableServer final : private ProgramMachine {
 public:
    // `host` and `run` outlive it.
    ExecutableServer(FullHost* host, ExecutableRun& run, const std::string& command);
    ~ExecutableServer() override;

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
    // The server's own process, whose calls and lines show what it does.
    class ServerProgram final : public SealedProgram {
     public:
        explicit ServerProgram(ExecutableServer& owner);
        long call(Call& call) override;
        void on_line(std::string_view line, bool is_error, Instant at) override;

     private:
        ExecutableServer& owner_;
    };

    // ProgramMachine
    Instant now() override { return Instant{wt_now(host_)}; }
    Duration wall_ahead() override { return wall_ahead_; }
    long call(ProcessHost::Call& call) override;
    void log(const std::string& line) override { wt_log(host_, line.c_str()); }
    uint64_t draw() override { return wt_random(host_); }

    void start(SealedProgram& program, const std::string& command);
    std::unique_ptr<ServerLink> make_link();
    void read_wall_clock();
    void on_answer(uint64_t request, int kind, const ServerAnswer& answer);
    void on_value(const ServerAnswer& answer);
    void note_open_port(long socket);
    void note_sent_data(long descriptor);
    void note_message();
    void on_end(const SealedProgram& program);
    void stop(const std::string& why);

    FullHost* host_;
    ExecutableRun& run_;
    ServerProgram server_{*this};
    SealedProgram client_{
        *this, run_, {"the client program of " + server_.name(), "client program"}};
    RunningCommands commands_{*this, run_};
    std::unique_ptr<ServerLink> link_ = make_link();
    PrintedStatus status_;
    Duration wall_ahead_;
    std::optional<Instant> last_message_;
    bool has_written_to_loopback_ = false;  // the server's own process, in this event
    bool is_call_of_server_ = false;
    bool has_disk_error_ = false;
    bool has_stopped_ = false;
};

}  // namespace wavetank
