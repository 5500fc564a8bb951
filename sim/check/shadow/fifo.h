// Fifo: a queue whose elements mostly leave in the order in which they came. Removing the oldest
// element is cheap. Removing another one moves all older ones. The memory is reused.
#pragma once

#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

namespace wavetank {

template <class What>
class Fifo {
 public:
    std::size_t size() const { return size_; }
    bool empty() const { return size() == 0; }
    // Position 0 is the oldest.
    const What& operator[](std::size_t position) const { return items_[first_ + position]; }

    void push(What what) {
        if (first_ > 0 && items_.size() == items_.capacity()) drop_gap();
        items_.push_back(std::move(what));
        ++size_;
    }
    // Removes and returns the oldest element for which `wanted` is true.
    template <class Wanted>
    std::optional<What> take(Wanted wanted) {
        for (std::size_t at = first_; at < items_.size(); ++at) {
            if (!wanted(std::as_const(items_[at]))) continue;
            What found = std::move(items_[at]);
            for (; at > first_; --at) items_[at] = std::move(items_[at - 1]);
            drop_oldest();
            return found;
        }
        return std::nullopt;
    }
    // The oldest element for which `wanted` is true; null if there is none.
    template <class Wanted>
    What* find(Wanted wanted) {
        for (std::size_t at = first_; at < items_.size(); ++at) {
            if (wanted(items_[at])) return &items_[at];
        }
        return nullptr;
    }
    // Requires !empty().
    void drop_oldest() {
        ++first_;
        if (--size_ == 0) clear();
    }
    void clear() {
        items_.clear();
        first_ = size_ = 0;
    }

 private:
    void drop_gap() {
        items_.erase(items_.begin(), items_.begin() + static_cast<std::ptrdiff_t>(first_));
        first_ = 0;
    }

    std::vector<What> items_;
    std::size_t first_ = 0;  // the elements before it are free
    std::size_t size_ = 0;   // the oracles ask for it at each step, and it would take a division
};

}  // namespace wavetank
