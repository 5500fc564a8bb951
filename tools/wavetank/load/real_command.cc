// Chooses the engine; all else is the usual command.
#include "tools/wavetank/load/real_command.h"

#include <fmt/format.h>

#include <filesystem>

#include "core/process/temporary_folder.h"
#include "reports/session.h"
#include "tools/cluster/host_group.h"
#include "tools/real/real_engine.h"
#include "tools/wavetank/base/build_info.h"
#include "tools/wavetank/simulate/commands.h"

namespace wavetank {
namespace {

namespace fs = std::filesystem;

constexpr const char* kKeptFolder = "kept";

Result<std::string> make_work_folder(const std::string& parent) {
    std::error_code ignored;  // then the folder cannot be made
    if (!parent.empty()) fs::create_directories(parent, ignored);
    Result<TemporaryFolder> folder = TemporaryFolder::make("real", parent);
    if (folder.ok()) return folder.value().release();
    return Error{folder.error().message + "; give another --dir for the servers"};
}

// A worker that was killed has left its cluster. Folders that are empty go, too.
void remove_work(const RealEngine::Places& places) {
    std::error_code ignored;
    for (fs::directory_iterator at(places.work, ignored), end; !ignored && at != end;
         at.increment(ignored)) {
        std::error_code in_use;
        if (at->path().filename() != kKeptFolder) fs::remove_all(at->path(), in_use);
    }
    if (fs::is_directory(places.kept, ignored)) fs::remove(places.kept, ignored);
    fs::remove(places.work, ignored);
}

Result<int> run_real(const Program& program, const Arguments& arguments) {
    for (const char* other : {"swarm", "matrix", "system", "upgrade", "check-determinism",
                              "digests", "coverage", "merge"}) {
        if (auto error = exclusive(arguments, "real", other)) return *error;
    }
    Duration timeout = kRunTimeout;
    if (auto error = read_option(arguments, "timeout", &timeout)) return *error;
    RealEngine::Places places;
    if (arguments.has("hosts")) {
        Result<std::vector<std::string>> hosts = read_hosts(arguments.text("hosts"));
        if (!hosts.ok()) return hosts.error();
        places.hosts = std::move(hosts.value());
    }
    const Result<std::string> work = make_work_folder(arguments.text("dir"));
    if (!work.ok()) return work.error();
    places.work = work.value();
    places.kept = arguments.text("out").empty() ? places.work + "/" + kKeptFolder
                                                : arguments.text("out") + "/real";
    const RealEngine engine(program.machine, places, timeout, !arguments.has("no-conformance"),
                            build_info());
    Program real = program;
    real.engine = &engine;
    Arguments all = arguments;
    all.options.try_emplace("jobs", std::vector<std::string>{"1"});  // runs slow each other down
    Result<int> code = kRunCommand.run(real, all);
    remove_work(places);
    return code;
}

Result<int> run_in_either(const Program& program, const Arguments& arguments) {
    if (arguments.has("real")) return run_real(program, arguments);
    for (const char* option : {"hosts", "dir"}) {
        if (arguments.has(option)) return Error{fmt::format("--{} needs --real", option)};
    }
    return kRunCommand.run(program, arguments);
}

}  // namespace

const Subcommand& run_in_both_worlds() {
    static const std::string kOptions = std::string(kRunCommand.options) + " real hosts= dir=";
    static const Subcommand kCommand{.name = kRunCommand.name,
                                     .summary = kRunCommand.summary,
                                     .options = kOptions.c_str(),
                                     .run = run_in_either,
                                     .help = kRunCommand.help,
                                     .more_help = kRunCommand.more_help};
    return kCommand;
}

}  // namespace wavetank
