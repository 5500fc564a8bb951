// The bodies of the requests ConfirmIndex and ReadSnapshot (client_messages.h), with which a client
// makes a backup.
//
// Formats (core/base/bytes.h):
//   reply to ConfirmIndex  u64 index
//   ReadSnapshot           u64 at_least, u64 offset
//   its reply              bytes application, last, u64 bytes, u64 digest, rest data
//   reply to kAskForFolder bytes kAskForFolder, bytes origin, u8 is_lost, rest status
//   ReadSnapshot of chains bytes "chains", u64 earlier, u64 later
//   its reply              u64 earlier, u64 later, u32 founders
//   last                   as in core/raft/log_base_bytes.h
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/env/administration.h"
#include "core/raft/snapshot.h"

namespace wavetank {

std::string encode_confirmed_index(LogIndex index);
std::optional<LogIndex> decode_confirmed_index(std::string_view bytes);

// If the server's snapshot ends before `at_least`, it begins a new one, and answers Busy. If its
// snapshot is shorter than `offset`, the reply has no data.
struct SnapshotPieceRequest {
    LogIndex at_least;
    uint64_t offset = 0;
};
std::string encode(const SnapshotPieceRequest& request);
std::optional<SnapshotPieceRequest> decode_snapshot_piece_request(std::string_view bytes);

struct SnapshotPieceReply {
    std::string application;  // Machine::chosen_name
    LogBase last;
    uint64_t bytes = 0;  // of the whole snapshot, like the digest
    uint64_t digest = 0;
    std::string_view data;  // refers to the bytes from which it was decoded
};
std::string encode(const SnapshotPieceReply& reply);
std::optional<SnapshotPieceReply> decode_snapshot_piece_reply(std::string_view bytes);

// The body of a request for the Status. Releases up to 0.3.0 answer with the status alone.
inline constexpr std::string_view kAskForFolder = "folder";
struct FolderReply {
    std::string origin;    // as in core/backup/origin.h
    bool is_lost = false;  // the server has only its memory left
    ServerStatus status;
};
std::string encode(const FolderReply& reply);
std::optional<FolderReply> decode_folder_reply(std::string_view bytes);

// Asks for the digests of the server's log up to two entries (chain_entry). Releases up to 0.4.0
// refuse it.
struct ChainsRequest {
    LogIndex earlier;
    LogIndex later;
};
std::string encode(const ChainsRequest& request);
std::optional<ChainsRequest> decode_chains_request(std::string_view bytes);

struct ChainsReply {
    uint64_t earlier = 0;  // zero: unknown
    uint64_t later = 0;
    uint32_t founders = 0;  // the cluster's first voters; zero if the server has joined later
};
std::string encode(const ChainsReply& reply);
std::optional<ChainsReply> decode_chains_reply(std::string_view bytes);

}  // namespace wavetank
