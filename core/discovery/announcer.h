// Announcer: makes a server findable. It replies to those who look for clusters, broadcasts the
// cluster's announcement every few seconds, and passes pings on (message.h). It has a thread of its
// own, and changes nothing in the server, whatever it hears.
//
// A cluster whose servers have loopback addresses only deals with processes on this machine, and
// any other cluster only with the network.
#pragma once

#include <functional>
#include <memory>
#include <thread>

#include "core/discovery/neighbours.h"
#include "core/discovery/udp.h"

namespace wavetank {

class Announcer {
 public:
    struct Leadership {
        Term term;
        ServerId leader;
    };
    struct Setup {
        Announcement about;                      // without the leadership
        std::function<Leadership()> leadership;  // called in the announcer's thread
        // Is told, in the same thread, when broadcasts begin to fail and when they work again.
        std::function<void(const std::string&)> log = [](const std::string&) {};
    };
    // An error if the cluster cannot be announced: its name is not allowed, or it is too large.
    static Result<std::unique_ptr<Announcer>> open(Setup setup);
    ~Announcer();

 private:
    Announcer(Setup setup, std::unique_ptr<UdpSocket> socket);
    void run();
    void broadcast(std::string_view bytes);
    void handle(const UdpSocket::Datagram& datagram);
    void reply_to(Question question, const Endpoint& sender);
    Announcement current() const;
    // True if a process at this address belongs to those whom the cluster deals with.
    bool deals_with(const Endpoint& other) const {
        return other.loopback() == (reach_ == UdpSocket::Reach::Machine);
    }
    bool may_reply();

    const Setup setup_;
    const UdpSocket::Reach reach_;
    const std::unique_ptr<UdpSocket> socket_;
    Neighbours neighbours_;
    Instant second_;  // the start of the current second, for may_reply()
    int replies_ = 0;
    bool broadcasts_fail_ = false;
    std::thread thread_;
};

}  // namespace wavetank
