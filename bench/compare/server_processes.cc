// The folders have the numbers of the servers. The processes are in the order of their start.
#include "bench/compare/server_processes.h"

#include <fcntl.h>
#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "core/base/text.h"
#include "core/process/descriptor.h"

namespace wavetank::bench {

std::filesystem::path ServerProcesses::folder(uint32_t server) const {
    return std::filesystem::path(directory_) / fmt::format("server-{}", server);
}

Result<std::string> ServerProcesses::make_folder(uint32_t server) const {
    std::error_code error;
    std::filesystem::remove_all(folder(server), error);
    if (!error) std::filesystem::create_directories(folder(server), error);
    if (error) {
        return Error{fmt::format("cannot make the folder '{}': {}", folder(server).string(),
                                 error.message())};
    }
    return folder(server).string();
}

std::optional<Error> ServerProcesses::add(uint32_t server, const std::vector<std::string>& words) {
    servers_.push_back(server);
    const std::string path = folder(server).string() + ".log";
    const OwnedDescriptor log(::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644));
    if (log.number() < 0) return Error{fmt::format("cannot write '{}': {}", path, strerror(errno))};
    Result<Subprocess> process = Subprocess::start(
        {.words = words, .output = log.number(), .errors = log.number(), .tied = true});
    if (!process.ok()) return process.error();
    processes_.push_back(std::move(process.value()));
    return std::nullopt;
}

std::string ServerProcesses::end() {
    for (std::size_t i = 0; i < processes_.size(); ++i) {
        const std::optional<int> code = processes_[i].code();
        if (!code) continue;
        const std::string log = read_file(folder(servers_[i]).string() + ".log").value_or("");
        const std::vector<std::string_view> lines = lines_of(log);
        return fmt::format("server {} ended with exit code {}: {:.300}", servers_[i], *code,
                           lines.empty() ? "" : lines.back());
    }
    return "";
}

Usage ServerProcesses::usage() const {
    Usage usage{.server_cpu = Duration{}, .memory_peak_bytes = 0};
    for (const Subprocess& process : processes_) {
        const ProcessUsage used = usage_of(process.id());
        usage.server_cpu = *usage.server_cpu + used.cpu;
        usage.memory_peak_bytes = std::max(*usage.memory_peak_bytes, used.memory_peak_bytes);
    }
    return usage;
}

void ServerProcesses::stop() {
    processes_.clear();  // kills them; their data is not needed any more
    for (const uint32_t server : servers_) {
        std::error_code ignored;  // files that cannot be removed stay in the user's folder
        std::filesystem::remove_all(folder(server), ignored);
        std::filesystem::remove(folder(server).string() + ".log", ignored);
    }
    servers_.clear();
}

}  // namespace wavetank::bench
