// Remembers which servers have printed the lines that the steps of a scenario ask for.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace wavetank {

class LogWatch {
 public:
    // A pattern is a part of a line, in which `*` is any text.
    void watch(const std::string& pattern) { seen_[pattern]; }
    bool is_idle() const { return seen_.empty(); }
    void on_line(uint32_t position, std::string_view line);

    // Lines are numbered from 1, across all servers.
    uint64_t last_line() const { return lines_; }
    // These two require a pattern that is watched. Zero if the server has printed no such line.
    uint64_t last_line_of(uint32_t position, const std::string& pattern) const;
    std::optional<uint32_t> last_to_log(const std::string& pattern) const;

 private:
    uint64_t lines_ = 0;
    std::map<std::string, std::map<uint32_t, uint64_t>> seen_;  // by pattern and position
};

}  // namespace wavetank
