// Compares the stored name with that of the program.
#include "core/backup/claim.h"

#include <fmt/format.h>

#include "core/server/own_data.h"

namespace wavetank {

std::optional<Error> refuse_foreign_data(Store& store, const Recovered& data, Machine& machine) {
    const Result<std::string> stored = store.application();
    if (!stored.ok()) return stored.error();
    const std::string own = machine.application_name();
    if (own.empty() || stored.value() == own) return std::nullopt;
    // A store does not say whether its name was chosen, or is that of a class in release 0.2.0.
    const bool may_be_chosen = !stored.value().empty() && machine.chosen_name().empty();
    if (may_be_chosen || machine.excludes_name(stored.value())) {
        return Error{
            fmt::format("its data belongs to the application {0}, and this program is {1}. Start "
                        "the program of "
                        "{0}. If that application has only been renamed, let application_name() "
                        "return \"{0}\", "
                        "or start once with --adopt",
                        stored.value(), own)};
    }
    if (!has_only_foreign_commands(data, machine)) return std::nullopt;
    return Error{fmt::format(
        "its data seems to belong to another application: {0} knows none of the commands in its "
        "log. Start the program that wrote it. If that was {0}, start once with --adopt",
        own)};
}

std::optional<Error> claim(Store& store, const Machine& machine) {
    const Result<std::string> stored = store.application();
    if (!stored.ok()) return stored.error();
    const std::string own = machine.application_name();
    if (own.empty() || stored.value() == own) return std::nullopt;
    // Without a chosen name, this removes another name: it would admit the wrong program.
    const std::string chosen = machine.chosen_name();
    return stored.value() == chosen ? std::nullopt : store.name_application(chosen);
}

}  // namespace wavetank
