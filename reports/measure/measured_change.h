// Prepares the results of `measure` for the comparison of reports/throughput/change.h. A baseline
// is always the JSON of `measure`, whether it comes from a file, another build or another library.
// It compares the mean of each figure that is shown, unless the figure names another statistic.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "reports/measure/measured.h"

namespace wavetank {

// What that JSON says, in any release.
struct StoredTable {
    struct Figure {
        uint64_t values = 0;
        std::map<std::string, Estimate> statistics;
    };
    struct Cell {
        std::map<std::string, std::string> settings;  // without the system
        std::string system;
        uint64_t first_seed = 0;
        uint64_t runs = 0;
        bool is_complete = false;
        std::map<std::string, Figure> figures;
    };
    std::string title;
    std::string build;  // empty up to 0.7.0
    std::vector<Cell> cells;
};
Result<StoredTable> parse_measured_json(const std::string& text);

// `source` says where the baseline is from.
Comparison changes_since(const StoredTable& baseline, const std::string& source,
                         const Measured& measured, std::optional<double> loss_max);

}  // namespace wavetank
