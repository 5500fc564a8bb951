// RosterKeeper: combines the cluster's file with the addresses that joined servers report
// (core/tcp/roster/roster.h), and keeps these in the data directory. Its thread also runs the
// JoinedServer of a server that was started by discovery.
#pragma once

#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>

#include "core/service/joining/joined_server.h"

namespace wavetank {

class RosterKeeper {
 public:
    struct Setup {
        ServerId self;
        std::string data;
        bool by_discovery = false;
        std::shared_ptr<Credentials> credentials;  // of the server; null without TLS
        OperatorLog log;
    };
    // Only reads from the data directory.
    RosterKeeper(Setup setup, Deployment file);
    ~RosterKeeper();
    RosterKeeper(const RosterKeeper&) = delete;
    RosterKeeper& operator=(const RosterKeeper&) = delete;

    const std::shared_ptr<Roster>& roster() const { return roster_; }
    // These two can be called from any thread.
    Deployment current() const;
    void set_file(Deployment file);

    // Call it before the database is opened. A server without one notes that it must join.
    std::optional<Error> prepare() const;
    // Call it when the database is open. `changed` is called in the keeper's thread when current()
    // may have changed.
    std::optional<Error> start(bool had_log, std::function<void()> changed);

 private:
    Deployment file() const;
    void run(const std::function<void()>& changed);
    bool save();

    const Setup setup_;
    const RosterFiles files_;
    std::shared_ptr<Roster> roster_;
    std::unique_ptr<JoinedServer> joined_server_;  // null unless by discovery
    RosterFiles::Joined saved_joined_;
    std::string saved_copy_;
    std::string problem_;  // of the last attempt to save

    mutable std::mutex mutex_;  // protects `file_` and `ended_`
    std::condition_variable end_;
    Deployment file_;
    bool ended_ = false;
    std::thread thread_;
};

}  // namespace wavetank
