// Decides whether a new backup contains the history of an earlier one. It does if one log has the
// last entries of both, with the same digests (paper 5.3, Log Matching).
#pragma once

#include <vector>

#include "core/backup/backup_file.h"
#include "core/env/backup_messages.h"

namespace wavetank {

// What a server says after the new state was downloaded.
struct ServerHistory {
    FolderReply folder;
    std::vector<uint64_t> starts = {};  // of the folder's origin
    ChainsReply chains = {};            // at the last entries of the two backups
};

enum class Continuity : uint8_t { Continues, Differs, Unknown };

// Requires that each server has a start. The data of the backups is not needed.
Continuity continuity_of(const Backup& earlier, const Backup& later,
                         const std::vector<ServerHistory>& servers);

}  // namespace wavetank
