// UdpSocket: sends and receives datagrams on the local network. It only reaches directly connected
// networks: datagrams are never sent through a router. So nobody far away gets a reply, whatever
// sender a question claims to have.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/result.h"
#include "core/base/time.h"
#include "core/discovery/message.h"

namespace wavetank {

class UdpSocket {
 public:
    // A socket with a port of its own. `hears_all`: it also receives what is broadcast to
    // kDiscoveryPort. Several processes may do so.
    static Result<std::unique_ptr<UdpSocket>> open(bool hears_all);
    ~UdpSocket();
    UdpSocket(const UdpSocket&) = delete;
    UdpSocket& operator=(const UdpSocket&) = delete;

    // Datagrams that cannot be sent are lost.
    void send(std::string_view bytes, const Endpoint& to) const;
    // Sends to kDiscoveryPort: on this machine only, or on all machines in its networks, itself
    // included. An error if the system does not tell which networks there are.
    enum class Reach : uint8_t { Machine, Networks };
    [[nodiscard]] std::optional<Error> broadcast(std::string_view bytes, Reach reach) const;

    struct Datagram {
        std::string bytes;  // at most one more than kDatagramBytesMax
        Endpoint from;
    };
    // Waits for a datagram. Nothing when this time has come, or after `end`.
    std::optional<Datagram> receive(Instant until) const;
    // From now on `receive` does not wait. Can be called from any thread.
    void end();
    bool ended() const { return ended_; }

    // The clock for `receive`.
    static Instant now();

 private:
    UdpSocket() = default;
    std::optional<Error> prepare(bool hears_all);

    int own_ = -1;
    int common_ = -1;  // receives broadcasts
    int ending_ = -1;  // readable after `end`
    std::atomic<bool> ended_ = false;
};

}  // namespace wavetank
