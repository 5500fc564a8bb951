// Exchange: the replicated state with which linked clusters pass messages to each other.
//
// A user's home is the cluster where they have registered last. Each registration has a higher
// stamp than all that its cluster knows, and all peers are told. A message is in one place at a
// time, and moves only to a home with a higher stamp. So it is never doubled, and cannot circle.
//
// Messages can overtake each other on different links. So each has a number among those that its
// origin, the cluster that first stored it, has for this recipient. The home holds it back until
// the earlier ones are read or in the inbox. The first message of a sender who has moved also
// waits for the last one that they sent at their former home.
//
// Records on a link (links.h). COUNTS is `-`, or a list of ORIGIN:NUMBER with commas.
//
//   home NAME STAMP                               NAME has registered at the sender
//   left NAME STAMP                               the reply: all that was here for NAME is sent
//   letter NAME ORIGIN NUMBER COUNTS FROM TEXT    a message, which comes after those in COUNTS
//   read NAME COUNTS                              NAME has read these; goes to the home
//   seen NAME COUNTS                              the same for an origin, in case the home fails
//   wrote NAME TO COUNTS                          the last messages of NAME to TO; goes to the home
//   member NAME #GROUP STAMP CLUSTER 1|0          a join or a leave; the highest stamp counts
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "tools/applications/chat/inbox.h"
#include "tools/applications/chat/links.h"

namespace wavetank::chat {

class Exchange {
 public:
    // False until the first `link`. Until then, the functions that report a change do nothing.
    bool active() const { return links_.self() != 0; }

    // The commands and queries for links (chat.h). They return nothing for all other texts. `apply`
    // must see every command.
    std::optional<std::string> apply(std::string_view command, Instant time, Mail& mail);
    std::optional<std::string> query(std::string_view question) const;

    // Puts a new message into the inbox of `to`, or on its way there. `sender` is empty if the
    // message was not written in this cluster.
    void post(const std::string& sender, const std::string& to, Message message, Mail& mail);
    // These report what a command has changed in the Mail.
    void registered(const std::string& name, Instant time, Mail& mail);
    void has_read(const std::string& name, uint64_t count);
    void member_changed(const std::string& group, const std::string& name, bool member);

    std::string complaint(const Mail& mail) const;
    void state(Archive& archive) { archive(links_, users_, memberships_, letters_); }

 private:
    using Counts = std::map<uint64_t, uint64_t>;  // the number of a message, by origin
    struct Stamp {
        uint64_t time = 0;
        uint64_t cluster = 0;  // zero: there is no stamp
        friend auto operator<=>(const Stamp&, const Stamp&) = default;
    };
    struct Tag {
        uint64_t origin = 0;
        uint64_t number = 0;
        Counts after;
    };
    struct Letter {
        Tag tag;
        Message message;
    };
    using Held = std::map<uint64_t, std::map<uint64_t, Letter>>;  // by origin and number
    struct User {
        Stamp home;
        std::set<uint64_t> awaited;  // peers that have not replied to the registration here
        uint64_t numbered = 0;       // messages to this user whose origin is this cluster
        Counts read;                 // as far as this cluster knows
        Counts placed;               // read, or in the inbox here
        std::deque<Tag> tags;        // one for each unread message of the inbox
        Held held;
        std::map<std::string, Counts> wrote;  // the last messages of this user, by recipient
    };
    struct Membership {
        Stamp stamp;
        bool member = false;
    };
    using GroupAndName = std::pair<std::string, std::string>;

    void link(uint64_t self, uint64_t peer, Mail& mail);
    void adopt(const Mail& mail);
    void rename(uint64_t self);
    void unlink(uint64_t peer, Mail& mail);
    uint64_t flush(const std::string& name, Mail& mail);
    // Returns true for a message.
    bool receive(uint64_t peer, std::string_view record, Mail& mail);
    void receive_home(const std::string& name, Stamp home, Mail& mail);
    void receive_member(const std::string& name, std::string_view rest, Mail& mail);
    void hold(User& user, Letter&& letter);
    // After each change of a user: sends to the home what belongs there, or fills the inbox.
    void settle(const std::string& name, User& user, Mail& mail);
    void send_letters(const std::string& name, User& user, Inbox& inbox);
    void send_progress(const std::string& name, User& user);
    static void place_ready(User& user, Inbox& inbox);
    static void place_first(User& user, std::map<uint64_t, Letter>& letters, Inbox& inbox);
    static bool ready(const User& user, const Tag& tag);
    bool away(const User& user) const { return links_.has(user.home.cluster); }
    std::string home_of(std::string_view name) const;
    static std::string home_record(const std::string& name, const User& user);
    static std::string member_record(const GroupAndName& key, const Membership& membership);

    Links links_;
    std::map<std::string, User, std::less<>> users_;
    std::map<GroupAndName, Membership> memberships_;  // also those that have ended
    uint64_t letters_ = 0;  // that came, minus those that were read or sent on; for `complaint`
};

}  // namespace wavetank::chat
