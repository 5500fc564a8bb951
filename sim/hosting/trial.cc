#include "sim/hosting/trial.h"

#include <fmt/format.h>

#include "sim/hosting/exec/command_line.h"
#include "sim/hosting/exec/executable_plan.h"
#include "sim/hosting/library/system_library.h"
#include "sim/hosting/linux/system_call.h"
#include "sim/hosting/loader/elf_file.h"
#include "sim/hosting/sealed/sealed_process.h"

namespace wavetank {

Result<LibraryExports> exports_of_library(const std::string& path) {
    const auto library = SystemLibrary::load(path);
    if (!library.ok()) return library.error();
    // Its transport's own messages would count as the Raft's, and so a correct Raft could fail.
    if (!library.value()->has_threads() &&
        ElfFile(path).exported("wavetank_is_from_raft") != nullptr) {
        return Error{
            fmt::format("'{}' exports wavetank_is_from_raft, which is not supported; rebuild it "
                        "with the kit of this release, and without that function",
                        path)};
    }
    return library.value()->exports();
}

Result<ExecutableTraits> traits_of(const Executable& executable) {
    const Result<ExecutablePlan> plan = plan_of(executable);
    if (!plan.ok()) return plan.error();
    const ClientProtocol* protocol = plan.value().protocol.get();
    return ExecutableTraits{
        .cas = protocol == nullptr ? plan.value().is_maelstrom : protocol->has_cas(),
        .syncs_files = has_disk(executable),
        .uses_sockets = !plan.value().is_maelstrom,
        .takes_election_timeout = executable.command.contains("{election_ms}"),
        .takes_heartbeat_interval = executable.command.contains("{heartbeat_ms}"),
        .lacks_clients = executable.client == kNoClient};
}

std::vector<std::string> shell_words_of(const std::string& command) {
    Result<std::vector<std::string>> words = split_command(command);
    return words.ok() ? std::move(words.value()) : std::vector<std::string>();
}

std::optional<std::pair<uint32_t, uint32_t>> cluster_sizes_of(const std::string& command) {
    return servers_of_command(command);
}

int64_t usual_date() {
    return kUsualDate.nanos / seconds(1).nanos;
}

bool sets_date(const std::string& command) {
    return date_of_command(command).has_value();
}

std::optional<std::string> with_date(const std::string& command, int64_t date) {
    return word_of_date(date).transform(
        [&](const std::string& word) { return word + " " + command; });
}

std::optional<Error> missing_for_executables() {
    return missing_for_sealed_processes();
}

}  // namespace wavetank
