// Makes and recognises greetings.
#include "core/tcp/greetings.h"

#include <fmt/format.h>

#include "core/base/hash.h"

namespace wavetank {

// No server accepts a proposal in term 0.
bool is_greeting(const Message& message) {
    const auto* reply = std::get_if<ForwardProposalReply>(&message);
    return reply != nullptr && reply->accepted && !reply->term;
}

Greetings::Greetings(std::string application, OperatorLog log)
    : application_(std::move(application)),
      digest_(application_.empty() ? 0 : hash_bytes(application_) | 1),
      log_(std::move(log)) {}

Message Greetings::ours() const {
    return ForwardProposalReply{Term(), digest_, true, LogIndex(1)};
}

// The index has the term, and the voters in its lowest byte.
Message Greetings::with(const LeaderClaim& claim) const {
    return ForwardProposalReply{Term(), digest_, true,
                                LogIndex(claim.term.value() << 8 | claim.voters)};
}

std::optional<LeaderClaim> claim_in(ServerId from, const Message& message) {
    if (!is_greeting(message)) return std::nullopt;
    const uint64_t bits = std::get<ForwardProposalReply>(message).index.value();
    if (bits >> 8 == 0) return std::nullopt;
    return LeaderClaim{
        .server = from, .term = Term(bits >> 8), .voters = static_cast<uint8_t>(bits)};
}

bool Greetings::admit(ServerId from, const Message& message) {
    if (!is_greeting(message)) return !foreign_.contains(from);
    const uint64_t theirs = std::get<ForwardProposalReply>(message).context;
    if (digest_ == 0 || theirs == 0 || theirs == digest_) {
        foreign_.erase(from);
    } else if (foreign_.insert(from).second) {
        log_(
            fmt::format("server {} runs another application than {}, so its messages are ignored; "
                        "one of the two was started with the wrong program",
                        from.value(), application_));
    }
    return false;
}

}  // namespace wavetank
