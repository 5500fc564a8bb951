// Draws what happens to each message.
#include "sim/network/network.h"

#include <algorithm>

#include "core/base/check.h"
#include "sim/kernel/bandwidth.h"

namespace wavetank {

Network::Network(Size size, const LinkQuality& quality, const Chance& chance)
    : servers_(size.servers),
      endpoints_(size.servers + size.clients),
      chance_(chance),
      links_(std::size_t{endpoints_} * servers_ + std::size_t{servers_} * size.clients) {
    CHECK(endpoints_ <= UINT16_MAX);
    const LinkProfile* profile = profile_of(quality);
    for (Link& link : links_) link.standing = link.profile = profile;
}

const LinkProfile* Network::profile_of(const LinkQuality& quality) {
    for (const auto& profile : profiles_) {
        if (profile->quality == quality) return profile.get();
    }
    any_holds_ |= !quality.hold.never();
    profiles_.push_back(std::make_unique<LinkProfile>(quality));
    return profiles_.back().get();
}

void Network::set_standing(Direction direction, const LinkQuality& quality) {
    reset_quality(direction);
    Link& link = link_of(direction);
    link.standing = link.profile = profile_of(quality);
}

void Network::override_quality(Direction direction, const LinkQuality& quality) {
    reset_quality(direction);
    Link& link = link_of(direction);
    link.profile = profile_of(quality);
    overrides_ += link.profile == link.standing ? 0 : 1;
}

void Network::reset_quality(Direction direction) {
    Link& link = link_of(direction);
    ++version_;
    if (link.profile == link.standing) return;
    --overrides_;
    link.profile = link.standing;
    // As over a new connection: nothing waits for the slow messages that are still under way.
    link.last_arrival = Instant{};
}

void Network::restore(Direction direction) {
    Link& link = link_of(direction);
    CHECK(link.cuts > 0);
    --link.cuts;
    --cuts_;
    ++version_;
}

std::vector<EventQueue::What> Network::release(Direction direction) {
    Link& link = link_of(direction);
    if (link.clogged) --clogs_;
    link.clogged = false;
    ++version_;
    return std::exchange(link.held, {});
}

Network::Direction Network::direction_of(const MessageFault& fault) const {
    const auto endpoint = [this](ServerId server, uint32_t client) {
        return (server ? server.value() : servers_ + client) - 1;
    };
    return {endpoint(fault.from, fault.from_client), endpoint(fault.to, fault.to_client)};
}

void Network::plan(const std::vector<MessageFault>& faults) {
    planned_.clear();
    for (const MessageFault& fault : faults) {
        planned_[{place_of(direction_of(fault)), fault.number, fault.fate}] = Planned::Waits;
    }
}

void Network::on_corrupted(Direction direction) {
    const auto found =
        planned_.find({place_of(direction), sent(direction), MessageFate::Corrupted});
    if (found != planned_.end()) found->second = Planned::Happened;
}

std::string Network::why_not_yet(const MessageFault& fault) const {
    const Direction direction = direction_of(fault);
    const Planned state = planned_.at({place_of(direction), fault.number, fault.fate});
    if (state == Planned::Happened) return "";
    if (state == Planned::Chosen) {
        return fault.from && fault.to ? "the message has no payload"
                                      : "only messages between servers can be corrupted";
    }
    if (sent(direction) >= fault.number) return "the link was cut, or has lost the message itself";
    return "the messages in this direction end with number " + std::to_string(sent(direction));
}

bool Network::has_drawn(MessageFate fate, Ratio rate) const {
    const auto number = static_cast<unsigned>(fate);
    return std::ranges::any_of(profiles_, [&](const auto& profile) {
        return profile->quality.*kMessageRates[number].rate == rate &&
               (profile->fates_drawn >> number & 1) != 0;
    });
}

bool Network::draw_hold(Direction direction) {
    const Ratio hold = present(direction).quality.hold;
    return direction.from < servers_ && !hold.never() &&
           hold.happens(chance_.draw(ChanceKind::LinkHold, place_of(direction), hold_draws_++));
}

inline bool Network::happens(MessageFate fate, bool by_chance, uint32_t place, uint64_t number) {
    const auto planned = planned_.empty() ? planned_.end() : planned_.find({place, number, fate});
    if (planned != planned_.end()) {
        planned->second = fate == MessageFate::Corrupted ? Planned::Chosen : Planned::Happened;
    } else if (!by_chance) {
        return false;
    }
    if (log_ == nullptr) return true;
    const auto server = [this](uint32_t end) { return ServerId(end < servers_ ? end + 1 : 0); };
    const auto client = [this](uint32_t end) { return end < servers_ ? 0 : end + 1 - servers_; };
    const uint32_t from = place >> 16;
    const uint32_t to = place & UINT16_MAX;
    // With another seed, or in another program, there may be no such message.
    log_->push_back({server(from), client(from), server(to), client(to), number, fate, true});
    return true;
}

// A link with a limited bandwidth sends one message after another. Messages that do not fit into
// its queue are lost. A transport sends a large message in pieces, so one that is larger than the
// whole queue is lost only if the queue is full.
bool Network::pass_bottleneck(Link& link, Instant now, uint64_t bytes, Instant& leaves) {
    __extension__ using WideRate = unsigned __int128;
    const LinkQuality& quality = link.profile->quality;
    Instant& busy_until = (link.queue_of != nullptr ? *link.queue_of : link).busy_until;
    const Instant start = std::max(now, busy_until);
    const WideRate waiting =
        static_cast<WideRate>((start - now).nanos) * quality.bytes_per_second / 1'000'000'000;
    if (waiting + (bytes > quality.queue_bytes_max ? 1 : bytes) > quality.queue_bytes_max) {
        ++congestion_.overflows;
        return false;
    }
    leaves = start + transfer_time(bytes, quality.bytes_per_second);
    busy_until = leaves;
    congestion_.delay_nanos += static_cast<uint64_t>((leaves - now).nanos);
    return true;
}

Network::Arrivals Network::draw(Link& link, uint32_t place, Instant now, uint64_t bytes) {
    const LinkProfile& profile = *link.profile;
    const LinkQuality& quality = profile.quality;
    const uint64_t ordinal = link.ordinal++;
    const auto drawn = [&](Ratio ratio, ChanceKind kind, uint64_t name) {
        return !ratio.never() && ratio.happens(chance_.draw(kind, place, name));
    };
    const auto is = [&](MessageFate fate, bool by_chance, uint32_t copy = 0) {
        if (by_chance) profile.fates_drawn |= static_cast<uint8_t>(1 << static_cast<int>(fate));
        return copy > 0 ? by_chance : happens(fate, by_chance, place, ordinal + 1);
    };
    if (is(MessageFate::Lost, drawn(quality.loss, ChanceKind::LinkLoss, ordinal))) return {};
    Instant leaves = now;
    if (bytes > 0 && !pass_bottleneck(link, now, bytes, leaves)) return {};

    Arrivals arrivals;
    const bool twice = drawn(quality.duplicate, ChanceKind::LinkDuplicate, ordinal);
    arrivals.count = is(MessageFate::Duplicated, twice) ? 2 : 1;
    duplicated_ += arrivals.count - 1;
    for (uint32_t copy = 0; copy < arrivals.count; ++copy) {
        const uint64_t name = ordinal * 2 + copy;
        if (is(MessageFate::Corrupted, drawn(quality.corrupt, ChanceKind::LinkCorrupt, name),
               copy)) {
            arrivals.corrupt_bits[copy] =
                chance_.draw(ChanceKind::LinkCorruptByte, place, name) | 1;
        }
        if (is(MessageFate::Reordered, drawn(quality.reorder, ChanceKind::LinkReorder, name),
               copy)) {
            arrivals.at[copy] =
                leaves + link.distance +
                profile.latency.sample(chance_.draw(ChanceKind::LinkLatency, place, name)) +
                profile.reorder_delay.sample(
                    chance_.draw(ChanceKind::LinkReorderDelay, place, name));
        } else {
            arrivals.at[copy] = arrival_in_order(link, place, name, leaves);
        }
    }
    return arrivals;
}

}  // namespace wavetank
