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
//
// For linked clusters (exchange.h). There, `register` also moves a user to this cluster, and `send`
// replies 0 if the message is still on its way. SELF and PEER are numbers of clusters.
//
//   command                              reply
//   link SELF PEER, unlink PEER          how many peers this cluster has
//   accept OFFER                         how many messages of the offer are new
//   flush NAME                           how many messages no longer wait for earlier ones
//
//   query                                answer
//   home NAME                            unlinked, unknown, away PEER, arriving PEERS that have yet
//                                        to send what they have, or here [PEERS that are silent]
//   peers                                a table of the links
//   received SELF PEER                   the number of the last record from PEER
//   offer SELF PEER AFTER                records for PEER (links.h)
#pragma once

#include <string>

#include "core/application/application.h"
#include "tools/applications/chat/exchange.h"
#include "tools/applications/chat/inbox.h"

namespace wavetank {

class Chat final : public Application {
 public:
    std::string apply(const Command& command) override;
    std::string query(std::string_view question) const override;
    void state(Archive& archive) override;
    std::string complaint() const override;
    std::vector<std::string> examples() const override;
    std::string application_name() const override { return "chat"; }
    bool allows_other_threads() const override { return true; }

 private:
    using Inbox = chat::Inbox;

    std::string send(const std::string& from, std::string_view to, std::string_view text);
    std::string read(const std::string& name, Inbox& inbox, std::string_view number);
    std::string take(const std::string& name, Inbox& inbox, std::string_view cluster_and_lines);
    std::string elsewhere(std::string_view after) const;
    std::string here(std::string_view names) const;
    const Inbox* find(std::string_view name) const;
    bool registered(std::string_view name) const;

    chat::Mail mail_;
    chat::Exchange exchange_;
};

}  // namespace wavetank
