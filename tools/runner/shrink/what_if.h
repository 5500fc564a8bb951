// What a failure needs: the same run is made again without some of its faults, without single
// settings, and without the last message.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/runner/shrink/trials.h"

namespace wavetank {

struct Needs {
    // Together they are enough for the failure.
    struct Fault {
        std::string text;
        std::string place;                 // "at 1.4 s", or "in step 3"
        std::vector<std::string> instead;  // together, these can take its place
    };
    std::vector<Fault> faults;
    ProvedFaults proved;  // the same, for the story
    std::size_t faults_tried = 0;
    bool faults_are_complete = false;  // see EnoughFaults

    // The random faults cannot be made as steps, but the run fails without all of them, too.
    bool no_random_faults = false;
    bool needs_random_faults = false;  // besides `faults`

    // As in a scenario file. Without it, the failure is gone with so many of the seeds, which all
    // fail otherwise. The most important ones first.
    struct Setting {
        std::string text;
        std::size_t vanished = 0;
        std::size_t seeds = 0;
        bool is_latency = false;  // of the network
    };
    std::vector<Setting> settings;

    // The failure came with a message from one server to another: what happens if the network loses
    // it. The rule is then kept, at least at that moment.
    struct LostMessage {
        ServerId from;
        ServerId to;
        bool fails_again = false;
        uint64_t event = 0;  // in which it fails then; zero: not known
    };
    std::optional<LostMessage> without_message;
};
// `failure`: the record of this run, with its story. What is not known when the time is over is
// left out. Random faults are tried one by one, as steps. After a signal nothing is known.
Needs needs_of(Runner& runner, const Setup& setup, const RunRecord& failure,
               const TrialLimits& limits);

}  // namespace wavetank
