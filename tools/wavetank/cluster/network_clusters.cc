// Prints what was found.
#include "tools/wavetank/cluster/network_clusters.h"

#include <fmt/format.h>

#include "core/base/streams/inert_output.h"
#include "core/base/text.h"
#include "core/discovery/search.h"
#include "core/service/joining/announced.h"

namespace wavetank {
namespace {

constexpr Duration kAllPatience = seconds(1);

std::string leader_words(ServerId leader) {
    return leader ? fmt::format("server {}", leader.value()) : "none";
}

int print_table(const Program& program, const std::vector<std::vector<std::string>>& rows) {
    for (const std::string& line : table_lines(rows)) program.out << line << "\n";
    return kExitPassed;
}

Result<int> find(const Program& program, const std::vector<std::string>& words) {
    if (words.size() > 1) return Error{"write find, or find NAME"};
    if (!words.empty()) {
        const Result<FoundCluster> found = find_announced(words.front());
        if (!found.ok()) {
            program.err << "wavetank cluster: " << found.error().message << "\n";
            return kExitFailed;
        }
        InertOutput::as(OutputFormat::Textproto, program.out)
            << "# As announced. Options, sessions and certificates are not announced.\n"
            << print_deployment(deployment_of(found.value().about));
        return kExitPassed;
    }
    const Result<std::vector<FoundCluster>> found = find_clusters("", kAllPatience);
    if (!found.ok()) return found.error();
    std::vector<std::vector<std::string>> rows = {{"cluster", "servers", "TLS", "leader"}};
    for (const auto& [about, at] : found.value()) {
        std::string leader = leader_words(about.leader);
        for (const auto& [id, address] : about.members) {
            if (id == about.leader) leader += " at " + to_string(address);
        }
        rows.push_back(
            {about.name, fmt::to_string(about.members.size()), about.tls ? "yes" : "no", leader});
    }
    if (rows.size() > 1) return print_table(program, rows);
    program.err << "no cluster is announced on the local network\n";
    return kExitFailed;
}

// The clusters at which the ping begins: those with these names, or all.
Result<std::vector<FoundCluster>> starts_of(const std::vector<std::string>& words) {
    if (words.empty()) return find_clusters("", kAllPatience);
    std::vector<FoundCluster> starts;
    for (const std::string& word : words) {
        Result<FoundCluster> found = find_announced(word);
        if (!found.ok()) return found.error();
        starts.push_back(std::move(found.value()));
    }
    return starts;
}

Result<int> ping(const Program& program, const std::vector<std::string>& words) {
    const Result<std::vector<FoundCluster>> starts = starts_of(words);
    const Result<Journey> journey =
        starts.ok() ? ping_clusters(starts.value()) : Result<Journey>(starts.error());
    if (!journey.ok()) {
        program.err << "wavetank cluster: " << journey.error().message << "\n";
        return kExitFailed;
    }
    std::vector<std::vector<std::string>> rows = {
        {"hop", "cluster", "from", "leader", "term", "time"}};
    for (const Journey::Hop& hop : journey.value().hops) {
        rows.push_back({fmt::to_string(rows.size()), hop.name, hop.from.empty() ? "here" : hop.from,
                        leader_words(hop.leader), fmt::to_string(hop.term.value()),
                        fmt::format("{:.2f} ms", static_cast<double>(hop.time.nanos) / 1e6)});
    }
    if (rows.size() > 1) print_table(program, rows);
    for (const std::string& name : journey.value().silent) {
        program.out << name << " does not answer\n";
    }
    if (starts.value().empty()) program.err << "no cluster is announced on the local network\n";
    return rows.size() > 1 && journey.value().silent.empty() ? kExitPassed : kExitFailed;
}

}  // namespace

bool is_network_verb(const std::string& word) {
    return word == "find" || word == "ping";
}

Result<int> run_network_verb(const Program& program, const Arguments& given) {
    const std::vector<std::string> words(given.words.begin() + 1, given.words.end());
    return given.words.front() == "find" ? find(program, words) : ping(program, words);
}

}  // namespace wavetank
