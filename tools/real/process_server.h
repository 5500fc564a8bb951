// A real server on a node of a run. A crash is kill -9, a pause is SIGSTOP, and the requests of the
// simulated clients and of the operator go to it over one TCP connection. Its facts are those of a
// status, and change only when `show` is called, so they stay the same while a step acts.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <list>
#include <map>
#include <optional>
#include <string>

#include "core/env/administration.h"
#include "core/tcp/client/pipe.h"
#include "sim/world/node.h"

namespace wavetank {

class RealCluster;
using WallTime = std::chrono::steady_clock::time_point;

class ProcessServer final : public HostedServer, private Pipe::User {
 public:
    // Both must outlive this object.
    ProcessServer(RealCluster& cluster, Node& node);

    // HostedServer
    Capabilities capabilities() const override;
    std::optional<Recovered> recover() override { return Recovered(); }
    // Does not wait for the process, so that several can start together.
    bool start(const Recovered& recovered) override;
    void crash() override;
    void request(const ClientRequest& request) override;
    void take_snapshot() override;
    void set_paused(bool paused) override;
    ServerFacts facts() const override;
    ServerId known_leader() const override { return shown().leader; }
    bool is_new_leader() const override;
    uint64_t machine_digest() const override { return shown().digest; }
    DiskState disk_state() const override { return DiskState::Sound; }
    std::string describe() const override;
    // The process has its own messages, timer and disk, so the node has no such events.
    void receive(const PeerMessage&) override { CHECK(false); }
    void wake() override { CHECK(false); }
    void on_written() override { CHECK(false); }
    const char* must_stop() override { return nullptr; }
    std::optional<Error> change_disk(const DiskChange&, HostedServer*) override {
        return Error{"a real disk cannot be changed"};
    }

    Node& node() const { return node_; }
    ServerId id() const { return id_; }  // in the cluster's file
    // It is down, and the cluster has another number from now on. Without data it waits to be
    // added.
    void enter_cluster();
    // True from `start` until its first status is shown.
    bool starting() const { return state_ == State::Starting; }
    bool answers() const { return state_ == State::Starting || state_ == State::Running; }
    // Asks for the status, unless an answer is still to come. Notices if the process has ended.
    void ask_status();
    // True if it has answered a request for its status that was made at this time or later.
    bool has_status_since(WallTime time) const { return answered_ >= time; }
    // The last status becomes its facts. Returns false if they stay the same.
    bool show();

 private:
    enum class State : uint8_t { Down, Starting, Running, Paused };
    void on_reply(ClientReply reply) override;
    void on_lost(ServerId server, bool sent) override;
    void on_status(ServerStatus status);
    void on_admin_reply(ClientReply reply);
    bool send(const ClientRequest& request);
    void look_at_process();
    void await_if_silent();
    const ServerStatus& shown() const;

    RealCluster& cluster_;
    Node& node_;
    const ServerId id_;
    std::list<Pipe> pipes_;  // one for each cluster; cancelled calls may still name the older ones
    bool joins_ = false;     // at its next start
    State state_ = State::Down;
    pid_t child_ = 0;       // zero on another host
    bool is_lost_ = false;  // the connection, and no status has come since

    uint64_t status_requests_ = 0;
    std::optional<WallTime> asked_;  // when the open request for the status was made
    Instant asked_in_run_;           // the same on the clock of the scenario
    WallTime answered_;              // when the last answered one was made
    WallTime heard_;                 // its last status, start or resumption
    ServerStatus latest_;
    ServerStatus shown_;
    Term led_;            // the last term in which it was shown as the leader
    LogIndex own_entry_;  // of that term
    struct Unsynced {
        LogIndex last;
        WallTime since;
    };
    std::optional<Unsynced> unsynced_;
    std::map<uint64_t, RequestKind> admin_requests_;  // the open ones
};

}  // namespace wavetank
