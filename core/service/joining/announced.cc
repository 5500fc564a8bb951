// Converts between announcements and deployments.
#include "core/service/joining/announced.h"

#include <fmt/format.h>

#include <algorithm>

namespace wavetank {
namespace {

constexpr Duration kNamedPatience = seconds(3);  // for a cluster whose name is known

Result<std::vector<FoundCluster>> find_named(const std::string& word) {
    Result<std::vector<FoundCluster>> found = find_clusters(word, kNamedPatience);
    if (!found.ok()) return found;
    std::erase_if(found.value(), [&](const FoundCluster& each) { return !each.is(word); });
    if (!found.value().empty()) return found;
    return Error{fmt::format(
        "no cluster on the local network is announced as {0} ('announce: \"{0}\"' in its file)",
        word)};
}

}  // namespace

Result<FoundCluster> find_announced(const std::string& word) {
    Result<std::vector<FoundCluster>> found = find_named(word);
    if (!found.ok()) return found.error();
    if (found.value().size() == 1) return std::move(found.value().front());
    std::string numbers;
    for (const FoundCluster& each : found.value()) {
        numbers += fmt::format("{}{}", numbers.empty() ? "" : ", ", each.about.cluster.value());
    }
    return Error{fmt::format(
        "several clusters are announced as {}: write the number of the right one instead: {}", word,
        numbers)};
}

Deployment deployment_of(const Announcement& about) {
    Deployment deployment;
    deployment.cluster = about.cluster.value();
    deployment.announce = about.name;
    for (const auto& [id, address] : about.members) {
        deployment.servers.push_back({.id = id, .host = address.host, .port = address.port});
    }
    return deployment;
}

Result<Deployment> find_deployment(const std::string& word, bool has_certificates) {
    const Result<FoundCluster> found = find_announced(word);
    if (!found.ok()) return found.error();
    if (!found.value().about.tls || has_certificates) return deployment_of(found.value().about);
    return Error{fmt::format("{} uses TLS: give the folder of your certificates, --tls DIR", word)};
}

Announcement announcement_of(const Deployment& deployment, ServerId server) {
    Announcement about{.cluster = ClusterId(deployment.cluster),
                       .name = deployment.announce,
                       .server = server,
                       .tls = !deployment.tls.empty()};
    for (const DeployedServer& each : deployment.servers) {
        about.members.push_back({each.id, {each.host, each.port}});
    }
    std::sort(about.members.begin(), about.members.end(),
              [](const auto& a, const auto& b) { return a.id < b.id; });
    return about;
}

}  // namespace wavetank
