// Both functions send questions, and repeat them if replies are missing.
#include "core/discovery/search.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "core/discovery/udp.h"
#include "core/process/entropy.h"

namespace wavetank {
namespace {

constexpr Duration kRepeat = milliseconds(250);  // between two questions
constexpr Duration kOthers = milliseconds(250);  // for more clusters of the same name
constexpr Duration kHopPatience = milliseconds(500);
constexpr int kAttempts = 3;

uint64_t random_id() {
    return random_word() | 1;
}

// The reply to this question, if the datagram is one.
std::optional<Announcement> reply_in(const UdpSocket::Datagram& datagram, uint64_t question) {
    auto reply = decode_announcement(datagram.bytes);
    if (!reply || reply->question != question) return std::nullopt;
    return reply;
}

// A reply from the network must not lead to servers on our own machine, or the other way round.
bool reachable(const Announcement& about, const Endpoint& from) {
    return !about.members.empty() &&
           std::all_of(about.members.begin(), about.members.end(), [&](const auto& member) {
               return is_loopback(member.address.host) == from.loopback();
           });
}

class Traveller {
 public:
    explicit Traveller(std::unique_ptr<UdpSocket> socket) : socket_(std::move(socket)) {}

    void travel_from(const FoundCluster& start);
    Journey journey();

 private:
    struct Place {
        ClusterId cluster;
        std::string name;
        Endpoint at;  // only in `trail_`
    };
    struct Reply {
        Announcement about;
        Duration time;
    };
    bool visited(ClusterId cluster) const {
        return std::find(visited_.begin(), visited_.end(), cluster) != visited_.end();
    }
    static bool remove(std::vector<Place>* places, ClusterId cluster) {
        return std::erase_if(*places, [&](const Place& it) { return it.cluster == cluster; }) > 0;
    }
    void ask(const Place& place, int attempt);
    void arrive(const Announcement& reply, const Endpoint& at);
    void give_up();

    const std::unique_ptr<UdpSocket> socket_;
    const uint64_t id_ = random_id();
    std::vector<ClusterId> visited_;  // includes the silent ones
    std::vector<Place> trail_;        // servers that may know more clusters
    std::vector<Place> awaited_;      // have the ping, but have not replied yet
    Instant asked_;
    Instant last_;  // time of the last question or useful reply
    std::vector<Reply> replies_;
    std::map<ClusterId, std::string> from_;  // who has sent the ping to this cluster
    std::vector<std::string> silent_;
};

void Traveller::travel_from(const FoundCluster& start) {
    if (visited(start.about.cluster)) return;
    trail_ = {{start.about.cluster, start.about.name, start.at}};
    for (int attempt = 0; !trail_.empty() && visited_.size() < kVisitedMax;) {
        const std::size_t before = visited_.size();
        ask(Place(trail_.back()), attempt);
        attempt = visited_.size() > before ? 1 : attempt + 1;
        if (!awaited_.empty() && attempt < kAttempts) continue;
        give_up();
        attempt = 0;
    }
}

// Sends the ping to this server, and returns when all that have it have replied, or after a
// silence.
void Traveller::ask(const Place& place, int attempt) {
    remove(&awaited_, place.cluster);
    awaited_.push_back(place);
    asked_ = last_ = UdpSocket::now();
    const Question ping{
        .id = id_, .travels = true, .attempt = static_cast<uint8_t>(attempt), .visited = visited_};
    socket_->send(encode(ping), place.at);
    while (!awaited_.empty() && visited_.size() < kVisitedMax) {
        const auto datagram = socket_->receive(last_ + kHopPatience);
        if (!datagram) return;
        if (const auto reply = reply_in(*datagram, id_)) arrive(*reply, datagram->from);
    }
}

// Replies may arrive in another order than they were sent.
void Traveller::arrive(const Announcement& reply, const Endpoint& at) {
    const bool expected = remove(&awaited_, reply.cluster);
    const bool first = !visited(reply.cluster);
    if (!expected && !first) return;
    last_ = UdpSocket::now();
    if (first) {
        visited_.push_back(reply.cluster);
        replies_.push_back({reply, last_ - asked_});
    }
    if (reply.next) from_.emplace(reply.next, reply.name);
    remove(&trail_, reply.cluster);
    if (!reply.next || visited(reply.next)) return;
    trail_.push_back({reply.cluster, reply.name, at});
    remove(&awaited_, reply.next);
    awaited_.push_back({reply.next, reply.next_name, {}});
}

// Continues without those that have not replied.
void Traveller::give_up() {
    for (const Place& place : awaited_) {
        remove(&trail_, place.cluster);
        if (visited(place.cluster)) continue;
        visited_.push_back(place.cluster);
        silent_.push_back(place.name);
    }
    awaited_.clear();
}

Journey Traveller::journey() {
    std::stable_sort(replies_.begin(), replies_.end(),
                     [](const Reply& a, const Reply& b) { return a.about.hop < b.about.hop; });
    Journey journey{.silent = silent_};
    for (const auto& [about, time] : replies_) {
        const auto from = from_.find(about.cluster);
        journey.hops.push_back({.name = about.name,
                                .from = from == from_.end() ? "" : from->second,
                                .term = about.term,
                                .leader = about.leader,
                                .time = time});
    }
    return journey;
}

}  // namespace

bool FoundCluster::is(const std::string& word) const {
    return about.name == word || std::to_string(about.cluster.value()) == word;
}

Result<std::vector<FoundCluster>> find_clusters(const std::string& word, Duration patience) {
    const auto socket = UdpSocket::open(false);
    if (!socket.ok()) return socket.error();
    const uint64_t id = random_id();
    std::vector<FoundCluster> found;
    const auto known = [&](const Announcement& about) {
        return std::any_of(found.begin(), found.end(), [&](const FoundCluster& each) {
            return each.about.cluster == about.cluster && each.about.name == about.name;
        });
    };
    Instant repeat = UdpSocket::now();
    Instant end = repeat + patience;
    while (UdpSocket::now() < end) {
        if (UdpSocket::now() >= repeat) {
            for (const auto reach : {UdpSocket::Reach::Machine, UdpSocket::Reach::Networks}) {
                const auto problem = socket.value()->broadcast(encode(Question{.id = id}), reach);
                if (problem) return *problem;
            }
            repeat = UdpSocket::now() + kRepeat;
        }
        const auto datagram = socket.value()->receive(std::min(repeat, end));
        if (!datagram) continue;
        auto reply = reply_in(*datagram, id);
        if (!reply || !reachable(*reply, datagram->from) || known(*reply)) continue;
        if (found.size() == kVisitedMax) break;
        found.push_back({*std::move(reply), datagram->from});
        if (found.back().is(word)) end = std::min(end, UdpSocket::now() + kOthers);
    }
    std::sort(found.begin(), found.end(), [](const FoundCluster& a, const FoundCluster& b) {
        return std::tie(a.about.name, a.about.cluster) < std::tie(b.about.name, b.about.cluster);
    });
    return found;
}

Result<Journey> ping_clusters(const std::vector<FoundCluster>& starts) {
    auto socket = UdpSocket::open(false);
    if (!socket.ok()) return socket.error();
    Traveller traveller(std::move(socket.value()));
    for (const FoundCluster& start : starts) traveller.travel_from(start);
    return traveller.journey();
}

}  // namespace wavetank
