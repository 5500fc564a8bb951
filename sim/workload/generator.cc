// Draws functions by their weights, and then keys and values.
#include "sim/workload/generator.h"

#include <algorithm>
#include <array>
#include <sstream>
#include <utility>

#include "core/base/check.h"

namespace wavetank {
namespace {

std::string padded(std::string value, uint32_t bytes) {
    if (value.size() < bytes) value.resize(bytes, '_');
    return value;
}

// By KvFunction, from 1.
std::array<uint32_t, 5> weights_of(const OperationMix& mix) {
    const auto& [get, put, append, cas, erase] = mix;
    return {get, put, append, cas, erase};
}

std::vector<SampleCall> key_value_samples(const WorkloadSetup& setup) {
    const auto value = [&](KvFunction writer) {
        return padded(name_of(writer), setup.value_bytes);
    };
    std::vector<SampleCall> samples;
    const auto add = [&](KvFunction function) {
        KvCommand command{.function = function, .key = "probe"};
        if (function != KvFunction::Get && function != KvFunction::Delete)
            command.value = value(function);
        if (function == KvFunction::CompareAndSet) command.expected = value(KvFunction::Put);
        samples.push_back({static_cast<std::size_t>(function), call_of(command)});
    };
    add(KvFunction::Put);
    // In this order the cas succeeds, and the append has a value to extend.
    constexpr KvFunction kOthers[] = {KvFunction::CompareAndSet, KvFunction::Append,
                                      KvFunction::Delete};
    const auto weights = weights_of(setup.mix);
    static_assert(std::size(kOthers) + 2 == std::tuple_size_v<decltype(weights)>);
    for (const KvFunction function : kOthers) {
        if (setup.clients == 0 || weights[static_cast<std::size_t>(function) - 1] == 0) continue;
        if (function == KvFunction::Delete) add(KvFunction::Get);
        add(function);
    }
    add(KvFunction::Get);
    if (setup.watches.never()) return samples;
    add(KvFunction::Get);
    samples.back().call.kind = Call::Kind::Watch;
    return samples;
}

}  // namespace

std::string name_of_kind(const WorkloadSetup& setup, std::size_t kind) {
    if (setup.commands.empty()) return name_of(static_cast<KvFunction>(kind));
    if (kind >= setup.commands.size()) return "query";  // see TextGenerator
    const std::string& text = setup.commands[kind];
    return std::string("\"").append(text, text.find(' ') + 1).append("\"");
}

std::vector<SampleCall> sample_calls(WorkloadSetup setup, const Chance& chance, uint32_t client) {
    if (setup.commands.empty()) return key_value_samples(setup);
    setup.keys = 1;
    std::vector<SampleCall> samples = TextGenerator(setup, chance, client).one_of_each();
    if (samples.back().call.read_only() || (setup.readers == 0 && !setup.for_key_value))
        return samples;
    for (SampleCall& read : TextGenerator(setup, chance, client, true).one_of_each())
        samples.push_back(std::move(read));
    return samples;
}

std::string name_of_key(uint64_t set, uint64_t key) {
    if (set == 0) return std::string("k").append(std::to_string(key));
    return std::to_string(set) + ".k" + std::to_string(key);
}

KvFunction KvGenerator::draw_function() {
    if (reads_only_) return KvFunction::Get;
    const auto weights = weights_of(setup_.mix);
    uint64_t total = 0;
    for (const uint32_t weight : weights) total += weight;
    if (total == 0) return KvFunction::Put;
    uint64_t drawn = below(bits(), total);
    std::size_t at = 0;
    while (drawn >= weights[at]) drawn -= weights[at++];
    return static_cast<KvFunction>(at + 1);
}

std::string KvGenerator::draw_value() {
    std::string value = setup_.values == ValueDomain::Small
                            ? std::to_string(below(bits(), setup_.small_values))
                            : unique_value(++value_ordinal_);
    return padded(std::move(value), setup_.value_bytes);
}

KvCommand KvGenerator::next() {
    KvCommand command;
    command.function = draw_function();
    const uint64_t key = below(bits(), setup_.keys);
    command.key = name_of_key(key_set_, key);
    if (command.function == KvFunction::Append && appends_[key]++ >= setup_.appends_in_a_row_max) {
        command.function = KvFunction::Put;
    }
    switch (command.function) {
        case KvFunction::Get:
            break;
        case KvFunction::Delete:
            appends_.erase(key);
            break;
        case KvFunction::Put:
            appends_.erase(key);
            [[fallthrough]];
        case KvFunction::Append:
            command.value = draw_value();
            break;
        case KvFunction::CompareAndSet:
            command.value = draw_value();
            // With unique values, a small random number would never match. So the client expects a
            // value that it may have written itself.
            command.expected =
                setup_.values == ValueDomain::Small
                    ? std::to_string(below(bits(), setup_.small_values))
                    : unique_value(value_ordinal_ > 1 ? value_ordinal_ - 1 : value_ordinal_);
            command.expected = padded(std::move(command.expected), setup_.value_bytes);
            break;
    }
    return command;
}

Call KvGenerator::next_call() {
    const KvCommand command = next();
    last_kind_ = static_cast<std::size_t>(command.function);
    Call call = call_of(command);
    const bool may_watch = command.function == KvFunction::Get && !setup_.watches.never();
    if (may_watch && setup_.watches.happens(bits())) call.kind = Call::Kind::Watch;
    return call;
}

Result<KvCommand> kv_command_in(std::string_view text) {
    std::istringstream stream{std::string(text)};
    std::vector<std::string> words;
    for (std::string word; stream >> word;) words.push_back(std::move(word));
    return kv_command_of(words);
}

TextGenerator::TextGenerator(const WorkloadSetup& setup, const Chance& chance, uint32_t client,
                             bool reads_only)
    : chance_(chance),
      client_(client),
      keys_(setup.keys),
      value_bytes_(setup.value_bytes),
      for_key_value_(setup.for_key_value) {
    const auto add = [this](const std::string& text) {
        Result<CommandTemplate> parsed = parse_command_template(text);
        CHECK(parsed.ok());
        templates_.push_back(std::move(parsed.value()));
    };
    for (const std::string& text : setup.commands) add(text);
    const bool writes = !reads_only && setup.mix.writes();
    if (!writes && urn_of(false, true).total == 0) add(for_key_value_ ? "1 ?get {key}" : "1 ?");
    all_ = urn_of(writes, !writes || setup.mix.get > 0);
    commands_ = urn_of(true, false);
    for (Urn* urn : {&all_, &commands_}) {
        if (urn->total == 0) *urn = urn_of(true, true);
    }
}

TextGenerator::Urn TextGenerator::urn_of(bool commands, bool queries) const {
    Urn urn;
    for (std::size_t i = 0; i < templates_.size(); ++i) {
        const bool command = templates_[i].kind == Call::Kind::Command;
        if (command ? !commands : !queries) continue;
        urn.positions.push_back(i);
        urn.total += templates_[i].weight;
    }
    return urn;
}

const CommandTemplate& TextGenerator::draw(const Urn& urn) {
    CHECK(urn.total > 0);
    uint64_t drawn = below(bits(), urn.total);
    auto position = urn.positions.begin();
    while (drawn >= templates_[*position].weight) drawn -= templates_[*position++].weight;
    last_kind_ = *position;
    return templates_[*position];
}

std::vector<SampleCall> TextGenerator::one_of_each() {
    std::vector<SampleCall> samples;
    for (const std::size_t kind : all_.positions) {
        if (templates_[kind].weight > 0) samples.push_back({kind, encoded(fill(templates_[kind]))});
    }
    std::ranges::stable_sort(samples, {}, [](const SampleCall& each) { return each.call.kind; });
    return samples;
}

void TextGenerator::heard(std::string_view reply) {
    if (for_key_value_ && !reply.empty()) reply.remove_prefix(1);  // KvResult::ok
    reply_ = reply.substr(0, reply.find_first_of(" \n"));
    if (reply_.empty()) reply_ = "0";
}

Call TextGenerator::encoded(Call text) const {
    if (!for_key_value_) return text;
    const Result<KvCommand> command = kv_command_in(text.body);
    CHECK(command.ok());
    Call call = call_of(command.value());
    if (text.kind == Call::Kind::Watch) call.kind = text.kind;
    return call;
}

Call TextGenerator::fill(const CommandTemplate& from) {
    using Placeholder = CommandTemplate::Piece::Placeholder;
    Call call{from.kind, ""};
    for (const CommandTemplate::Piece& piece : from.pieces) {
        call.body += piece.text;
        switch (piece.placeholder) {
            case Placeholder::None:
                break;
            case Placeholder::Unique:
                call.body += padded(std::to_string(client_ + 1) + "." + std::to_string(++unique_),
                                    value_bytes_);
                break;
            case Placeholder::Key:
                call.body += name_of_key(key_set_, below(bits(), keys_));
                break;
            case Placeholder::Client:
                call.body += std::to_string(client_ + 1);
                break;
            case Placeholder::Reply:
                call.body += reply_;
                break;
            case Placeholder::Number:
                call.body += std::to_string(below(bits(), piece.below));
                break;
        }
    }
    return call;
}

}  // namespace wavetank
