// What a scenario asks for, and none of its runs has done (RunRecord::unmet). What only some seeds
// miss is chance, so more seeds add nothing. Only runs that serve no client under their faults give
// advice as soon as they are over a quarter. The swarm has tested too little if most of its runs
// have answered nobody.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/record/run_record.h"

namespace wavetank {

class UnmetInRuns {
 public:
    void add(const RunRecord& record);
    // In the order of the file. At least `situations_min` runs must have met all assumptions.
    std::vector<Unmet> all(uint64_t situations_min = 1) const;
    // True if another seed could meet one of them.
    bool may_be_chance() const;
    // False if over a quarter of the runs have neither served clients nor elected further leaders.
    bool has_tested_elections() const { return stood_still_ * 4 <= runs_; }

 private:
    bool has_mostly_no_answer() const { return without_answer_ * 2 > judged_; }

    uint64_t judged_ = 0;                     // all runs with a verdict
    uint64_t without_answer_ = 0;             // see kKeyOfNoAnswer
    uint64_t runs_ = 0;                       // that have reached the situation of their file
    std::map<std::string, uint64_t> missed_;  // the others, by the assumption that has not held
    uint64_t unserved_ = 0;                   // runs
    uint64_t stood_still_ = 0;                // the unserved runs without further elections
    std::map<std::string, Unmet> unmet_;      // by their keys
    // For the checks in a repeat: the rounds that have tested nothing in any run, by the same keys.
    std::map<std::string, std::vector<uint32_t>> rounds_;
};

}  // namespace wavetank
