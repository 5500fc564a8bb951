// Chooses the engine; all else is the usual command.
#include <fmt/format.h>

#include <filesystem>

#include "core/process/temporary_folder.h"
#include "reports/session.h"
#include "tools/cluster/host_group.h"
#include "tools/real/real_engine.h"
#include "tools/wavetank/base/build_info.h"
#include "tools/wavetank/load/commands.h"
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
    Duration timeout = kRunTimeout;
    option::kTimeout.read(arguments, &timeout);
    RealEngine::Places places;
    if (option::kHosts.in(arguments)) {
        Result<std::vector<std::string>> hosts = read_hosts(option::kHosts.text(arguments));
        if (!hosts.ok()) return hosts.error();
        places.hosts = std::move(hosts.value());
    }
    const Result<std::string> work = make_work_folder(option::kDir.text(arguments));
    if (!work.ok()) return work.error();
    places.work = work.value();
    places.kept = option::kOut.text(arguments).empty() ? places.work + "/" + kKeptFolder
                                                       : option::kOut.text(arguments) + "/real";
    const RealEngine engine(program.machine, places, timeout, !option::kNoConformance.in(arguments),
                            build_info());
    Program real = program;
    real.engine = &engine;
    Arguments all = arguments;
    all.options.try_emplace(option::kJobs.name,
                            std::vector<std::string>{"1"});  // runs slow each other down
    Result<int> code = kRunCommand.run(real, all);
    remove_work(places);
    return code;
}

Result<int> run_in_either(const Program& program, const Arguments& arguments) {
    return option::kReal.in(arguments) ? run_real(program, arguments)
                                       : kRunCommand.run(program, arguments);
}

}  // namespace

constexpr CommandRow kRunOrRealRows[] = {row::like(kRunCommand)};
constexpr CommandTable kRunOrRealCommand{
    .name = "run", .summary = nullptr, .rows = kRunOrRealRows, .run = run_in_either};

}  // namespace wavetank
