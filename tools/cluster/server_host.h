// ServerHost: a machine on which servers run, with its processes, files and ports. It is this
// machine (this_machine.h), or one that ssh reaches (ssh_host.h).
//
// All functions can be called from any thread. Errors of another host begin with its name. When its
// connection is lost, all later calls return that error.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/fields.h"
#include "core/base/result.h"
#include "core/tcp/sockets/address.h"
#include "tools/cluster/kept_process.h"
#include "tools/relay/cuts.h"

namespace wavetank {

struct HostPaths {
    std::string folder;   // of the cluster; absolute
    std::string program;  // this program, or its copy
};
WAVETANK_FIELDS(HostPaths, folder, program);

struct ListedFile {
    std::string name;  // below the listed folder, such as "/raft.db"; empty for a listed file
    uint64_t bytes = 0;
};
WAVETANK_FIELDS(ListedFile, name, bytes);

struct FilePiece {
    static constexpr uint64_t kBytesMax = uint64_t{1} << 20;
    uint64_t offset = 0;
    std::string bytes;
    bool last = true;
};
WAVETANK_FIELDS(FilePiece, offset, bytes, last);

class ServerHost {
 public:
    virtual ~ServerHost() = default;

    // As it was given to ssh; empty for this machine.
    virtual std::string name() const = 0;
    // Empty if the host cannot be reached.
    virtual HostPaths paths() = 0;

    // See KeptProcess.
    virtual Result<ProcessState> look(const KeptProcess& process) = 0;
    virtual std::optional<Error> start(const KeptProcess& process,
                                       const std::vector<std::string>& words, bool tied) = 0;
    virtual Result<bool> signal(const KeptProcess& process, int signal) = 0;

    // The file at `path`, or all files below it; none if there is nothing.
    virtual Result<std::vector<ListedFile>> list(const std::string& path) = 0;
    // FilePiece::kBytesMax bytes, or fewer at the end of the file.
    virtual Result<std::string> read(const std::string& path, uint64_t offset) = 0;
    // Pieces come in their order. With the last one, the file durably replaces an earlier one. Only
    // its owner can read it. Missing folders are created.
    virtual std::optional<Error> write(const std::string& path, const FilePiece& piece) = 0;
    // Removes a file, or a folder with its content. Of the cluster's folder, only the content.
    virtual std::optional<Error> remove(const std::string& path) = 0;
    // On the disk of the cluster's folder.
    virtual Result<uint64_t> free_bytes() = 0;

    // An error if a process could not listen there now.
    virtual std::optional<Error> check_port(const Address& address) = 0;
    // See tools/relay/control.h.
    virtual Result<Cuts> tell_relay(const std::string& socket, const std::string& order,
                                    const Cuts& cuts) = 0;
};

}  // namespace wavetank
