// Applies the log as a server does, and compares.
#include "tools/real/judge_by_log.h"

#include <fmt/format.h>

#include <map>
#include <utility>

#include "core/server/replicated_state.h"
#include "core/server/session_command.h"
#include "core/storage/inspection.h"
#include "sim/check/clients/replies.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

// How often each command was carried out, by its name.
using Executions = std::map<std::pair<SessionId, uint64_t>, uint64_t>;

// What is wrong with the number of executions; empty if nothing is.
std::string lost_or_doubled(const Executions& executions, const std::vector<Operation>& history) {
    for (const Operation& operation : history) {
        if (operation.command.read_only() || operation.sequence == 0) continue;
        const auto found = executions.find({operation.session, operation.sequence});
        const uint64_t count = found == executions.end() ? 0 : found->second;
        const bool lost = count == 0 && operation.outcome == OperationOutcome::Ok;
        if (!lost && count < 2) continue;
        return fmt::format("the command '{}' of client {} {}",
                           words_of_command(operation.command.body), operation.client.value(),
                           lost ? "was acknowledged, but is lost" : "was carried out twice");
    }
    return "";
}

}  // namespace

Result<std::vector<Entry>> read_log(const std::string& data, LogIndex upto) {
    std::vector<Entry> log;
    const auto take = [&](LogIndex index, const Entry& entry) {
        if (index <= upto && index.value() == log.size() + 1) log.push_back(entry);
    };
    const Result<Inspection> found =
        inspect_storage({.path = data + "/raft.db", .vfs = "", .each_entry = take});
    if (!found.ok()) return found.error();
    if (log.size() == upto.value()) return log;
    return Error{
        fmt::format("the log in {} begins with entry {}, because a snapshot has replaced the "
                    "others; use a new DIR, and if you write its cluster file yourself, set "
                    "snapshot_entries and snapshot_bytes to 0",
                    data, found.value().first.value())};
}

void judge_by_log(MakeMachine machine, const std::vector<Entry>& log, uint64_t digest,
                  const std::vector<Operation>& history, Findings& findings) {
    ReplicatedState state(machine());
    Replies replies;
    Executions executions;
    LogIndex index;
    for (const Entry& entry : log) {
        index = index.next();
        const bool executed = state.apply(index, entry);
        replies.on_apply({.index = index,
                          .entry = entry,
                          .executed = executed,
                          .time = state.sessions().time()});
        if (!executed) continue;
        const auto command = decode_session_command(entry.payload.bytes());
        ++executions[{command->session, command->sequence}];
    }
    if (state.digest() != digest) {
        return findings.report(
            kEqualityRule,
            "the servers have another state than the application alone, after the same commands");
    }
    if (const std::string wrong = lost_or_doubled(executions, history); !wrong.empty()) {
        return findings.report(kExactlyOnce, wrong);
    }
    replies.judge(machine(), history, findings);
}

}  // namespace wavetank
