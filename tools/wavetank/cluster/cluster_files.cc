// `wavetank cluster logs` and `remove`.
#include <fmt/format.h>

#include "tools/wavetank/cluster/cluster_call.h"

namespace wavetank {
namespace {

std::optional<Error> print_log(std::ostream& out, const KeptProcess& process) {
    const Result<std::vector<ListedFile>> files = process.host->list(process.log);
    if (!files.ok()) return files.error();
    if (files.value().empty()) return std::nullopt;
    return read_pieces({*process.host, process.log}, files.value().front().bytes,
                       [&](const FilePiece& piece) {
                           out << piece.bytes;
                           return std::nullopt;
                       });
}

}  // namespace

// Each line of a log has its time and its server, so there are no headings, and `sort` merges them.
int print_logs(const Program& program, const ClusterCall& call, const LocalCluster& cluster) {
    int code = kExitPassed;
    for (const ServerId id : call.servers) {
        if (auto error = print_log(program.out, cluster.process(id)))
            code = not_done(program, *error);
    }
    return code;
}

int remove_files(const Program& program, const ClusterCall& call, const LocalCluster& cluster) {
    if (!cluster.on_hosts()) {
        return usage_error(
            program, "cluster",
            fmt::format("remove is for a cluster on hosts; this one has all its files in {}",
                        call.directory));
    }
    if (!call.words.empty()) {
        return usage_error(program, "cluster", "remove is for the whole cluster; name no servers");
    }
    for (const ServerId id : call.servers) {
        if (!cluster.process(id).find()) continue;
        return not_done(program, Error{fmt::format("{} runs; first: wavetank cluster stop --dir {}",
                                                   cluster.name_of_server(id), call.directory)});
    }
    if (const auto error = cluster.clear_hosts()) {
        return not_done(
            program,
            Error{fmt::format("{}\nRepeat this command when that host works again. If it is gone "
                              "for good, remove {}: the other hosts have no files of this cluster",
                              error->message, call.directory)});
    }
    program.out << fmt::format("the hosts have no files of this cluster; {} can be removed\n",
                               call.directory);
    return kExitPassed;
}

}  // namespace wavetank
