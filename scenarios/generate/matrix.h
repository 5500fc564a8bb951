// The option matrix: runs one scenario with many combinations of options. The combinations are a
// pairwise covering array over the factors below, so every two values of different factors occur
// together in some row. A row *sets* its values, whatever the scenario says. A scenario excludes
// factors by name (Setup::matrix_leave_out) if they are its subject, or if changing them would
// invalidate its expectations.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "scenarios/generate/covering_array.h"
#include "sim/setup/setup.h"

namespace wavetank {

struct MatrixValue {
    const char* name;  // "lease"
    void (*apply)(Setup* setup);
    // It has rows of its own after all others, so that their numbers mean the same in each release.
    // Such values come last in their factor.
    bool appended = false;
};
struct MatrixFactor {
    const char* name;   // "reads"
    const char* words;  // describes what it varies
    std::span<const MatrixValue> values;
    bool of_own_core = true;  // a library under test does not know it
};

// All factors.
std::span<const MatrixFactor> matrix_factors();

struct MatrixChoice {
    std::string factor;
    std::string value;
    friend bool operator==(const MatrixChoice&, const MatrixChoice&) = default;
};
struct MatrixRow {
    uint32_t number = 1;                // starts at 1
    std::vector<MatrixChoice> choices;  // one for each factor that is varied
    Setup setup;                        // named "scenario[number]"
};
// The rows for a scenario; always the same for the same scenario.
std::vector<MatrixRow> matrix_of(const Setup& scenario);
// A table with a header line, and one line for each row.
std::string table_of(const std::vector<MatrixRow>& rows);

}  // namespace wavetank
