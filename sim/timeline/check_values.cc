// A `not` has the value of its part.
#include "sim/timeline/check_values.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace wavetank {
namespace {

const Expect& without_not(const Expect& question) {
    const Expect* inner = &question;
    while (inner->join == Expect::Join::Not) inner = &inner->parts.front();
    return *inner;
}

CheckUnit unit_of(const Expect& whole) {
    const Expect& question = without_not(whole);
    if (!question.parts.empty()) return CheckUnit::None;
    if (question.of && question.of->kind != ServerQuestion::Kind::Number) {
        const Target& target = question.of->target;
        const bool is_one = target.kind == TargetKind::Leader || target.servers.size() == 1;
        return is_one ? CheckUnit::None : CheckUnit::Servers;
    }
    if (is_outage(question.metric)) return CheckUnit::Nanos;
    const bool is_no_amount =
        question.metric == Metric::Leader || question.metric == Metric::NewLeader;
    return is_no_amount ? CheckUnit::None : CheckUnit::Count;
}

CheckTopic topic_of(const Expect& question) {
    if (!question.parts.empty()) return topic_of(question.parts.front());
    if (question.of && question.of->kind != ServerQuestion::Kind::Number) {
        const ServerQuestion& of = *question.of;
        if (of.is_about_key() || of.is_about_log() || of.state == ServerState::CaughtUp)
            return CheckTopic::Writes;
        const bool is_role = of.state >= ServerState::Leader && of.state <= ServerState::Candidate;
        return is_role || of.kind == ServerQuestion::Kind::Follows ? CheckTopic::Elections
                                                                   : CheckTopic::None;
    }
    using enum Metric;
    const auto is_among = [&](std::initializer_list<Metric> metrics) {
        return std::ranges::count(metrics, question.metric) > 0;
    };
    if (is_among({Leader, Leaders, NewLeader, HighestTerm})) return CheckTopic::Elections;
    if (is_among({Outage, OperationsOk, OperationsOpen, LeaseReads, SessionsExpired}))
        return CheckTopic::Operations;
    return is_among({WriteOutage, Commit, Behind, LogEntries, SnapshotsTaken, SnapshotsInstalled})
               ? CheckTopic::Writes
               : CheckTopic::None;
}

}  // namespace

bool is_bounded(const Step& step) {
    return step.when && step.within;
}

std::string brief_words(const Expect& question) {
    if (!question.parts.empty()) {
        std::vector<std::string> parts(question.parts.size());
        std::ranges::transform(question.parts, parts.begin(), brief_words);
        if (question.join == Expect::Join::Not) return fmt::format("not ({})", parts.front());
        return fmt::format(
            "({})", fmt::join(parts, question.join == Expect::Join::AllOf ? " and " : " or "));
    }
    const Metric metric = question.metric;
    std::string subject = name_of(metric);
    if (question.of) {
        const ServerQuestionWords words = server_question_words(question);
        if (question.of->kind != ServerQuestion::Kind::Number)
            return fmt::format("{} {} {}", words.subject, words.verb, words.object);
        subject = words.subject;
    } else if (metric == Metric::NewLeader) {
        return "a new leader";
    } else if (metric == Metric::Leader && (question.max == 0 || asks_for_any_leader(question))) {
        return question_words(question);
    } else if (metric == Metric::Leader && question.min == question.max) {
        return fmt::format("server {} leads", question.min);
    } else if (question.max == 0 &&
               (metric == Metric::Behind || metric == Metric::OperationsOpen)) {
        return metric == Metric::Behind ? "running members caught up" : "no open operation";
    }
    if (!question.of && metric == Metric::Leaders && question.min == 1 && question.max == 1)
        return "exactly one leader";
    if (!question.of && metric == Metric::Joint && (question.min > 0 || question.max == 0))
        return question.min > 0 ? "a joint configuration" : "no joint configuration";
    const bool is_rise =
        question.since_mark && (metric == Metric::HighestTerm || metric == Metric::Commit);
    const char* verb = is_rise ? " rises by" : question.min == question.max ? " is" : "";
    return fmt::format("{}{} {}{}", subject, verb, range_words(question),
                       question.since_mark ? " since the mark" : "");
}

void describe_check(const Step& step, const Expect* question, CheckForm form,
                    CheckEvidence* check) {
    check->line = step.written->line;
    check->form = form;
    check->unit = CheckUnit::Nanos;
    if (question != nullptr) {
        check->asks = brief_words(*question);
        check->unit = unit_of(*question);
        check->topic = topic_of(*question);
    }
    if (form == CheckForm::When && is_bounded(step))
        check->asks += " within " + to_string(step.within.value());
    if (form == CheckForm::Always) check->asks = "always " + check->asks;
    if (form != CheckForm::Measure) return;
    const auto& measure = std::get<MeasureFigure>(step.action.value());
    check->asks = "measure " + measure.name;
    if (question != nullptr) check->unit = measure.is_share ? CheckUnit::Percent : CheckUnit::Count;
}

uint64_t value_of(const Expect& whole, const Questions& cluster, const ServerQuestions& servers) {
    const Expect& question = without_not(whole);
    const CheckUnit unit = unit_of(question);
    if (unit == CheckUnit::None) return 0;
    if (!question.of) return cluster.answer(question.metric, question.since_mark);
    const std::vector<uint32_t> asked = servers.asked(question);
    if (unit == CheckUnit::Servers) return asked.size() - servers.failing(question).size();
    std::optional<uint64_t> nearest;
    for (const uint32_t position : asked) {
        const std::optional<uint64_t> number = servers.number_at(position, question);
        if (number && (!nearest || margin_of(whole, *number) < margin_of(whole, *nearest)))
            nearest = number;
    }
    return nearest.value_or(0);
}

bool has_bound(const Expect& question) {
    return unit_of(question) == CheckUnit::Count || unit_of(question) == CheckUnit::Nanos;
}

uint64_t margin_of(const Expect& whole, uint64_t value) {
    const Expect& question = without_not(whole);
    // A `not` of several servers fails when its part is true of all of them.
    if (question.of && question.of->kind != ServerQuestion::Kind::Number) return UINT64_MAX - value;
    if (value < question.min) return question.min - value - 1;
    if (value > question.max) return value - question.max - 1;
    return std::min(question.min == 0 ? UINT64_MAX : value - question.min, question.max - value);
}

}  // namespace wavetank
