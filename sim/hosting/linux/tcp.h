// Streams of bytes on a network that loses, repeats and reorders messages. It has the guarantees of
// TCP, but not its timing: there is no congestion control, and its timers follow the scenario.
//
// What a server writes in one event leaves at the end of that event. A server that is down does not
// answer. An idle connection is silent without keepalive, so it does not notice that its peer is
// gone.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "sim/hosting/linux/open_file.h"
#include "sim/hosting/linux/tcp_segment.h"

namespace wavetank {

// A connection of a process that has died. The kernel still tries to close it.
struct TcpOrphan {
    uint32_t peer = 0;
    int64_t ours = 0;
    int64_t theirs = 0;
    int64_t acknowledged = 0;
    int64_t received = 0;
    bool resets = false;
};

// What all machines of a run know.
struct TcpDirectory {
    // The machines that have ever used each address. A crash removes nothing.
    using Owners = std::map<TcpAddress, std::set<uint32_t>>;

    uint32_t servers = 0;   // their ids are 1 to this
    Owners listeners;       // without the command machine, which only its own address reaches
    Owners receivers = {};  // the same for UDP
    int64_t ends = 0;       // of connections, so far
    uint32_t ports = 0;     // that were given out
    std::map<uint32_t, std::vector<TcpOrphan>> orphans = {};  // for the next start of each server
    bool has_command_machine = false;  // from the construction of its SimLinux on

    // The id of the machine that was given this address, such as 2 for 10.0.0.2; or else zero.
    uint32_t machine_with(uint32_t ip) const;
    // The machine to which the address leads from the machine `own`; zero if there is none.
    // `is_own` says that a socket of `own` has the address now.
    uint32_t machine_at(TcpAddress address, const Owners& owners, uint32_t own, bool is_own) const;
};

class Tcp {
 public:
    // What the options of a socket change.
    struct Settings {
        int64_t send_buffer_bytes = 0;
        int64_t receive_buffer_bytes = 0;
        Duration user_timeout = {};    // TCP_USER_TIMEOUT; zero: none
        bool resets_at_close = false;  // SO_LINGER with the time zero
        Duration keepalive_idle = {};  // zero: without SO_KEEPALIVE
        Duration keepalive_interval = {};
        int keepalive_probes = 0;
    };
    struct Message {
        uint32_t server;
        std::string bytes;
    };

    struct Link;
    // One end of a connection. It outlives its socket until the peer has all of its data.
    struct End {
        OpenFile* socket = nullptr;  // null before it is accepted, and after it is closed
        TcpAddress local;
        TcpAddress remote;
        Settings settings;
        int error = 0;  // why it has broken; only one call learns it

        bool is_connecting() const { return link != nullptr && theirs == 0; }
        bool is_broken() const { return link == nullptr; }
        bool is_at_end() const { return received + 1 == end; }
        bool is_finished() const { return is_at_end() && has_ended; }  // in both directions
        uint32_t events() const;
        int64_t room() const { return settings.send_buffer_bytes - unacknowledged.size(); }

        Link* link = nullptr;
        int64_t ours = 0;
        int64_t theirs = 0;  // zero until the peer has answered
        bool is_accepted = false;
        bool is_half_open = false;  // accepted, but the peer has not confirmed it yet
        bool is_touched = false;    // it sends a segment at the end of this event
        bool was_asked = false;     // it is accepted, and has got data in this event
        bool is_closed = false;
        bool only_resets = false;  // an orphan that repeats a reset until the peer returns one
        Instant heard_at;
        Instant probed_at;
        int probes = 0;  // of keepalive, since `heard_at`

        ByteQueue unacknowledged;  // from `acknowledged` on, with one more byte if `has_ended`
        int64_t acknowledged = 0;
        int64_t sent = 0;
        int64_t window_end = 0;
        bool has_ended = false;     // nothing more is written
        bool ends_at_write = true;  // `sent` is where a write has begun
        Instant waits_since;        // for an acknowledgement
        Instant retransmit_at = Instant::never();
        Duration retransmit_timeout;

