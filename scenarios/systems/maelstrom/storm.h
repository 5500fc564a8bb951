// Notices messages that multiply. Each message costs a node much real time, so the simulator's own
// limit for storms would take hours. It only counts, so its verdict is the same on every machine.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>

namespace wavetank {

class MaelstromStorm {
 public:
    // A cluster that serves is in no storm, however many messages it needs.
    void on_answer() { types_.clear(); }

    // The words of a storm; otherwise empty.
    std::string on_message(const std::string& type, int64_t now) {
        Type& it = types_[type];
        if (now - it.began >= kSpan) {
            const bool grows = now - it.began < 2 * kSpan && it.count * 2 >= it.last * 3;
            it.spans = grows && it.last > 0 ? it.spans + 1 : 0;
            if (it.spans <= 1) it.first = it.count;  // the span before may have been nearly empty
            it.last = it.count;
            it.count = 0;
            it.began = now;
        }
        if (++it.count < std::max({kFew, it.first * kGrowth, it.last * 3 / 2}) || it.spans < kSpans)
            return "";
        return "a storm of messages: the nodes send ever more of the type " + type + ", now " +
               std::to_string(it.count) +
               " in 250 ms, and serve no client; is a timer started, but never cancelled?";
    }

 private:
    static constexpr int64_t kSpan = 250'000'000;
    static constexpr uint64_t kFew = 2000;
    static constexpr uint64_t kGrowth = 16;
    static constexpr uint64_t kSpans = 3;

    struct Type {
        int64_t began = 0;   // the present span
        uint64_t count = 0;  // in it
        uint64_t last = 0;   // in the one before
        uint64_t first = 0;  // when the growth began
        uint64_t spans = 0;  // of growth, in a row
    };
    std::map<std::string, Type> types_;
};

}  // namespace wavetank
