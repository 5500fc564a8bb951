// Checks the most likely meaning of the file first, and then those that could change the verdict.
#include "sim/histories/judge_history.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <span>
#include <utility>

#include "core/base/text.h"
#include "sim/histories/edn.h"
#include "sim/histories/history_order.h"
#include "sim/histories/joined_files.h"

namespace wavetank {
namespace {

const Stamps& stamps_for(const RecordedHistory& history, HistoryOrder order) {
    return order == HistoryOrder::Time ? history.times : history.indexes;
}

const char* stamp_name(HistoryOrder order) {
    return order == HistoryOrder::Time ? "time" : "index";
}

const char* verdict_words(Linearizability verdict) {
    return verdict == Linearizability::Ok ? "linearizable" : "not linearizable";
}

// True if the operation saw a value. Any order explains a history without such an operation.
bool has_seen_value(const KvOperation& operation) {
    const KvFunction function = operation.command.function;
    return operation.outcome == OperationOutcome::Ok && operation.result_known &&
           function != KvFunction::Put && function != KvFunction::Append;
}

std::string text_without_type(const std::string& text) {
    EdnReader reader(text);
    const Result<std::optional<Edn>> value = reader.next();
    const bool is_one_value = value.ok() && value.value() && reader.rest().empty();
    return is_one_value ? without_type(*value.value()) : text;
}

// Gives all values that differ only in their type the spelling of the first. Returns two such
// values, or nothing if the history is unchanged.
std::optional<std::string> unify_types(RecordedHistory& history) {
    std::optional<std::string> example;
    std::map<std::string, std::string> first_spelling;
    for (KvOperation& operation : history.operations) {
        for (std::string* value :
             {&operation.command.expected, &operation.command.value, &operation.result.value}) {
            if (value->empty()) continue;
            const std::string& first =
                first_spelling.try_emplace(text_without_type(*value), *value).first->second;
            if (first != *value && !example) example = fmt::format("{} and {}", first, *value);
            *value = first;
        }
    }
    return example;
}

// True if "" is read or compared, but never written. Then the store may use it for an absent key.
bool empty_may_mean_absent(const RecordedHistory& history) {
    bool seen = false;
    for (const KvOperation& operation : std::span(history.operations).subspan(history.initial)) {
        const KvCommand& command = operation.command;
        if (command.function == KvFunction::Get) {
            seen |=
                has_seen_value(operation) && operation.result.ok && operation.result.value.empty();
        } else if (command.function != KvFunction::Delete) {
            if (command.value.empty()) return false;
            seen |= command.function == KvFunction::CompareAndSet && command.expected.empty();
        }
    }
    return seen;
}

void replace_absent_by_empty(RecordedHistory& history) {
    for (KvOperation& operation : history.operations) {
        KvFunction& function = operation.command.function;
        if (function != KvFunction::Get && function != KvFunction::Delete) continue;
        if (function == KvFunction::Delete) function = KvFunction::Put;
        operation.result.ok = true;
        operation.result_known = true;
    }
}

bool appends_to_lists(const RecordedHistory& history) {
    const auto appends = [](const KvOperation& operation) {
        return operation.command.function == KvFunction::Append;
    };
    const auto returns_list = [](const KvOperation& operation) {
        return operation.result.value.starts_with('[') || operation.result.value.starts_with("#{");
    };
    return !history.only_strings && std::ranges::any_of(history.operations, appends) &&
           std::ranges::any_of(history.operations, returns_list);
}

// Each step returns false if it has made the verdict Unknown.
class HistoryJudge {
 public:
    HistoryJudge(std::string_view text, const HistoryJudging& judging)
        : text_(text), judging_(judging) {}

    HistoryJudgement judge(RecordedHistory history);

 private:
    struct Checked {
        LinearizabilityReport report;
        std::optional<RecordedHistory> ordered;  // unless the order is that of the lines
        bool depends_on_equal_stamps = false;
    };
    Checked check(const RecordedHistory& history, HistoryOrder order) const;
    bool unknown(std::string reason, std::string remark = "");
    bool undecided(const Checked& checked);
    bool is_read_in_full();
    bool has_an_order();
    bool is_usable(HistoryOrder order);
    bool has_results();
    bool other_orders_agree(Linearizability verdict);
    bool holds_if_joined(const Checked& checked);
    bool passes_with_nil_reads();
    bool also_fails(const RecordedHistory& other, const char* reason, std::string remark);
    bool fails_however_values_are_meant();
    void remark_on_what_is_left_out();

