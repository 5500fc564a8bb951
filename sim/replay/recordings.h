// Finds the recordings in some folders (core/recording/format.h), and sorts them by cluster, server
// and start. It notes their sizes, so all replays of them are equal, also if servers still write.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/recording/format.h"

namespace wavetank {

// The recording of one start.
struct StartFile {
    std::string path;
    uint64_t bytes = 0;
    std::string tail;  // the blocks after these bytes
    RecordingHead head;
    std::string application;
    std::string build;
    ClockReading clock;  // at the start
    // How far its clock is ahead of the first one on the same host. Other hosts are not known.
    Duration ahead;
    // It starts from what the recording before it has left, and nothing has happened in between.
    bool continues = false;
    std::string cut_because;  // why it ends before its server has, if that is known

    // What it has found on its disk.
    Recovered disk;  // without the entries
    bool has_entries = false;
    bool disk_is_new() const {
        return !disk.hard_state.current_term && !has_entries && !disk.snapshot && !disk.partial;
    }

    // The time at which the replay puts a reading of its clock. If the clock has an error bound,
    // this is never later than true time. So the order of the replay keeps all bounds.
    Instant time_of(const ClockReading& reading) const {
        return saturated(reading.local, Duration{} - (reading.bounded() ? reading.error : ahead));
    }
};

struct ServerRecordings {
    ServerId id;
    std::vector<StartFile> starts;  // at least one
};
struct ClusterRecordings {
    uint64_t number = 0;
    std::vector<ServerRecordings> servers;  // at least one; by id
    Instant begins() const;
};
struct Recordings {
    // At least one; the oldest first. A restore or a recovery begins another cluster.
    std::vector<ClusterRecordings> clusters;
    // For each file that cannot be replayed although its server ran: a sentence that says so.
    std::vector<std::string> unusable;
    std::vector<std::string> too_deep;  // folders with recordings that were not read

    std::vector<ServerId> servers() const;  // of all clusters; sorted
};

// A folder without recordings stands for the folders in it. An error if one of `folders` has none,
// or if they are of another application than `application`.
Result<Recordings> find_recordings(const std::vector<std::string>& folders,
                                   const std::string& application);

}  // namespace wavetank
