// Adds to the general needs their lines, and what depends on the cluster's file and on the time.
#include "tools/real/real_needs.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <vector>

#include "core/base/text.h"
#include "core/config/tokens.h"
#include "sim/setup/needs.h"
#include "sim/setup/start.h"

namespace wavetank {
namespace {

// The first line of each field. "network.loss" is any field `loss` inside of `network`.
std::map<std::string, int> lines_of_fields(std::string_view text) {
    std::map<std::string, int> lines;
    const std::vector<Token> tokens = tokenize(text);
    std::string outermost;
    int depth = 0;
    for (std::size_t i = 0; i + 1 < tokens.size(); ++i) {
        const Token& token = tokens[i];
        if (token.opens()) ++depth;
        if (token.closes()) --depth;
        const bool is_field = tokens[i + 1].is(':') || tokens[i + 1].opens();
        if (token.kind != TokenKind::Name || !is_field) continue;
        if (depth == 0) outermost = token.text;
        lines.emplace(depth == 0 ? outermost : fmt::format("{}.{}", outermost, token.text),
                      token.place.line);
    }
    return lines;
}

// Without the time in which steps wait for conditions.
Duration least_time_of(const Setup& setup) {
    Duration time;
    for (const Step& step : setup.timeline) {
        time = std::max(time + step.after.value_or(Duration()), step.at.value_or(Duration()));
    }
    return std::max(time, setup.duration);
}

std::string with_line(const std::string& need, int64_t line) {
    return line > 0 ? fmt::format("{} (line {})", need, line) : need;
}

}  // namespace

std::string needs_simulator(const Setup& setup, std::string_view text, Duration time_max) {
    std::map<std::string, int> lines = lines_of_fields(text);
    if (const std::optional<Need> need = first_unmet(needs_of(setup), setup.system.can())) {
        return need->step != nullptr ? words_of(*need) : with_line(need->words, lines[need->field]);
    }
    const Result<Deployment> read =
        parse_deployment(print_deployment(deployment_of(setup, 1)), "its cluster");
    if (!read.ok()) {
        return with_line("what the file of a real cluster cannot say", lines["options"]) + ": " +
               read.error().message.substr(0, read.error().message.find('\n'));
    }
    if (const Duration time = least_time_of(setup); time >= time_max) {
        return fmt::format("at least {} of real time, and --timeout allows {}", rounded(time),
                           to_string(time_max));
    }
    return "";
}

Deployment deployment_of(const Setup& setup, uint16_t first_port) {
    Deployment deployment;
    deployment.cluster = 1;
    deployment.options = setup.options;
    deployment.options.priority = Options::kPriorityMax;
    deployment.sessions = setup.sessions;
    deployment.log_files = setup.disk.storage != StorageKind::Sqlite;
    const Configuration members = initial_members(setup);
    for (uint32_t i = 0; i < setup.servers; ++i) {
        const ServerId id(i + 1);
        const DeployedRole unless_voter =
            members.contains(id) ? DeployedRole::Learner : DeployedRole::Spare;
        deployment.servers.push_back(
            {.id = id,
             .host = "127.0.0.1",
             .port = static_cast<uint16_t>(first_port + i),
             .role = members.is_voter(id) ? DeployedRole::Voter : unless_voter,
             .priority = priority_of(setup, id)});
    }
    return deployment;
}

}  // namespace wavetank
