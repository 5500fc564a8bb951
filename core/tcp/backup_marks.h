// BackupMarks: the digests of the log (chain_entry) at the entries where backups have ended. With
// them, a server can still say after a compaction whether its log continues a backup.
//
// The file says only that its marks precede its last pair, which is a committed entry that was not
// compacted yet. That stays true whatever happens to the folder, and the marks are used only if the
// log has that entry. So the file needs no sync, and may be lost, outdated or of another server.
//
// Format (core/base/bytes.h): u64 hash of the rest, and pairs of u64 index and u64 chain.
#pragma once

#include <map>
#include <string>

#include "core/raft/raft.h"
#include "core/storage/store.h"

namespace wavetank {

class BackupMarks {
 public:
    // `raft` and `store` must outlive this object. Without a folder, nothing is stored.
    BackupMarks(const std::string& folder, const Raft& raft, Store& store);

    // The chain at this index, or zero if it is unknown. It is remembered once it is committed.
    uint64_t mark(LogIndex index);
    void stepped(const Output& output);
    void after_turn();

 private:
    uint64_t chain_in_log(LogIndex index) const;
    void save();

    const std::string path_;
    const Raft& raft_;
    Store& store_;
    std::map<LogIndex, uint64_t> marks_;   // of committed entries
    std::map<LogIndex, uint64_t> stored_;  // from the file, until its last index is committed
    LogIndex awaited_;                     // to be marked when it is committed
    LogBase snapshot_;                     // the last entry in the newest snapshot
};

}  // namespace wavetank
