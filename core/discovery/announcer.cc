// One loop that waits for datagrams until it is time to broadcast again.
#include "core/discovery/announcer.h"

#include <algorithm>

namespace wavetank {
namespace {

constexpr Duration kInterval = seconds(5);
constexpr int kRepliesPerSecond = 200;

}  // namespace

Result<std::unique_ptr<Announcer>> Announcer::open(Setup setup) {
    if (decode_announcement(encode(setup.about)) != setup.about || setup.about.members.empty()) {
        return Error{
            "its name needs 1 to 63 letters, digits, '.', '_' or '-', and the names and addresses "
            "of its servers must fit into 1200 bytes"};
    }
    auto socket = UdpSocket::open(true);
    if (!socket.ok()) return socket.error();
    return std::unique_ptr<Announcer>(new Announcer(std::move(setup), std::move(socket.value())));
}

Announcer::Announcer(Setup setup, std::unique_ptr<UdpSocket> socket)
    : setup_(std::move(setup)),
      reach_(is_loopback(setup_.about.members.front().address.host) ? UdpSocket::Reach::Machine
                                                                    : UdpSocket::Reach::Networks),
      socket_(std::move(socket)),
      thread_([this] { run(); }) {}

Announcer::~Announcer() {
    socket_->end();
    thread_.join();
}

void Announcer::run() {
    // The replies to this question make the other clusters known at once.
    broadcast(encode(Question{.id = 1}));
    while (!socket_->ended()) {
        broadcast(encode(current()));
        const Instant next = UdpSocket::now() + kInterval;
        while (UdpSocket::now() < next && !socket_->ended()) {
            if (const auto datagram = socket_->receive(next)) handle(*datagram);
        }
    }
}

// Without broadcasts the server still answers those who ask, so a failure is only logged.
void Announcer::broadcast(std::string_view bytes) {
    const std::optional<Error> problem = socket_->broadcast(bytes, reach_);
    if (problem.has_value() == broadcasts_fail_) return;
    broadcasts_fail_ = problem.has_value();
    setup_.log(problem ? "no broadcasts are sent, so other clusters do not know this one: " +
                             problem->message
                       : "broadcasts are sent again");
}

Announcement Announcer::current() const {
    const Leadership now = setup_.leadership();
    Announcement announcement = setup_.about;
    announcement.term = now.term;
    announcement.leader = now.leader;
    return announcement;
}

void Announcer::handle(const UdpSocket::Datagram& datagram) {
    if (!deals_with(datagram.from)) return;
    if (const auto heard = decode_announcement(datagram.bytes)) {
        if (heard->cluster == setup_.about.cluster) return;
        neighbours_.hear(*heard, datagram.from, UdpSocket::now());
    } else if (const auto question = decode_question(datagram.bytes)) {
        if (may_reply()) reply_to(*question, datagram.from);
    }
}

void Announcer::reply_to(Question question, const Endpoint& sender) {
    if (!question.travels || question.asker.port == 0) question.asker = sender;
    if (!deals_with(question.asker)) return;
    Announcement reply = current();
    reply.question = question.id;
    if (!question.travels) return socket_->send(encode(reply), question.asker);

    std::vector<ClusterId>& visited = question.visited;
    reply.members.clear();
    reply.hop = static_cast<uint8_t>(visited.size());
    if (std::find(visited.begin(), visited.end(), reply.cluster) == visited.end()) {
        visited.push_back(reply.cluster);
    }
    const auto* next = neighbours_.next(visited, question.attempt, UdpSocket::now());
    if (visited.size() > kVisitedMax) next = nullptr;
    if (next != nullptr) {
        reply.next = next->cluster;
        reply.next_name = next->name;
    }
    socket_->send(encode(reply), question.asker);
    if (next == nullptr) return;
    question.attempt = 0;
    socket_->send(encode(question), next->at);
}

// Limits the work that others can cause.
bool Announcer::may_reply() {
    const Instant now = UdpSocket::now();
    if (now - second_ >= seconds(1)) {
        second_ = now;
        replies_ = 0;
    }
    return ++replies_ <= kRepliesPerSecond;
}

}  // namespace wavetank
