// The first messages on each connection between servers are a greeting: the traits of the
// application, and then a digest of its name. Servers of different applications must not replicate
// each other's data. Both have the form of replies in term 0, which Raft never sends.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/backup/origin.h"
#include "core/raft/messages.h"
#include "core/tcp/operator_log.h"
#include "core/tcp/rivals.h"

namespace wavetank {

bool is_greeting(const Message& message);
std::optional<LeaderClaim> claim_in(ServerId from, const Message& message);

class Greetings {
 public:
    Greetings(const Machine& machine, OperatorLog log);

    std::vector<Message> ours() const;
    // A greeting that also says that we lead.
    Message with(const LeaderClaim& claim) const;
    // False for a greeting, and for all messages of a server of another application.
    bool admit(ServerId from, const Message& message);

 private:
    const std::string application_;
    const ApplicationTraits traits_;
    const OperatorLog log_;
    std::set<ServerId> foreign_;
    std::map<ServerId, ApplicationTraits> theirs_;
};

}  // namespace wavetank
