#include "core/tcp/greetings.h"

#include <fmt/format.h>

namespace wavetank {
namespace {

// The index of a greeting that follows the traits.
constexpr LogIndex kAfterTraits(2);

}  // namespace

// No server accepts a proposal in term 0.
bool is_greeting(const Message& message) {
    const auto* reply = std::get_if<ForwardProposalReply>(&message);
    return reply != nullptr && reply->accepted && !reply->term;
}

Greetings::Greetings(const Machine& machine, OperatorLog log)
    : application_(machine.application_name()), traits_(traits_of(machine)), log_(std::move(log)) {}

// No server has a lease in term 0.
std::vector<Message> Greetings::ours() const {
    return {ReadIndexReply{Term(), traits_.verbs, false, LogIndex(traits_.class_name), true},
            ForwardProposalReply{Term(), traits_.chosen_name, true, kAfterTraits}};
}

// The index has the term, and the voters in its lowest byte.
Message Greetings::with(const LeaderClaim& claim) const {
    return ForwardProposalReply{Term(), traits_.chosen_name, true,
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
    if (const auto* told = std::get_if<ReadIndexReply>(&message);
        told != nullptr && told->by_lease && !told->term) {
        theirs_[from] = {.class_name = told->index.value(), .verbs = told->context};
        return false;
    }
    if (!is_greeting(message)) return !foreign_.contains(from);
    if (claim_in(from, message)) return false;
    const auto& greeting = std::get<ForwardProposalReply>(message);
    ApplicationTraits theirs = theirs_[from];
    theirs.chosen_name = greeting.context;
    if (is_same_application(traits_, theirs)) {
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
