// A server that a shared library implements (core/system/wavetank_system.h), with its state
// machine. It takes the place of our own core on a node. Its disk, its files, its requests and its
// hold-ups are parts with their own headers.
//
// What the library does in one call is kept as a list of acts. They are carried out in their order.
// A blocking sync takes time, so the acts after it happen later, and the server handles nothing
// else until the last one is done. If the server crashes before, the remaining acts are lost, and
// the later changes of its files are undone, as if it had crashed in the middle of the call.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "core/application/machine.h"
#include "core/env/client_messages.h"
#include "core/quorum/configuration.h"
#include "core/raft/entry.h"
#include "core/raft/options.h"
#include "core/server/replicated_state.h"
#include "sim/hosting/library/fork_at_stop.h"
#include "sim/hosting/library/library_disk.h"
#include "sim/hosting/library/library_files.h"
#include "sim/hosting/library/library_hold_ups.h"
#include "sim/hosting/library/library_libc.h"
#include "sim/hosting/library/library_linux.h"
#include "sim/hosting/library/library_requests.h"
#include "sim/hosting/library/library_start.h"
#include "sim/hosting/library/start_delay.h"
#include "sim/network/network.h"
#include "sim/observe/observation.h"
#include "sim/record/trace.h"
#include "sim/world/conditions.h"
#include "sim/world/hosted_server.h"
#include "sim/world/node.h"

namespace wavetank {

class LibraryServer final : public HostedServer {
 public:
    struct Cluster {
        Libraries libraries;
        LibraryRequests::Shared requests = {};
        wt_hold_ups hold_ups = {};
        TcpDirectory connections = {};
        std::vector<LibraryServer*> all = {};  // by position
    };
    LibraryServer(World& world, Node& node, const Node::Setup& setup,
                  std::shared_ptr<Cluster> cluster);
    ~LibraryServer() override;

    // For the commands beside an executable.
    wt_host& host() { return host_; }
    LibraryLinux& machine() { return linux_; }

    // HostedServer
    Capabilities capabilities() const override { return can_; }
    std::optional<Recovered> recover() override;
    bool start(const Recovered& recovered) override;
    void crash() override;
    void receive(const PeerMessage& message) override;
    void request(const ClientRequest& request) override;
    void wake() override;
    void take_snapshot() override;
    void on_written() override;
    const char* must_stop() override;
    bool stops_on_purpose() const override { return ends_on_purpose_; }
    // As they were when the server had last finished its work.
    ServerFacts facts() const override { return facts_of(seen_); }
    ServerFacts latest_facts() const override { return facts_of(latest_); }
    bool has_shown_state() const override { return has_shown_state_; }
    std::optional<Instant> last_message() const override;
    Term last_term() const override { return last_term_; }
    uint64_t machine_digest() const override { return state_->digest(); }
    MachineUse machine_use() const override {
        return is_witness_ ? MachineUse::None : applied_ ? MachineUse::Used : MachineUse::Unused;
    }
    bool has_connection_to(ServerId peer) const override {
        return linux_.has_connection_to(peer.value());
    }
    bool goes_on_after_error() const override { return disk_.has_failed(); }
    std::optional<Error> change_disk(const DiskChange& change, HostedServer* source) override;
    void on_disk_speed() override;
    DiskState disk_state() const override {
        return disk_.is_lost() ? DiskState::Lost : DiskState::Sound;
    }
    std::string describe() const override;
    std::string deadlock() override;
    std::string most_frequent_message() override;

 private:
    friend LibraryLinux;
    bool running() const { return start_.server != nullptr; }

    struct Host : FullHost {
        LibraryServer* server = nullptr;
    };
    static Host make_host();

    // `Function` is a member of this class, or of LibraryFiles.
    template <auto Function, class... Arguments>
    static auto without_trap(wt_host* host, Arguments... arguments);
    LinuxOptions options_of_linux(const Node::Setup& setup) const;
    StartDelay head_start(const Node::Setup& setup) const;
    void tell_wrong_clock();

    using Sync = LibraryDisk::Sync;
    struct SendMessage {
        ServerId to;
        std::string bytes;
    };
    struct Applied {
        LogIndex index;
        Entry entry;
        bool executed;
        uint64_t machine_digest;
        uint64_t request;
    };
    using Answer = LibraryRequests::Answer;
    struct Stop {};
    using Act = std::variant<Sync, SendMessage, Applied, Answer, Stop>;

