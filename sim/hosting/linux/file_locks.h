// The advisory locks of one machine: those of flock(2), and the two kinds of fcntl(2).
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "sim/hosting/linux/open_file.h"

namespace wavetank {

class FileLocks {
 public:
    explicit FileLocks(LinuxHost& host) : host_(host) {}

    long by_flock(SystemCall& call, OpenFile& file);
    // Requires one of the six commands for locks.
    long by_fcntl(SystemCall& call, OpenFile& file);
    // A process loses its locks of a file when it closes any descriptor of that file.
    void on_close(uint32_t process, const OpenFile& file);
    void on_last_close(const OpenFile& file);
    // For each call that has waited, and ends or is cancelled.
    void on_end_of_wait(const SystemCall& call) { waits_.erase(&call); }

 private:
    struct Owner {
        const OpenFile* file = nullptr;  // null: the process owns it, as F_SETLK has it
        uint32_t process = 0;            // zero if `file` is set
        friend bool operator==(const Owner&, const Owner&) = default;
    };
    struct Lock {
        const void* subject;  // OpenFile::identity; the calls that want the lock wait for this
        Owner owner;
        bool is_flock = false;  // otherwise of fcntl; the two ignore each other
        bool is_exclusive = false;
        int64_t begin = 0;
        int64_t end = INT64_MAX;  // behind its last byte, and greater than `begin`

        bool is_beside(const Lock& other) const {
            return subject == other.subject && is_flock == other.is_flock;
        }
        bool excludes(const Lock& other) const {
            return is_beside(other) && owner != other.owner && begin < other.end &&
                   other.begin < end && (is_exclusive || other.is_exclusive);
        }
    };

    const Lock* obstacle_to(const Lock& wanted) const;
    bool waits_for(const Owner& owner, const Lock& wanted, int steps_left) const;
    void lock(Lock wanted);
    void unlock(const Lock& range);

    LinuxHost& host_;
    // No lock excludes another one. Those of one owner do not overlap, and touch only if one of
    // them is exclusive and the other is not.
    std::vector<Lock> held_;
    std::map<const SystemCall*, Lock> waits_;  // of F_SETLKW; its order has no effect
};

}  // namespace wavetank
