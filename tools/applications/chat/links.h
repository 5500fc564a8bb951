// Links: queues of records from this cluster to its peers, in the replicated state. Each record
// arrives once and in order, however often a transfer is interrupted or repeated.
//
// Records have the numbers 1, 2, 3 on each link. A peer asks for an offer, and applies it to its
// own state as the command `accept OFFER`. An offer also confirms the records of the opposite
// direction, so a cluster only needs the right to read its peers.
//
//   offer:  SENDER RECEIVED\n   and for each record:  NUMBER RECORD\n
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/application/archive.h"
#include "core/base/time.h"

namespace wavetank::chat {

// The first line of Links::table.
inline constexpr std::string_view kPeersHeader = "cluster received sent waiting\n";

class Links {
 public:
    // The number of this cluster; zero before the first link.
    uint64_t self() const { return self_; }
    bool has(uint64_t peer) const;
    std::vector<uint64_t> peers() const;
    // Sets the time of the log, which only `silent` depends on.
    void set_time(Instant now) { now_ = now; }
    // True if records have waited for this peer for a long time. Requires has(peer).
    bool silent(uint64_t peer) const;

    // Gives this cluster a number. To its peers it is a new cluster, so all links count from 1.
    void rename(uint64_t self);
    void open(uint64_t peer) { links_[peer].open = true; }
    // Returns the records that the peer has not confirmed. Requires has(peer).
    std::deque<std::string> close(uint64_t peer);

    // Requires has(peer), and a record of one line.
    void send(uint64_t peer, std::string record);
    void send_to_all(const std::string& record);

    // The number of the last record from this peer. Requires has(peer).
    uint64_t received(uint64_t peer) const { return links_.at(peer).received; }
    // The records after this number, or a refusal. Requires has(peer).
    std::string offer(uint64_t peer, uint64_t after) const;
    // Takes an offer without its first word, and returns its new records. Requires has(peer).
    std::vector<std::string_view> accept(uint64_t peer, std::string_view offer);

    // A line for each peer.
    std::string table() const;
    void state(Archive& archive) { archive(self_, now_, links_); }

 private:
    struct Link {
        bool open = false;       // a closed link keeps its numbers, because it may be opened again
        uint64_t received = 0;   // the number of the last record from the peer
        uint64_t confirmed = 0;  // the number of the record before `waiting`
        std::deque<std::string> waiting;
        Instant waiting_since;  // without progress
    };

    uint64_t self_ = 0;
    Instant now_;
    std::map<uint64_t, Link> links_;
};

}  // namespace wavetank::chat
