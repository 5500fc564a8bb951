// Draws commands as a simulated client does. The worker reports each command before it carries it
// out, so the last one is known after a crash.
#include "tools/runner/contract_check.h"

#include <fmt/format.h>

#include <utility>

#include "core/application/contract.h"
#include "sim/hosting/host_process.h"
#include "sim/kernel/chance.h"
#include "sim/record/oracles.h"
#include "sim/workload/generator.h"
#include "tools/runner/workers/isolated.h"
#include "worker.pb.h"

namespace wavetank {
namespace {

constexpr uint64_t kCommands = 300;
constexpr int kQueries = 6;  // before each command

worker::ContractResult run_contract(MakeMachine make, const std::vector<std::string>& examples,
                                    const LiveReport& report) {
    const WorkloadSetup setup{.commands = examples};
    const Chance chance(1);
    TextGenerator generator(setup, chance, 0);
    uint64_t drawn = 0;
    const auto next = [&](std::string_view reply) -> std::optional<std::string> {
        if (drawn > 0) generator.heard(reply);
        if (++drawn > kCommands) return std::nullopt;
        return generator.next_command().body;
    };
    const auto before = [&](std::string_view command) {
        worker::ContractCommand note;
        note.set_command(std::string(command));
        report.note(note.SerializeAsString());
        ++report.progress->events;  // a command that does not end is a hang
    };
    TextGenerator reader(setup, chance, 1, true);
    const auto queries = [&] {
        std::vector<std::string> drawn_queries;
        for (int i = 0; i < kQueries; ++i) drawn_queries.push_back(reader.next().body);
        return drawn_queries;
    };
    report.progress->stage = RunStage::Events;
    std::string broken;
    const int64_t readings = call_with_restless_clock([&] {
        broken = broken_contract(make, {next, before, queries});
    });
    if (!broken.empty() && readings > 0) {
        broken += "; it reads the clock of its host, but only Command::time is the same everywhere";
    }
    worker::ContractResult result;
    result.set_broken(std::move(broken));
    return result;
}

Finding broken_by(std::string message) {
    return {
        .oracle = std::string(kApplicationRule), .message = std::move(message), .site = "contract"};
}

}  // namespace

std::optional<Finding> check_contract(
    MakeMachine make, const std::function<TaskResult(const PoolHooks&)>& one_worker) {
    const std::vector<std::string> examples = make()->examples();
    for (const std::string& example : examples) {
        const Result<CommandTemplate> parsed = parse_command_template(example);
        if (!parsed.ok()) return broken_by("examples(): " + parsed.error().message);
    }
    const TaskResult ended = one_worker({.run = [&](const RunTask&, const LiveReport& report) {
        return run_contract(make, examples, report).SerializeAsString();
    }});
    const auto result = message_in<worker::ContractResult>(ended.result);
    if (const auto* checked = std::get_if<worker::ContractResult>(&result)) {
        if (checked->broken().empty()) return std::nullopt;
        return broken_by(checked->broken());
    }
    Finding finding = finding_of(std::get<ProcessEnd>(result));
    worker::ContractCommand last;
    if (!ended.notes.empty() && last.ParseFromString(ended.notes.back())) {
        finding.message = fmt::format("with the command '{}', {}", last.command(), finding.message);
    }
    return finding;
}

}  // namespace wavetank
