// Dialer: keeps one outgoing connection to an address. It connects when there is something to send,
// and exchanges handshakes. After a failure it tries again; the pause doubles with each failure in
// a row. Servers use it for their peers, clients use it for servers.
//
// A name is looked up for each attempt. If that fails or is slow, its last addresses are used. The
// address that worked last is tried first.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "core/base/time.h"
#include "core/tcp/connection.h"
#include "core/tcp/operator_log.h"
#include "core/tcp/sockets/address.h"
#include "core/tcp/sockets/address_race.h"
#include "core/tcp/sockets/asio.h"
#include "core/tcp/sockets/name_lookup.h"
#include "core/tls/credentials.h"
#include "core/wire/handshake.h"

namespace wavetank {

class Dialer final : private Connection::User {
 public:
    class User {
     public:
        virtual ~User() = default;
        // The handshake is complete: the user may write to `out`.
        virtual void on_open() = 0;
        // A frame has arrived. If this returns an error, the connection ends with that reason.
        virtual std::optional<Error> on_frame(const Frame& frame) = 0;
        // More bytes of an incomplete frame have arrived.
        virtual void on_part() {}
        // The kernel has accepted all bytes again.
        virtual void on_room() = 0;
        // There is no connection (any more). Bytes in `out` may be lost.
        virtual void on_lost() = 0;
    };
    struct Setup {
        Handshake ours;
        ServerId server;  // the server expected at this address
        Address address;
        // Without credentials, the connection is not encrypted.
        std::shared_ptr<Credentials> credentials;
        Traffic* traffic = nullptr;  // counts the bytes of the connection; must outlive the dialer
        Duration pause_min = milliseconds(20);
        Duration pause_max = seconds(1);
        Duration connect_timeout = seconds(2);  // until the handshake is complete
        // A connection ends if the other side acknowledges no data for this time. The host may have
        // failed silently, and TCP alone would notice that only after about 15 minutes.
        Duration silence_max = seconds(10);
        NameLookup names = NameLookup::of_process();
        // How long an attempt waits for the look-up, if addresses of the name are known, and if
        // none are. The look-up goes on, and a later attempt uses its answer.
        Duration refresh_timeout = milliseconds(100);
        Duration look_up_timeout = milliseconds(800);
    };
    // `user` and `io` must outlive the dialer. Do not destroy it while `io` runs.
    Dialer(asio::io_context& io, Setup setup, User& user, OperatorLog log);

    // Starts to connect, unless it is connected, connecting or pausing.
    void want();
    // The other side is at this address from now on. A connection to another address ends without
    // an event.
    void move_to(const Address& address);
    bool open() const { return state_ == State::Open; }
    // The last attempt failed, and the next one has not started yet.
    bool paused() const { return state_ == State::Paused; }
    // Why the server does not admit us. Empty if it has not said so in the last attempt, or if it
    // has ever admitted us.
    const std::string& refusal() const { return refusal_; }
    // Requires open().
    Connection& connection() { return *connection_; }
    // Ends the connection or the attempt without an event. Nothing happens until the next `want`.
    void close();

 private:
    enum class State : uint8_t { Idle, LookingUp, Connecting, Open, Paused };
    enum class Problem : uint8_t { None, Name, Connection, Refusal };

    std::optional<Error> on_frame(const Frame& frame) override;
    void on_part() override {
        if (open()) user_.on_part();
    }
    void on_room() override;
    void on_end(const std::string& why) override;

    void connect();
    void look_up();
    void on_answer(const Result<IpAddresses>& answer);
    void look_up_timed_out();
    void adopt(const IpAddresses& answer);
    void race();
    void connected(tcp::socket socket);
    void failed(const std::string& why, Problem problem = Problem::Connection);
    void after(Duration span, void (Dialer::*then)());
    void timed_out() { failed("it took too long to connect"); }

    asio::io_context& io_;
    Setup setup_;
    User& user_;
    const OperatorLog log_;
    State state_ = State::Idle;
    // The number of the current attempt. Events of earlier attempts are ignored.
    uint64_t attempt_ = 0;
    IpAddresses addresses_;          // of the host, in the order in which they are tried
    NameLookup::Interest question_;  // null: no look-up is under way
    std::shared_ptr<AddressRace> race_;
    std::shared_ptr<Connection> connection_;  // null until connected
    asio::steady_timer timer_;
    Duration pause_;
    std::string refusal_;
    bool was_open_ = false;
    // The kind of failure that was logged last. It is not logged again until a connection succeeds.
    Problem told_ = Problem::None;
    bool told_of_old_addresses_ = false;  // since the last look-up that succeeded
};

}  // namespace wavetank
