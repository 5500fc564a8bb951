// The first message on each connection between servers is a greeting. It has two purposes:
//
// - It has a digest of the application's name. Servers of different applications must not replicate
//   each other's data.
// - It shows that the sender knows the fields that messages have gained since release b4c874ca.
// That
//   release refuses them, so it gets messages without them.
//
// For that release, a greeting is the reply to a request that it has not made, which it ignores.
// The same holds for the message before it, which has the traits of an application that may have no
// name.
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
    // A greeting that also says that we lead. Release 0.2.0 takes it for a usual one.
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
