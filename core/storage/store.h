// Store: the durable state of a server process. One thread commits while another one reads.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "core/base/result.h"
#include "core/base/time.h"
#include "core/raft/durable.h"

namespace wavetank {

struct StoredIdentity;

class Store {
 public:
    virtual ~Store() = default;

    // Returns the durable state, all of it verified. An error if anything is damaged: then none of
    // it may be used, because the server may have acknowledged what is lost. Also an error if the
    // disk is full or fails; that error says that nothing needs to be replaced. The other functions
    // require that this was called before.
    virtual Result<Recovered> recover() = 0;
    // From now on `recover` keeps only about this many bytes of commands (payload_budget.h).
    virtual void limit_recovered_bytes(uint64_t /*bytes_max*/) {}

    // The name of the application whose data this is; empty if it has none yet. Both are called
    // before the first commit.
    virtual Result<std::string> application() { return std::string(); }
    virtual std::optional<Error> name_application(const std::string& /*name*/) {
        return std::nullopt;
    }
    // The same for a record that releases up to 0.3.0 ignore (core/backup/origin.h).
    virtual Result<std::string> origin() { return std::string(); }
    virtual std::optional<Error> set_origin(const std::string& /*record*/) { return std::nullopt; }
    // The next commit with a snapshot also stores this identity, in the same step.
    virtual void set_identity(const StoredIdentity& /*identity*/) {}

    // Makes these writes durable, in their order and after all earlier ones, and returns the id of
    // the last one. After an error, all later commits fail as well. Requires at least one write.
    // Called by one thread at a time (core/tcp/storage_worker.h).
    virtual Result<WriteId> commit(std::span<const Write> writes) = 0;
    // True if a commit of these writes is usually one write and one sync.
    virtual bool commits_at_once(std::span<const Write> /*writes*/) const { return false; }
    // Called after the result of a commit was reported, for work that the next commit would
    // otherwise have to wait for.
    virtual void checkpoint() {}

    // The time without a commit after which `seal` should be called; nothing if no seal is needed.
    // Neither is called during a commit.
    virtual std::optional<Duration> seal_due_after() const { return std::nullopt; }
    // Makes it possible to detect later damage to the data that is durable now. An error is final,
    // as for `commit`.
    virtual std::optional<Error> seal() { return std::nullopt; }
    // Names a file that was deleted, renamed or replaced since the first call. Commits may still
    // succeed then, but the next start would miss them. Not called during a commit.
    virtual std::optional<Error> lost_file() { return std::nullopt; }

    // `count` entries from `first` on, but not beyond the end of the log chunk (LogChunk) that
    // contains `first`. Nothing if one of them does not exist or is damaged. This and the following
    // functions are called by another thread, possibly during a commit.
    virtual std::optional<EntryRange> read_entries(LogIndex first, uint32_t count) = 0;
    // A part of the snapshot at `index`. Nothing if there is another snapshot or none, or if it is
    // shorter or damaged.
    virtual std::optional<Payload> read_snapshot(LogIndex index, Payload::Part part) = 0;
    // The first damage found while reading. A server whose disk is damaged must stop.
    virtual std::optional<Error> damage() const { return std::nullopt; }
    // The room within its files that the next snapshot can use.
    virtual uint64_t reusable_bytes() { return 0; }
    // The number of file syncs. Can be called from any thread.
    virtual uint64_t syncs() const { return 0; }
};

}  // namespace wavetank
