// A condition can hold only because nobody is there to ask: no running member is behind if all
// members are down. Such a step passes, and the result remarks on it.
#pragma once

#include "sim/timeline/questions.h"
#include "sim/timeline/server_questions.h"

namespace wavetank {

inline constexpr const char* kCaughtUpTrap =
    "caught_up ignores members that are down; to include them, write server { target { all: true } "
    "is: CAUGHT_UP }";

// For a question that holds now: the remark, or null if it has tested something, or if the file
// allows this.
const char* why_vacuous(const Expect& question, const World& world, const Clients& clients,
                        const Questions& cluster, const ServerQuestions& servers);

}  // namespace wavetank
