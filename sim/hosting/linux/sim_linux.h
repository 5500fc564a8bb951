// Linux as one start of a simulated server sees it: descriptors, epoll, timers, sockets, files and
// folders, addressed by the numbers of their system calls. It never blocks, and knows no threads.
//
// Each call of call_table.h is simulated truly, or is harmless, or gets an error that Linux may
// give (SystemCall::refuse), or returns kCallNotSimulated. Only memory is that of the real machine.
// The descriptors 0 to 2 can be replaced, but not closed.
#pragma once

#include <linux/aio_abi.h>
#include <sys/resource.h>
#include <sys/uio.h>

#include <deque>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "sim/hosting/linux/datagrams/udp.h"
#include "sim/hosting/linux/event_files.h"
#include "sim/hosting/linux/file_locks.h"
#include "sim/hosting/linux/file_system.h"
#include "sim/hosting/linux/mappings.h"
#include "sim/hosting/linux/system_call.h"
#include "sim/hosting/linux/tcp.h"
#include "sim/hosting/linux/unix_socket.h"

namespace wavetank {

enum class CallGroup : uint8_t;

// "openat"; the number if it has no name.
std::string name_of_system_call(long number);

// What call_table.h says about a call, for a kit that cannot include it. The kit asks with the call
// kUseOfCall, whose argument is the number.
enum class UseOfCall : uint8_t { Other, OnOneDescriptor, OnNoFile };
inline constexpr long kUseOfCall = -14;
UseOfCall use_of_call(long number);

class SimLinux {
 public:
    // The arguments outlive this object.
    SimLinux(LinuxHost& host, FileSystem& files, TcpDirectory& directory);
    ~SimLinux();
    SimLinux(const SimLinux&) = delete;
    SimLinux& operator=(const SimLinux&) = delete;

    // Returns the result, or a negative errno, or kCallWaits or kCallNotSimulated.
    long call(SystemCall& call);

    // Requires a message that begins with kTcpMessage or kUdpMessage. Returns true if it has data.
    bool receive(uint32_t from, std::string_view message);
    // FileSystem::end_sync has returned this number.
    void on_synced(uint64_t sync, bool fails);
    // The host calls this when next_timer() has come, and may do so earlier.
    void on_time();
    // The host calls this at the end of each event.
    Tcp::Traffic end_event();
    Instant next_timer() const;
    // Also if it is idle, and sends nothing.
    bool has_connection_to(uint32_t server) const { return tcp_.has_connection_to(server); }
    // The process dies, but its machine keeps running. Returns the messages with which the kernel
    // closes its connections. The host sends them, destroys this object, and then calls
    // FileSystem::end_process. For a power cut, it only destroys this, and calls FileSystem::crash.
    std::vector<Tcp::Message> end_process() { return tcp_.end_process(); }

 private:
    static constexpr int kDescriptorsMax = 65536;
    using FileRef = std::shared_ptr<OpenFile>;
    struct Descriptor {
        FileRef file;  // null: free
        bool closes_on_exec = false;
    };

    // sim_linux.cc
    long carry_out(SystemCall& call);
    long carry_out_memory(SystemCall& call);
    long answer_host(SystemCall& call);
    long end_sync(SystemCall& call);
    OpenFile* file_at(long descriptor) const;
    long add(FileRef file, int open_flags, int lowest = 0);
    long open_without_path(SystemCall& call);
    long add_pair(const std::array<FileRef, 2>& ends, int open_flags, int* descriptors);
    long open_pipe(SystemCall& call);
    long open_fifo(SystemCall& call, Inode& inode);
    long end_open_of_fifo(SystemCall& call, const FileRef& end);

    // The following files are in calls/.
    //
    // descriptor_calls.cc
    long carry_out_descriptor(SystemCall& call, CallGroup group);
    long on_descriptor(SystemCall& call, OpenFile& file);
    long transfer(SystemCall& call, OpenFile& file);
    struct Transfer {
        bool writes = false;
        std::span<const iovec> parts = {};
        int64_t at = -1;
        int flags = 0;  // MSG_*
        bool syncs = false;
        std::string_view receiver = {};   // the address of a datagram
        std::string_view ancillary = {};  // of sendmsg
        PassedFiles* files = nullptr;     // as in OpenFile::Transfer
    };
    long transfer(SystemCall& call, OpenFile& file, const Transfer& how);
    long copy_between(SystemCall& call, OpenFile& first);
    long unless_blocking(SystemCall& call, OpenFile& file, Duration timeout, long result);
    long control(SystemCall& call, OpenFile& file);
    long control_device(SystemCall& call, OpenFile& file);
    void close(uint32_t process, int descriptor);
    long duplicate(const SystemCall& call);

