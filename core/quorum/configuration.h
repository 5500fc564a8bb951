// Configuration: the members of the cluster. During a membership change it is *joint* (paper
// section 6): `outgoing` has the old voters, `voters` the new ones, and every decision needs a
// majority of each. Learners receive entries but are never counted.
//
// Format in a log entry (core/base/bytes.h): for each of voters, outgoing, learners: u32 count,
// then the ids as u32 in increasing order.
//
// Members have consecutive *slots* (their positions in the sorted union of all members). So a
// leader can store its data about peers in an array, and count majorities by iterating over it.
//
// A configuration never changes, so its copies share their data. This keeps messages and writes
// small, each of which has room for one.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"

namespace wavetank {

class Configuration {
 public:
    // No members. A server that starts with this waits to be added.
    Configuration() = default;

    struct Members {
        std::vector<ServerId> voters;
        std::vector<ServerId> outgoing;  // empty unless joint
        std::vector<ServerId> learners;
        friend bool operator==(const Members&, const Members&) = default;
    };
    // Sorts each list and removes duplicates. A server may be in both `voters` and `outgoing`. A
    // learner must not be in `voters`, and is in `outgoing` only if it is being demoted.
    explicit Configuration(Members members);
    static Configuration of_voters(std::vector<ServerId> voters);

    const std::vector<ServerId>& voters() const { return data().members.voters; }
    const std::vector<ServerId>& outgoing() const { return data().members.outgoing; }
    const std::vector<ServerId>& learners() const { return data().members.learners; }
    const Members& members() const { return data().members; }
    bool joint() const { return !outgoing().empty(); }

    // Exactly two voters, and no change is under way.
    bool two_voters() const { return voters().size() == 2 && !joint(); }

    // All members, sorted. The position of a server in this list is its slot.
    const std::vector<ServerId>& all() const { return data().all; }
    std::optional<std::size_t> slot_of(ServerId id) const {
        // Most clusters have the ids 1, 2, 3, ..., so try this position first.
        const std::size_t guess = id.value() - std::size_t{1};
        if (guess < all().size() && all()[guess] == id) return guess;
        return find_slot(id);
    }
    bool contains(ServerId id) const { return slot_of(id).has_value(); }
    // True for a voter of either half of a joint configuration.
    bool is_voter(ServerId id) const {
        const auto slot = slot_of(id);
        return slot && data().votes[*slot] != 0;
    }

    // True if a cluster can work with these members: at least one voter, no id zero, and no server
    // that is both voter and learner in the same half. Otherwise `why` gives the reason.
    bool valid(const char** why) const;
    // True if the change from `from` to this configuration keeps quorums overlapping (paper section
    // 6): the voters are the same; or this is a joint configuration with the voters of `from` as
    // outgoing half; or this drops the outgoing half of `from`.
    bool may_follow(const Configuration& from) const;

    // The slots of the voters in each half.
    std::span<const std::size_t> voter_slots() const { return data().voter_slots; }
    std::span<const std::size_t> outgoing_slots() const { return data().outgoing_slots; }

    // "{1,2,3}", "{1,2,4}&&{1,2,3} learners {5}".
    std::string to_string() const;

    friend bool operator==(const Configuration& a, const Configuration& b) {
        return a.data_ == b.data_ || a.has_members_of(b);
    }

 private:
    struct Data {
        Members members;
        std::vector<ServerId> all;
        std::vector<std::size_t> voter_slots;
        std::vector<std::size_t> outgoing_slots;
        std::vector<uint8_t> votes;  // by slot: 1 for a voter of either half
    };
    static const Data kNoMembers;
    const Data& data() const { return data_ != nullptr ? *data_ : kNoMembers; }
    std::optional<std::size_t> find_slot(ServerId id) const;
    bool has_members_of(const Configuration& other) const;

    std::shared_ptr<const Data> data_;  // null: no members
};

std::string encode(const Configuration& configuration);
// Nothing if the bytes are not a valid configuration.
std::optional<Configuration> decode_configuration(std::string_view bytes);

}  // namespace wavetank
