// The disk of a node that stores its state as a real server does: with the production storage, on
// SQLite, on a simulated disk. The log is in the database, or in files of its own. The node also
// has a MemoryStorage, which shows the oracles what is durable. Writes are queued in both, and are
// committed at the virtual time at which they become durable. A crash can interrupt a commit or a
// seal at any call of the disk. Afterwards the MemoryStorage is set to what SQLite finds
// on a copy of the files. The files themselves stay as the crash has left them, until the next
// start.
//
// While no fault damages the disk, the storage must not refuse to start, and must find nothing that
// a crash cannot leave. Otherwise that is reported as its defect. If one bit has changed or one
// write was misplaced, the storage may refuse to start. It must still not accept an older state if
// the disk was sealed before the crash, and must never accept a changed entry. The same holds if
// the newest part of a log in files is missing. A commit that has failed or was interrupted need
// not stay on a damaged disk until a start has found it. Each excuse covers only the commits that
// the damage has hit (damage_ledger.h), and an error needs a call that has really failed.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "core/base/sizes.h"
#include "core/storage/store.h"
#include "sim/disk/commands/disk_command.h"
#include "sim/disk/damage_ledger.h"
#include "sim/disk/disk_change.h"
#include "sim/disk/sim_disk.h"
#include "sim/disk/sim_vfs.h"
#include "sim/storage/memory_storage.h"
#include "sim/storage/storage_defect.h"

namespace wavetank {

class SqliteHost {
 public:
    struct Setup {
        ServerId server;
        uint64_t seed = 0;       // seed for the effects of crashes
        bool log_files = false;  // the log is in files of its own
        bool powersafe_overwrite = true;
        StorageDefectSink report;  // is told of the first defect of the storage
        StorageTrace trace = {};
        Sizes sizes = {};
        uint64_t cluster = 1;
    };
    // With an empty disk, on which only `run` is possible.
    explicit SqliteHost(const Setup& setup);
    // Starts with `initial`, all of it durable, and with the content of its snapshot, if it has
    // one. Requires that `initial` has no unfinished snapshot.
    SqliteHost(const Setup& setup, const Recovered& initial, const Payload& snapshot = Payload());

    // What the server finds when it starts. An error if its storage refuses, or cannot read or
    // write. `shadow` as in crash().
    struct Found {
        Result<Recovered> recovered;
        DiskState state = DiskState::Sound;  // Sound with an error: a later start may succeed
    };
    Found recover(const MemoryStorage& shadow);
    // Queues a copy of a write.
    void submit(const Write& write) { queue_.push_back(write); }
    // Makes the oldest `count` queued writes durable in one commit. Returns false if that failed:
    // the disk may hold any part of them, and the server must stop. Requires that they are queued.
    [[nodiscard]] bool sync(std::size_t count);
    [[nodiscard]] bool sync_one() { return sync(1); }
    const std::vector<Write>& queue() const { return queue_; }
    // True if a commit or seal has failed since the storage was opened.
    bool commit_failed() const { return commit_failed_; }
    // The number of queued writes that are durable although their commit has failed.
    std::size_t left_by_failed_commit(const MemoryStorage& shadow);
    // Compares the storage with `shadow`, or makes a side trial, after some of the commits.
    void compare(const MemoryStorage& shadow);
    // Reads the whole log, and compares it with `shadow`.
    void read_back(const MemoryStorage& shadow);
    // The same, and compares what a start would find.
    void verify(const MemoryStorage& shadow);
    // Checks that the storage removes what it no longer uses, from its database and from its
    // folder. It must be the last call to this host.
    void check_leftovers();
    // See SqliteStorage. Returns false in the same case as sync_one.
    bool seal_due() const { return storage_ && storage_->seal_due_after(); }
    [[nodiscard]] bool seal();
    // The server is down: its next start opens the files again.
    void close() { storage_.reset(); }
    bool is_open() const { return storage_ != nullptr; }
    // True if a read has found damage. The server must stop then.
    bool found_damage() const { return storage_ && storage_->damage().has_value(); }

    // The state of the writes when a crash happens: the first `whole` queued writes are durable,
    // and the commit of the next ones is interrupted at a call that changes the disk, if at all.
    struct Crash {
        std::size_t whole = 0;
        std::optional<uint64_t> calls_of_next;
        bool sealing = false;  // a seal was under way before all of them
        // Only the process ends and the host keeps its power, so the next process reads all written
        // data, synced or not. Not used for a damaged disk.
        bool process_only = false;
        std::size_t writes_of_next = 1;  // in the interrupted commit; at most all that are left
        // The server starts again, and the power fails at this call that changes the disk, or after
        // the start. Not used for a damaged disk.
        std::optional<uint64_t> calls_of_start = {};
    };
    // Afterwards `shadow` holds what is left on the disk. If acknowledged data is missing there,
    // `shadow` still holds that data.
    DiskState crash(const Crash& crash, MemoryStorage& shadow);
    // Replaces the disk by a new one; by default that of a server that waits to be added.
    void wipe(const Recovered& initial = {}, const Payload& snapshot = Payload());

