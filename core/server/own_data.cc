// Tries the commands of the log on the state machine.
#include "core/server/own_data.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "core/application/refuse.h"
#include "core/base/check.h"
#include "core/server/session_command.h"

namespace wavetank {
namespace {

std::string_view first_word(std::string_view text) {
    return text.substr(0, text.find_first_of(" \n"));
}

// An example is a weight, a blank, and a command.
bool begins_like(std::string_view command, const std::vector<std::string>& examples) {
    return std::ranges::any_of(examples, [&](std::string_view example) {
        return first_word(example.substr(example.find(' ') + 1)) == first_word(command);
    });
}

}  // namespace

bool has_only_foreign_commands(const Recovered& data, Machine& machine) {
    if (data.snapshot || data.entries.empty()) return false;
    std::string first_state;
    machine.freeze();
    while (!machine.save_some(first_state, std::size_t{1} << 20)) continue;

    const std::vector<std::string> examples = machine.examples();
    bool foreign = false;
    LogIndex index = data.base.index;
    for (const Entry& entry : data.entries) {
        index = index.next();
        if (entry.kind != EntryKind::Command) continue;
        const auto command = decode_session_command(entry.payload.bytes());
        if (!command || command->kind != SessionCommandKind::Command) continue;
        foreign = !begins_like(command->body, examples) &&
                  refusal_in(machine.apply({command->body, index, {}, command->session}));
        if (!foreign) break;
    }
    const bool loads_what_it_has_saved = machine.load(first_state);
    CHECK(loads_what_it_has_saved);
    return foreign;
}

}  // namespace wavetank
