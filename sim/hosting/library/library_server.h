// A server that a shared library implements (core/system/wavetank_system.h), with its files and its
// state machine. It takes the place of our own core on a node.
//
// What the library does in one call is kept as a list of acts. They are carried out in their order.
// A blocking sync takes time, so the acts after it happen later, and the server handles nothing
// else until the last one is done. If the server crashes before, the remaining acts are lost, and
// the later changes of its files are undone, as if it had crashed in the middle of the call.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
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
#include "sim/hosting/library/library_libc.h"
#include "sim/hosting/library/library_linux.h"
#include "sim/hosting/library/store_requests.h"
#include "sim/hosting/library/system_library.h"
#include "sim/hosting/library/transfer_claims.h"
#include "sim/network/network.h"
#include "sim/observe/observation.h"
#include "sim/record/requirements.h"
#include "sim/record/trace.h"
#include "sim/world/conditions.h"
#include "sim/world/hosted_server.h"
#include "sim/world/node.h"

namespace wavetank {

class LibraryServer final : public HostedServer {
 public:
    struct Cluster {
        Libraries libraries;
        StoreRequests store_requests;
        TransferClaims transfers = {};
        wt_hold_ups hold_ups = {};
        TcpDirectory connections = {};
    };
    LibraryServer(World& world, Node& node, const Node::Setup& setup,
                  std::shared_ptr<Cluster> cluster);
    ~LibraryServer() override;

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
    ServerFacts facts() const override;
    Term last_term() const override { return last_term_; }
    uint64_t machine_digest() const override { return state_->digest(); }
    MachineUse machine_use() const override {
        return is_witness_ ? MachineUse::None : applied_ ? MachineUse::Used : MachineUse::Unused;
    }
    bool has_connection_to(ServerId peer) const override {
        return linux_.has_connection_to(peer.value());
    }
    bool goes_on_after_error() const override { return disk_has_failed_; }
    std::optional<Error> change_disk(const DiskChange& change, HostedServer* source) override;
    void on_disk_speed() override;
    DiskState disk_state() const override { return lost_ ? DiskState::Lost : DiskState::Sound; }
    std::string describe() const override;
    std::string deadlock() override;
    std::string most_frequent_message() override;

 private:
    friend LibraryLinux;
    bool running() const { return server_ != nullptr; }

    struct Host : wt_host {
        LibraryServer* server = nullptr;
    };
    static Host make_host();

    template <auto Function, class... Arguments>
    static auto without_trap(wt_host* host, Arguments... arguments);
    LinuxOptions options_of_linux(const Node::Setup& setup) const;

    struct Sync {
        Instant done;
        uint64_t bytes;                 // that it makes durable
        std::optional<uint64_t> token;  // nothing: the server waits for it
        bool fails;
        bool is_of_linux;            // otherwise of wt_host
        uint64_t members_shown = 0;  // MemberHistory::shown when it begins
    };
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
    struct Answer {
        uint64_t request;
        ClientReply reply;  // without its address
        bool refuses = false;
    };
    struct Stop {};
    using Act = std::variant<Sync, SendMessage, Applied, Answer, Stop>;

    // What the library asks for.
    int64_t now();
    void wake_at(int64_t when);
    void set_deadline();
    void send(uint32_t to, std::string_view message);
    uint64_t random();
    // By the functions of wt_host. Those of the simulated Linux can always fail.
    bool is_told_of_errors() const {
        return libraries_.first->handles(WT_DISK_ERRORS) &&
               libraries_.later->handles(WT_DISK_ERRORS);
    }
    bool fails(bool by_fault, DiskError error);
    int sync(std::optional<uint64_t> token, bool is_of_linux);
    wt_bytes apply(LogIndex index, std::string_view command);
    wt_bytes save();
    void load(LogIndex index, std::string_view saved);
    void reply(uint64_t request, std::string_view bytes);
    void refuse(uint64_t request, ServerId leader);
    void stop();
    void end_here();
    int64_t system_call(wt_system_call* call);
    // library_files.cc
    bool refuses_write();
    bool refuses_read();
    InodeRef file_named(const char* name) const;
    // With a null `to`, the file loses its name.
    void give_name(const FolderEntry& from, const char* to, const InodeRef& file);
    int write(const char* name, uint64_t offset, std::string_view bytes);
    int truncate(const char* name, uint64_t size);
    std::size_t read(const char* name, uint64_t offset, void* to, std::size_t size);
    int rename(const char* from, const char* to);
    int64_t file_size(const char* name);
    int list_files(wt_bytes* names);
    int sync_all(std::optional<uint64_t> token);

