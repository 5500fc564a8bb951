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
    void wipe() { replace(Recovered{}, Payload()); }
    // The same, but the new disk has this state, and the content of its snapshot.
    virtual void replace(const Recovered& initial, const Payload& snapshot);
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

    const DiskQuality quality_;
    MemoryStorage contents_;
    DiskState state_ = DiskState::Sound;

 private:
    const ServerId server_;
    const Chance& chance_;
    MemoryStorage saved_;
};

}  // namespace wavetank
