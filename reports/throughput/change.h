// Compares the cells of a table with those of a baseline, for `measure` and `bench`. Each cell gets
// a ratio with its interval, and with a limit also a verdict.
//
// A cell passes if its whole 95 % interval is within the limit. One cell is enough to fail a job,
// so failing needs a wider interval: that of kAlarmRisk, divided among all cells (Bonferroni).
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "reports/requirement.h"
#include "reports/throughput/grid.h"

namespace wavetank {

// The probability that a table fails although none of its cells has lost more than the limit.
inline constexpr double kAlarmRisk = 0.002;

// An estimate from independent values, such as their mean. It is not negative.
struct Average {
    double value = 0;
    double error = 0;  // its standard error
    double count = 0;  // of the values; below two, the error is not known
    double slack = 0;  // its logarithm may be too low by this much, besides the error
};
// Requires values above zero, and at least one.
Average geometric_mean(const std::vector<double>& values);
// Half the width of the 95 % interval of a mean of `count` values, in standard errors (Student).
// Requires count >= 2.
double errors_in_interval(double count);

struct Change {
    enum class Better : uint8_t { Higher, Lower, Neither };  // Neither: any change is a loss
    struct Interval {
        double low = 0, high = 0;
    };
    std::vector<std::pair<std::string, std::string>> keys;  // the same names in a whole table
    std::string figure;
    Better better = Better::Higher;
    std::optional<Average> before = {}, after = {};  // without one, there must be a doubt
    std::string doubt = {};                          // why the cell cannot be judged
    bool may_fail = false;  // in spite of the doubt, which can only hide a loss

    // These are set by judge_changes.
    std::optional<double> ratio = {};  // after / before
    std::optional<Interval> interval = {};
    Requirement::State state = Requirement::State::Open;
    bool is_too_few = false;  // the loss looks clear, but the permutation test does not agree
};

struct Comparison {
    std::string baseline;            // says what it is; empty: nothing is compared
    std::optional<double> loss_max;  // from 0 to 1
    std::vector<Change> changes;
    // The values may have several modes or rare extremes, as those of seeds do. Then a few of them
    // can look uniform by chance, so a cell fails only if a permutation test agrees.
    bool has_any_distribution = false;
};
void judge_changes(Comparison* comparison);

// These require judge_changes.
ThroughputGrid change_grid(const Comparison& comparison);
nlohmann::ordered_json change_json(const Comparison& comparison, const Change& change);
// A row for each cell, for the tally. Empty without a limit.
std::vector<Requirement> loss_requirements(const Comparison& comparison);
// "1 of 9 cells lost more than 5 %", and then a line for each such cell and for each doubt. Empty
// without a limit.
std::string loss_text(const Comparison& comparison);

}  // namespace wavetank