    // What the library asks for.
    int64_t now();
    void wake_at(int64_t when);
    void set_deadline();
    void send(uint32_t to, std::string_view message);
    uint64_t random();
    int sync(std::optional<uint64_t> token, bool is_of_linux);
    wt_bytes apply(LogIndex index, std::string_view command);
    wt_bytes save();
    void load(LogIndex index, std::string_view saved);
    void reply(uint64_t request, std::string_view bytes);
    void refuse(uint64_t request, ServerId leader);
    void stop();
    void end_here();
    int64_t system_call(wt_system_call* call);
    int sync_all(std::optional<uint64_t> token);

    // For a call of the library. `adapter_function` names one that only shows the state.
    InsideServer inside(const char* adapter_function = nullptr);
    void destroy();
    void forget();
    void crash_machine();
    void tell_losses(std::vector<std::string> losses);
    void enter(const std::function<void()>& what);
    void call(std::function<void()> what);
    void pass(ServerId from, std::string_view message);
    void carry_out();
    void carry_out(Act& act);
    // library_look.cc
    void look();
    void hide();
    ServerFacts facts_of(const wt_state& state) const;
    void look_at_log();
    void show(const wt_state& before, bool is_behind);
    void look_at_members();
    LibraryEntry entry_at(LogIndex index);
    void note_rare_states(const wt_state& before);
    // library_words.cc
    std::string text_from(const char* function,
                          const std::function<void(char* text, std::size_t size)>& ask);
    std::string words_of_message(const std::string& bytes);
    std::string description_of(std::string_view message);
    void trace(TraceKind kind, std::string words);

    World& world_;
    Node& node_;
    const std::shared_ptr<Cluster> cluster_;
    const Libraries& libraries_ = cluster_->libraries;
    const Capabilities can_ = libraries_.can();
    const Configuration first_members_;
    const MakeMachine make_machine_;
    LibraryStart start_;
    LibraryDisk disk_;
    Host host_;
    LibraryLinux linux_;
    LibraryFiles files_;
    LibraryRequests requests_{world_, node_, start_, cluster_->requests, can_.learners};
    LibraryHoldUps hold_ups_{world_, start_, cluster_->hold_ups, can_};

    std::vector<std::string> losses_;  // of the crashes since it has last shown a state
    std::optional<ReplicatedState> state_;
    LogIndex applied_;
    LogIndex loaded_;     // see LibraryStep
    std::string answer_;  // returned by apply and save
    std::deque<Act> acts_;
    Duration ahead_;             // how long the server waits for syncs among them
    bool has_sent_ = false;      // a message, in the present event
    bool has_received_ = false;  // the same
    bool owes_log_ = false;      // it may have changed while the library could not show it
    wt_state latest_{};          // like seen_, but also if it is half changed
    struct Waiting {
        std::function<void()> call;
        TraceEvent input;
    };
    std::deque<Waiting> waiting_;   // events that came while it was busy
    MessageLoad unread_;            // the messages among them
    bool ends_on_purpose_ = false;  // its disk was sound when the library called `stop`
    bool stops_ = false;            // the server has come to that call
    std::optional<int64_t> alarm_;  // on the library's clock
    // A library has a clock that never goes back. So what the node's clock was set back is added.
    // The same happens if its syncs take less time than it was told.
    Instant last_clock_ = Instant{} + (kLibraryClockMin - kLibraryClockStart);  // of the node
    Duration clock_ahead_ = kLibraryClockStart;  // of the node's clock
    Duration steps_seen_;                        // of the node's clock
    Duration wall_step_;  // the sum of its steps that only the wall clock follows
    Instant busy_until_;  // on the library's clock: its calls have taken the time up to here
    wt_state seen_{};
    bool has_shown_state_ = false;
    bool is_witness_ = false;       // as last seen, also before a crash
    std::string_view entry_bytes_;  // of the last entry_at
    uint64_t learners_ = 0;         // these three: as seen
    Configuration members_;
    Term last_term_;
    // A leader has begun to store a later term, and may change its role only afterwards.
    bool leaves_its_term_ = false;
    uint64_t draws_ = 0;
    uint64_t draws_at_stop_ = 0;
    ForkAtStop fork_at_stop_;
    bool was_left_ = false;  // in the middle of a call, so its memory is in no known state
    uint64_t term_of_last_send_ = 0;
    std::deque<std::string> last_sent_;  // a few
};

// As that of system_library.h, for a caller that keeps the cluster.
Node::MakeServer library_servers(const std::shared_ptr<LibraryServer::Cluster>& cluster);

}  // namespace wavetank
