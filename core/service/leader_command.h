// LeaderCommand: runs a shell command while this server may act as the leader. So a program that
// knows nothing of elections runs on one host of a cluster at a time.
//
// When the leadership ends, the command and the processes in its group are killed at once, because
// another server may start it soon. That also happens if this process is killed or frozen
// (command_guard.h).
#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <string>
#include <thread>

#include "core/applications/election/leadership.h"
#include "core/base/ids.h"
#include "core/service/command_guard.h"
#include "core/tcp/operator_log.h"

namespace wavetank {

class LeaderCommand {
 public:
    // `leadership` must outlive this object. `log` is called in another thread.
    LeaderCommand(const Leadership& leadership, ServerId server, std::string command,
                  OperatorLog log);
    ~LeaderCommand();  // kills the command
    LeaderCommand(const LeaderCommand&) = delete;
    LeaderCommand& operator=(const LeaderCommand&) = delete;

    // Asks the command to end, kills it after a while, and then calls `then` in another thread.
    // Returns at once. Call it once.
    void stop(std::function<void()> then);

 private:
    void work();
    void finish();
    void start(uint64_t term);
    Instant end_of_lease() const;
    MemberState follow(const MemberState& known);
    bool has_ended();

    const Leadership& leadership_;
    const ServerId server_;
    const std::string command_;
    const OperatorLog log_;
    std::optional<GuardedCommand> running_;
    uint64_t term_ = 0;           // in which it was started
    std::function<void()> then_;  // written before `stopping_`
    std::atomic<bool> stopping_ = false;
    std::atomic<bool> at_once_ = false;
    std::thread thread_;  // last, because it uses the other fields
};

}  // namespace wavetank
