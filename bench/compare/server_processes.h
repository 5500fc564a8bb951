// The servers of another system on this machine: a folder and a process for each, and their CPU
// time and memory. They end with the thread that has started them.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "core/process/subprocess.h"
#include "tools/cluster/ports.h"
#include "tools/throughput/system.h"

namespace wavetank::bench {

class ServerProcesses {
 public:
    // The folders of the servers are created in `directory`, which must exist.
    explicit ServerProcesses(std::string directory) : directory_(std::move(directory)) {}

    // Creates an empty folder for a server's data.
    Result<std::string> make_folder(uint32_t server) const;
    // Starts a server. Its output goes to "<folder>.log".
    std::optional<Error> add(uint32_t server, const std::vector<std::string>& words);
    // Returns an empty text while all servers run. Otherwise says how one of them ended.
    std::string end();
    // Processor time and memory.
    Usage usage() const;
    // Ends all servers, and removes their folders and logs.
    void stop();

 private:
    std::filesystem::path folder(uint32_t server) const;

    std::string directory_;
    std::vector<Subprocess> processes_;
    std::vector<uint32_t> servers_;  // in the same order
};

}  // namespace wavetank::bench
