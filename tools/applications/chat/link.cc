// `chat link`: writes the files that tell servers their peers, and waits until they have the links.
#include <fmt/format.h>

#include <thread>

#include "tools/applications/chat/commands.h"
#include "tools/applications/chat/fetch.h"
#include "tools/applications/chat/peers_file.h"

namespace wavetank {
namespace {

constexpr std::chrono::milliseconds kLinkCheck(50);

struct Named {
    chat::PeerName peer;
    Deployed deployed;
    bool local = false;  // its file is here
};

Result<std::vector<Named>> read_clusters(const Arguments& given) {
    if (given.words.size() < 2) return Error{"name at least two clusters"};
    std::vector<Named> clusters;
    for (const std::string& word : given.words) {
        const bool local = !word.starts_with("find:");
        const chat::PeerName peer{.cluster = word, .tls = local ? "" : option::kTls.text(given)};
        Result<Deployed> deployed = chat::load_peer(peer);
        if (!deployed.ok()) return deployed.error();
        for (const Named& other : clusters) {
            if (other.deployed.cluster != deployed.value().cluster) continue;
            return Error{fmt::format("{} and {} have the same cluster number, {}",
                                     other.peer.cluster, word, other.deployed.cluster)};
        }
        clusters.push_back({.peer = peer, .deployed = std::move(deployed.value()), .local = local});
    }
    const auto is_local = [](const Named& each) { return each.local; };
    if (std::any_of(clusters.begin(), clusters.end(), is_local)) return clusters;
    return Error{"name at least one cluster by its file"};
}

std::optional<Error> await_link(const Named& cluster, const Named& other,
                                const Deadline& deadline) {
    chat::BlockingClient client(cluster.deployed, {});
    while (true) {
        const Result<bool> linked = chat::has_link(client, other.deployed.cluster);
        if (linked.ok() && linked.value()) return std::nullopt;
        if (deadline.passed()) {
            return Error{fmt::format(
                "{} has no link to {} yet: {}", cluster.peer.cluster, other.peer.cluster,
                linked.ok() ? "the log of its leader says why" : linked.error().message)};
        }
        std::this_thread::sleep_for(kLinkCheck);
    }
}

Result<int> run_link(const Program& program, const Arguments& given) {
    Duration timeout = seconds(20);
    option::kTimeout.read(given, &timeout);
    const Result<std::vector<Named>> clusters = read_clusters(given);
    if (!clusters.ok()) return clusters.error();
    std::vector<std::pair<const Named*, const Named*>> links;
    for (const Named& cluster : clusters.value()) {
        for (const Named& other : clusters.value()) {
            if (cluster.local && &other != &cluster) links.emplace_back(&cluster, &other);
        }
    }
    for (const auto& [cluster, other] : links) {
        const auto error = chat::add_peer(chat::peers_file_of(cluster->peer.cluster), other->peer);
        if (!error) continue;
        program.err << error->message << "\n";
        return kExitNotWritten;
    }
    const Deadline deadline(timeout);
    for (const auto& [cluster, other] : links) {
        const auto error = await_link(*cluster, *other, deadline);
        if (!error) continue;
        program.err << error->message << "\nthe files are written, and the servers keep trying\n";
        return kExitUnknown;
    }
    for (const Named& cluster : clusters.value()) {
        program.out << cluster.peer.cluster
                    << (cluster.local ? " is linked\n" : " needs this command on its own hosts\n");
    }
    return kExitPassed;
}

}  // namespace

constexpr CommandRow kLinkRows[] = {
    row::text(R"(usage: wavetank link CLUSTER CLUSTER... [OPTIONS]

Lets these clusters exchange messages from now on. They share users and groups,
and a user gets their messages in the cluster where they have talked last.
All servers must run this release first.

CLUSTER is a cluster's file, its folder, or find:NAME. Beside each file
NAME.textproto, it adds the other clusters to NAME.peers. Running servers notice
that. Each host needs this file, and each cluster must name all others.

)"),
    row::option(option::kTls, "DIR",
                "the certificates for the clusters that are given as find:NAME"),
    row::option(option::kTimeout, "TIME",
                "how long to wait until the servers have the links; default 20s"),
    row::text(R"(
examples:
  wavetank link east west north
  wavetank link /etc/chat/cluster.textproto find:west

exit code: 0 linked, 2 the files are written, but the servers have no link yet,
64 wrong usage or file, 74 a file could not be written
)"),
};

constexpr CommandTable kLinkCommand{.name = "link",
                                    .summary = "let clusters exchange messages",
                                    .rows = kLinkRows,
                                    .run = run_link};

}  // namespace wavetank