    std::string_view text_;
    const HistoryJudging& judging_;
    std::vector<HistoryOrder> orders_;  // that may be the true one; the first gives the report
    HistoryJudgement result_;
};

HistoryJudge::Checked HistoryJudge::check(const RecordedHistory& history,
                                          HistoryOrder order) const {
    if (order == HistoryOrder::Lines) {
        return {.report = check_linearizability(history.operations, judging_.budget),
                .ordered = {}};
    }
    const Stamps& stamps = stamps_for(history, order);
    OrderedHistory ordered = in_order_of(history, stamps, EqualStamps::KeepProcessOrder);
    Checked checked{.report = check_linearizability(ordered.history.operations, judging_.budget),
                    .ordered = {}};
    if (checked.report.verdict == Linearizability::Illegal && !ordered.exact) {
        ordered = in_order_of(history, stamps, EqualStamps::AllOverlap);
        checked.report = check_linearizability(ordered.history.operations, judging_.budget);
        checked.depends_on_equal_stamps = checked.report.verdict == Linearizability::Ok;
        if (checked.depends_on_equal_stamps) checked.report.verdict = Linearizability::Unknown;
    }
    checked.ordered = std::move(ordered.history);
    return checked;
}

bool HistoryJudge::unknown(std::string reason, std::string remark) {
    result_.reason = std::move(reason);
    if (!remark.empty()) result_.remarks.push_back(std::move(remark));
    return false;
}

bool HistoryJudge::undecided(const Checked& checked) {
    if (checked.depends_on_equal_stamps) {
        return unknown("the verdict depends on the order of events with equal times",
                       "Record finer times, or write all events to one file as they happen.");
    }
    return unknown(fmt::format("not decided after {} steps; try a larger --effort",
                               judging_.budget.expansions_max));
}

bool HistoryJudge::is_read_in_full() {
    const std::vector<std::string>& doubts = result_.history.doubts;
    result_.remarks.insert(result_.remarks.end(), doubts.begin(), doubts.end());
    return doubts.empty() || unknown("a part of the file was not understood");
}

// Adds the order to those that are checked, if it is asked for or differs from that of the lines.
bool HistoryJudge::is_usable(HistoryOrder order) {
    const char* const name = stamp_name(order);
    const Stamps& stamps = stamps_for(result_.history, order);
    const char* const take_lines = "If the lines are in the order of real time, use --order lines.";
    if (stamps.unreadable_line != 0) {
        return unknown(
            fmt::format("the {} of an event cannot be read", name),
            fmt::format("line {}: :{} is no number, and no date such as 2024-05-17T09:30:00Z. {}",
                        stamps.unreadable_line, name, take_lines));
    }
    const OrderComparison found = compare_order(result_.history, stamps);
    const bool asked = judging_.order.has_value();
    if (!asked && found.disorder == Disorder::None) return true;
    const std::string contradicts = fmt::format(":{} contradicts the order of the lines", name);
    const std::string where =
        fmt::format("line {} has a smaller {} than line {}", found.line, name, found.line_above);
    if (found.disorder == Disorder::Backwards) {
        return unknown(contradicts, fmt::format("{}, of the same process. {}", where, take_lines));
    }
    if (found.line_without_stamp != 0) {
        const std::string missing =
            fmt::format("line {} has no :{}", found.line_without_stamp, name);
        return asked ? unknown(fmt::format("the events cannot be ordered by {}", name), missing)
                     : unknown(contradicts,
                               fmt::format("{}, and {}. {}", where, missing, take_lines));
    }
    if (!asked && found.disorder == Disorder::Opposite) {
        return unknown(
            contradicts,
            fmt::format("{}: an operation ended before one above it began. For joined files "
                        "with a common {}, use --order {}. {}",
                        where, order == HistoryOrder::Time ? "clock" : "counter", name,
                        take_lines));
    }
    result_.remarks.push_back(asked ? fmt::format("ordered by :{}, not by the lines", name)
                                    : fmt::format("{}, so both orders count", where));
    orders_.push_back(order);
    return true;
}

bool HistoryJudge::has_an_order() {
    if (judging_.order.value_or(HistoryOrder::Lines) != HistoryOrder::Lines)
        return is_usable(*judging_.order);
    orders_.push_back(HistoryOrder::Lines);
    return judging_.order || (is_usable(HistoryOrder::Time) && is_usable(HistoryOrder::Index));
}

bool HistoryJudge::has_results() {
    const RecordedHistory& history = result_.history;
    if (std::ranges::any_of(history.operations, has_seen_value)) return true;
    const bool answered = history.unanswered + history.initial < history.operations.size();
    return unknown(answered ? "no read was judged, so any order explains the history"
                            : "no operation was answered, so there is nothing to judge");
}

bool HistoryJudge::other_orders_agree(Linearizability verdict) {
    for (std::size_t i = 1; i < orders_.size(); ++i) {
        const Checked other = check(result_.history, orders_[i]);
        if (other.report.verdict == Linearizability::Unknown) return undecided(other);
        if (other.report.verdict == verdict) continue;
        const char* const name = stamp_name(orders_[i]);
        return unknown(
            fmt::format(":{} contradicts the order of the lines", name),
            fmt::format("The history is {} by its lines, and {} by :{}. Choose with --order lines "
                        "or --order {}.",
                        verdict_words(verdict), verdict_words(other.report.verdict), name, name));
    }
    return true;
}

// Without stamps, the same lines may be joined files, or clients that ran one after another.
bool HistoryJudge::holds_if_joined(const Checked& checked) {
    const RecordedHistory& history = result_.history;
    if (judging_.order) return true;
    const std::optional<JoinedFiles> joined = find_joined_files(history, text_);
    if (!joined) return true;
    const bool holds = checked.report.verdict == Linearizability::Ok
                           ? !have_a_common_value(history, *joined)
                           : check_linearizability(with_other_parts_overlapping(
                                                       history, *joined, *checked.report.operation),
                                                   judging_.budget)
                                     .verdict == Linearizability::Illegal;
    return holds ||
           unknown("the file may be joined from several, and their order is not known",
                   fmt::format("No :time or :index confirms the order of the lines, and {}. If "
                               "files were joined there, record :time and use --order time. If "
                               "the lines are in the order of real time, use --order lines.",
                               joined->sign));
}

bool HistoryJudge::passes_with_nil_reads() {
    if (result_.history.reads_of_nil == 0 || judging_.reading.checks_nil_reads.has_value())
        return true;
    HistoryReading reading = judging_.reading;
    reading.checks_nil_reads = true;
    const RecordedHistory with_nil = read_history(text_, reading).value();
    for (const HistoryOrder order : orders_) {
        // The answers to these reads count only now, so their stamps are not yet compared.
        if (order != HistoryOrder::Lines) {
            const OrderComparison found = compare_order(with_nil, stamps_for(with_nil, order));
            if (found.disorder == Disorder::Backwards || found.line_without_stamp != 0) {
                return unknown(
                    fmt::format("the reads of nil cannot be ordered by {}", stamp_name(order)));
            }
        }
        const Checked checked = check(with_nil, order);
        if (checked.report.verdict == Linearizability::Unknown) return undecided(checked);
        if (checked.report.verdict == Linearizability::Ok) continue;
        return unknown("linearizable only if reads of nil are ignored",
                       "If nil means that there was no value, a write is lost: --nil-reads check "
                       "or --model kv shows it. "
                       "If nil means that the result is not known, use --nil-reads ignore.");
    }
    return true;
}

// Requires that `other` has the same events, with other values.
bool HistoryJudge::also_fails(const RecordedHistory& other, const char* reason,
                              std::string remark) {
    for (const HistoryOrder order : orders_) {
        const Checked checked = check(other, order);
        if (checked.report.verdict == Linearizability::Unknown) return undecided(checked);
        if (checked.report.verdict == Linearizability::Ok)
            return unknown(reason, std::move(remark));
    }
    return true;
}

bool HistoryJudge::fails_however_values_are_meant() {
    if (result_.history.only_pairs) {
        return unknown(
            "the values may be [key value]",
            "All values are pairs, and as values of one register they are not linearizable. If "
            "they are "
            "[key value], invoke each read with [key nil]. Otherwise give each event a :key.");
    }
    if (appends_to_lists(result_.history)) {
        return unknown(
            "the values may be lists",
            "In the key-value model :append joins strings. Elle judges appends to lists.");
    }
    if (result_.history.model == HistoryModel::KeyValue && empty_may_mean_absent(result_.history)) {
        HistoryReading reading = judging_.reading;
        if (!reading.initial) reading.initial = "";
        RecordedHistory other = read_history(text_, reading).value();
        replace_absent_by_empty(other);
        if (!also_fails(other, "the verdict depends on the meaning of \"\"",
                        "The history is linearizable only if \"\" means an absent key. Write nil "
                        "for a get that finds "
                        "no key. If all keys begin with \"\", use --initial ''."))
            return false;
    }
    if (result_.history.only_strings && !judging_.reading.initial) return true;
    RecordedHistory unified = result_.history;
    const std::optional<std::string> example = unify_types(unified);
    return !example || also_fails(unified, "the verdict depends on the types of values",
                                  fmt::format("The history is linearizable only if values such as "
                                              "{} are equal. Write each value in one way.",
                                              *example));
}

void HistoryJudge::remark_on_what_is_left_out() {
    const RecordedHistory& history = result_.history;
    std::vector<std::string>& remarks = result_.remarks;
    if (history.unanswered > 0) {
        remarks.push_back(fmt::format("no answer: {}, which may or may not have taken effect",
                                      counted(history.unanswered, "operation", "operations")));
    }
    const std::size_t all = history.operations.size() - history.initial;
    const auto unknown = static_cast<std::size_t>(
        std::ranges::count(history.operations, OperationOutcome::Info, &KvOperation::outcome));
    if (unknown * 2 > all && unknown > history.unanswered) {
        remarks.push_back(
            fmt::format("{} of {} operations have no known outcome (:info), so they check little",
                        unknown, all));
    }
    if (history.reads_of_nil > 0) {
        remarks.push_back(
            fmt::format("ignored: {} of nil, as in Knossos; see --nil-reads check or --model kv",
                        counted(history.reads_of_nil, "read", "reads")));
    }
    if (history.failed_cas > 0) {
        remarks.push_back(fmt::format(
            "ignored: {} failed :cas, as in Knossos. For Porcupine it shows that the value was "
            "another one: --failed-cas mismatch",
            history.failed_cas));
    }
    if (!history.unread_fields.empty()) {
        remarks.push_back(
            fmt::format("ignored: fields such as {}", fmt::join(history.unread_fields, ", ")));
    }
}

HistoryJudgement HistoryJudge::judge(RecordedHistory history) {
    result_.history = std::move(history);
    remark_on_what_is_left_out();
    if (!is_read_in_full() || !has_an_order() || !has_results()) return std::move(result_);
    Checked checked = check(result_.history, orders_.front());
    const Linearizability verdict = checked.report.verdict;
    const bool certain = verdict == Linearizability::Unknown ? undecided(checked)
                         : verdict == Linearizability::Ok
                             ? other_orders_agree(verdict) && passes_with_nil_reads()
                             : other_orders_agree(verdict) && fails_however_values_are_meant();
    if (certain && holds_if_joined(checked)) {
        result_.verdict = verdict;
        result_.report = std::move(checked.report);
        if (checked.ordered) result_.history = std::move(*checked.ordered);
    }
    return std::move(result_);
}

}  // namespace

Result<HistoryJudgement> judge_history(std::string_view text, const HistoryJudging& judging) {
    Result<RecordedHistory> history = read_history(text, judging.reading);
    if (!history.ok()) return history.error();
    return HistoryJudge(text, judging).judge(std::move(history.value()));
}

}  // namespace wavetank
