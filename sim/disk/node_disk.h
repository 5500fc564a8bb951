// What a server of our own core stores on its node, with the rules of a disk: writes are queued and
// become durable in order, a crash leaves some of them, and faults change what is there. The time
// that all this takes is left to the caller.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>

#include "core/base/sizes.h"
#include "sim/disk/disk_change.h"
#include "sim/disk/disk_quality.h"
#include "sim/disk/sqlite_host.h"
#include "sim/kernel/chance.h"
#include "sim/storage/memory_storage.h"
#include "sim/storage/storage_defect.h"

namespace wavetank {

class NodeDisk {
 public:
    struct Setup {
        ServerId server;
        const DiskQuality& quality;
        const Chance& chance;  // outlives the disk
        const Recovered& initial;
        const Payload& snapshot;   // content of the initial snapshot, if there is one
        StorageDefectSink report;  // also called while the disk is created
        StorageTrace trace = {};
        Sizes sizes = {};
    };
    // With the storage that `setup.quality` names.
    static std::unique_ptr<NodeDisk> create(const Setup& setup);
    virtual ~NodeDisk() = default;
    NodeDisk(const NodeDisk&) = delete;
    NodeDisk& operator=(const NodeDisk&) = delete;

    // What is durable and queued, as a correct storage has it; and what the last Save has copied.
    const MemoryStorage& contents() const { return contents_; }
    const MemoryStorage& saved() const { return saved_; }
    // As far as it is known: damage may be found only at the next start.
    DiskState state() const { return state_; }
    void mark_forked() { state_ = DiskState::Forked; }
    // True if it has files, whose bits and calls faults can change.
    virtual bool has_files() const = 0;
    // True from a Fill until the Mend.
    virtual bool is_full() const { return false; }

    // The state from which the server starts, or nothing if it does not start.
    std::optional<Recovered> recover();
    // Queues a write, and takes its content.
    virtual void submit(Write& write) = 0;
    // Makes the oldest `count` queued writes durable in one commit, and returns the id of the last
    // one. Zero if the commit fails: the disk may hold any part of it, and the server must stop.
    [[nodiscard]] virtual WriteId sync(std::size_t count) = 0;
    virtual std::optional<EntryRange> read_entries(LogIndex first, uint32_t count) = 0;
    virtual std::optional<Payload> read_snapshot(LogIndex index, Payload::Part part) = 0;
    // True if a read has failed. The server must stop then.
    virtual bool unreadable() const = 0;
    // See SqliteStorage. `seal` returns false in the same case in which `sync` fails.
    virtual bool seal_due() const { return false; }
    [[nodiscard]] virtual bool seal() { return true; }

    struct Crash {
        uint64_t ordinal = 0;                  // among the crashes of this server
        bool sealing = false;                  // a seal is under way before all queued writes
        std::optional<CrashCause> cause = {};  // nothing: it is drawn
    };
    virtual void crash(const Crash& crash) = 0;
    // Replaces the disk by an empty one. Requires that the server is down.
    virtual void wipe();
    // Runs the command, and takes over what it has left. Requires that the server is down, and for
    // a command that works on the present data, that the disk is sound. Reports an error as a
    // defect, and returns false then.
    virtual bool run(const DiskCommand& command);
    // Runs a command that is for a new disk on a copy of this one, and reports it if that does
    // harm.
    void try_by_mistake(const DiskCommand& command);
    struct Change {
        const DiskChange& what;  // not Slow
        bool server_runs = false;
        const NodeDisk* source = nullptr;  // of a Clone
    };
    // Returns an error if the given place does not exist (Rot, LoseLog).
    virtual std::optional<Error> change(const Change& change);
    // At the end of a run: checks that the disk holds no more than the running server needs.
    virtual void check_leftovers() {}

 protected:
    explicit NodeDisk(const Setup& setup);
    // Requires that no fault has made the disk unusable for good.
    virtual std::optional<Recovered> open() = 0;
    // The number of queued writes that a copy of the disk holds, because a failed commit left them.
    virtual std::size_t left_by_failed_commit() { return 0; }
    uint64_t draw(ChanceKind kind, uint64_t ordinal) const {
        return chance_.draw(kind, server_.value() - 1, ordinal);
    }
    // For a production storage beside this disk. Each call draws another one. Its lines of the
    // trace begin with `purpose`.
    SqliteHost::Setup other_storage(const char* purpose);
    // The durable state without an unfinished snapshot, and the content of its snapshot.
    Recovered durable_state() const;
    Payload durable_snapshot() const;
    bool run_on(SqliteHost& host, const DiskCommand& command);

    const DiskQuality quality_;
    MemoryStorage contents_;
    DiskState state_ = DiskState::Sound;

 private:
    const ServerId server_;
    const Chance& chance_;
    const StorageDefectSink report_;
    const StorageTrace trace_;
    const Sizes sizes_;
    MemoryStorage saved_;
    uint64_t draws_ = 0;  // of kind SqliteDisk, after the one for the disk's own storage
};

}  // namespace wavetank
