// Combines events to operations. Each answer belongs to the open invocation of its process.
#include "sim/histories/read_history.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <map>
#include <set>

#include "core/base/letters.h"
#include "core/text/characters.h"
#include "sim/histories/edn_number.h"
#include "sim/histories/history_events.h"

namespace wavetank {
namespace {

constexpr const char* kNil = "nil";
// Clients whose process is not a number get ids from here on, until all clients are known.
constexpr uint64_t kNamedClients = uint64_t{1} << 63;

Error error_at(const HistoryEvent& event, const std::string& what) {
    return Error{fmt::format("line {}: {}", event.line, what)};
}

std::optional<KvFunction> function_of(std::string_view name, HistoryModel model) {
    if (name == ":read" || name == ":get") return KvFunction::Get;
    if (name == ":write" || name == ":put") return KvFunction::Put;
    if (name == ":cas") return KvFunction::CompareAndSet;
    if (model == HistoryModel::Register) return std::nullopt;
    if (name == ":append") return KvFunction::Append;
    if (name == ":delete") return KvFunction::Delete;
    return std::nullopt;
}

// Explains why the model does not have this function.
std::string no_function(const std::string& name, HistoryModel model) {
    if (name == ":txn") return ":txn is a transaction; Elle judges histories of transactions";
    return fmt::format("{} is not an operation of the {}",
                       name.find_first_not_of(": \t") == std::string::npos ? "an empty :f" : name,
                       model == HistoryModel::Register
                           ? "register, which has :read, :write and :cas"
                           : "key-value model, which has :get, :put, :append, :cas and :delete");
}

std::optional<uint64_t> number_of_process(std::string_view name) {
    uint64_t number = 0;
    const char* const end = name.data() + name.size();
    const auto [rest, problem] = std::from_chars(name.data(), end, number);
    if (problem != std::errc() || rest != end || number >= kNamedClients) return std::nullopt;
    return number;
}

bool is_pair(const std::optional<Edn>& value) {
    return value && value->type == Edn::Type::Sequence && value->items.size() == 2;
}

// True if the history has independent registers. Then :read is invoked with [key nil], and :cas
// with [key [old new]].
bool has_independent_keys(std::string_view text) {
    HistoryEvents events(text);
    while (true) {
        const auto next = events.next();
        if (!next.ok() || !next.value()) return false;
        const HistoryEvent& event = *next.value();
        if (event.type != HistoryEventType::Invoke) continue;
        const bool pair = !event.key && is_pair(event.value);
        if (event.function == ":read" || event.function == ":get") return pair;
        if (event.function != ":cas") continue;
        // [[1 2] [3 4]] may also swap two pairs.
        if (pair && is_pair(event.value->items[0]) && is_pair(event.value->items[1])) continue;
        return pair && is_pair(event.value->items[1]);
    }
}

// True for the values with which a client says no more than that the operation is done.
bool only_acknowledges(const Edn& value) {
    const std::string word = lower_case(without_type(value));
    return word.empty() || word == kNil || word == "true" || word == "ok";
}

// The reason of a failure is not looked at, because no result shows it.
bool has_only_utf8(const HistoryEvent& event) {
    const bool counts =
        event.type == HistoryEventType::Invoke || event.type == HistoryEventType::Ok;
    return is_utf8(event.process + event.function) &&
           (!event.key || is_utf8(to_string(*event.key))) &&
           (!counts || !event.value || is_utf8(to_string(*event.value)));
}

class HistoryReader {
 public:
    explicit HistoryReader(const HistoryReading& reading) : reading_(reading) {}

    Result<RecordedHistory> read(std::string_view text);

 private:
    struct Process {
        ClientId client;
        std::size_t place = 0;  // of its last operation
        uint64_t line = 0;
        std::string function;  // as in the invocation
        bool open = false;
    };
    bool is_of_client(const HistoryEvent& event) const;
    std::optional<Error> add_all(HistoryEvents& events, std::string_view text);
    std::optional<Error> add(HistoryEvent& event);
    std::optional<Error> take_key_from_value(HistoryEvent& event) const;
    std::string key_of(const Edn& key) const;
    void note_key(const HistoryEvent& event);
    void note_value(const HistoryEvent& event);
    void note_cut_value(const HistoryEvent& event);
    std::optional<Error> invoke(const HistoryEvent& event);
    Result<KvCommand> command_of(const HistoryEvent& event) const;
    std::optional<Error> check_answer(const HistoryEvent& event, const Process& process) const;
    std::optional<std::string> other_values(const HistoryEvent& event,
                                            const KvCommand& command) const;
    void complete(const HistoryEvent& event, Process& process);
    std::string text_of(const Edn& value) const;
    void number_clients();
    std::optional<std::string> initial() const;
    void begin_with(const std::string& value);

