// A chat: messages to users and groups, kept until the recipient has read them.
//
//   command                              reply
//   register NAME                        how many messages of NAME are unread
//   send NAME TO TEXT                    the number of the message in the inbox of TO
//   send NAME #GROUP TEXT                how many others get the message
//   join NAME #GROUP, leave NAME #GROUP  how many members the group has
//   read NAME NUMBER                     how many messages of NAME are still unread
//   take NAME CLUSTER                    how many of the messages are new
//     and lines from an inbox there
//
//   query                                answer
//   inbox NAME [AFTER]                   unread messages, as lines: NUMBER FROM TEXT
//   seen NAME                            the number of the last message that NAME has read
//   elsewhere [AFTER]                    names that have messages here, but are not registered here
//   here NAMES                           those of the names that are registered here
//
// The messages of an inbox have the numbers 1, 2, 3, and so on. A client remembers the last number
// that it has shown, and asks for what comes after it. So it gets each message once, no matter
// which server answers.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>

#include "core/application/application.h"

namespace wavetank {

class Chat final : public Application {
 public:
    std::string apply(const Command& command) override;
    std::string query(std::string_view question) const override;
    void state(Archive& archive) override { archive(inboxes_, groups_); }
    std::string complaint() const override;
    std::vector<std::string> examples() const override;

 private:
    struct Message {
        std::string from;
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
        uint64_t read = 0;        // the number of the last message that was read
        std::deque<Message> unread;
        std::map<uint64_t, Taken> taken;  // by cluster

        void add(std::string_view from, std::string_view text);
        // Returns the unread messages after this number, as lines.
        std::string after(uint64_t number) const;
    };

    std::string send(const std::string& from, std::string_view to, std::string_view text);
    static std::string read(Inbox& inbox, std::string_view number);
    static std::string take(Inbox& inbox, std::string_view cluster_and_lines);
    std::string elsewhere(std::string_view after) const;
    std::string here(std::string_view names) const;
    const Inbox* find(std::string_view name) const;
    bool registered(std::string_view name) const;

    std::map<std::string, Inbox, std::less<>> inboxes_;
    std::map<std::string, std::set<std::string>, std::less<>> groups_;
};

}  // namespace wavetank
