// `wavetank cluster start` creates the servers that it has never started. This says when it must
// not.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "core/storage/inspection.h"
#include "tools/wavetank/cluster/cluster_call.h"

namespace wavetank {
namespace {

bool has_history(const std::string& database) {
    bool has_entries = false;
    const Result<Inspection> disk =
        inspect_storage({.path = database, .vfs = "", .each_entry = [&](LogIndex, const Entry&) {
                             has_entries = true;
                         }});
    return has_entries || (disk.ok() && disk.value().state && disk.value().state->base.index);
}

}  // namespace

std::string restore_note(const ClusterCall& call) {
    return call.directory + "/restored-from";
}

std::optional<Error> refuse_empty_founders(const ClusterCall& call, const LocalCluster& cluster) {
    std::error_code unknown;
    const auto database = [&](ServerId id) { return cluster.data_of(id) + "/raft.db"; };
    const Configuration founders = cluster.deployment().configuration();
    const auto is_new = [&](ServerId id) {
        return founders.is_voter(id) && !cluster.was_started(id) &&
               !std::filesystem::exists(database(id), unknown);
    };
    const auto first = std::ranges::find_if(call.servers, is_new);
    if (call.join || first == call.servers.end()) return std::nullopt;
    if (std::filesystem::exists(restore_note(call), unknown)) {
        return Error{fmt::format(
            "this cluster begins with a backup, which server {} does not have. Repeat the command "
            "with --restore; or with --join, if the server has lost its data",
            first->value())};
    }
    if (std::ranges::count_if(founders.voters(), is_new) * 2 <= std::ssize(founders.voters()))
        return std::nullopt;
    for (const ServerId id : cluster.servers()) {
        if (is_new(id) || !has_history(database(id))) continue;
        return Error{
            fmt::format("server {} has data, but most servers have none, and would begin an empty "
                        "cluster. Use the command `recover` for it, if you have not yet; then "
                        "start with --join, and add the others (docs/data.md)",
                        id.value())};
    }
    return std::nullopt;
}

}  // namespace wavetank
