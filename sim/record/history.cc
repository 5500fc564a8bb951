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

namespace {

// The position in the history from which the write is known to have changed its key: its
// completion, or that of the first read which has returned its value. UINT64_MAX if there is none.
uint64_t known_to_be_done(const std::vector<Operation>& history, const Operation& write,
                          const std::vector<std::size_t>& shown) {
    const std::optional<KvCommand> command = decode_kv_command(write.command.body);
    if (!command || command->function == KvFunction::Get) return UINT64_MAX;
    if (write.outcome == OperationOutcome::Ok) {
        const std::optional<KvResult> result = decode_kv_result(write.result);
        return result && result->ok ? write.completed : UINT64_MAX;
    }
    uint64_t first = UINT64_MAX;
    for (const std::size_t place : shown) {
        const Operation& read = history[place];
        if (read.outcome != OperationOutcome::Ok || read.completed < write.invoked) continue;
        const std::optional<KvResult> result = decode_kv_result(read.result);
        if (result && !result->value.empty() && result->value == command->value)
            first = std::min(first, read.completed);
    }
    return write.outcome == OperationOutcome::Info ? first : UINT64_MAX;
}

}  // namespace

const Operation* missed_write(const std::vector<Operation>& history, std::size_t wrong,
                              const std::vector<std::size_t>& shown) {
    const Operation* last = nullptr;
    uint64_t last_end = 0;
    for (const std::size_t place : shown) {
        const uint64_t end = known_to_be_done(history, history[place], shown);
        if (end >= history[wrong].invoked || end < last_end) continue;
        last = &history[place];
        last_end = end;
    }
    return last;
}

std::string short_value(std::string_view value) {
    constexpr std::size_t kShown = 20;
    if (value.empty()) return "\"\"";
    if (value.size() <= 2 * kShown) return std::string(value);
    // The workload pads its values with underscores.
    const std::size_t shown = std::min(kShown, value.find_last_not_of('_') + 2);
    return fmt::format("{}... ({} bytes)", value.substr(0, shown), value.size());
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
