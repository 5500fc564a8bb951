// Chooses a race of raft.cc, for example with -DRACE=DoubleVote. The rest is compiled only once.
#include "race.h"

#include <wavetank/threads.h>

#ifndef RACE
#define RACE None
#endif
#ifndef SCHEDULER
#define SCHEDULER 0
#endif

const Race kRace = Race::RACE;

int wavetank_threads() {
    return SCHEDULER;
}
