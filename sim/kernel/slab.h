// Numbered places for values with a short life, such as messages in flight. The place that was
// freed last is used first. Nothing is allocated once the slab has reached its working size.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

namespace wavetank {

template <class Value>
class Slab {
 public:
    // Returns the number of a free place. Its old value is still there, and the caller assigns a
    // new one.
    uint32_t take() {
        if (free_.empty()) {
            if (places_ % kBlock == 0) blocks_.push_back(std::make_unique<Value[]>(kBlock));
            return places_++;
        }
        const uint32_t number = free_.back();
        free_.pop_back();
        return number;
    }
    void give_back(uint32_t number) { free_.push_back(number); }
    std::size_t taken() const { return places_ - free_.size(); }
    // The reference stays valid while other places are taken.
    Value& operator[](uint32_t number) { return blocks_[number / kBlock][number % kBlock]; }
    // True if the value of a taken place passes `test`. It looks at all places.
    template <class Test>
    bool any_of(Test test) const {
        std::vector<bool> is_free(places_);
        for (const uint32_t number : free_) is_free[number] = true;
        for (uint32_t number = 0; number < places_; ++number) {
            if (!is_free[number] && test(blocks_[number / kBlock][number % kBlock])) return true;
        }
        return false;
    }

 private:
    static constexpr uint32_t kBlock = 64;

    std::vector<std::unique_ptr<Value[]>> blocks_;
    std::vector<uint32_t> free_;
    uint32_t places_ = 0;
};

}  // namespace wavetank
