#include "sim/fault/own_commands.h"

#include <fmt/format.h>

#include "core/base/text.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

using EndKind = CommandEnd::Kind;

constexpr const char* kStarts = "starts";
// By CommandRole.
constexpr const char* kRoleWords[] = {"set-up", "workload", "fault", "check"};

std::string last_line_of(const CommandEnd& end) {
    std::vector<std::string_view> lines = lines_of(end.last_lines);
    std::erase(lines, "");
    return lines.empty() ? "" : std::string(lines.back());
}

// "exits with status 1: the queue has lost 17"
std::string deed_with_reason(const CommandEnd& end) {
    return end.deed + (last_line_of(end).empty() ? "" : ": " + last_line_of(end));
}

std::string with_last_lines(const CommandEnd& end) {
    if (lines_of(end.last_lines).size() <= 1) return deed_with_reason(end);
    std::string lines = indented(end.last_lines, "  ");
    if (lines.ends_with('\n')) lines.pop_back();
    return deed_with_reason(end) + "\nits last lines:\n" + lines;
}

// Failures with the same words, but other numbers, have one cause.
void report_by_words(Findings& findings, std::string_view rule, std::string words,
                     const std::string& message, Subject subject) {
    std::erase_if(words, [](char each) { return each >= '0' && each <= '9'; });
    findings.report({rule, "own_commands", words.c_str()}, printable(message), {},
                    std::move(subject));
}

}  // namespace

void OwnCommands::judge_by(Judging judging) {
    judging_ = std::move(judging);
    if (judging_.judges_assertions)
        world_.commands()->on_assertion = std::bind_front(&OwnCommands::on_assertion, this);
}

void OwnCommands::run(CommandRole role, const std::string& command, std::vector<uint32_t> servers,
                      Done done) {
    const bool is_for_one = world_.commands()->habits_of(command).is_for_one_server;
    if (servers.empty()) {
        for (const ServerId id : world_.committed_configuration().configuration.all()) {
            if (is_for_one || servers.empty()) servers.push_back(id.value() - 1);
        }
    }
    const auto group =
        std::make_shared<std::pair<std::size_t, Done>>(servers.size(), std::move(done));
    for (const uint32_t position : servers) {
        const std::string name =
            fmt::format("the {} '{}'{}", kRoleWords[static_cast<std::size_t>(role)], command,
                        is_for_one ? fmt::format(" for server {}", position + 1) : "");
        const auto copy = std::make_shared<Copy>(role, command, position, name, group);
        ++running_[static_cast<std::size_t>(role)];
        if (role == CommandRole::Fault) faults_[command];
        if (role == CommandRole::Workload) {
            workloads_.push_back(copy);
        } else {
            limit_time(copy);
        }
        attempt(copy);
    }
}

void OwnCommands::run_in_order(CommandRole role, std::vector<std::string> commands, Done done) {
    if (commands.empty()) return done();
    const std::string first = commands.front();
    commands.erase(commands.begin());
    run(role, first, {}, [=, this, done = std::move(done)] { run_in_order(role, commands, done); });
}

bool OwnCommands::end_workloads() {
    if (!workloads_.empty() && !std::exchange(is_recovered_, true)) {
        world_.commands()->announce_recovery();
        for (const CopyRef& copy : workloads_) limit_time(copy);
    }
    return running(CommandRole::Workload) == 0;
}

void OwnCommands::attempt(const CopyRef& copy) {
    Node& node = world_.node(copy->position);
    copy->began = world_.now();
    world_.note(static_cast<uint64_t>(copy->role) << 32 | copy->position);
    tell(*copy, kStarts);
    if (world_.commands()->habits_of(copy->command).needs_stopped_server) {
        if (node.running()) node.set_crash_cause(CrashCause::Kill);
        copy->stop = ongoing_.crash(copy->position, CrashMoment::Now);
        ++disks_held_;
    }
    world_.commands()->start({copy->command, node.id(), copy->name,
                              kRoleWords[static_cast<std::size_t>(copy->role)],
                              std::bind_front(&OwnCommands::on_end, this, copy)});
}

// One that has crashed with its server starts again with it.
void OwnCommands::attempt_later(const CopyRef& copy) {
    agenda_.at(world_.now() + copy->pause, [this, copy] {
        const bool awaits_server =
            copy->last.kind == EndKind::Interrupted && !world_.node(copy->position).running();
        awaits_server ? attempt_later(copy) : attempt(copy);
    });
    copy->pause = std::min(copy->pause * 3 / 2, seconds(1));
}

