// FrontEnd: what the connections of one `job_queue beanstalk` process share. The replicated state
// knows jobs, but no connections. All that beanstalkd derives from connections is kept here, so the
// front end needs only commands that the servers of every release execute in the same way.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "core/base/time.h"
#include "core/tcp/operator_log.h"
#include "tools/applications/job_queue/beanstalk/waiting_line.h"

namespace wavetank::beanstalk {

inline constexpr const char* kDefaultTube = "default";

struct Settings {
    uint64_t job_bytes_max = 65535;
    std::size_t clients_max = 1000;  // that are served at the same time
    OperatorLog trace;               // gets each connection and command; may be empty
};

struct LocalTube {
    uint64_t users = 0;
    uint64_t watchers = 0;
    // The cluster forgets the counters of an empty tube. These continue them.
    uint64_t puts = 0;           // through this front end
    uint64_t total_shown = 0;    // the highest `total-jobs` in a reply
    uint64_t deleted_shown = 0;  // the highest `cmd-delete`
    uint64_t pauses = 0;
    Duration pause;  // the length of the last one
    Instant pause_end;

    bool in_use() const { return users + watchers > 0; }
    bool has_counted() const { return puts + total_shown + pauses > 0; }
};

struct FrontEnd {
    // Connections that have no conversation yet, and all that were ever accepted.
    struct Connections {
        uint64_t unserved = 0;
        uint64_t total = 0;
    };

    Settings settings;
    std::function<Connections()> connections = [] { return Connections{}; };
    Instant started;
    uint64_t id = 0;        // random
    bool draining = false;  // no job is accepted
    Instant last_command;   // when the newest command that the cluster has executed was sent

    uint64_t conversations = 0;
    uint64_t producers = 0;
    uint64_t workers = 0;
    std::map<std::string_view, uint64_t> commands;  // by Request::verb
    WaitingLine waiting;
    // Tubes in use, and others that have counted something and may still have jobs.
    std::map<std::string, LocalTube> tubes;
    // By job: how often a disconnect has given it back. The cluster counts that as a release.
    std::map<uint64_t, uint64_t> disconnects;

    // True if the tube exists even without jobs.
    bool keeps(const std::string& tube) const;
    // Forgets a tube that is not in use, unless it has counters and there is room for them.
    void tidy(const std::string& tube);
    void count_disconnect(uint64_t job);
};

}  // namespace wavetank::beanstalk
