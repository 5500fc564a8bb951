// The targets of actions and questions: which servers a role or a name stands for at this moment,
// and the words for them. faults.h draws the random ones.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/fault/fault.h"

namespace wavetank {

class World;

// The positions of the servers to which steps have given each name.
using ServerNames = std::map<std::string, std::vector<uint32_t>>;

// A role in a target: `leader: true`, or with a number, `random: 2`.
struct TargetRole {
    const char* name;
    TargetKind kind;
    const char* words;  // with a number: for one of them
    bool counted = false;
};
inline constexpr TargetRole kTargetRoles[] = {
    {"leader", TargetKind::Leader, "the leader"},
    {"followers", TargetKind::Followers, "all followers"},
    {"random", TargetKind::Random, "random server", true},
    {"random_followers", TargetKind::RandomFollowers, "random follower", true},
    {"minority", TargetKind::Minority, "a random minority"},
    {"minority_with_leader", TargetKind::MinorityWithLeader, "a minority with the leader"},
    {"all", TargetKind::All, "all servers"},
    {"down", TargetKind::Down, "the servers that are down"},
};

// True if chance selects its servers.
bool is_drawn(const Target& target);
// The positions of the servers of the target; of a random one, those from which it is drawn. A name
// that is not in `names` stands for no server. Requires that it is no minority.
std::vector<uint32_t> servers_in_question(const Target& target, const World& world,
                                          const ServerNames& names);
// For a target that has selected no server: "there is no follower".
std::string why_nobody(const Target& target);

// "server 2", "servers 1, 2 and 5", "no server".
std::string server_words(const std::vector<uint32_t>& positions);
// "the leader", "2 random followers except "old"".
std::string target_words(const Target& target);

// The targets of an action, without those of its question.
std::vector<const Target*> targets_of(const Action& action);
// The question of an Expect, an Always or a MeasureFigure; otherwise null.
const Expect* question_of(const Action& action);
// That one, and the condition of the step.
std::vector<const Expect*> questions_of(const Step& step);
// The questions that must all hold for this one: the parts of an AllOf, or else itself.
std::vector<const Expect*> required_by(const Expect& question);
// All questions without parts in it, at any depth.
std::vector<const Expect*> leaves_of(const Expect& question);
std::vector<const Expect*> leaves_of(const Step& step);
// Those of its conditions and targets (LogWatch).
std::vector<std::string> log_patterns_of(const Step& step);

}  // namespace wavetank
