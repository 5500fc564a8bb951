// A simulated Linux without a server, and without faults: the machine of the commands, or that of a
// stopped server while a command works on its disk. Its syncs take no time.
#pragma once

#include <map>
#include <memory>
#include <optional>

#include "sim/hosting/exec/program.h"
#include "sim/hosting/library/library_linux.h"
#include "sim/world/agenda.h"

namespace wavetank {

class SpareMachine final : public ProgramMachine,
                           public LinuxHost,
                           public std::enable_shared_from_this<SpareMachine> {
 public:
    // All outlive it.
    struct Parts {
        World& world;
        Agenda& agenda;
        ExecutableRun& run;
        TcpDirectory& connections;
    };
    // With a disk of its own.
    SpareMachine(const Parts& parts, const LinuxOptions& options);
    // With that of a server, which must stay down as long as this exists.
    SpareMachine(const Parts& parts, LibraryLinux& server);
    ~SpareMachine() override { is_up_ = false; }

    // Each of these is an event of the machine.
    void start(CommandRunner::Order order);
    void receive(uint32_t from, std::string_view message);
    void create_file(const char* path);
    // Empty if it does not exist.
    std::string read_file(const char* path);

    bool is_idle() const { return commands_.empty(); }
    // Interrupts its commands, closes its connections and syncs its disk. Nothing may follow.
    void shut_down();

    // ProgramMachine and LinuxHost
    Instant now() override;
    Duration wall_ahead() override { return files_.options().wall_ahead; }
    long call(ProcessHost::Call& call) override;
    void log(const std::string& line) override;
    uint64_t draw() override;
    void send(uint32_t server, std::string_view message) override;
    void wake(const void*) override {}  // each event tries all calls that wait
    void print(std::string_view, bool) override {}
    int disk_error(DiskAccess, uint64_t) override { return 0; }
    bool is_disk_full() override { return false; }
    void begin_sync() override {}

 private:
    ServerId id() const;  // zero for the machine of the commands
    template <class... Values>
    long own_call(long number, Values... values);
    void go_on();

    const Parts parts_;
    bool is_up_ = true;
    uint64_t draws_ = 0;
    Instant timer_ = Instant::never();  // of the earliest entry in the agenda, in true time
    std::optional<LibraryLinux::FilesOfHost> borrowed_;
    std::optional<FileSystem> own_;
    FileSystem& files_;
    std::map<uint64_t, SystemCall> waiting_;  // by token
    std::optional<SimLinux> linux_{std::in_place, *this, files_, parts_.connections};
    RunningCommands commands_{*this, parts_.run};
};

}  // namespace wavetank