        ByteQueue unread;  // up to `received`
        std::map<int64_t, std::string> out_of_order;
        int64_t received = 0;
        int64_t end = 0;  // the sequence number behind the peer's end; zero if it is not known
        int64_t advertised_end = 0;
        bool peer_has_died = false;
        bool stops_reading = false;
        bool has_gap = false;
    };
    using EndRef = std::shared_ptr<End>;
    // The connections to one server.
    struct Link {
        uint32_t peer = 0;
        std::map<int64_t, EndRef> ends;  // by `ours`
        std::vector<EndRef> touched;
        std::string message;
        Instant retransmit_at = Instant::never();  // not later than that of any end
        Instant probe_at = Instant::never();       // the same, for keepalive
        uint32_t timeouts = 0;                     // since the peer's last answer
        bool was_asked = false;                    // in this event, an accepted connection got data
    };
    struct Listener {
        OpenFile* socket;
        TcpAddress address;
        Settings settings = {};
        bool is_only_for_ipv6 = false;  // so only "::1" reaches it
        std::deque<EndRef> backlog = {};
    };
    // What happened on the connections with other servers in one event. Those with the command
    // machine do not count.
    struct Traffic {
        bool sends = false;       // new data
        bool replies = false;     // the same, to a server that has sent a request in this event
        bool got_answer = false;  // data on a connection that this server has opened
        // Like the first two, but only on accepted connections, and on the one that was asked.
        bool sends_as_callee = false;
        bool replies_as_callee = false;
    };

    Tcp(LinuxHost& host, const LinuxOptions& options, TcpDirectory& directory);

    const LinuxOptions& options() const { return options_; }
    uint32_t servers() const { return directory_.servers; }
    static constexpr int kFreePorts = 28000;  // free_port gives them out in turn
    uint16_t free_port();
    bool is_of_other_machine(uint32_t ip) const {
        return directory_.machine_with(ip) != 0 && ip != TcpAddress::kServers + options_.server;
    }
    uint32_t own_ip_towards(TcpAddress peer) const {
        return peer.is_local() ? TcpAddress::kLoopback : TcpAddress::kServers + options_.server;
    }
    const std::vector<Listener*>& listeners() const { return listeners_; }
    void listen(Listener& listener);
    void stop_listening(Listener& listener);
    // Null if the address belongs to no server.
    EndRef connect(TcpAddress from, TcpAddress to, const Settings& settings);
    static void configure(End& end, const Settings& settings);
    long read(const EndRef& end, std::span<char> to, bool peeks);
    long write(const EndRef& end, std::string_view bytes);
    void end_stream(const EndRef& end);
    void close(const EndRef& end, bool resets);

    // Returns true if the message has data.
    bool receive(uint32_t from, std::string_view message);
    // The connections of this server with itself take no time. False if they had nothing new.
    bool deliver_to_itself();
    void on_time(Instant now);
    // Sends what is new.
    Traffic end_event();
    Instant next_timer() const;
    bool has_connection_to(uint32_t server) const {
        return links_.contains(server) && !links_.at(server).ends.empty();
    }
    // Returns the messages that close each connection with another server. They have no data.
    std::vector<Message> end_process();

 private:
    Link& link_to(uint32_t peer);
    bool leads_to_peer(const Link& link) const {
        return &link != own_link_ && link.peer != kCommandMachine;
    }
    Listener* listener_at(TcpAddress address) const;
    void join(const EndRef& end, Link& link);
    void leave(EndRef end, int error);
    void abort(const EndRef& end);
    static void touch(const EndRef& end);

    void add(Link& link, const TcpSegment& segment);
    void put(End& end, int64_t flags, int64_t from, int64_t until);
    bool send_new(End& end);
    void flush(Link& link);
    void retransmit(Link& link, Instant now);
    void probe(Link& link, Instant now);

    bool accept(Link& link, const TcpSegment& segment);
    void receive(const EndRef& end, const TcpSegment& segment);
    void take_acknowledgement(const EndRef& end, const TcpSegment& segment);
    void take_data(const EndRef& end, const TcpSegment& segment);
    void on_answer(Link& link);

    LinuxHost& host_;
    const LinuxOptions options_;
    TcpDirectory& directory_;
    std::map<uint32_t, Link> links_;
    std::map<int64_t, EndRef> accepted_;  // by `theirs`
    std::vector<Listener*> listeners_;
    Link* own_link_ = nullptr;
    Traffic traffic_;
};

}  // namespace wavetank
