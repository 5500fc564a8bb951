// Reads and extends the list of peers, and loads their files and certificates.
#include "tools/applications/chat/peers_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "core/base/output_file.h"
#include "core/base/text.h"
#include "tools/applications/chat/words.h"

namespace wavetank::chat {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kTlsOption = "--tls";
constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
constexpr std::string_view kBlanks = " \t\r";

std::string_view trimmed(std::string_view text) {
    text.remove_prefix(std::min(text.size(), text.find_first_not_of(kBlanks)));
    return text.substr(0, text.find_last_not_of(kBlanks) + 1);
}

bool is_path(std::string_view word) {
    return !word.empty() && !word.starts_with("find:");
}

fs::path full_path(const fs::path& path) {
    std::error_code failure;
    const fs::path full = fs::weakly_canonical(fs::absolute(path, failure), failure);
    return failure ? path : full;
}

// The word of a line as a path that does not depend on the file's folder, and the reverse.
std::string resolved(std::string_view word, const fs::path& folder) {
    return is_path(word) ? full_path(folder / word).string() : std::string(word);
}
std::string written(const std::string& word, const fs::path& folder) {
    if (!is_path(word)) return word;
    const std::string path = full_path(word).lexically_proximate(folder).string();
    return path.starts_with("../") ? path : "./" + path;  // it must not look like a comment
}

}  // namespace

std::string peers_file_of(const std::string& cluster_file) {
    fs::path file(cluster_file);
    std::error_code failure;
    if (fs::is_directory(file, failure)) file /= "cluster";
    // A local cluster whose links can be cut has a file for each server, such as 1.textproto.
    const bool of_one_server = number_in(file.stem().string()) != 0 &&
                               fs::exists(file.parent_path() / "relay.log", failure);
    if (of_one_server) file.replace_filename("cluster");
    return file.replace_extension(".peers").string();
}

Result<std::vector<PeerName>> read_peers(const std::string& file) {
    std::vector<PeerName> peers;
    std::error_code failure;
    if (!fs::exists(file, failure) && !failure) return peers;
    std::optional<std::string> text = read_file(file);
    if (!text) return Error{fmt::format("cannot read {}", file)};
    if (text->starts_with(kByteOrderMark)) text->erase(0, kByteOrderMark.size());
    if (text->find('\0') != std::string::npos) return Error{file + " must be saved as UTF-8"};
    std::replace(text->begin(), text->end(), '\r', '\n');
    std::replace(text->begin(), text->end(), '\t', ' ');
    const fs::path folder = full_path(file).parent_path();
    for (std::string_view line : lines_of(*text)) {
        line = trimmed(line);
        if (line.empty() || line.starts_with('#')) continue;
        const std::size_t option = line.find(" " + std::string(kTlsOption));
        std::string_view tls;
        if (option != std::string_view::npos) {
            tls = trimmed(line.substr(option + 1 + kTlsOption.size()));
            if (tls.starts_with('=')) tls.remove_prefix(1);
            if (tls.empty()) return Error{fmt::format("{}: '{}' lacks a folder", file, line)};
        }
        peers.push_back({.cluster = resolved(trimmed(line.substr(0, option)), folder),
                         .tls = resolved(tls, folder)});
    }
    return peers;
}

std::optional<Error> add_peer(const std::string& file, const PeerName& peer) {
    const Result<std::vector<PeerName>> known = read_peers(file);
    if (!known.ok()) return known.error();
    const PeerName full{.cluster = resolved(peer.cluster, "."), .tls = resolved(peer.tls, ".")};
    if (std::count(known.value().begin(), known.value().end(), full) > 0) return std::nullopt;
    const fs::path folder = full_path(file).parent_path();
    std::string text =
        read_file(file).value_or("# Clusters that this chat exchanges messages with.");
    if (!text.empty() && !text.ends_with('\n')) text += '\n';
    text += written(peer.cluster, folder);
    if (!peer.tls.empty()) text += fmt::format(" {} {}", kTlsOption, written(peer.tls, folder));
    if (const auto problem = write_whole(file, text + "\n")) return Error{*problem};
    return std::nullopt;
}

Result<Deployed> load_peer(const PeerName& peer) {
    std::string folder = peer.tls;
    if (folder.empty() && is_path(peer.cluster)) {
        const Result<Deployment> deployment = load_deployment(peer.cluster);
        if (!deployment.ok()) return deployment.error();
        folder = deployment.value().tls;
    }
    std::error_code failure;
    const bool own = !folder.empty() && fs::exists(folder + "/chat.pem", failure);
    return load_deployed(peer.cluster, {.name = own ? "chat" : "client", .folder = peer.tls});
}

}  // namespace wavetank::chat
