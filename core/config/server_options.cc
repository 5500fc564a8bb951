// The rules between options.
#include "core/config/server_options.h"

#include <fmt/format.h>

namespace wavetank {
namespace {

struct Span {
    const char* name;
    Duration value;
};

// Reports the error at the field that is in the file, because the other may be a default.
void check_order(const Block& block, const Span& low, const Span& high) {
    if (low.value < high.value) return;
    const auto note = [&](const Span& span) {
        return block.has(span.name) ? "" : " (the default)";
    };
    block.error(
        block.has(high.name) ? high.name : low.name,
        fmt::format("{} is {}{}, not longer than {} {}{}; make it longer", high.name,
                    to_string(high.value), note(high), low.name, to_string(low.value), note(low)));
}

}  // namespace

void check_fields(const Block& block, Options* options) {
    if (bool interim = true; block.read("interim_leader", &interim) && !interim) {
        block.notice("interim_leader",
                     "interim_leader: false has no effect: a witness always leads until another "
                     "voter has its log; remove the field");
    }
    const std::size_t mistakes = block.notes().mistakes.size();
    const Span least{"election_timeout_min", options->election_timeout_min};
    check_order(block, least, {"election_timeout_max", options->election_timeout_max});
    check_order(block, {"heartbeat_interval", options->heartbeat_interval}, least);
    if (mistakes != block.notes().mistakes.size()) return;
    // Rules between options that only the core knows.
    Options of_a_server = *options;
    of_a_server.id = ServerId(1);
    const char* why = "";
    if (!of_a_server.valid(&why)) {
        block.error(fmt::format("these options do not go together: {}", why));
    }
}

}  // namespace wavetank
