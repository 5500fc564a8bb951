#include "core/backup/claim.h"

#include <fmt/format.h>

#include "core/server/own_data.h"

namespace wavetank {

std::optional<Error> refuse_foreign_data(Store& store, const Recovered& data, Machine& machine) {
    const Result<std::string> stored = store.application();
    if (!stored.ok()) return stored.error();
    const std::string own = machine.application_name();
    if (own.empty() || stored.value() == own) return std::nullopt;
    const Result<std::string> origin = store.origin();
    if (!origin.ok()) return origin.error();
    if (const auto other =
            other_application(machine, stored.value(), decode_origin(origin.value()))) {
        return Error{fmt::format(
            "its data belongs to the application {0}, and this program is {1}. Start the program "
            "of {0}. If that application has only been renamed, let application_name() return "
            "\"{0}\", or start once with --adopt, which destroys the data of any other application",
            *other, own)};
    }
    if (!origin.value().empty()) return std::nullopt;
    if (!has_only_foreign_commands(data, machine)) return std::nullopt;
    return Error{fmt::format(
        "its data seems to belong to another application: {0} knows none of the commands in its "
        "log. Start the program that wrote it. If that was {0}, start once with --adopt",
        own)};
}

std::optional<Error> claim(Store& store, const Machine& machine) {
    const Result<std::string> before = store.origin();
    if (!before.ok()) return before.error();
    Origin origin = origin_of(machine);
    origin.starts = decode_origin(before.value()).value_or(Origin()).starts;
    if (encode(origin) != before.value()) {
        if (auto error = store.set_origin(encode(origin))) return error;
    }
    const Result<std::string> stored = store.application();
    if (!stored.ok()) return stored.error();
    const std::string own = machine.application_name();
    if (own.empty() || stored.value() == own) return std::nullopt;
    // Without a chosen name, this removes another name: it would admit the wrong program.
    const std::string chosen = machine.chosen_name();
    return stored.value() == chosen ? std::nullopt : store.name_application(chosen);
}

Result<Origin> note_start(Store& store, uint64_t drawn) {
    const Result<std::string> record = store.origin();
    if (!record.ok()) return record.error();
    Origin origin = decode_origin(record.value()).value_or(Origin());
    if (!origin.starts.empty())
        drawn = (origin.starts.front() & Origin::kFolderBits) | (drawn & ~Origin::kFolderBits);
    origin.starts.insert(origin.starts.begin(), drawn);
    if (origin.starts.size() > Origin::kStartsKept) origin.starts.pop_back();
    if (auto error = store.set_origin(encode(origin))) return *std::move(error);
    return origin;
}

}  // namespace wavetank
