// Compares the state with a new one, or looks for a command in the logs.
#include "tools/wavetank/load/user_data.h"

#include <algorithm>

#include "core/base/text.h"
#include "core/process/durable_file.h"
#include "core/server/session_command.h"
#include "core/service/backups/cluster_backup.h"
#include "core/storage/inspection.h"
#include "tools/cluster/local_cluster.h"

namespace wavetank {
namespace {

Error would_change(const std::string& finding) {
    return Error{finding +
                 ", and the application's examples may change or remove it. Use a new "
                 "cluster, or add --yes if its data does not matter"};
}

constexpr const char* kEndOfTestData = "/torture.end";

// Its index. Any entry in a snapshot may be one.
Result<uint64_t> last_command_in(const std::string& directory) {
    const Result<LocalCluster> cluster = LocalCluster::open(directory);
    if (!cluster.ok()) return cluster.error();
    LogIndex last;
    const auto look = [&](LogIndex index, const Entry& entry) {
        if (entry.kind != EntryKind::Command) return;
        const auto command = decode_session_command(entry.payload.bytes());
        if (command && command->kind == SessionCommandKind::Command) last = std::max(last, index);
    };
    for (const ServerId id : cluster.value().servers()) {
        const Result<Inspection> disk = inspect_storage(
            {.path = cluster.value().data_of(id) + "/raft.db", .vfs = "", .each_entry = look});
        if (disk.ok() && disk.value().state) last = std::max(last, disk.value().state->base.index);
    }
    return last.value();
}

}  // namespace

std::optional<Error> refuse_examples(const Program& program, const Deployed& cluster) {
    if (program.examples.empty()) return std::nullopt;
    const Result<SavedState> saved = download_state(cluster, seconds(10));
    if (!saved.ok()) {
        return Error{would_change("the cluster may have data").message +
                     ". Its state could not be read: " + saved.error().message};
    }
    ReplicatedState state(program.machine());
    if (auto error = load_saved(saved.value(), state)) return error;
    const std::unique_ptr<Machine> first = program.machine();
    first->pass(state.sessions().time());
    if (first->digest() == state.machine().digest()) return std::nullopt;
    return would_change("the cluster has data");
}

std::optional<Error> refuse_examples(const Program& program, const std::string& directory) {
    if (program.examples.empty()) return std::nullopt;
    const Result<uint64_t> last = last_command_in(directory);
    if (!last.ok()) return last.error();
    const std::string mark = read_file(directory + kEndOfTestData).value_or("0");
    if (last.value() == 0 || std::to_string(last.value()) == mark) return std::nullopt;
    return would_change("the cluster has data");
}

std::optional<Error> mark_as_test_data(const std::string& directory) {
    const Result<uint64_t> last = last_command_in(directory);
    if (!last.ok()) return last.error();
    return replace_durably({directory + kEndOfTestData}, std::to_string(last.value()));
}

}  // namespace wavetank
