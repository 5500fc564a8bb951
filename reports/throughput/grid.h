// A table as a grid of text, before it becomes plain text, Markdown or HTML.
#pragma once

#include <string>
#include <vector>

namespace wavetank {

inline constexpr const char* kRemarkColumn = "remark";

struct ThroughputGrid {
    std::string title;
    std::string caption;  // what all lines have in common, e.g. "3 servers, concurrency 64"
    std::vector<std::string> header;
    std::vector<std::vector<std::string>> lines;  // each has one text per column
};

}  // namespace wavetank
