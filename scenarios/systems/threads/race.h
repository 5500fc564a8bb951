// The races that a model has planted in raft.cc. None does harm if each thread runs until it waits.
#pragma once

enum class Race {
    None,
    DoubleVote,     // a voter drops its lock between checking and giving its vote
    DeposedLeader,  // a request is appended although the server has stepped down since the check
    LockOrder,      // the applier takes two mutexes in the other order
    LostWakeUp,     // the applier drops its lock between checking for commits and waiting
    // This is no race, but a correct habit.
    StampsAndMeasures,  // it logs the time of day at an election, and divides by the time of that
};
extern const Race kRace;
