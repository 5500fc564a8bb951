// What `wavetank cluster start --while-leading` remembers.
#include <fmt/format.h>

#include <filesystem>

#include "core/base/text.h"
#include "core/process/durable_file.h"
#include "tools/wavetank/cluster/cluster_call.h"

namespace wavetank {
namespace {

// Without a server: the file for all that have none of their own.
std::string job_file(const ClusterCall& call, ServerId server = {}) {
    return server ? fmt::format("{}/{}.while-leading", call.directory, server.value())
                  : call.directory + "/while-leading";
}

}  // namespace

std::optional<Error> remember_job(const ClusterCall& call, const LocalCluster& cluster) {
    if (!call.while_leading) return std::nullopt;
    std::vector<ServerId> servers = call.servers;
    if (call.for_all) servers.emplace_back();
    // A later start may be made in another folder.
    std::error_code unknown;
    const std::string folder = std::filesystem::current_path(unknown);
    const bool has_folder = !cluster.on_hosts() && !unknown && !call.while_leading->empty();
    const std::string command =
        (has_folder ? "cd " + shell_quoted(folder) + "; " : "") + *call.while_leading;
    for (const ServerId id : servers) {
        if (auto error = replace_durably({job_file(call, id)}, command)) return error;
    }
    return std::nullopt;
}

Result<std::string> job_of(const ClusterCall& call, ServerId server) {
    for (const std::string& file : {job_file(call, server), job_file(call)}) {
        std::error_code unknown;
        if (!std::filesystem::exists(file, unknown)) continue;
        if (std::optional<std::string> command = read_file(file)) return *std::move(command);
        return Error{fmt::format("cannot read {}, which has the command of --while-leading", file)};
    }
    return std::string();
}

}  // namespace wavetank
