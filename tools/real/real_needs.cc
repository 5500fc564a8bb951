// Everything is refused that is not named here as possible, so a new kind of step is refused, too.
#include "tools/real/real_needs.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <variant>
#include <vector>

#include "core/base/text.h"
#include "core/config/tokens.h"
#include "sim/fault/targets.h"
#include "sim/setup/start.h"

namespace wavetank {
namespace {

// The relay has a port for each pair of servers.
constexpr uint32_t kRealServersMax = 25;

// The first line of each field. "network.loss" is any field `loss` inside of `network`.
std::map<std::string, int> lines_of_fields(std::string_view text) {
    std::map<std::string, int> lines;
    const std::vector<Token> tokens = tokenize(text);
    std::string outermost;
    int depth = 0;
    for (std::size_t i = 0; i + 1 < tokens.size(); ++i) {
        const Token& token = tokens[i];
        if (token.opens()) ++depth;
        if (token.closes()) --depth;
        const bool is_field = tokens[i + 1].is(':') || tokens[i + 1].opens();
        if (token.kind != TokenKind::Name || !is_field) continue;
        if (depth == 0) outermost = token.text;
        lines.emplace(depth == 0 ? outermost : fmt::format("{}.{}", outermost, token.text),
                      token.place.line);
    }
    return lines;
}

struct SettingNeed {
    bool is_needed;
    std::string field;
    std::string words;
};

// TCP hides all of these.
std::vector<SettingNeed> link_needs(const LinkQuality& quality, const std::string& block) {
    return {{!quality.loss.never(), block + ".loss", "single messages that are lost"},
            {!quality.duplicate.never(), block + ".duplicate", "repeated messages"},
            {!quality.reorder.never(), block + ".reorder", "reordered messages"},
            {!quality.corrupt.never(), block + ".corrupt", "changed messages"},
            {quality.bytes_per_second > 0, block + ".bytes_per_second", "a limited bandwidth"}};
}

bool is_real_fault(NemesisKind kind) {
    using enum NemesisKind;
    constexpr NemesisKind kReal[] = {Crash,         CrashLeader,  CrashSeveral,  CrashLoop,
                                     Pause,         Partition,    IsolateLeader, IsolateLeaders,
                                     OneWay,        HalfDeadLink, Clog,          SlowLink,
                                     ChangeMembers, Transfer,     Snapshot};
    return std::ranges::find(kReal, kind) != std::end(kReal);
}

std::vector<SettingNeed> nemesis_needs(const NemesisSetup& nemesis) {
    std::vector<SettingNeed> needs;
    if (nemesis.slow_link > 0) needs = link_needs(nemesis.slow, "nemesis");
    for (const NemesisFault& fault : kNemesisFaults) {
        needs.push_back({nemesis.*fault.weight > 0 && !is_real_fault(fault.kind),
                         fmt::format("nemesis.{}", fault.name),
                         fmt::format("the random fault {}", fault.name)});
    }
    needs.push_back(
        {nemesis.crash_at_writes > 0, "nemesis.crash_at_writes", "crashes at chosen writes"});
    needs.push_back({nemesis.witnesses_max > 0, "nemesis.witnesses_max", "new witnesses"});
    return needs;
}

constexpr const char* kWholeLog =
    "snapshots of an application, whose replies are judged by the whole log";

std::vector<SettingNeed> application_needs(const Setup& setup) {
    return {{!setup.system.hosts.empty(), "", "the log of an application from another host"},
            {setup.options.snapshot_entries > 0, "options.snapshot_entries", kWholeLog},
            {setup.options.snapshot_bytes > 0, "options.snapshot_bytes", kWholeLog},
            {setup.nemesis && setup.nemesis->snapshot > 0, "nemesis.snapshot", kWholeLog},
            {!setup.liveness.owed, "liveness.owed",
             "the log of an application without a recovery of the cluster"}};
}

std::vector<SettingNeed> setting_needs(const Setup& setup) {
    const DiskQuality usual;
    const DiskQuality& disk = setup.disk;
    const auto between_servers = [](const MessageFault& fault) { return fault.from && fault.to; };
    std::vector<SettingNeed> needs = {
        {setup.servers > kRealServersMax, "servers",
         fmt::format("more than {} servers", kRealServersMax)},
        {disk.write != usual.write, "disk.write", "a disk of a chosen speed"},
        {disk.bytes_per_second > 0, "disk.bytes_per_second", "a disk of a chosen speed"},
        {disk.on_crash != usual.on_crash, "disk.on_crash", "a loss of power"},
        {!disk.powersafe_overwrite, "disk.powersafe_overwrite", "a loss of power"},
        {!setup.disks.empty(), "server_disk", "a simulated disk"},
        {setup.processor.has_value(), "processor", "a processor of a chosen speed"},
        {!setup.clocks.empty(), "clock", "a simulated clock"},
        {setup.options.lease_duration > Duration(), "options.lease_duration",
         "clocks with a known error"},
        {setup.past_entries > 0, "past_entries", "a log from before the run"},
        {!setup.initial.empty(), "initial", "a log from before the run"},
        {setup.beyond_limit, "beyond_limit", "disk faults"},
        {!setup.server_options.empty(), "server_options", "options that differ between servers"},
        {!setup.server_sessions.empty(), "server_sessions", "limits that differ between servers"},
        {std::ranges::any_of(setup.message_faults, between_servers), "message_fault",
         "faults of single messages between servers"},
        // Only the log tells whether the servers had forgotten the id of a repeated command.
        {setup.workload.repeats > 0, "clients.repeats", "commands that are repeated by their id"}};
    const auto add = [&needs](const std::vector<SettingNeed>& more) {
        needs.insert(needs.end(), more.begin(), more.end());
    };
    if (setup.judged_by_log) add(application_needs(setup));
    add(link_needs(setup.network, "network"));
    for (const LinkSetup& link : setup.links) add(link_needs(link.quality, "link"));
    if (setup.nemesis) add(nemesis_needs(*setup.nemesis));
    return needs;
}

std::string question_need(const Expect& question) {
    if (question.of) return question.of->is_about_key() ? "the keys of single servers" : "";
    using enum Metric;
    constexpr Metric kShown[] = {Leader,      Leaders,       HighestTerm,    Commit,         Behind,
                                 Voters,      OperationsOk,  OperationsOpen, Learners,       Joint,
                                 ChangesDone, TransfersDone, LogEntries,     SessionsExpired};
    if (std::ranges::find(kShown, question.metric) != std::end(kShown)) return "";
    return facts_of(question.metric).words;
}

template <class... Kinds>
bool is_one_of(const Action& action) {
    return (std::holds_alternative<Kinds>(action) || ...);
}

std::string action_need(const Action& action, const Setup& setup) {
    if (const auto* restart = std::get_if<Restart>(&action)) {
        return restart->sessions ? "limits that differ between servers" : "";
    }
    if (const auto* change = std::get_if<ChangeLinks>(&action)) {
        for (const SettingNeed& need : link_needs(change->quality, "")) {
            if (need.is_needed && change->change == LinkChange::Quality) return need.words;
        }
        return "";
    }
    if (const auto* change = std::get_if<ChangeMembership>(&action)) {
        const bool has_any = change->as == MemberKind::Witness || !change->witnesses.empty() ||
                             !setup.witnesses.empty();
        return has_any ? "membership changes with witnesses" : "";
    }
    const bool needs_backups = is_one_of<MakeBackup, RestoreBackup, Recover>(action);
    if (setup.judged_by_log && is_one_of<TakeSnapshot>(action)) return kWholeLog;
    if (needs_backups && setup.judged_by_log) return "the backup or recovery of an application";
    if (needs_backups) return setup.system.hosts.empty() ? "" : "a backup or recovery with --hosts";
    if (is_one_of<Crash, Pause, Resume, Partition, HealNetwork, TransferLeadership, TakeSnapshot,
                  Invoke, RunClients, RunNemesis, Mark, Expect, MeasureTime, Choose, Always>(
            action)) {
        return "";
    }
    return is_one_of<ChangeClock>(action) ? "a simulated clock" : "a simulated disk";
}

std::string step_need(const Step& step, const Setup& setup) {
    for (const Expect* question : questions_of(step)) {
        if (std::string need = question_need(*question); !need.empty()) return need;
    }
    return step.action ? action_need(*step.action, setup) : "";
}

// Without the time in which steps wait for conditions.
Duration least_time_of(const Setup& setup) {
    Duration time;
    for (const Step& step : setup.timeline) {
        time = std::max(time + step.after.value_or(Duration()), step.at.value_or(Duration()));
    }
    return std::max(time, setup.duration);
}

std::string with_line(const std::string& need, int64_t line) {
    return line > 0 ? fmt::format("{} (line {})", need, line) : need;
}

}  // namespace

std::string needs_simulator(const Setup& setup, std::string_view text, Duration time_max) {
    std::map<std::string, int> lines = lines_of_fields(text);
    for (const SettingNeed& need : setting_needs(setup)) {
        if (need.is_needed) return with_line(need.words, lines[need.field]);
    }
    if (setup.nemesis && setup.nemesis->change_members > 0 && !setup.witnesses.empty()) {
        return with_line("membership changes with witnesses", lines["nemesis.change_members"]);
    }
    for (const Step& step : setup.timeline) {
        const std::string need = step_need(step, setup);
        if (!need.empty()) return with_line(need, step.written ? step.written->line : 0);
    }
    const Result<Deployment> read =
        parse_deployment(print_deployment(deployment_of(setup, 1)), "its cluster");
    if (!read.ok()) {
        return with_line("what the file of a real cluster cannot say", lines["options"]) + ": " +
               read.error().message.substr(0, read.error().message.find('\n'));
    }
    if (const Duration time = least_time_of(setup); time >= time_max) {
        return fmt::format("at least {} of real time, and --timeout allows {}", rounded(time),
                           to_string(time_max));
    }
    return "";
}

Deployment deployment_of(const Setup& setup, uint16_t first_port) {
    Deployment deployment;
    deployment.cluster = 1;
    deployment.options = setup.options;
    deployment.options.priority = Options::kPriorityMax;
    deployment.sessions = setup.sessions;
    deployment.log_files = setup.disk.storage != StorageKind::Sqlite;
    const Configuration members = initial_members(setup);
    for (uint32_t i = 0; i < setup.servers; ++i) {
        const ServerId id(i + 1);
        const DeployedRole unless_voter =
            members.contains(id) ? DeployedRole::Learner : DeployedRole::Spare;
        deployment.servers.push_back(
            {.id = id,
             .host = "127.0.0.1",
             .port = static_cast<uint16_t>(first_port + i),
             .role = members.is_voter(id) ? DeployedRole::Voter : unless_voter,
             .priority = priority_of(setup, id)});
    }
    return deployment;
}

}  // namespace wavetank
