// The holders are ordered by the time from which they give way: all of them, and per address.
#include "core/http/places.h"

#include "core/base/check.h"

namespace wavetank {

bool Places::has_its_share(const asio::ip::address& from) const {
    const auto own = addresses_.find(from);
    return own != addresses_.end() && own->second.taken >= limit_.share();
}

bool Places::has_room(const asio::ip::address& from) const {
    return taken() < limit_.places && !has_its_share(from);
}

HttpConnection* Places::first_to_give_way(const asio::ip::address& from, Time now) const {
    const Order& order = has_its_share(from) ? addresses_.at(from).order : order_;
    if (order.empty()) return nullptr;
    const auto& [key, holder] = *order.begin();
    return key.first <= now ? holder : nullptr;
}

void Places::take(HttpConnection* holder, const asio::ip::address& from) {
    CHECK(!holders_.contains(holder));
    holders_[holder] = {.from = from, .number = ++numbers_, .gives_way_from = std::nullopt};
    ++addresses_[from].taken;
}

void Places::gives_way_from(HttpConnection* holder, std::optional<Time> time) {
    const auto found = holders_.find(holder);
    if (found == holders_.end()) return;
    Holder& place = found->second;
    for (Order* order : {&order_, &addresses_.at(place.from).order}) {
        if (place.gives_way_from) order->erase({*place.gives_way_from, place.number});
        if (time) (*order)[{*time, place.number}] = holder;
    }
    place.gives_way_from = time;
}

void Places::leave(HttpConnection* holder) {
    const auto found = holders_.find(holder);
    if (found == holders_.end()) return;
    gives_way_from(holder, std::nullopt);
    const auto own = addresses_.find(found->second.from);
    if (--own->second.taken == 0) addresses_.erase(own);
    holders_.erase(found);
}

}  // namespace wavetank
