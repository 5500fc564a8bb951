// Notices messages that multiply. Each message costs a node much real time, so the simulator's own
// limit for storms would take hours. It only counts, so it ends a run at the same event on every
// machine. Such a run is UNKNOWN, because a burst that would end by itself looks the same.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

namespace wavetank {

class MaelstromStorm {
 public:
    // A cluster that serves is in no storm, however many messages it needs.
    void on_answer() { types_.clear(); }

    // The words of a storm; otherwise empty.
    // Answers can lead to a burst of messages, but timers have a steady rate. So fewer of theirs
    // are enough.
    std::string on_message(const std::string& type, int64_t now, bool by_timer) {
        std::string words = count(type, now, 250, 2000);
        if (words.empty()) words = count(type, now, 2000, 2000);
        return words.empty() && by_timer ? count(type, now, 100, 200) : words;
    }

 private:
    std::string count(const std::string& type, int64_t now, int64_t milliseconds, uint64_t few) {
        const int64_t span = milliseconds * 1'000'000;
        Type& it = types_[{type, span}];
        if (now - it.began >= span) {
            const bool grows = now - it.began < 2 * span && it.count * 2 >= it.last * 3;
            it.spans = grows && it.last > 0 ? it.spans + 1 : 0;
            if (it.spans <= 1) it.first = it.count;  // the span before may have been nearly empty
            it.last = it.count;
            it.count = 0;
            it.began = now;
        }
        if (++it.count < std::max({few, it.first * kGrowth, it.last * 3 / 2}) ||
            it.spans < kSpans || it.last * kGrowth < few)
            return "";
        return "a storm of messages: the nodes send ever more of the type " + type + ", now " +
               std::to_string(it.count) + " in " + std::to_string(milliseconds) +
               " ms, and serve no client. To see whether that ends would take too long; is a timer "
               "started, but never cancelled?";
    }

    static constexpr uint64_t kGrowth = 8;
    static constexpr uint64_t kSpans = 3;

    struct Type {
        int64_t began = 0;   // the present span
        uint64_t count = 0;  // in it
        uint64_t last = 0;   // in the one before
        uint64_t first = 0;  // when the growth began
        uint64_t spans = 0;  // of growth, in a row
    };
    std::map<std::pair<std::string, int64_t>, Type> types_;
};

}  // namespace wavetank
