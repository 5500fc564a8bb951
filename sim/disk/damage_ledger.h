// Which commits of a storage a fault has really hit. Damage to the last commits looks like a write
// that a crash has interrupted, so a correct storage may start without them. It may not lose any
// other commit: an intact one proves that all before it were durable. So the ledger knows which
// bytes each commit has written, and which bytes faults have changed since. In SQLite's write-ahead
// log, damage to a transaction can also hide the next one (core/storage/wal_audit.h).
#pragma once

#include <cstdint>
#include <deque>
#include <span>
#include <string>
#include <vector>

#include "core/raft/durable.h"
#include "sim/disk/sim_disk.h"

namespace wavetank {

class DamageLedger {
 public:
    // These two are called by the disk. A seal, or a start, counts as a part of the last commit.
    void on_write(const std::string& file, SimDisk::Range range);
    void on_damage(const std::string& file, SimDisk::Range range);

    // A commit is in doubt until it has succeeded, or a start has found it.
    void begin_commit(std::span<const Write> writes);
    void end_commit() { commits_.back().in_doubt = false; }
    void on_start(ServerId server, const Recovered& found);
    // The last commit stands for all those of an operator's command, which have left this state.
    void on_command(const Recovered& left) { commits_.back().after = outline_of(left); }

    // True if the files are damaged, or belong to another server.
    bool explains_refusal(ServerId server) const { return hit_ || is_foreign(server); }
    // Why the damage does not explain that this server's storage has found this state; empty if it
    // does.
    std::string unexplained(ServerId server, const Recovered& found) const;

 private:
    // Enough of a state to recognize it.
    struct Outline {
        HardState hard_state;
        LogIndex base;
        LogIndex last;
        LogIndex snapshot;
        friend bool operator==(const Outline&, const Outline&) = default;
    };
    static Outline outline_of(const Recovered& state);
    bool is_foreign(ServerId server) const { return owner_ && owner_ != server; }

    struct Written {
        uint64_t file;  // the digest of its name
        SimDisk::Range range;
    };
    struct Commit {
        Outline after;
        std::vector<Written> written;
        bool in_doubt = false;
        bool hit = false;
        bool hit_in_wal = false;
    };
    std::deque<Commit> commits_{1};  // the newest ones; at first, an empty disk
    ServerId owner_;                 // zero: the disk is empty
    bool hit_ = false;
};

}  // namespace wavetank
