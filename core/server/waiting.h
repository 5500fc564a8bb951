// Unanswered client requests of one kind. A request first waits under the ticket with which it was
// given to the core, until the core reports its outcome. Then it waits until the entry that
// determines the reply is applied. Requests usually finish in the order in which they started; then
// nothing is searched, moved or allocated.
#pragma once

#include <cstddef>
#include <optional>
#include <utility>

#include "core/base/check.h"
#include "core/base/ids.h"
#include "core/base/ring.h"

namespace wavetank {

template <class Request>
class Waiting {
 public:
    // Requires a ticket higher than all earlier ones.
    void begin(uint64_t ticket, Request request) {
        CHECK(by_ticket_.empty() || by_ticket_.back().key < ticket);
        by_ticket_.push_back({ticket, std::move(request)});
        ++size_;
    }
    // Removes and returns the request with this ticket; nothing if there is none.
    std::optional<Request> take(uint64_t ticket) {
        std::size_t low = 0;
        std::size_t high = by_ticket_.size();
        if (high > 0 && by_ticket_.front().key == ticket) high = 0;
        while (low < high) {
            const std::size_t middle = low + (high - low) / 2;
            if (by_ticket_[middle].key < ticket) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        if (low == by_ticket_.size() || by_ticket_[low].key != ticket) return std::nullopt;
        std::optional<Request> request = std::exchange(by_ticket_[low].request, std::nullopt);
        while (!by_ticket_.empty() && !by_ticket_.front().request) by_ticket_.pop_front();
        if (request) --size_;
        return request;
    }

    // Requests that wait for the same index are answered in the order in which they were added.
    void wait_for(LogIndex index, Request request) {
        by_index_.push_back({index, std::move(request)});
        ++size_;
        for (std::size_t at = by_index_.size() - 1;
             at > 0 && by_index_[at].key < by_index_[at - 1].key; --at) {
            std::swap(by_index_[at], by_index_[at - 1]);
        }
    }
    // Removes and returns a request that waits for `applied` or a lower index, the lowest one
    // first.
    struct Due {
        LogIndex index;
        Request request;
    };
    std::optional<Due> take_due(LogIndex applied) {
        if (by_index_.empty() || by_index_.front().key > applied) return std::nullopt;
        Due due{by_index_.front().key, *std::exchange(by_index_[0].request, std::nullopt)};
        by_index_.pop_front();
        --size_;
        return due;
    }
    // Removes all requests that wait for an index after `index`, and passes each to `end`.
    template <class End>
    void give_up_after(LogIndex index, End end) {
        for (std::size_t left = by_index_.size(); left > 0; --left) {
            Place<LogIndex> place = std::move(by_index_[0]);
            by_index_.pop_front();
            if (place.key <= index) {
                by_index_.push_back(std::move(place));
            } else {
                --size_;
                end(*place.request);
            }
        }
    }
    std::size_t size() const { return size_; }

 private:
    template <class Key>
    struct Place {
        Key key{};
        std::optional<Request> request;  // nothing: already taken
    };
    Ring<Place<uint64_t>> by_ticket_;  // the request at the front is never a taken one
    Ring<Place<LogIndex>> by_index_;
    std::size_t size_ = 0;
};

}  // namespace wavetank