    // Replaces the disk by one without files.
    void erase();
    bool is_damaged() const { return damaged_; }
    // Runs the command, with an end of all errors of the disk. If it `may_interrupt`, the power may
    // fail meanwhile, and the command is then repeated. Requires that the server is down.
    std::optional<Error> run(const DiskCommand& command, uint64_t bits, bool may_interrupt);
    // What a start finds after `run` and a power cut.
    Result<MemoryStorage> left_by_command();

    bool is_full() const { return disk_.is_limited(); }
    // Fail, Fill, Mend, Rot, Misplace and Save are possible at any time. The other changes replace
    // the whole disk and require that the server is down; Clone copies the disk of `other`. For
    // Restore, `shadow` must be as it was when the disk was saved. Returns the new state, as far as
    // it is known before the next start, or an error without any change if the given place does not
    // exist (Rot, LoseLog).
    Result<DiskState> change(const DiskChange& change, const MemoryStorage& shadow,
                             const SqliteHost* other);

    std::optional<EntryRange> read_entries(LogIndex first, uint32_t count);
    std::optional<Payload> read_snapshot(LogIndex index, Payload::Part part);

 private:
    using Opened = Result<std::unique_ptr<Store>>;
    struct Place {
        SimDisk& disk;
        std::string vfs;  // of this disk
    };
    Opened open_at(const Place& place, const Configuration& configuration,
                   std::optional<StoreStart> start = {}) const;
    struct Attempt {
        bool opened = false;
        std::optional<Error> error = {};
    };
    Attempt attempt(const DiskCommand& command, uint64_t bits);
    void mend();
    void make_side_trial(const MemoryStorage& shadow);
    void write_initial(const Recovered& initial, const Payload& snapshot);
    void open_new(const Configuration& configuration);
    Result<Recovered> reopen();
    Result<Recovered> find_at(const Place& place) const;
    SimDisk::Image files() const { return cached_ ? disk_.cached_image() : disk_.image(); }
    Result<Recovered> look();
    bool calls_failed() const { return disk_.failures() > failures_before_opening_; }
    bool is_sound() const {
        return !damaged_ && !disk_.failing() && !calls_failed() && !commit_failed_;
    }
    void check_log();
    Result<WriteId> commit(std::span<const Write> writes);
    bool compact_all(const Recovered& state, LogIndex* last);
    bool keeps_for_good(uint64_t rows);
    bool check_rows();
    void check_folder();
    void lose_power();
    void check_end_of_log(std::string_view salts_before);
    void check_read();
    // Reports the error, unless a fault of the disk explains it.
    void blame(const char* what, const Error& error);
    void report(const StorageDefect& defect);
    // Does to the storage what happens before the crash. Returns the number of writes in doubt.
    std::size_t interrupt(const Crash& crash, MemoryStorage& shadow);
    std::optional<Error> rot(const RotPlace& place, uint32_t bits);
    std::optional<Error> lose_log(LogPart part);
    void save(const MemoryStorage& shadow);
    DiskState judge(const Result<Recovered>& found, const MemoryStorage& shadow);

    Setup setup_;  // only a command or a replaced disk changes it, and only its cluster
    DamageLedger ledger_;
    SimDisk disk_;
    SimVfs vfs_;
    std::unique_ptr<Store> storage_;
    std::vector<Write> queue_;
    // A copy of the files, with the values that the members of the same names have for it.
    struct Copy {
        SimDisk::Image image;
        DamageLedger ledger;
        bool damaged = false;
        bool unsealed = false;
        bool may_be_older = false;
        std::optional<Recovered> before_doubt = {};
        uint64_t cluster = 1;
    };
    Copy saved_;
    bool compare_due_ = false;
    uint64_t compared_ = 0;
    uint64_t trials_ = 0;                // side trials so far
    uint64_t commits_before_trial_ = 0;  // the next one
    uint64_t largest_write_ = 0;
    bool damaged_ = false;  // a fault has damaged or replaced this disk
    // The last transaction before a crash has no seal, and the disk was too full or broken to add
    // it when the server started again. So a single bit can make this transaction disappear.
    bool unsealed_ = false;
    // The same, but until the next seal. An older copy of the newest log file then looks intact.
    bool end_unknown_ = false;
    bool may_be_older_ = false;             // the damage may look like an older, intact state
    uint64_t failures_before_opening_ = 0;  // these two: see SimDisk::failures
    uint64_t failures_at_comparison_ = 0;
    std::optional<DiskErrors> aimed_;  // see DiskChange::in_one_commit; until its call has failed
    uint64_t struck_fault_ = 0;        // DiskErrors::fault of the last one that has
    bool commit_failed_ = false;       // since the storage was opened
    std::size_t failed_writes_ = 0;    // in that commit, until the crash
    // A process has ended, and no other one has started since. So the system's cache may hold what
    // is not durable, and the next start finds that.
    bool cached_ = false;
    // The state before the last commit, if that has failed or was interrupted, and no start has
    // succeeded since. Nobody relies on such a commit, and the database may not know its file yet.
    std::optional<Recovered> before_doubt_;
    uint8_t reported_ = 0;  // a bit for each kind of defect, so that a waived one hides no other
};

}  // namespace wavetank
