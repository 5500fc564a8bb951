// LastCopy: answers for a server that has lost its disk. Its memory may be the only place where
// acknowledged writes still are, so it hands out a backup. For all else it is like a dead server
// that says why.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "core/recording/recorded_replica.h"

namespace wavetank {

class LastCopy {
 public:
    // `replica` must outlive this object, and gets no inputs meanwhile.
    LastCopy(RecordedReplica& replica, std::string why) : replica_(replica), why_(std::move(why)) {}
    // True if this is a new reason.
    bool set_reason(const std::string& why) { return std::exchange(why_, why) != why; }
    ClientReply answer(const ClientRequest& request);

 private:
    std::optional<std::string> piece_for(const ClientRequest& request);

    RecordedReplica& replica_;
    std::string why_;
    const LogIndex committed_ = replica_.replica().raft().commit_index();
    // The state is saved at the first request for it.
    std::optional<LogBase> last_;
    std::string saved_;
    uint64_t digest_ = 0;
};

}  // namespace wavetank
