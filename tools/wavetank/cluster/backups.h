// The commands `backup`, `restore` and `recover`, and what an application adds to them if it keeps
// data beside its replicated state.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "core/backup/backup_file.h"
#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

struct Deployed;
struct Deployment;

// The data consists of named parts that never change. All three functions are set, or none.
struct DataBeside {
    using Names = std::vector<std::string>;
    // Adds the parts that `state` needs and that the backup lacks. Returns those that no server
    // has.
    std::function<Result<Names>(const Deployed& cluster, const Machine& state,
                                BackupWriter& backup)>
        save;
    // Returns the function that makes a part durable in this data directory.
    std::function<EachPart(const std::string& data)> restorer;
    // The parts that `state` needs and that this data directory lacks.
    std::function<Names(const std::string& data, const Machine& state)> lacking;
};

Result<int> backup_with(const Program& program, const Arguments& given, const DataBeside& beside);
Result<int> restore_with(const Program& program, const Arguments& given, const DataBeside& beside);
Result<int> recover_with(const Program& program, const Arguments& given, const DataBeside& beside);

// Verifies and describes a backup, and returns the exit code.
int inspect_backup(const Program& program, const std::string& path);

// The state of a running cluster, with every command that was answered before this call. Each
// request may take `patience`. Blocks.
Result<SavedState> download_state(const Deployed& cluster, Duration patience);

// The state after the last entry of the stopped server that has this folder.
Result<SavedState> state_in(const std::string& data, MakeMachine machine,
                            const Deployment& deployment);

// The old cluster may have reached higher terms than its saved state shows, and applications use
// terms as fencing tokens. So a new cluster leaves out this many.
inline constexpr uint64_t kTermsLeftOut = 1'000'000;

}  // namespace wavetank