    // For a call of the library. `adapter_function` names one that only shows the state.
    InsideServer inside(const char* adapter_function = nullptr);
    void destroy();
    void forget();
    void crash_machine();
    void tell_losses(std::vector<std::string> losses);
    void enter(const std::function<void()>& what);
    void call(std::function<void()> what);
    void carry_out();
    void carry_out(const Act& act);
    void carry_out(const Answer& answer);
    // A request that the library has not answered yet.
    struct Asker {
        ClientId client;
        uint64_t request;
        RequestKind kind;
        TransferClaims::Claim transfer = {};  // if it is one
    };
    uint64_t new_number() { return ++requests_ << 16 | host_.id; }
    uint64_t note(const Asker& asker);
    void operate(const ClientRequest& request);
    void refuse(const ClientRequest& request, const char* why);
    void order(const ClientRequest& request);
    struct Order {
        int what = 0;
        ServerId who;
    };
    std::optional<Order> order_for(const ClientRequest& request) const;
    void count_transfers();
    void observe(const LibraryRequest& request);
    // library_hold_ups.cc
    void offer_hold_ups();
    void update_hold_ups();
    Requirements::Entry& entry_of_hold_ups();
    void begin_hold_up(uint64_t number, const char* where, bool is_gap);
    void end_hold_up(uint64_t number);
    // library_look.cc
    void look();
    void hide();
    void look_at_log();
    void show(const wt_state& before, bool is_behind);
    void look_at_members();
    static Role role_of(const wt_state& state);
    LibraryEntry entry_at(LogIndex index);
    void note_rare_states(const wt_state& before);
    // library_words.cc
    std::string text_from(const char* function,
                          const std::function<void(char* text, std::size_t size)>& ask);
    std::string words_of_message(const std::string& bytes);
    std::string description_of(std::string_view message);
    void trace(TraceKind kind, std::string words);
    std::string changes_between(const wt_state& before, const wt_state& now) const;
    // The library has broken a rule of its interface. Ends the process, as a failed CHECK does.
    [[noreturn]] void broken(const std::string& what) const;

    World& world_;
    Node& node_;
    const std::shared_ptr<Cluster> cluster_;
    const Libraries& libraries_ = cluster_->libraries;
    std::shared_ptr<const SystemLibrary> library_;  // that the server runs, or ran last
    const Capabilities can_ = libraries_.can();
    const Configuration first_members_;
    const MakeMachine make_machine_;
    const CrashRule on_crash_;
    FailingCalls errors_;        // the calls that fail now
    bool changes_bits_ = false;  // a server that starts now reads some changed bits
    bool is_full_ = false;
    bool lost_ = false;  // the disk, for good
    Host host_;
    LibraryLinux linux_;
    void* server_ = nullptr;  // null while it is down

    const InodeRef folder_;            // of the files of wt_host
    bool writes_by_host_ = false;      // it has ever called wt_write
    bool has_lost_sync_ = false;       // one has failed since the last power cut
    std::vector<std::string> losses_;  // of the crashes since it has last shown a state
    std::string names_;                // returned by list_files
    std::optional<ReplicatedState> state_;
    LogIndex applied_;
    LogIndex loaded_;     // see LibraryStep
    std::string answer_;  // returned by apply and save
    std::deque<Act> acts_;
    Duration ahead_;             // how long the server waits for syncs among them
    bool has_sent_ = false;      // a message, in the present event
    bool has_received_ = false;  // the same
    bool has_written_ = false;   // since it was last shown
    struct HoldUp {
        std::string where;  // only with a trace
        bool is_gap;
        Instant since;
        std::optional<wt_state> before;  // at the end of the event in which it began
        uint64_t received;               // received_ at its beginning
    };
    std::map<uint64_t, HoldUp> held_;
    wt_state latest_{};      // like seen_, but also if it is half changed
    uint64_t received_ = 0;  // messages, also of clients
    uint64_t unsynced_bytes_ = 0;
    // The last sync begins at next_sync_ and is done at disk_free_. All that are asked for before
    // it begins are done together with it.
    Instant next_sync_;
    Instant disk_free_;
    std::deque<Sync> syncing_;  // those that have begun
    struct Waiting {
        std::function<void()> call;
        TraceEvent input;
    };
    std::deque<Waiting> waiting_;  // events that came while it was busy
    MessageLoad unread_;           // the messages among them
    // A call for its files has failed since its last start, or it has read changed bits.
    bool disk_has_failed_ = false;
    bool has_ended_ = false;        // the library has called `stop`
    bool ends_on_purpose_ = false;  // its disk was sound then
    bool stops_ = false;            // the server has come to that call
    // Membership changes that count as open until the server shows a state from after its answer.
    std::vector<uint64_t> answered_changes_;
    std::map<uint64_t, Asker> open_;  // by the number that the library knows
    std::optional<int64_t> alarm_;    // on the library's clock
    // A library has a clock that never goes back. So what the node's clock was set back is added.
    // The same happens if its syncs take less time than it was told.
    Instant last_clock_ = Instant{} + (kLibraryClockMin - kLibraryClockStart);  // of the node
    Duration clock_ahead_ = kLibraryClockStart;  // of the node's clock
    Duration steps_seen_;                        // of the node's clock
    Duration wall_step_;  // the sum of its steps back, which only the wall clock follows
    Instant busy_until_;  // on the library's clock: its calls have taken the time up to here
    wt_state seen_{};
    bool is_witness_ = false;       // as last seen, also before a crash
    std::string_view entry_bytes_;  // of the last entry_at
    uint64_t learners_ = 0;         // these three: as seen
    Configuration members_;
    Term last_term_;
    // A leader has begun to store a later term, and may change its role only afterwards.
    bool leaves_its_term_ = false;
    uint64_t requests_ = 0;
    uint64_t draws_ = 0;
    uint64_t draws_at_stop_ = 0;
    ForkAtStop fork_at_stop_;
    bool was_left_ = false;  // in the middle of a call, so its memory is in no known state
    uint64_t term_of_last_send_ = 0;
    std::deque<std::string> last_sent_;  // a few
};

}  // namespace wavetank
