// The file in which an operator names the clusters that a chat exchanges messages with. It is
// beside the cluster's file: cluster.peers for cluster.textproto. It has a line for each peer:
//
//   ../west/cluster.textproto
//   find:north --tls ../north-certificates
//
// Paths are relative to its folder. Empty lines and lines that begin with # have no meaning.
#pragma once

#include <wavetank/commands.h>

#include <string>
#include <vector>

namespace wavetank::chat {

struct PeerName {
    std::string cluster;  // a cluster's file, its folder, or find:NAME
    std::string tls;      // empty: the folder that the cluster's file names
    friend auto operator<=>(const PeerName&, const PeerName&) = default;
};

// The path of this file for a cluster's file or folder.
std::string peers_file_of(const std::string& cluster_file);
// No peers if the file does not exist.
Result<std::vector<PeerName>> read_peers(const std::string& file);
// Appends a line for the peer, unless the file has one.
std::optional<Error> add_peer(const std::string& file, const PeerName& peer);

// With TLS, it uses the certificate `chat` if the folder has one, and `client` otherwise.
Result<Deployed> load_peer(const PeerName& peer);

}  // namespace wavetank::chat
