// Translates between the operations of any application and those of the key-value store.
#include "sim/record/history.h"

#include <fmt/format.h>

#include <algorithm>

namespace wavetank {

Call call_of(const KvCommand& command) {
    const bool reads = command.function == KvFunction::Get;
    return {reads ? Call::Kind::Query : Call::Kind::Command, encode(command)};
}

std::vector<KvOperation> kv_operations(const std::vector<Operation>& operations) {
    std::vector<KvOperation> all;
    all.reserve(operations.size());
    for (const Operation& from : operations) {
        std::optional<KvCommand> command = decode_kv_command(from.command.body);
        CHECK(command.has_value());
        KvOperation& to = all.emplace_back(KvOperation{.client = from.client,
                                                       .number = from.number,
                                                       .session = from.session,
                                                       .sequence = from.sequence,
                                                       .command = std::move(*command),
                                                       .outcome = from.outcome,
                                                       .invoked = from.invoked,
                                                       .completed = from.completed,
                                                       .invoked_at = from.invoked_at,
                                                       .completed_at = from.completed_at});
        if (from.outcome != OperationOutcome::Ok) continue;
        if (std::optional<KvResult> result = decode_kv_result(from.result)) {
            to.result = std::move(*result);
        } else {
            to.outcome = OperationOutcome::Info;
            to.completed = UINT64_MAX;
        }
    }
    return all;
}

const Operation* missed_write(const std::vector<Operation>& history, std::size_t wrong,
                              const std::vector<std::size_t>& shown) {
    const Operation* last = nullptr;
    for (const std::size_t place : shown) {
        const Operation& write = history[place];
        const bool done =
            write.outcome == OperationOutcome::Ok && write.completed < history[wrong].invoked;
        if (!done || write.command.read_only()) continue;
        if (last == nullptr || write.completed > last->completed) last = &write;
    }
    return last;
}

std::string short_value(std::string_view value) {
    constexpr std::size_t kShown = 20;
    if (value.empty()) return "\"\"";
    if (value.size() <= 2 * kShown) return std::string(value);
    return fmt::format("{}... ({} bytes)", value.substr(0, kShown), value.size());
}

std::string words_of_command(std::string_view body) {
    if (const auto command = decode_kv_command(body)) {
        const KvFunction function = command->function;
        std::string words = std::string(name_of(function)) + " " + command->key;
        if (function == KvFunction::Get || function == KvFunction::Delete) return words;
        if (function == KvFunction::CompareAndSet) {
            words += " from " + short_value(command->expected) + " to";
        }
        return words + " " + short_value(command->value);
    }
    const auto readable = [](char c) { return static_cast<unsigned char>(c) >= ' '; };
    if (std::all_of(body.begin(), body.end(), readable)) return short_value(body);
    return std::to_string(body.size()) + " bytes";
}

}  // namespace wavetank
