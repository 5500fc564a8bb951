// The library is first loaded into another process. If it were loaded here, all workers would
// inherit its globals.
#include "tools/wavetank/simulate/system_option.h"

#include <fmt/format.h>

#include <fstream>

#include "core/base/text.h"
#include "reports/failure_folder.h"
#include "scenarios/run/simulation_engine.h"
#include "scenarios/run/worker_pool.h"
#include "sim/world/system_library.h"

namespace wavetank {
namespace {

constexpr const char* kTakesOrders = "takes orders";
constexpr const char* kShowsLog = "shows its log";
constexpr const char* kIsStore = "is a store";
constexpr const char* kHandlesDiskErrors = "handles disk errors";
constexpr const char* kHandlesDiskDamage = "handles disk damage";

RunRecord abilities_of(const std::string& path) {
    RunRecord record;
    const auto tell = [&](Verdict verdict, const char* ability, const std::string& message) {
        record.findings.push_back({.oracle = ability, .verdict = verdict, .message = message});
    };
    const auto library = SystemLibrary::load(path);
    if (!library.ok()) {
        tell(Verdict::Fail, "", library.error().message);
        return record;
    }
    if (library.value()->order != nullptr) tell(Verdict::Pass, kTakesOrders, "");
    if (library.value()->entry != nullptr) tell(Verdict::Pass, kShowsLog, "");
    if (library.value()->operation != nullptr) tell(Verdict::Pass, kIsStore, "");
    if (library.value()->handles(WT_DISK_ERRORS)) tell(Verdict::Pass, kHandlesDiskErrors, "");
    if (library.value()->handles(WT_DISK_DAMAGE)) tell(Verdict::Pass, kHandlesDiskDamage, "");
    return record;
}

// Loads the library in another process, and returns what it can do.
Result<SystemSetup> try_to_load(const std::string& path) {
    const auto abilities = in_own_process([&] { return abilities_of(path); });
    if (!abilities) return Error{fmt::format("loading '{}' ends the process", path)};
    SystemSetup system{.library = path};
    for (const Finding& finding : abilities->findings) {
        if (finding.verdict == Verdict::Fail) return Error{finding.message};
        system.takes_orders |= finding.oracle == kTakesOrders;
        system.shows_log |= finding.oracle == kShowsLog;
        system.is_store |= finding.oracle == kIsStore;
        system.handles_disk_errors |= finding.oracle == kHandlesDiskErrors;
        system.handles_disk_damage |= finding.oracle == kHandlesDiskDamage;
    }
    return system;
}

// True for the folder of a failure that was found with --system.
bool is_of_other_system(const std::string& path) {
    std::ifstream file(path + "/" + kReproduceFile);
    std::string line;
    while (std::getline(file, line)) {
        if (line.find(" --system ") != std::string::npos) return true;
    }
    return false;
}

// Both versions must have an ability, so that a scenario can use it during the whole run.
Result<SystemSetup> system_of(const Arguments& arguments) {
    Result<SystemSetup> system = try_to_load(arguments.text("system"));
    if (!system.ok()) return Error{"--system: " + system.error().message};
    if (!arguments.has("upgrade")) return system;
    const Result<SystemSetup> upgrade = try_to_load(arguments.text("upgrade"));
    if (!upgrade.ok()) return Error{"--upgrade: " + upgrade.error().message};
    if (system.value().is_store != upgrade.value().is_store) {
        return Error{"--upgrade: only one of the two libraries exports wavetank_operation"};
    }
    system.value().upgrade = upgrade.value().library;
    system.value().takes_orders &= upgrade.value().takes_orders;
    system.value().shows_log &= upgrade.value().shows_log;
    system.value().handles_disk_errors &= upgrade.value().handles_disk_errors;
    system.value().handles_disk_damage &= upgrade.value().handles_disk_damage;
    return system;
}

}  // namespace

std::optional<Error> missing_system(const Arguments& arguments) {
    for (const std::string& word : arguments.words) {
        if (arguments.has("system") || !is_of_other_system(word)) continue;
        return Error{fmt::format("'{}' is a run with --system; give that option again ({}/{})",
                                 word, word, kReproduceFile)};
    }
    return std::nullopt;
}

Result<int> run_with_system(const Program& program, const Arguments& arguments,
                            CommandFunction command) {
    if (!arguments.has("system")) {
        if (arguments.has("upgrade")) return Error{"--upgrade needs --system"};
        if (auto error = missing_system(arguments)) return *error;
        return command(program, arguments);
    }
    if (!program.examples.empty()) {
        return Error{"--system is only for the key-value store of `wavetank`"};
    }
    const Result<SystemSetup> system = system_of(arguments);
    if (!system.ok()) return system.error();
    const SimulationEngine engine(program.machine, system.value());
    Program other = program;
    other.engine = &engine;
    return command(other, arguments);
}

std::string words_of(const SystemSetup& system) {
    if (system.empty()) return "";
    const std::string upgrade =
        system.upgrade.empty() ? "" : " --upgrade " + shell_quoted(system.upgrade);
    return "--system " + shell_quoted(system.library) + upgrade;
}

std::string system_note(const SystemSetup& system) {
    const char* outside = system.is_store
                              ? "linearizability, progress after the faults, crashes"
                              : "linearizability, acknowledged writes, equal state machines, one "
                                "leader per term, progress after the faults, crashes";
    const char* inside = "";
    if (system.shows_log) {
        inside = "; and inside: terms, votes, logs, commits";
    } else if (!system.is_store) {
        inside =
            "; and inside: terms and votes, if wavetank_look shows them. If the library exports "
            "wavetank_entry, its logs and commits are checked, too";
    }
    std::string out = fmt::format("servers of {}\n", printable(system.library));
    const auto add = [&out](const std::string& text) {
        for (const std::string& line : wrapped(text, kScreenColumns)) out += line + "\n";
    };
    add(fmt::format("checked from outside: {}{}", outside, inside));
    if (!system.takes_orders) {
        add("not tested, because the library does not export wavetank_order: membership changes, "
            "disks that are lost for good, leadership transfers");
    }
    return out;
}

}  // namespace wavetank
