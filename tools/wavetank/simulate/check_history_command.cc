// `wavetank check-history`: the linearizability checker for histories of other systems.
#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <map>
#include <set>
#include <span>

#include "core/base/output_file.h"
#include "core/base/text.h"
#include "reports/export/judged_histories.h"
#include "reports/result.h"
#include "reports/session.h"
#include "reports/stored/failure_folder.h"
#include "sim/check/linearizability/check.h"
#include "sim/histories/judge_history.h"
#include "tools/wavetank/base/json_output.h"
#include "tools/wavetank/simulate/commands.h"

namespace wavetank {
namespace {

constexpr uint64_t kEffort = 10'000'000;
constexpr uint64_t kMemoryBytes = uint64_t{1} << 30;
constexpr std::string_view kIndent = "      ";
constexpr std::size_t kTextWidth = kScreenColumns - kIndent.size();

// Leaves `value` unchanged if the option is not given.
template <class Value, class Target>
std::optional<Error> read_history_choice(const Arguments& given, const Option& option,
                                         const std::vector<std::pair<std::string, Value>>& choices,
                                         Target& value) {
    if (!option.in(given)) return std::nullopt;
    std::string names;
    for (const auto& [name, meaning] : choices) {
        if (name == option.text(given)) {
            value = meaning;
            return std::nullopt;
        }
        names += (names.empty() ? "" : name == choices.back().first ? " or " : ", ") + name;
    }
    return Error{
        fmt::format("--{} must be {}, but it is '{}'", option.name, names, option.text(given))};
}

Result<HistoryJudging> read_options(const Arguments& given) {
    HistoryJudging judging{.budget = {kEffort, kMemoryBytes}};
    HistoryReading& reading = judging.reading;
    for (const std::optional<Error>& error :
         {read_history_choice<HistoryModel>(
              given, option::kModel,
              {{"register", HistoryModel::Register}, {"kv", HistoryModel::KeyValue}},
              reading.model),
          read_history_choice<HistoryOrder>(given, option::kOrder,
                                            {{"lines", HistoryOrder::Lines},
                                             {"time", HistoryOrder::Time},
                                             {"index", HistoryOrder::Index}},
                                            judging.order),
          read_history_choice<bool>(given, option::kNilReads, {{"check", true}, {"ignore", false}},
                                    reading.checks_nil_reads),
          read_history_choice<bool>(given, option::kFailedCas,
                                    {{"ignore", false}, {"mismatch", true}},
                                    reading.failed_cas_is_mismatch)}) {
        if (error) return *error;
    }
    option::kEffort.read(given, &judging.budget.expansions_max);
    if (option::kInitial.in(given)) reading.initial = option::kInitial.text(given);
    return judging;
}

// Writes the result like that of a run, and with the lines and names of the recorded history.
class HistoryResult {
 public:
    HistoryResult(const RecordedHistory& history, const LinearizabilityReport& report,
                  bool has_initial)
        : history_(history),
          report_(report),
          is_register_(history.model == HistoryModel::Register),
          has_initial_(has_initial) {}

    std::string counts() const;
    std::string contradiction() const;

 private:
    const KvOperation& blamed() const { return history_.operations[*report_.operation]; }
    std::string process(const KvOperation& operation) const;
    std::string words(const KvOperation& operation) const;
    std::string result(const KvOperation& operation) const;
    const std::string* seen_value() const;
    bool writes_seen_value(const KvOperation& operation) const;
    std::set<std::size_t> shown_operations() const;
    std::string table() const;
    std::string hint() const;