    const HistoryReading& reading_;
    RecordedHistory recorded_;
    KvHistory history_;
    std::map<std::string, Process> processes_;
    std::vector<std::size_t> results_unknown_;      // positions of deletes without a result
    std::set<std::string> keys_;                    // as EDN
    std::map<std::string, Edn> keys_without_type_;  // with the first spelling
    bool keys_look_alike_ = false;
    bool found_pair_ = false;  // as the value of a write or read without a key
    bool found_no_pair_ = false;
    bool checks_nil_reads_ = false;
    bool has_keys_ = false;  // the first event has a :key
    bool independent_ = false;
    bool found_nothing_ = false;  // a get or delete found no key
    bool found_empty_ = false;    // a get returned ""
};

// The value as text, for comparisons in the checker. In a register, the string "4" differs from the
// number 4. In the key-value model, appends join strings, so these are used without quotes.
std::string HistoryReader::text_of(const Edn& value) const {
    if (value.type != Edn::Type::String) return to_string(value);
    if (recorded_.model == HistoryModel::KeyValue) return value.text;
    const bool letters = value.tag.empty() && !value.text.empty() && value.text != "nil" &&
                         value.text != "true" && value.text != "false" &&
                         std::isalpha(static_cast<unsigned char>(value.text.front())) != 0;
    return letters ? value.text : to_string(value);
}

std::string HistoryReader::key_of(const Edn& key) const {
    if (independent_) return text_of(key);
    return key.type == Edn::Type::String ? key.text : to_string(key);
}

// If 1 and 1.0 are one key for the system, judging them apart gives a wrong verdict.
void HistoryReader::note_key(const HistoryEvent& event) {
    if (!event.key || keys_look_alike_ || !keys_.insert(to_string(*event.key)).second) return;
    const auto [first, is_new] =
        keys_without_type_.try_emplace(without_type(*event.key), *event.key);
    if (is_new) return;
    if (first->second.type == Edn::Type::String && event.key->type == Edn::Type::String) return;
    keys_look_alike_ = true;
    recorded_.doubts.push_back(
        fmt::format("line {}: the keys {} and {} may be the same; write each key in one way",
                    event.line, to_string(first->second), to_string(*event.key)));
}

void HistoryReader::note_value(const HistoryEvent& event) {
    const auto function = function_of(event.function, recorded_.model);
    const HistoryEventType with_value =
        function == KvFunction::Get ? HistoryEventType::Ok : HistoryEventType::Invoke;
    if (event.type != with_value || !event.value || event.value->is_nil()) return;
    const auto is_string = [](const Edn& value) { return value.type == Edn::Type::String; };
    const std::vector<Edn>& items = event.value->items;
    if (function == KvFunction::CompareAndSet) {
        recorded_.only_strings &= std::all_of(items.begin(), items.end(), is_string);
    } else {
        recorded_.only_strings &= is_string(*event.value);
        (!event.key && is_pair(event.value) ? found_pair_ : found_no_pair_) = true;
    }
}

// A log that ends with ":read 1" may have been cut within ":read 12".
void HistoryReader::note_cut_value(const HistoryEvent& event) {
    if (!event.may_be_cut || event.type != HistoryEventType::Ok || !event.value) return;
    if (function_of(event.function, recorded_.model) != KvFunction::Get) return;
    if (event.value->type != Edn::Type::Atom) return;
    const std::string& seen = event.value->text;
    const auto continues = [&](std::string_view value) {
        return value.size() > seen.size() && value.starts_with(seen);
    };
    bool cut = continues(kNil) || continues(reading_.initial.value_or(""));
    for (const KvOperation& operation : history_.operations())
        cut |= continues(operation.command.value);
    if (!cut) return;
    recorded_.doubts.push_back(fmt::format(
        "line {}: the file may be cut within the value {}; if it is whole, end it with a newline",
        event.line, seen));
}

// Processes that inject faults have names, and only :info events.
bool HistoryReader::is_of_client(const HistoryEvent& event) const {
    if (event.type != HistoryEventType::Info || number_of_process(event.process)) return true;
    const auto process = processes_.find(event.process);
    return process != processes_.end() && process->second.open;
}

Result<KvCommand> HistoryReader::command_of(const HistoryEvent& event) const {
    const auto function = function_of(event.function, recorded_.model);
    if (!function) return error_at(event, no_function(event.function, recorded_.model));
    KvCommand command{*function, event.key ? key_of(*event.key) : RecordedHistory::kRegister, "",
                      ""};
    std::vector<Edn> values;
    if (*function == KvFunction::Put || *function == KvFunction::Append) {
        if (!event.value) return error_at(event, event.function + " is invoked without a :value");
        values = {*event.value};
        command.value = text_of(values[0]);
    } else if (*function == KvFunction::CompareAndSet) {
        if (!is_pair(event.value)) {
            return error_at(event,
                            "the :value of a :cas is [old new], or with a key [key [old new]]");
        }
        values = event.value->items;
        command.expected = text_of(values[0]);
        command.value = text_of(values[1]);
    }
    const bool any_nil =
        std::any_of(values.begin(), values.end(), [](const Edn& value) { return value.is_nil(); });
    if (any_nil && recorded_.model == HistoryModel::KeyValue) {
        return error_at(event, fmt::format("{} with nil: in the key-value model nil is no value, "
                                           "but says that there is no such key; in the register "
                                           "model it is one",
                                           event.function));
    }
    return command;
}

std::optional<Error> HistoryReader::invoke(const HistoryEvent& event) {
    Result<KvCommand> command = command_of(event);
    const auto [found, is_new] = processes_.try_emplace(event.process);
    Process& process = found->second;
    if (process.open) {
        return error_at(event,
                        fmt::format("process {} invokes an operation, but that of line {} is "
                                    "not answered",
                                    event.process, process.line));
    }
    if (!command.ok()) return command.error();
    if (history_.operations().size() == RecordedHistory::kOperationsMax) {
        return error_at(event, fmt::format("the history has more than {} operations; judge a part "
                                           "of it, or each key by itself",
                                           RecordedHistory::kOperationsMax));
    }
    if (is_new) {
        const auto number = number_of_process(event.process);
        process.client = ClientId(number.value_or(kNamedClients + recorded_.names.size()));
        if (!number) recorded_.names.emplace_back(process.client, event.process);
    }
    process.place =
        history_.invoke(process.client, event.line, std::move(command.value()), event.at());
    recorded_.answered.push_back(0);
    recorded_.times.invoke(event.time, event.line);
    recorded_.indexes.invoke(event.index, event.line);
    note_key(event);
    process.line = event.line;
    process.function = event.function;
    process.open = true;
    return std::nullopt;
}

// If the answer has values that are not those of the command, returns the latter.
std::optional<std::string> HistoryReader::other_values(const HistoryEvent& event,
                                                       const KvCommand& command) const {
    if (event.type == HistoryEventType::Info || !event.value || event.value->is_nil())
        return std::nullopt;
    const Edn& value = *event.value;
    const bool ok = event.type == HistoryEventType::Ok;
    if (command.function == KvFunction::CompareAndSet) {
        const bool fits = is_pair(event.value) ? text_of(value.items[0]) == command.expected &&
                                                     text_of(value.items[1]) == command.value
                                               : !ok || only_acknowledges(value);
        if (!fits) return fmt::format("[{} {}]", command.expected, command.value);
    } else if (command.function == KvFunction::Put || command.function == KvFunction::Append) {
        if (text_of(value) == command.value) return std::nullopt;
        // The value of a :fail may be its reason.
        const bool is_value = ok ? !only_acknowledges(value)
                                 : numeric_value(value.text) && numeric_value(command.value);
        if (is_value) return command.value;
    }
    return std::nullopt;
}

// An answer must name the invoked operation. If it has a key or values, they must be the same.
std::optional<Error> HistoryReader::check_answer(const HistoryEvent& event,
                                                 const Process& process) const {
    const auto other = [&](const std::string& answered, const std::string& invoked) {
        return error_at(event, fmt::format("process {} answers {}, but it invoked {} in line {}",
                                           event.process, answered, invoked, process.line));
    };
    if (event.function != process.function) return other(event.function, process.function);
    const KvCommand& command = history_.operations()[process.place].command;
    if (event.key && key_of(*event.key) != command.key) {
        return other("for key " + key_of(*event.key), "for key " + command.key);
    }
    if (const auto invoked = other_values(event, command)) {
        return other(event.function + " " + text_of(*event.value), *invoked);
    }
    if (event.type != HistoryEventType::Ok) return std::nullopt;
    if (command.function == KvFunction::Get && !event.value) {
        return error_at(event,
                        event.function + " is :ok, but has no :value; write nil if there was none");
    }
    if (command.function == KvFunction::Delete && event.value && event.value->text != "false" &&
        !only_acknowledges(*event.value)) {
        return error_at(event,
                        "the :value of a :delete that is :ok says whether the key existed: "
                        "true, false, or nil if that is not known");
    }
    return std::nullopt;
}

void HistoryReader::complete(const HistoryEvent& event, Process& process) {
    process.open = false;
    recorded_.answered[process.place] = event.line;
    if (event.type == HistoryEventType::Info) recorded_.info_lines.push_back(event.line);
    recorded_.times.answer(process.place, event.time, event.line);
    recorded_.indexes.answer(process.place, event.index, event.line);
    note_cut_value(event);
    const KvFunction function = history_.operations()[process.place].command.function;
    OperationOutcome outcome = event.type == HistoryEventType::Ok     ? OperationOutcome::Ok
                               : event.type == HistoryEventType::Fail ? OperationOutcome::Fail
                                                                      : OperationOutcome::Info;
    KvResult result{true, ""};
    const bool ok = outcome == OperationOutcome::Ok;
    const bool is_nil = !event.value || event.value->is_nil();
    const bool is_register = recorded_.model == HistoryModel::Register;
    if (function == KvFunction::Get && is_nil && is_register) {
        if (checks_nil_reads_) result.value = kNil;
        if (!checks_nil_reads_ && ok) {
            outcome = OperationOutcome::Info;
            ++recorded_.reads_of_nil;
        }
    } else if (function == KvFunction::Get && is_nil) {
        result.ok = false;
        found_nothing_ |= ok;
    } else if (function == KvFunction::Get) {
        result.value = text_of(*event.value);
        found_empty_ |= ok && result.value.empty();
    } else if (function == KvFunction::Delete && ok) {
        // Without a result it is not known whether the key existed. But it is absent now.
        result.ok = is_nil || event.value->text != "false";
        if (result.ok && (is_nil || event.value->text != "true"))
            results_unknown_.push_back(process.place);
        found_nothing_ |= !result.ok;
    } else if (function == KvFunction::CompareAndSet && outcome != OperationOutcome::Info) {
        // A failure with a reason, such as :timed-out, may not have compared anything.
        const bool compared = !ok && event.error.empty() && (is_nil || is_pair(event.value));
        if (event.error == ":did-not-match" || (compared && reading_.failed_cas_is_mismatch)) {
            outcome = OperationOutcome::Ok;
            result.ok = false;
        } else if (compared) {
            ++recorded_.failed_cas;
        }
    }
    history_.complete(process.place, outcome, std::move(result), event.at());
}

std::optional<Error> HistoryReader::take_key_from_value(HistoryEvent& event) const {
    if (is_pair(event.value)) {
        event.key = event.value->items[0];
        event.value = Edn(event.value->items[1]);
    } else if (event.type == HistoryEventType::Invoke || event.type == HistoryEventType::Ok) {
        return error_at(event,
                        "the values of this history are [key value], but not this one; "
                        "that of a :cas is [key [old new]]");
    }
    return std::nullopt;
}

std::optional<Error> HistoryReader::add(HistoryEvent& event) {
    if (event.type == HistoryEventType::Invoke && event.key.has_value() != has_keys_) {
        return error_at(event, fmt::format("this invocation has {} :key, but the first one has {}",
                                           has_keys_ ? "no" : "a", has_keys_ ? "one" : "none"));
    }
    if (independent_) {
        if (auto problem = take_key_from_value(event)) return problem;
    }
    note_value(event);
    if (event.type == HistoryEventType::Invoke) return invoke(event);
    const auto process = processes_.find(event.process);
    if (process == processes_.end() || !process->second.open) {
        return error_at(
            event,
            fmt::format("process {} has no open operation that this could answer", event.process));
    }
    if (auto problem = check_answer(event, process->second)) return problem;
    complete(event, process->second);
    return std::nullopt;
}

// Clients without a number get the ids after all others.
void HistoryReader::number_clients() {
    uint64_t next = 0;
    for (const auto& [name, process] : processes_) {
        if (process.client.value() < kNamedClients) {
            next = std::max(next, process.client.value() + 1);
        }
    }
    const auto renumber = [&](ClientId& client) {
        if (client.value() >= kNamedClients)
            client = ClientId(client.value() - kNamedClients + next);
    };
    for (auto& [client, name] : recorded_.names) renumber(client);
    for (KvOperation& operation : recorded_.operations) renumber(operation.client);
}

std::optional<std::string> HistoryReader::initial() const {
    if (recorded_.model == HistoryModel::KeyValue) {
        if (reading_.initial == kNil) return std::nullopt;
        if (reading_.initial || !found_empty_ || found_nothing_) return reading_.initial;
        return "";
    }
    if (reading_.initial) return with_usual_spelling(*reading_.initial);
    // If no operation asks for nil, there is no difference between a register with nil and an
    // absent one.
    const bool asked = std::any_of(
        recorded_.operations.begin(), recorded_.operations.end(), [](const KvOperation& operation) {
            return operation.command.expected == kNil || operation.result.value == kNil;
        });
    return asked ? std::optional<std::string>(kNil) : std::nullopt;
}

// Adds a write of this value to each key, before all other operations.
void HistoryReader::begin_with(const std::string& value) {
    std::set<std::string> keys;
    for (const KvOperation& operation : recorded_.operations) keys.insert(operation.command.key);
    std::vector<KvOperation> all;
    all.reserve(keys.size() + recorded_.operations.size());
    for (const std::string& key : keys) {
        KvOperation& first = all.emplace_back();
        first.command = {KvFunction::Put, key, value, ""};
        first.result.ok = true;
        first.outcome = OperationOutcome::Ok;
        first.invoked = 2 * (all.size() - 1);
        first.completed = first.invoked + 1;
    }
    recorded_.initial = all.size();
    recorded_.answered.insert(recorded_.answered.begin(), recorded_.initial, 0);
    for (KvOperation& operation : recorded_.operations) {
        operation.invoked += 2 * recorded_.initial;
        if (operation.completed != UINT64_MAX) operation.completed += 2 * recorded_.initial;
        all.push_back(std::move(operation));
    }
    recorded_.operations = std::move(all);
}

std::optional<Error> HistoryReader::add_all(HistoryEvents& events, std::string_view text) {
    const bool is_all_utf8 = is_utf8(text);
    for (bool first = true;;) {
        Result<std::optional<HistoryEvent>> next = events.next();
        if (!next.ok()) return next.error();
        if (!next.value()) return std::nullopt;
        HistoryEvent& event = *next.value();
        if (!is_of_client(event)) continue;
        if (!is_all_utf8 && !has_only_utf8(event))
            return error_at(event, fmt::format("the event is not UTF-8; {}", kUseUtf8));
        if (first) {
            recorded_.model = reading_.model.value_or(event.key ? HistoryModel::KeyValue
                                                                : HistoryModel::Register);
            independent_ = !event.key && has_independent_keys(text);
            has_keys_ = event.key.has_value();
            first = false;
        }
        if (auto problem = add(event)) return problem;
    }
}

Result<RecordedHistory> HistoryReader::read(std::string_view text) {
    HistoryEvents events(text);
    checks_nil_reads_ = reading_.checks_nil_reads.value_or(!events.is_edn());
    std::optional<Error> problem = add_all(events, text);
    const UnreadParts& unread = events.unread();
    if (problem) {
        // An event that is missing is the likely cause.
        if (unread.events > 0 && !processes_.empty())
            problem->message += "; see " + to_string(unread);
        return *problem;
    }
    if (unread.events > 0) recorded_.doubts.push_back(to_string(unread));
    recorded_.unread_fields.assign(unread.fields.begin(), unread.fields.end());
    for (const auto& [name, process] : processes_) recorded_.unanswered += process.open ? 1 : 0;
    recorded_.only_pairs = found_pair_ && !found_no_pair_;
    recorded_.processes = processes_.size();
    recorded_.operations = history_.operations();
    for (const std::size_t place : results_unknown_) {
        recorded_.operations[place].result_known = false;
    }
    number_clients();
    if (const auto value = initial()) begin_with(*value);
    return std::move(recorded_);
}

}  // namespace

Result<RecordedHistory> read_history(std::string_view text, const HistoryReading& reading) {
    return HistoryReader(reading).read(text);
}

}  // namespace wavetank
