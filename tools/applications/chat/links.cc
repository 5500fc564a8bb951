// Numbers, offers and confirmations of records.
#include "tools/applications/chat/links.h"

#include <algorithm>
#include <utility>

#include "core/application/refuse.h"
#include "tools/applications/chat/words.h"

namespace wavetank::chat {
namespace {

constexpr std::size_t kOfferBytesMax = 256 << 10;  // an offer ends with the line that exceeds this
constexpr Duration kSilentAfter = seconds(30);

}  // namespace

bool Links::has(uint64_t peer) const {
    const auto found = links_.find(peer);
    return found != links_.end() && found->second.open;
}

std::vector<uint64_t> Links::peers() const {
    std::vector<uint64_t> peers;
    for (const auto& [peer, link] : links_) {
        if (link.open) peers.push_back(peer);
    }
    return peers;
}

bool Links::silent(uint64_t peer) const {
    const Link& link = links_.at(peer);
    return !link.waiting.empty() && now_ - link.waiting_since > kSilentAfter;
}

void Links::rename(uint64_t self) {
    self_ = self;
    for (auto& [peer, link] : links_) link.received = link.confirmed = 0;
}

std::deque<std::string> Links::close(uint64_t peer) {
    Link& link = links_.at(peer);
    link.open = false;
    link.confirmed += link.waiting.size();
    return std::exchange(link.waiting, {});
}

void Links::send(uint64_t peer, std::string record) {
    Link& link = links_.at(peer);
    if (link.waiting.empty()) link.waiting_since = now_;
    link.waiting.push_back(std::move(record));
}

void Links::send_to_all(const std::string& record) {
    for (const uint64_t peer : peers()) send(peer, record);
}

std::string Links::offer(uint64_t peer, uint64_t after) const {
    const Link& link = links_.at(peer);
    const uint64_t last = link.confirmed + link.waiting.size();
    if (after > last) {
        return refuse("cluster " + std::to_string(self_) +
                      " has lost records that it once sent; it needs a new cluster number");
    }
    std::string lines = std::to_string(self_) + " " + std::to_string(link.received) + "\n";
    for (uint64_t i = std::max(after, link.confirmed); i < last; ++i) {
        if (lines.size() > kOfferBytesMax) break;
        lines += std::to_string(i + 1) + " " + link.waiting[i - link.confirmed] + "\n";
    }
    return lines;
}

std::vector<std::string_view> Links::accept(uint64_t peer, std::string_view offer) {
    Link& link = links_.at(peer);
    const uint64_t confirmed = number_in(cut(offer, '\n'));
    for (; link.confirmed < confirmed && !link.waiting.empty(); ++link.confirmed) {
        link.waiting.pop_front();
        link.waiting_since = now_;
    }
    std::vector<std::string_view> records;
    while (!offer.empty()) {
        std::string_view record = cut(offer, '\n');
        const uint64_t number = number_in(cut(record));
        if (number <= link.received || !is_line(record)) continue;
        link.received = number;
        records.push_back(record);
    }
    return records;
}

std::string Links::table() const {
    std::string lines(kPeersHeader);
    for (const auto& [peer, link] : links_) {
        if (!link.open) continue;
        lines += std::to_string(peer) + " " + std::to_string(link.received) + " " +
                 std::to_string(link.confirmed) + " " + std::to_string(link.waiting.size()) + "\n";
    }
    return lines;
}

}  // namespace wavetank::chat
