#include "sim/hosting/exec/program.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/text.h"
#include "sim/hosting/exec/command_machines.h"
#include "sim/hosting/exec/run_exit.h"

namespace wavetank {
namespace {

constexpr std::size_t kLineBytesMax = 400;
constexpr std::size_t kEarlierLinesKept = 12;
// A runtime prints the reason of a crash first, and then perhaps a stack for each thread.
constexpr std::size_t kLinesKeptMax = kEarlierLinesKept + 200;

// Wavetank itself exits so if it cannot tell, and so do most programs after a wrong option.
constexpr int kStatusWithoutVerdict = 2;
// A shell exits so if it cannot start a program.
constexpr int kStatusesOfMissingProgram[] = {126, 127};

CommandEnd end_of_command(const SealedProgram& program) {
    using enum CommandEnd::Kind;
    const SealedEnd& end = *program.process->end();
    const bool exits = end.kind == SealedEnd::Kind::Exit;
    if (!exits && end.kind != SealedEnd::Kind::Signal)
        exit_as_unknown(program.name() + " " + end.deed, program.last_lines());
    if (exits && std::ranges::contains(kStatusesOfMissingProgram, end.code)) {
        exit_as_unknown(fmt::format("{} lacks a program: it {}", program.name(), end.deed),
                        program.last_lines());
    }
    if (exits && end.code == 0) return {Succeeded, end.deed};
    if (const std::string lack = program.lack_of_feature(); !lack.empty())
        return {CannotTell, lack, program.last_lines()};
    const bool cannot_tell = exits && end.code == kStatusWithoutVerdict;
    return {cannot_tell ? CannotTell : Failed, end.deed, program.last_lines()};
}

}  // namespace

SealedProgram::SealedProgram(ProgramMachine& machine, ExecutableRun& run, Names names)
    : machine_(machine),
      run_(run),
      names_(std::move(names)),
      assertions_([this](Call& call) { return machine_.call(call); },
                  [this](Assertion assertion) {
                      assertion.who = names_.name;
                      assertion.server = names_.server;
                      run_.asserts |= static_cast<bool>(names_.server);
                      if (run_.machines->on_assertion) run_.machines->on_assertion(assertion);
                  }) {}

void SealedProgram::on_line(std::string_view line, bool, Instant) {
    std::string kept(line.substr(0, kLineBytesMax));
    machine_.log(names_.role.empty() ? kept : fmt::format("[{}] {}", names_.role, kept));
    if (lines_.size() == kLinesKeptMax) lines_.erase(lines_.end() - kEarlierLinesKept);
    lines_.push_back(std::move(kept));
}

void SealedProgram::on_doing_without(const std::string& feature) {
    run_.needless_features[command_].insert(feature);
}

std::string SealedProgram::lack_of_feature() const {
    const SealedEnd& end = *process->end();
    if (end.refused.empty() || run_.needless_features[command_].contains(end.refused)) return "";
    return fmt::format("asks for {}, which is not simulated, and then {}", end.refused, end.deed);
}

void SealedProgram::start(const std::string& command, const wt_host& numbers, ProcessSetup setup) {
    constexpr int kIdsOfProgram = 10'000;
    constexpr uint32_t kProgramsMax = 100;
    const auto refuse = [&](const Error& error) {
        exit_as_unknown(fmt::format("{} does not start: {}", name(), error.message));
    };
    command_ = command;
    Result<CommandLine> line = command_line_of(command, numbers);
    if (!line.ok()) refuse(line.error());
    setup.words = std::move(line.value().words);
    setup.environment.insert_range(setup.environment.begin(), line.value().environment);
    // The nodes of Maelstrom must flush their output themselves.
    if (!setup.has_input) setup.environment.emplace_back("PYTHONUNBUFFERED=1");
    setup.environment.push_back(fmt::format("ANTITHESIS_SDK_LOCAL_OUTPUT={}", kAssertionFile));
    setup.machine = line.value().machine;
    while (!machine_.numbers.insert(++number_).second) {
    }
    if (number_ > kProgramsMax)
        refuse({fmt::format("its machine already runs the limit of {} commands", kProgramsMax)});
    setup.number = number_;
    setup.id = static_cast<int>(number_) * kIdsOfProgram;
    setup.table = machine_.processes;
    auto started = SealedProcess::start(*this, run_.files, setup);
    if (!started.ok()) refuse(started.error());
    process = std::move(started.value());
}

std::string SealedProgram::last_lines() const {
    std::string text;
    for (const std::string& line : lines_) text += without_colours(line) + "\n";
    return text;
}

void SealedProgram::forget_old_lines() {
    while (lines_.size() > kEarlierLinesKept) lines_.pop_front();
}

// --- RunningCommands ---

void RunningCommands::start(CommandRunner::Order order) {
    Running& added = all_.emplace_back(machine_, run_, std::move(order));
    ProcessSetup setup{.seed = machine_.draw(), .ends_with_first = true};
    if (!run_.machines->is_on_server(added.order.command))
        setup.environment = {fmt::format("WAVETANK_HISTORY={}", kHistoryPath)};
    added.program.start(added.order.command, run_.machines->numbers_of(added.order.server), setup);
}

bool RunningCommands::run() {
    bool has_run = false;
    all_.remove_if([&](Running& each) {
        each.program.forget_old_lines();
        has_run |= each.program.run();
        if (!each.program.process->end()) return false;
        each.order.on_end(end_of_command(each.program));
        return true;
    });
    return has_run;
}

Instant RunningCommands::next_timer() const {
    Instant next = Instant::never();
    for (const Running& each : all_) next = std::min(next, each.program.process->next_timer());
    return next;
}

void RunningCommands::interrupt(const std::string& deed) {
    for (const Running& each : all_) each.order.on_end({CommandEnd::Kind::Interrupted, deed});
    all_.clear();
}

}  // namespace wavetank
