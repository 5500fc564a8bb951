// The log of one start of a server, from the lines that it prints:
//
//   wavetank: entry=12 term=7 data=put k1 v    this entry replaces all from its index on
//   wavetank: snapshot=40 term=6               a snapshot replaces the entries up to this one
//
// The server may be in the middle of a change, with its role still that of the last report line. So
// these lines count only from the next report line on.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"

namespace wavetank {

class PrintedLog {
 public:
    struct Entry {
        uint64_t term = 0;
        std::string data = {};  // of a long one, its beginning and a digest
    };

    // `fields` begins with "entry=" or "snapshot=". The error says what is wrong with it.
    std::optional<Error> on_line(std::string_view fields);
    void on_report();

    // True if lines do not count yet.
    bool has_more() const { return !changes_.empty(); }
    uint64_t snapshot() const { return snapshot_; }  // its last index
    uint64_t last_index() const { return snapshot_ + entries_.size(); }
    // Requires snapshot() < index <= last_index().
    const Entry& at(uint64_t index) const { return entries_.at(index - snapshot_ - 1); }

 private:
    struct Change {
        bool is_snapshot;
        uint64_t index;
        Entry entry;
    };
    void make(Change change);

    uint64_t snapshot_ = 0;
    std::deque<Entry> entries_;  // those behind the snapshot
    std::vector<Change> changes_;
    uint64_t highest_ = 0;  // with the changes, the log ends here at the latest
};

}  // namespace wavetank
