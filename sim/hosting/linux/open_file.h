// What a descriptor refers to; POSIX calls it an open file description. It never waits: a transfer
// returns -EAGAIN instead, and the file notifies those who wait when that may have changed.
#pragma once

#include <sys/epoll.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "sim/hosting/linux/system_call.h"

namespace wavetank {

class Epoll;
class FileLocks;

// Linux has two more names for the events of ordinary data.
inline uint32_t with_synonyms(uint32_t events) {
    if ((events & EPOLLIN) != 0) events |= EPOLLRDNORM;
    return (events & EPOLLOUT) != 0 ? events | EPOLLWRNORM : events;
}

// The interest of one epoll in one descriptor.
struct EpollWatch {
    Epoll* epoll;
    OpenFile* file;
    int descriptor;
    uint32_t events = 0;  // zero: EPOLLONESHOT has turned it off
    uint64_t data = 0;
    bool is_queued = false;
};

// Open files on their way through a Unix socket (SCM_RIGHTS).
using PassedFiles = std::vector<std::shared_ptr<OpenFile>>;

class OpenFile {
 public:
    OpenFile(LinuxHost& host, int open_flags) : flags(open_flags), host_(host) {}
    virtual ~OpenFile();
    OpenFile(const OpenFile&) = delete;
    OpenFile& operator=(const OpenFile&) = delete;

    struct Transfer {
        bool peeks = false;
        int64_t at = -1;               // in a file that has positions; negative: at its own
        PassedFiles* files = nullptr;  // a write takes them, and a read sets them; null: none
    };
    virtual long read(std::span<char> /*to*/, Transfer) { return -EINVAL; }
    virtual long write(std::string_view /*bytes*/, Transfer) { return -EINVAL; }
    // Any other call whose first argument is this file.
    virtual long control(SystemCall& call);
    // As poll(2) reports them.
    virtual uint32_t events() const { return EPOLLIN | EPOLLOUT; }
    virtual long unread() const { return -ENOTTY; }
    // How many bytes a write would take at once, if that is certain.
    virtual long room() const { return 0; }
    virtual struct stat status() const;
    // The same for all open files whose locks can exclude each other.
    virtual const void* identity() const { return this; }
    virtual bool has_positions() const { return false; }
    virtual bool is_socket() const { return false; }      // an AnySocket
    virtual bool has_datagrams() const { return false; }  // a DatagramSocket

    // These events may have become true. It wakes the calls that wait for this file, and those that
    // wait for the host, which are poll and select.
    void notify(uint32_t events = UINT32_MAX);

    int flags;               // as F_GETFL returns them
    Duration read_timeout;   // zero: none
    Duration write_timeout;  // the same
    std::vector<EpollWatch*> watches;
    FileLocks* locks = nullptr;  // null if it has never owned a lock

 protected:
    LinuxHost& host_;
};

class ByteQueue {
 public:
    std::string_view bytes() const { return std::string_view(bytes_).substr(begin_); }
    int64_t size() const { return static_cast<int64_t>(bytes_.size() - begin_); }
    void push(std::string_view more) { bytes_.append(more); }
    void drop(int64_t count) {
        begin_ += static_cast<std::size_t>(count);
        if (begin_ * 2 >= bytes_.size()) bytes_.erase(0, std::exchange(begin_, 0));
    }
    long take(std::span<char> to, bool peeks) {
        const auto count = static_cast<long>(bytes().copy(to.data(), to.size()));
        if (!peeks) drop(count);
        return count;
    }

 private:
    std::string bytes_;
    std::size_t begin_ = 0;
};

}  // namespace wavetank
