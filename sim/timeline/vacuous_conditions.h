// A condition can hold only because what it names is not there: no running member is behind if all
// members are down, and a key that nobody writes is absent. Such a step passes, and gets a note.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/timeline/questions.h"
#include "sim/timeline/server_questions.h"

namespace wavetank {

inline constexpr const char* kCaughtUpTrap =
    "caught_up ignores members that are down; to include them, write server { target { all: true } "
    "is: CAUGHT_UP }; if they stay down, add may_be_nobody: true";
inline constexpr const char* kNoLeaderAtMark =
    "there was no leader at the mark, so the former leader would have counted as new; put the mark "
    "before the fault";

struct AskedCluster {
    const World& world;
    const Clients& clients;
    const Questions& cluster;
    const ServerQuestions& servers;
};
// For a question that holds now: the note, or null if it had somebody to ask. `needs_all`: it is
// also a gap if it has left out a member that is down.
const char* why_vacuous(const Expect& question, const AskedCluster& asked, bool needs_all);

// The key, perhaps with a value, if the question says that it is not there.
std::optional<ServerQuestion> absent_key_of(const Expect& question);

// All that steps and clients have tried to write.
class WrittenKeys {
 public:
    WrittenKeys(const std::vector<Step>& steps, const History& history);
    bool contains(const ServerQuestion& key) const;

 private:
    // No value stands for any: an append has changed it.
    std::map<std::string, std::set<std::optional<std::string>>> values_;
};

}  // namespace wavetank
