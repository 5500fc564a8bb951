// Names of servers in a scenario file: `name` gives one, and `named` and `except` use it.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/config/block.h"
#include "core/config/tree.h"
#include "sim/fault/fault.h"

namespace wavetank {

// These read and print the three fields in the block of a target.
void read_names(const Block& block, Target* target);
void print_names(const Target& target, TextTree* block);

// Finds names that are used before a step has given them.
class NamesInFile {
 public:
    // To be called for each step in the order of the file. The blocks must outlive this object.
    void add_step(const Block& step);
    // To be called after the last step.
    void report_unknown() const;

 private:
    struct Use {
        Block target;
        const char* field;
        std::string name;
    };
    std::map<std::string, int> lines_;  // in which each name is given first
    std::vector<Use> unknown_;
};

}  // namespace wavetank
