// What nodes write that reaches no client. Maelstrom drops such a message, and so does Wavetank.
// But if no message of its type is ever understood, the user must learn why.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace wavetank {

class Complaints {
 public:
    void understood(const std::string& type) { types_[type].understood = true; }
    // True if that is the rule for this type, and no accident.
    bool is_one_too_many(const std::string& type) {
        Type& known = types_[type];
        return ++known.dropped >= kDroppedMax && !known.understood;
    }

 private:
    static constexpr uint32_t kDroppedMax = 5;
    struct Type {
        bool understood = false;
        uint32_t dropped = 0;
    };
    std::map<std::string, Type> types_;
};

}  // namespace wavetank
