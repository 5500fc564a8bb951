// Reads and prints the values in scenario files that are neither numbers nor durations, for
// core/config/fields.h.
#pragma once

#include "core/config/fields.h"
#include "sim/fault/fault.h"
#include "sim/kernel/latency.h"
#include "sim/kernel/ratio.h"

namespace wavetank {

void read_value(const Block& block, const char* field, Ratio* value);
inline std::string written(Ratio value) {
    return in_quotes(to_string(value));
}

void read_value(const Block& block, const char* field, Latency* value);
void print_value(TextTree* tree, const char* field, const Latency& value);

void read_value(const Block& block, const char* field, Target* value);
void print_value(TextTree* tree, const char* field, const Target& value);

WAVETANK_FIELDS(Configuration::Members, voters, learners);
void check_fields(const Block& block, Configuration::Members* members);
// A file lists the witnesses of a block of members apart from its other voters. These read and
// print that list; the fields of the members themselves have the witnesses among the voters.
void read_witnesses(const Block& parent, const char* field, std::vector<ServerId>* witnesses);
void print_witnesses(TextTree* parent, const char* field, const Configuration::Members& members,
                     const std::vector<ServerId>& witnesses);

void read_fields(const Block& block, Expect* question);
TextTree print_fields(const Expect& question, const Expect& usual, const Schema& schema);
// The fields of a condition that a step `measure` has, too. The first requires its field.
Metric read_metric(const Block& block);
void print_metric(Metric metric, TextTree* tree);
void read_since_mark(const Block& block, Expect* question);

// Reports an error if a flag that only makes sense as true is false.
void require_true(const Block& block, const char* field);

}  // namespace wavetank
