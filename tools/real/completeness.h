// Until when the disk of a server has every command that was answered. A recovery from that server
// must keep those.
//
// A leader's log ends with entry N at some time. If a server later has entry N + 1 as committed in
// the same term, then a majority has still followed that leader afterwards. So all that was
// answered before is among the first N entries.
#pragma once

#include <map>
#include <optional>

#include "core/base/time.h"
#include "core/env/administration.h"

namespace wavetank {

class Completeness {
 public:
    // Of a cluster that has begun at this time.
    explicit Completeness(Instant begun = {}) : begun_(begun) {}

    // The status was asked for at this time, or later.
    void on_status(const ServerStatus& status, Instant asked) {
        if (status.role == Role::Leader && status.term >= newest_.term) {
            newest_ = {asked, status.term, status.last};
        }
        auto& [awaited, until] = servers_[status.server];
        const bool has_it = awaited.term && status.term == awaited.term &&
                            status.commit > awaited.last && status.durable > awaited.last;
        if (has_it) until = awaited.at;
        if (has_it || awaited.term < newest_.term) awaited = newest_;
    }

    Instant until(ServerId server) const {
        const auto found = servers_.find(server);
        return found == servers_.end() ? begun_ : found->second.until.value_or(begun_);
    }

 private:
    struct LeadersEnd {
        Instant at;
        Term term;
        LogIndex last;
    };
    struct Known {
        LeadersEnd awaited;
        std::optional<Instant> until;
    };

    Instant begun_;
    LeadersEnd newest_;
    std::map<ServerId, Known> servers_;
};

}  // namespace wavetank