    const RecordedHistory& history_;
    const LinearizabilityReport& report_;
    bool is_register_;
    bool has_initial_;  // the user has given the initial value
};

std::string paragraph(const std::string& text) {
    std::string out;
    for (const std::string& line : wrapped(text, kTextWidth)) out += line + "\n";
    return out;
}

std::string HistoryResult::counts() const {
    std::set<std::string_view> keys;
    for (const KvOperation& operation : history_.operations) keys.insert(operation.command.key);
    return fmt::format(
        "{} by {} on {}\n",
        counted(history_.operations.size() - history_.initial, "operation", "operations"),
        counted(history_.processes, "process", "processes"),
        is_register_ ? counted(keys.size(), "register", "registers")
                     : counted(keys.size(), "key", "keys"));
}

std::string HistoryResult::process(const KvOperation& operation) const {
    for (const auto& [client, name] : history_.names) {
        if (client == operation.client) return name;
    }
    return std::to_string(operation.client.value());
}

std::string quoted(const std::string& text) {
    constexpr std::size_t kShownMax = 32;
    if (text.size() <= kShownMax) return '"' + text + '"';
    return fmt::format("\"{}...{}\"", text.substr(0, kShownMax / 2),
                       text.substr(text.size() - kShownMax / 2));
}

std::string HistoryResult::words(const KvOperation& operation) const {
    const KvCommand& command = operation.command;
    switch (command.function) {
        case KvFunction::Get:
            return is_register_ ? "read" : "get";
        case KvFunction::Put:
            return (is_register_ ? "write " : "put ") + quoted(command.value);
        case KvFunction::Append:
            return "append " + quoted(command.value);
        case KvFunction::CompareAndSet:
            return fmt::format("cas {} -> {}", quoted(command.expected), quoted(command.value));
        case KvFunction::Delete:
            return "delete";
    }
    return "?";
}

std::string HistoryResult::result(const KvOperation& operation) const {
    if (operation.outcome == OperationOutcome::Fail) return "failed";
    if (operation.outcome != OperationOutcome::Ok) return "unknown";
    if (!operation.result.ok) {
        return operation.command.function == KvFunction::CompareAndSet ? "did not match"
                                                                       : "found no key";
    }
    if (operation.command.function != KvFunction::Get) return "succeeded";
    return "returned " + quoted(operation.result.value);
}

// The value that the illegal result claims for its key; null if it claims none.
const std::string* HistoryResult::seen_value() const {
    if (!blamed().result.ok) return nullptr;
    if (blamed().command.function == KvFunction::Get) return &blamed().result.value;
    return blamed().command.function == KvFunction::CompareAndSet ? &blamed().command.expected
                                                                  : nullptr;
}

// True if it tried that before the illegal result, whatever came of it.
bool HistoryResult::writes_seen_value(const KvOperation& operation) const {
    const KvCommand& command = operation.command;
    const std::string* seen = seen_value();
    if (seen == nullptr || &operation == &blamed() || command.key != blamed().command.key ||
        operation.invoked > blamed().completed)
        return false;
    if (command.function == KvFunction::Append)
        return seen->find(command.value) != std::string::npos;
    return command.function != KvFunction::Get && command.function != KvFunction::Delete &&
           command.value == *seen;
}

// The counterexample, and the last failed and the last unknown write of the value: a system that
// reports a wrong outcome of these is a usual cause.
std::set<std::size_t> HistoryResult::shown_operations() const {
    std::map<OperationOutcome, std::size_t> last;
    for (std::size_t i = 0; i < history_.operations.size(); ++i) {
        const KvOperation& operation = history_.operations[i];
        const bool succeeded = operation.outcome == OperationOutcome::Ok && operation.result.ok;
        if (!succeeded && writes_seen_value(operation)) last[operation.outcome] = i;
    }
    std::set<std::size_t> shown(report_.counterexample.operations.begin(),
                                report_.counterexample.operations.end());
    for (const auto& [outcome, place] : last) shown.insert(place);
    return shown;
}

std::string HistoryResult::table() const {
    std::vector<std::vector<std::string>> rows = {{"from line", "to line", "process", "operation"}};
    for (const std::size_t each : shown_operations()) {
        if (each < history_.initial) continue;
        const KvOperation& operation = history_.operations[each];
        const bool open = operation.completed == UINT64_MAX;
        rows.push_back({std::to_string(operation.number),
                        open ? "" : std::to_string(history_.answered[each]), process(operation),
                        fmt::format("{}: {}{}", words(operation), result(operation),
                                    each == *report_.operation ? "   <--" : "")});
    }
    std::string out;
    for (const std::string& line : table_lines(rows)) out += line + "\n";
    return out;
}

// If no write of the value can have come before, it may have been there at the beginning.
std::string HistoryResult::hint() const {
    const std::string* seen = seen_value();
    if (seen == nullptr || has_initial_ ||
        (history_.initial > 0 && *seen == history_.operations[0].command.value))
        return "";
    for (const KvOperation& operation : std::span(history_.operations).subspan(history_.initial)) {
        const KvFunction function = operation.command.function;
        const bool had_no_effect =
            operation.outcome == OperationOutcome::Fail ||
            (operation.outcome == OperationOutcome::Ok && !operation.result.ok);
        // A cas needs an earlier value, so it cannot be the origin of the first one.
        if (!had_no_effect && writes_seen_value(operation) &&
            (function != KvFunction::CompareAndSet || operation.completed < blamed().invoked))
            return "";
    }
    return paragraph(
        fmt::format("Nothing has written {0}. If it was there at the start, add --initial {0}.",
                    shell_quoted(*seen)));
}

std::string HistoryResult::contradiction() const {
    const Counterexample& found = report_.counterexample;
    std::string head = fmt::format("line {}", blamed().number);
    if (report_.key != RecordedHistory::kRegister) head += fmt::format(", key {}", report_.key);
    head +=
        fmt::format(": {} by process {} {}", words(blamed()), process(blamed()), result(blamed()));
    head += found.possible_values.empty()
                ? ", which no order of the operations explains"
                : fmt::format(", but the value could only be {}", found.possible_values);
    const bool given = found.from_start && history_.initial > 0;
    const std::string end = fmt::format(
        "Before these operations, the value was {}. No order of them explains all their results.",
        given ? quoted(history_.operations[0].command.value) : found.value_before);
    return paragraph(head) + "\n" + table() + "\n" + paragraph(end) + hint();
}

JudgedHistory judge_file(const std::string& path, const HistoryJudging& judging) {
    JudgedHistory judged{.file = path == kStandardInput ? "standard input" : path};
    const Result<std::string> text = read_text_file(path, kHistoryFile);
    if (!text.ok()) {
        judged.message = text.error().message;
        return judged;
    }
    const Result<HistoryJudgement> read = judge_history(text.value(), judging);
    if (!read.ok()) {
        judged.message = judged.file + ": " + read.error().message;
        return judged;
    }
    const HistoryJudgement& judgement = read.value();
    const HistoryResult result(judgement.history, judgement.report,
                               judging.reading.initial.has_value());
    judged.verdict = Verdict::Unknown;
    judged.message = judgement.reason;
    judged.operations = judgement.history.operations.size() - judgement.history.initial;
    judged.details = result.counts();
    for (const std::string& remark : judgement.remarks) judged.details += paragraph(remark);
    if (judgement.verdict == Linearizability::Ok) {
        judged.verdict = Verdict::Pass;
        judged.message = "linearizable";
    } else if (judgement.verdict == Linearizability::Illegal) {
        judged.verdict = Verdict::Fail;
        judged.message = "not linearizable";
        judged.line = judgement.history.operations[*judgement.report.operation].number;
        judged.details += "\n" + result.contradiction();
    }
    return judged;
}

void print_judged(const Program& program, const JudgedHistory& judged) {
    if (!judged.verdict) {
        program.err << printable(judged.message) << "\n";
        return;
    }
    program.out << fmt::format("{}  {}: {}\n",
                               verdict_word(*judged.verdict, program.out_has_colour),
                               printable(judged.file), judged.message)
                << indented(printable(judged.details), kIndent) << std::flush;
}

Result<int> check_histories(const Program& program, const Arguments& given, std::string* json) {
    if (given.words.empty()) return Error{"which history? Give a file, or - for standard input"};
    const Result<HistoryJudging> judging = read_options(given);
    if (!judging.ok()) return judging.error();
    const std::string started =
        fmt::format("{:%Y-%m-%dT%H:%M:%S}", fmt::gmtime(std::time(nullptr)));
    std::vector<JudgedHistory> all;
    VerdictCounts counts;
    uint64_t refused = 0;
    for (const std::string& path : given.words) {
        const JudgedHistory& judged = all.emplace_back(judge_file(path, judging.value()));
        print_judged(program, judged);
        if (judged.verdict) add(counts, *judged.verdict);
        if (!judged.verdict) ++refused;
    }
    if (all.size() > 1) {
        program.out << fmt::format(
            "\n{} files, each judged alone: {} passed, {} failed, {} unknown, {} refused\n",
            all.size(), counts.passed, counts.failed, counts.unknown, refused);
    }
    if (json != nullptr) *json = histories_json(all);
    std::optional<std::string> problem;
    if (option::kJunit.in(given)) {
        problem = make_folder_of(option::kJunit.text(given));
        if (!problem)
            problem = write_whole(option::kJunit.text(given), histories_junit(all, started));
    }
    if (problem) program.err << *problem << "\n";
    const int code = refused > 0 ? kExitUsage : exit_code(verdict_of(counts));
    return code == kExitPassed && problem ? kExitNotWritten : code;
}

Result<int> run_check_history(const Program& program, const Arguments& given) {
    return run_with_json(program, given, [&](const Program& shown, std::string* json) {
        return check_histories(shown, given, json);
    });
}

}  // namespace

constexpr CommandRow kCheckHistoryRows[] = {
    row::text(R"(usage: wavetank check-history FILE... [OPTIONS]

Checks whether a recorded history is linearizable. If not, it prints the answer
that no order of the operations can explain. FILE is a history in EDN (Jepsen,
Knossos, Porcupine), in JSON, or a Jepsen log; - is standard input. Each file is
checked separately.

)"),
    row::option(option::kModel, "register|kv",
                "register: read, write and cas; kv: get, put, append, cas and delete with a :key. "
                "The default depends on the file"),
    row::option(option::kInitial, "VALUE", "the initial value of each key; the default is nil"),
    row::option(option::kOrder, "ORDER",
                "lines, time or index: how events are ordered. The default is lines, unless :time "
                "or :index contradicts it"),
    row::option(
        option::kEffort, "N",
        "search steps after which the result is unknown; default 10000000, about ten seconds"),
    row::text(R"(
example:
  wavetank check-history store.edn --initial 0

exit code: 0 linearizable, 1 not linearizable, 2 unknown, 64 wrong usage or file
)"),
    row::more(),
    row::text("\nmore options:\n"),
    row::output(option::kJunit, "also write the results as JUnit XML"),
    row::output(option::kJson, "also write the results as JSON; - prints only that"),
    row::option(option::kNilReads, "check|ignore",
                "check: a read of nil means that the register was empty; the default for a log. "
                "ignore: it says nothing, as in Knossos. For EDN the default is to try both; the "
                "result is unknown if they disagree"),
    row::option(option::kFailedCas, "ignore|mismatch",
                "ignore, the default: a :cas with :fail had no effect and says nothing, as in "
                "Knossos. mismatch: it also shows that the value was different, as in Porcupine"),
    row::text(R"(
The result is also unknown if a line that looks like an event was not parsed, or
if no read was checked. With several files, the exit code is 64 if one is
refused; otherwise it is 1 if one fails, and 2 if one is unknown.

JSON is an array of events, or one event per line:
  {"process": 0, "type": "invoke", "f": "write", "value": 1}

A register has a value for each key if the values are [key value]. In the kv
model the initial value is "" if a get returned "" and no get found nothing.

A get that returns nil means that there was no such key. Events of :nemesis are
ignored, and so are events of processes without a number that only have the
:type :info.

example:
  cat > lost.edn <<END
  {:process 0, :type :invoke, :f :write, :value 1}
  {:process 0, :type :ok,     :f :write, :value 1}
  {:process 1, :type :invoke, :f :read,  :value nil}
  {:process 1, :type :ok,     :f :read,  :value 0}
  END
  wavetank check-history lost.edn
)"),
};

constexpr CommandTable kCheckHistoryCommand{
    .name = "check-history",
    .summary = "check whether a recorded history is linearizable",
    .rows = kCheckHistoryRows,
    .run = run_check_history};

}  // namespace wavetank