void OwnCommands::release_disk(Copy& copy) {
    if (!copy.stop) return;
    --disks_held_;
    ongoing_.end(*std::exchange(copy.stop, std::nullopt));
}

void OwnCommands::on_end(const CopyRef& copy, const CommandEnd& end) {
    if (copy->has_ended) return;
    copy->last = end;
    world_.note(static_cast<uint64_t>(end.kind));
    tell(*copy, end.deed);
    release_disk(*copy);
    const bool repeats = end.kind == EndKind::Interrupted ||
                         (copy->role == CommandRole::Setup && end.kind != EndKind::Succeeded);
    if (repeats && copy->role != CommandRole::Fault) return attempt_later(copy);
    copy->has_ended = true;
    --running_[static_cast<std::size_t>(copy->role)];
    judge(*copy);
    auto& [left, done] = *copy->group;
    if (--left == 0 && done && !judging_.findings->ends_run()) done();
}

void OwnCommands::judge(const Copy& copy) {
    const CommandEnd& end = copy.last;
    if (copy.role == CommandRole::Setup) return;
    if (copy.role == CommandRole::Fault) {
        FaultRuns& runs = faults_[copy.command];
        runs.has_succeeded |= end.kind == EndKind::Succeeded;
        if (end.kind != EndKind::Succeeded) runs.failure = printable(deed_with_reason(end));
        if (end.kind == EndKind::Succeeded && world_.now() > copy.began)
            runs.took = world_.now() - copy.began;
        return;
    }
    const std::string_view rule = copy.role == CommandRole::Check ? kCheckRule : kWorkloadRule;
    const std::string message = copy.name + " " + with_last_lines(end);
    if (end.kind == EndKind::Succeeded) {
        passed_.insert(printable(fmt::format("the {} '{}'", rule, copy.command)));
    } else if (end.kind == EndKind::CannotTell) {
        judging_.findings->unknown(rule, printable(message));
    } else {
        report_by_words(*judging_.findings, rule, copy.command + last_line_of(end), message, {});
    }
}

// Nobody waits for a fault any longer, unless it keeps a server down.
void OwnCommands::limit_time(const CopyRef& copy) {
    agenda_.at(world_.now() + judging_.patience, [this, copy] {
        if (copy->has_ended) return;
        const bool has_failed = copy->last.kind != EndKind::Succeeded;
        const std::string time = to_string(judging_.patience);
        if (copy->role == CommandRole::Fault && !copy->stop)
            return on_end(copy, {EndKind::Failed, "has not ended within " + time});
        std::string why = fmt::format("{} has not ended within {}", copy->name, time);
        if (copy->role == CommandRole::Workload) {
            why +=
                " after the recovery; it must end when the file /run/recovered exists, which only "
                "the "
                "machine of the commands has";
        } else if (copy->role == CommandRole::Setup && has_failed) {
            why = fmt::format("{} has not succeeded within {}; it {}", copy->name, time,
                              with_last_lines(copy->last));
        }
        judging_.give_up(printable(why));
    });
}

void OwnCommands::on_assertion(const Assertion& assertion) {
    using enum Assertion::State;
    const auto& [state, message, place, details, who, server] = assertion;
    if (state == Unreadable) {
        return judging_.findings->unknown(
            kAssertionRule, printable(who + " writes an assertion that is no JSON: " + message));
    }
    if (state == Broken) {
        return report_by_words(
            *judging_.findings, kAssertionRule, message,
            fmt::format("{} breaks the assertion '{}' at {}{}", who, message, place,
                        details.empty() ? "" : "\nits details: " + details),
            server ? subject_of(server) : Subject());
    }
    auto& [name, known] = *assertions_.try_emplace(printable(message), Awaited).first;
    known = std::max(known, state);
    if (state == Reached && server)
        world_.pair_coverage().on_state(server.value() - 1, name.c_str(), world_.now());
}

// Only the start of a fault command is a fault of the story.
void OwnCommands::tell(const Copy& copy, const std::string& deed) {
    if (!world_.tracing()) return;
    const bool is_fault = copy.role == CommandRole::Fault && deed == kStarts;
    World::TraceLine line{.kind = is_fault ? TraceKind::Fault : TraceKind::Check,
                          .fault = FaultKind::Command};
    if (is_fault) line.concerned = {world_.node(copy.position).id()};
    world_.trace(std::move(line), printable(copy.name + " " + deed));
}

}  // namespace wavetank
