// JoinedServer: what a server that was started with `find:NAME` does while it runs. It reports its
// address to all servers again and again, so that those that were down learn it, too. From their
// replies it keeps its copy of the cluster's file up to date. Once in its life it asks to become a
// voter.
#pragma once

#include <functional>
#include <set>
#include <string>

#include "core/service/joining/roster_client.h"
#include "core/service/joining/roster_files.h"

namespace wavetank {

class JoinedServer {
 public:
    struct Setup {
        ServerId self;
        RosterFiles files;
        std::shared_ptr<Credentials> credentials;  // of the server; null without TLS
        bool had_log = false;                      // at the start of this process
        OperatorLog log;
    };
    explicit JoinedServer(Setup setup);

    // Talks to the servers of `current` once, and returns `copy` with what they know. Blocks for a
    // few seconds at most.
    Deployment report(const Deployment& current, Deployment copy);
    bool joining() const { return stage_ != JoinStage::Over; }

 private:
    void follow_servers(const RosterAnswers& answers, Deployment& copy) const;
    void become_voter(const ClientLoop::Setup& caller, RosterRequest request,
                      const ServerStatus& leader);
    bool enter(JoinStage stage);
    void log_once(const std::string& line);

    const Setup setup_;
    JoinStage stage_;
    bool was_member_;
    std::set<std::string> logged_;
};

}  // namespace wavetank
