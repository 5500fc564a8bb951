// What operators do with a real cluster through `wavetank client`: look at its status, change its
// members, transfer the leadership, take a snapshot.
#pragma once

#include <string>
#include <vector>

#include "core/service/deployed.h"
#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

struct ClientCall {
    std::vector<std::string> words;  // the operation and its arguments
    std::string role;                // value of --role
    std::string request_id;          // value of --request-id; empty: none
    Deployed deployment;
    Duration timeout = seconds(10);
    std::string* json = nullptr;  // see run_with_json
};

// Returns the exit code, like the others.
int show_status(const Program& program, const Deployed& deployment, std::string* json);
// These return an error if the words are wrong.
Result<int> change_members(const Program& program, const ClientCall& call);
Result<int> transfer_leadership(const Program& program, const ClientCall& call);
Result<int> take_snapshot(const Program& program, const ClientCall& call);

// For applications other than the key-value store: `do TEXT` or only `TEXT` is a command, `ask
// TEXT` a query, and `watch TEXT` prints each new answer to it.
Result<int> send_text(const Program& program, const ClientCall& call);

}  // namespace wavetank
