// Draws commands as a simulated client does. The worker reports each command before it carries it
// out, so the last one is known after a crash.
#include "scenarios/run/contract_check.h"

#include <fmt/format.h>

#include <utility>

#include "core/application/contract.h"
#include "scenarios/run/worker_pool.h"
#include "sim/kernel/chance.h"
#include "sim/workload/generator.h"

namespace wavetank {
namespace {

constexpr uint64_t kCommands = 300;

RunRecord run_contract(MakeMachine make, const std::vector<std::string>& examples,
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
        report.found({.oracle = "contract", .message = std::string(command)});
    };
    RunRecord record;
    const std::string broken = broken_contract(make, {next, before});
    if (!broken.empty()) record.findings.push_back({.oracle = "contract", .message = broken});
    return record;
}

}  // namespace

std::string check_contract(MakeMachine make, const std::vector<std::string>& examples) {
    for (const std::string& example : examples) {
        const Result<CommandTemplate> parsed = parse_command_template(example);
        if (!parsed.ok()) return "examples(): " + parsed.error().message;
    }
    std::string broken;
    std::optional<RunTask> task = RunTask{};
    const Result<int> signal = run_in_workers(
        {}, {.next = [&] { return std::exchange(task, std::nullopt); },
             .run = [&](const RunTask&,
                        const LiveReport& report) { return run_contract(make, examples, report); },
             .done =
                 [&](const TaskResult& result) {
                     const std::vector<Finding>& findings = result.record.findings;
                     if (findings.empty()) return;
                     broken = findings.back().message;
                     if (findings.size() == 1) return;
                     const std::string& command = findings[findings.size() - 2].message;
                     broken = fmt::format("with the command '{}', {}", command, broken);
                 }});
    if (!signal.ok()) return signal.error().message;
    return signal.value() == 0 ? broken : "interrupted";
}

}  // namespace wavetank
