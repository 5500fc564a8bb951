// The inboxes and groups of one cluster.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <string_view>

namespace wavetank::chat {

struct Message {
    std::string from;  // NAME, or NAME#GROUP
    std::string text;
};

// Messages taken from one other cluster. There they have numbers in the same order.
struct Taken {
    uint64_t last = 0;
    uint64_t count = 0;
};

struct Inbox {
    bool registered = false;  // otherwise it waits for its user, or for another cluster
    uint64_t sent = 0;        // the number of the newest message
    uint64_t read = 0;        // the number of the last message that was read, or has moved away
    std::deque<Message> unread;
    std::map<uint64_t, Taken> taken;  // by cluster

    void add(Message message) {
        ++sent;
        unread.push_back(std::move(message));
    }
};

struct Mail {
    std::map<std::string, Inbox, std::less<>> inboxes;
    std::map<std::string, std::set<std::string>, std::less<>> groups;  // none is empty

    // Returns the number of members.
    std::size_t set_member(const std::string& group, const std::string& name, bool member) {
        std::set<std::string>& members = groups[group];
        if (member) members.insert(name);
        if (!member) members.erase(name);
        const std::size_t size = members.size();
        if (size == 0) groups.erase(group);
        return size;
    }
};

}  // namespace wavetank::chat