    // socket_calls.cc
    long open_socket(SystemCall& call);
    long on_socket(SystemCall& call, OpenFile& file);
    template <class Socket>
    long open_unix_socket(SystemCall& call);
    struct UnixAddress {
        std::string key = {};   // in UnixSocket::Table
        std::string name = {};  // as getsockname shows it
        long error = 0;
    };
    // For bind, it creates the file.
    UnixAddress find_unix_address(SystemCall& call, std::string_view raw, const AnySocket& socket);
    template <class Socket>
    long use_unix_address(SystemCall& call, Socket& socket);
    long take_passed_files(std::string_view ancillary, PassedFiles& files);
    void give_passed_files(const PassedFiles& files, msghdr& message, std::size_t room, int flags);
    long transfer_on_socket(SystemCall& call, OpenFile& file, Transfer how);
    long transfer_datagram(SystemCall& call, DatagramSocket& socket, const Transfer& how);
    long send_datagram(SystemCall& call, DatagramSocket& socket, const Transfer& how);
    long transfer_messages(SystemCall& call, OpenFile& file);

    // waiting_calls.cc
    long wait_at_most(SystemCall& call, const void* object, std::optional<Duration> timeout);
    long on_epoll(SystemCall& call, OpenFile& file);
    long poll(SystemCall& call, std::optional<Duration> timeout);
    long select(SystemCall& call, std::optional<Duration> timeout);
    long carry_out_wait(SystemCall& call);

    // path_walk.cc
    struct Place {
        FolderEntry entry;  // the name is "." or ".." if the path ends so
        InodeRef inode;     // null if there is none
        long error = 0;
        bool ends_with_slash = false;
    };
    enum class Follow : uint8_t {
        Never,
        BeforeSlash,
        UnlessSlash,
        Always
    };  // a link at the end of a path
    // The error may be kCallNotSimulated.
    Place find(SystemCall& call, int folder, std::string_view path, Follow follow);
    Place walk(SystemCall& call, InodeRef from, std::string_view path, Follow follow,
               int& links_left);
    Place follow_link(SystemCall& call, const Place& link, Follow follow, int& links_left);
    Place look_in(SystemCall& call, const InodeRef& folder, std::string_view name);

    // machine_files.cc
    long look_on_machine(SystemCall& call, Inode& folder, const std::string& name);
    void fill_kernel_folder(Inode& folder);
    std::string path_of_kernel(const Inode& folder, std::string_view name) const;
    std::string text_of_kernel(std::string_view path);
    std::string target_of_descriptor(int descriptor) const;

    // path_calls.cc
    long carry_out_path(SystemCall& call);
    long on_inode(SystemCall& call, Inode& inode, std::size_t argument);
    long on_path(SystemCall& call, int folder, std::size_t path);
    void set_times(Inode& inode, const timespec* times);
    long make_name(SystemCall& call);
    long open(SystemCall& call);
    long open_nameless(SystemCall& call);
    long create(const Place& place, const InodeRef& inode);
    long remove(SystemCall& call);
    long rename(SystemCall& call);

    // kernel_aio.cc
    struct AioContext {
        std::array<uint64_t, 4> ring = {};  // libaio reads it, and finds that there is none
        std::deque<io_event> done = {};
    };
    struct AioRequest {
        AioContext* context;
        io_event event;
        FileRef counter;  // may be null
    };
    long on_aio(SystemCall& call);
    long submit(SystemCall& call, AioContext& context, const iocb& request);
    void complete(const AioRequest& request);

    // clock_calls.cc
    std::optional<Instant> time_on(int clock);
    long carry_out_clock(SystemCall& call);

    // process_queries.cc
    long carry_out_for_process(SystemCall& call);
    long on_limit(SystemCall& call);

    LinuxHost& host_;
    FileSystem& files_;
    const LinuxOptions& options_ = files_.options();
    Tcp tcp_;
    Udp udp_;
    FileLocks locks_{host_};
    Mappings mappings_;
    std::vector<TimerFile*> timers_;
    Duration wall_step_;  // as on_time has last seen it; sleepers on the wall clock wait for this
    InodeRef working_folder_;
    mode_t umask_ = 022;
    // These two are only read back. Their first key is SystemCall::process.
    std::map<std::pair<uint32_t, int>, rlimit> limits_;  // by resource
    std::map<std::pair<uint32_t, int>, int> niceness_;   // by thread; zero: the process
    std::map<uint64_t, long> ended_syncs_;  // with results that no call has returned yet
    std::list<AioContext> aio_contexts_;
    UnixSocket::Table unix_sockets_{options_.process()};
    // These own open files, whose destructors use the members above.
    std::map<uint64_t, AioRequest> aio_requests_;            // by the sync that they wait for
    std::map<const SystemCall*, FileRef> files_of_waiting_;  // its order has no effect
    std::vector<Descriptor> descriptors_;
};

}  // namespace wavetank
