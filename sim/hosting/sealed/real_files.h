// The real files that sealed processes may read: the machine's runtimes (/usr, /lib, /bin, their
// settings in /etc, and other shared libraries), and the folders that the user names. Nothing here
// opens a file for writing.
//
// A process sees nothing of a file that would differ between machines with the same files: inode
// numbers, owners and the order of a folder are made up.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/process/descriptor.h"
#include "sim/hosting/sealed/channel.h"

namespace wavetank {

// Where the simulated Linux has its disk.
inline constexpr std::string_view kDiskFolder = "/data";

// A folder or a single file. Both paths are absolute. It hides what the simulated Linux has there.
struct ReadablePath {
    std::string real;  // empty: `seen_as` lies in another readable folder, and is left out of it
    std::string seen_as;
    // It is the current directory, which nobody has named. Its hidden files and folders often have
    // secrets, as .env and .git do. So by whatever path a process reaches one, it is readable only
    // if another readable path leads into it, or into a hidden folder above it.
    bool is_project = false;
};

// All processes of a run share one.
class RealFiles {
 public:
    // `on_opened` may be empty. It gets the real path of each file of `named` at its first opening.
    using OnOpened = std::function<void(const std::string&)>;
    explicit RealFiles(const std::vector<ReadablePath>& named, OnOpened on_opened = {});

    // A hash of the content of each file or folder that was opened so far, by the path that
    // processes see.
    std::map<std::string, uint64_t> digests() const;

    // The rest is for the processes.

    static constexpr std::string_view kDescriptorsFolder = "/proc/self/fd";

    struct Node {
        std::string path;
        std::string real = {};    // empty: it is made up
        std::string text = {};    // the target of a link, or the content of a made-up file
        struct stat status = {};  // without a type if there is no such file
        bool was_opened = false;
        std::string hidden = {};  // if it is withheld as a hidden file: its path in the project
        std::optional<uint64_t> hash_of_names = {};  // of a folder that was listed

        bool is(mode_t type) const { return (status.st_mode & S_IFMT) == type; }
    };
    struct Found {
        Node* node = nullptr;  // null: the path is the simulated Linux's
        long error = 0;        // negative: there is no such node; `node` is the last one on the way
        std::string path = {};  // without "." and "..", and without the real links on its way
        bool has_met_node = false;

        // The path leads to or through a hidden file that is withheld. `error` is set then.
        bool is_hidden() const { return node != nullptr && !node->hidden.empty(); }
        // Requires that. It continues a sentence that ends with the path.
        std::string words_of_hidden() const;
    };
    // `path` is absolute. `program` is the target of /proc/self/exe.
    // `target_of` returns the target of a simulated link, and is empty for any other file. It is
    // asked only after allow_links_to_real.
    using TargetOfLink = std::function<std::string(const std::string& path)>;
    Found find(std::string_view path, bool follows_last_link, const std::string& program,
               const TargetOfLink& target_of = {});
    void allow_links_to_real() { has_links_to_real_ = true; }
    // Requires a regular file. It is none if the machine refuses.
    OwnedDescriptor open(Node& file);
    // Requires a folder. They are sorted, and begin with "." and "..".
    std::vector<std::string> names_in(Node& folder);
    // Null if the path is the simulated Linux's. Requires a path as `Found` has it.
    Node* node_at(const std::string& path);
    // A node that is in no folder. `text` is as in Node.
    static Node make_up(const std::string& path, mode_t type, const std::string& text);
    // Requires a regular file.
    static sealed::RandomInstructions random_instructions_in(const Node& file);
    // True if the machine has a file at this path, and a process that looks for it probably needs
    // it.
    bool is_withheld(const std::string& path) const;

 private:
    struct ByHash {
        using is_transparent = void;  // NOLINT(readability-identifier-naming)
        using Key = std::pair<uint64_t, std::string_view>;
        bool operator()(Key a, Key b) const { return a < b; }
    };

    std::optional<std::string> real_path_of(const std::string& path) const;
    std::optional<Node> make_node(const std::string& path) const;
    bool is_hidden(const std::string& real) const;
    Node* library_at(std::string_view asked);
    std::string target_of_link(const Node& link) const;

    std::vector<ReadablePath> named_;
    std::optional<std::string> project_;  // its real path
    OnOpened on_opened_;
    bool has_links_to_real_ = false;
    // By the hash and the path. Most paths begin alike, so comparing them first would be slow.
    using Nodes = std::map<std::pair<uint64_t, std::string>, std::optional<Node>, ByHash>;
    Nodes nodes_;  // none is ever erased
    // By the hash: the entry that was asked for last. Each lookup asks for all folders on its way.
    std::vector<Nodes::pointer> recent_ = std::vector<Nodes::pointer>(4096);
    std::map<std::string, Node> libraries_;  // outside the folders of runtimes
};

}  // namespace wavetank
