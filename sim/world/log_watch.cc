#include "sim/world/log_watch.h"

#include <algorithm>
#include <ranges>

namespace wavetank {
namespace {

bool has_pattern(std::string_view line, std::string_view pattern) {
    for (const auto part : std::views::split(pattern, '*')) {
        const std::size_t at = line.find(std::string_view(part));
        if (at == line.npos) return false;
        line.remove_prefix(at + part.size());
    }
    return true;
}

}  // namespace

void LogWatch::on_line(uint32_t position, std::string_view line) {
    ++lines_;
    for (auto& [pattern, servers] : seen_) {
        if (has_pattern(line, pattern)) servers[position] = lines_;
    }
}

uint64_t LogWatch::last_line_of(uint32_t position, const std::string& pattern) const {
    const auto& servers = seen_.at(pattern);
    return servers.contains(position) ? servers.at(position) : 0;
}

std::optional<uint32_t> LogWatch::last_to_log(const std::string& pattern) const {
    const auto& servers = seen_.at(pattern);
    if (servers.empty()) return std::nullopt;
    return std::ranges::max_element(servers, {}, [](const auto& each) { return each.second; })
        ->first;
}

}  // namespace wavetank
