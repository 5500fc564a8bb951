// The simulated Linux of a library's server, on the network, disk and clock of its node. Its files
// outlive each start. The calls come from the library's code (sim/hosting/threads/linux_calls.h),
// or from its kit (WT_PASSES_SYSTEM_CALLS).
#pragma once

#include <list>
#include <optional>
#include <string>
#include <vector>

#include "core/system/wavetank_system.h"
#include "sim/hosting/linux/sim_linux.h"
#include "sim/hosting/threads/linux_calls.h"

namespace wavetank {

class LibraryServer;

// Writes to the real standard output, or to that for errors.
void print_for_server(std::string_view text, bool is_error);

// Sockets and wt_send share the network. A message of a socket has a mark before it. So has one of
// wt_send that begins like that mark.
struct LibraryMessage {
    bool is_of_linux = false;
    std::string_view bytes;

    static LibraryMessage of(std::string_view on_network);
    std::string on_network() const;
};

class LibraryLinux final : public LinuxHost, public LinuxPort {
 public:
    LibraryLinux(LibraryServer& server, TcpDirectory& directory, const LinuxOptions& options)
        : server_(server), directory_(directory), files_(*this, options) {}
    ~LibraryLinux() override { end_start(); }  // NOLINT(*-escape): a start has a process

    // With `damage`, one byte of its files reads changed.
    void start(std::optional<uint64_t> damage);
    // Returns the messages with which Linux closes the connections of a process that dies.
    std::vector<Tcp::Message> last_messages();
    // Nothing that the library does after this has an effect.
    void end_start();
    // Does that, too. Returns what is lost, in words.
    std::vector<std::string> crash(CrashCause cause);
    // Requires that it is down. Its disk is then as at the beginning.
    void erase_files();
    LinuxProcess& process() { return process_.value(); }
    const InodeRef& first_working_folder() const { return files_.first_working_folder(); }

    // The files for one call of wt_host, which has its own rules for errors and syncs.
    class FilesOfHost {
     public:
        explicit FilesOfHost(LibraryLinux& owner) : owner_(owner) { owner_.serves_host_ = true; }
        ~FilesOfHost() { owner_.serves_host_ = false; }
        FilesOfHost(const FilesOfHost&) = delete;
        FilesOfHost& operator=(const FilesOfHost&) = delete;
        FileSystem* operator->() const { return &owner_.files_; }

     private:
        LibraryLinux& owner_;
    };
    FilesOfHost without_faults() { return FilesOfHost(*this); }

    // Each of these lets the server's threads go on.
    void receive(uint32_t from, std::string_view message);
    void on_synced(uint64_t sync, bool fails);
    void on_time();
    void begin_event() { start_.is_in_event = true; }
    // The server's threads all wait.
    void end_event();
    // When it next needs on_time.
    Instant timer() const { return start_.timer; }
    // True if what the server has sent in this event promises that its term and vote are durable.
    bool has_promised(bool has_new_term_or_vote);

    bool is_of_kit() const { return start_.is_of_kit; }
    long call_of_kit(wt_system_call& asked);
    // Like has_promised. It is asked after each event, because a kit shows its state each time.
    bool has_kit_promised(const wt_state& now);

    void on_sync_begun(bool blocks, bool is_of_linux);
    // The disk has done the oldest sync. Returns its number.
    uint64_t end_sync(bool blocks, bool fails);
    // For each sync of the simulated Linux that does not block. With a kit, also for wt_sync_later.
    void count_ended_sync(bool fails);

    // LinuxPort
    long call(SystemCall& call) override;
    Instant spend(Duration span) override;
    Duration wall_ahead() override { return files_.options().wall_ahead + wall_step(); }
    bool may_stop(bool exits) override;
    void stop() override;
    bool ignores_sigpipe() override;

    bool has_connection_to(uint32_t server) const {
        return calls_ && calls_->has_connection_to(server);
    }

    // LinuxHost
    Instant now() override;
    Duration wall_step() override;
    Instant now_for_files() override;
    uint64_t draw() override;
    void send(uint32_t server, std::string_view message) override;
    void wake(const void* object) override;
    void print(std::string_view text, bool is_error) override;
    int disk_error(DiskAccess access, uint64_t bytes) override;
    bool is_disk_full() override;
    void begin_sync() override;

 private:
    SimLinux& calls();
    long attempt(SystemCall& call, bool blocks);
    bool runs_server() const;
    void go_on();
    bool has_synced_since_change(bool has_new_term_or_vote);

    LibraryServer& server_;
    TcpDirectory& directory_;
    FileSystem files_;
    bool serves_host_ = false;
    bool is_up_ = false;  // otherwise its closing sockets have no effect
    std::optional<LinuxProcess> process_;
    std::optional<SimLinux> calls_;  // from its first use on, which most starts never have

    struct KitCall {
        SystemCall call;
        uint64_t token = 0;
        bool is_woken = false;
    };
    struct Start {
        Tcp::Traffic traffic;  // of the last event
        Instant timer = Instant::never();
        uint64_t syncs_begun = 0;
        uint64_t syncs_ended = 0;
        uint64_t begun_before_event = 0;
        uint64_t begun_before_change = 0;  // of term or vote
        bool has_ended_sync = false;       // in the last event
        bool is_in_event = false;
        bool is_of_kit = false;
        bool uses_files = false;  // by system calls
        bool blocks = false;      // the latest call, if it is a sync

        std::list<KitCall> waiting = {};  // their addresses must not change
        std::list<KitCall> spare = {};
        wt_system_call asked = {};  // the latest
        std::string deed = {};
        bool has_failed_sync = false;  // one that blocks
        uint64_t term = 0;             // these two: as last shown
        uint32_t vote = 0;
    };
    Start start_;
};

}  // namespace wavetank
