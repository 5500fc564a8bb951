// What a program finds out about a system before its first seed, and in a trial run.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/base/result.h"
#include "core/system/wavetank_system.h"
#include "sim/hosting/executable.h"
#include "sim/world/capabilities.h"

namespace wavetank {

// Loads the library, so this process is unfit for runs afterwards. Its habits are not known yet.
Result<LibraryExports> exports_of_library(const std::string& path);

// What the words of its user say of an executable. It is not known yet what its servers print, and
// whether they really have compare-and-set and sync files. The error begins with the option that is
// wrong. It starts no process.
Result<ExecutableTraits> traits_of(const Executable& executable);
// The words of a command, with the quotes and backslashes of a POSIX shell; none if it is wrong.
std::vector<std::string> shell_words_of(const std::string& command);
// The least and the most servers that the swarm may start. Nothing if the command does not say.
std::optional<std::pair<uint32_t, uint32_t>> cluster_sizes_of(const std::string& command);

// Dates are seconds since 1970. A run begins at the usual one, unless its command sets another.
int64_t usual_date();
bool sets_date(const std::string& command);
// The command with the word that sets this date. Nothing if no run can have it.
std::optional<std::string> with_date(const std::string& command, int64_t date);

// What keeps them from running on this machine. It starts one process to find out.
std::optional<Error> missing_for_executables();

// What the servers of an executable have done in one run, beyond what the simulator sees of them.
struct ExecutableFacts {
    struct Answers {
        uint64_t done = 0;
        uint64_t absent = 0;
        uint64_t not_understood = 0;
        std::string example = {};  // the last one that was not understood, shortened
    };
    std::array<Answers, WT_CAS + 1> answers = {};  // by the kind of the operation
    uint64_t requests = 0;                         // that a server has accepted
    uint64_t refusals = 0;
    std::string last_answer = {};  // shortened; empty if its meaning needs no pattern of the user

    // These three: of server 1.
    uint16_t client_port = 0;
    std::set<uint16_t> open_ports = {};               // on which its processes have listened
    std::set<uint16_t> ports_of_client_program = {};  // a part of them

    std::map<uint32_t, wt_state> states = {};  // the last of each server
    std::set<uint32_t> senders = {};           // the servers that have sent data to another one
    std::set<uint32_t> answerers = {};         // those that have answered or refused a client
    ExecutableTraits printed = {};             // only those that single lines show
    bool names_commit = false;                 // a pattern has {commit}
    bool has_entry_lines = false;              // a server has printed one
    std::string last_lines = {};               // of server 1, when the run ended
    RealInputs inputs = {};
    // Set by the caller; may be empty. It gets the real path of each file of the user that is
    // opened.
    std::function<void(const std::string&)> on_opened = {};
};

}  // namespace wavetank
