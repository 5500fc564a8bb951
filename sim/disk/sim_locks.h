// Locks and shared memory between the connections to one file of a SimVfs, as SQLite requires them
// (https://www.sqlite.org/lockingv3.html; for the write-ahead log, sqlite3_io_methods.xShmLock).
// All connections are on one thread, so a lock that is not free is refused at once.
#pragma once

#include <sqlite3.h>

#include <array>
#include <memory>
#include <vector>

namespace wavetank {

class SimLocks {
 public:
    // What one connection holds.
    struct Holder {
        int level = SQLITE_LOCK_NONE;
        std::array<bool, SQLITE_SHM_NLOCK> shared{};
        std::array<bool, SQLITE_SHM_NLOCK> exclusive{};
        bool maps_memory = false;
    };

    // Raises the lock to SHARED, RESERVED or EXCLUSIVE. Returns false and changes nothing if
    // another connection prevents it.
    bool lock(Holder& holder, int level);
    // Lowers the lock to SHARED or NONE.
    void unlock(Holder& holder, int level);
    bool reserved() const { return reserved_ != nullptr; }

    struct Slots {
        int first;
        int count;
        bool exclusive;
    };
    bool lock_shared_memory(Holder& holder, const Slots& slots);
    void unlock_shared_memory(Holder& holder, const Slots& slots);
    // Null if the region does not exist and must not be created. A new region contains zeroes.
    void* shared_memory(Holder& holder, int region, int size, bool make);
    // The memory is freed when the last connection leaves it.
    void leave_shared_memory(Holder& holder);
    // To be called when the connection is closed.
    void leave(Holder& holder);

 private:
    int shared_ = 0;  // connections at SHARED or higher
    const Holder* reserved_ = nullptr;
    const Holder* exclusive_ = nullptr;
    std::array<int, SQLITE_SHM_NLOCK> memory_shared_{};
    std::array<const Holder*, SQLITE_SHM_NLOCK> memory_exclusive_{};
    std::vector<std::unique_ptr<char[]>> regions_;
    int maps_ = 0;
};

}  // namespace wavetank
