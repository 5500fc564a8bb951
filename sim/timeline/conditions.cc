#include "sim/timeline/conditions.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/base/text.h"

namespace wavetank {
namespace {

constexpr std::size_t kServersToldMax = 5;

Duration as_time(uint64_t nanos) {
    return nanoseconds(static_cast<int64_t>(nanos));
}

bool is_plain(const Expect& question) {
    return question.parts.empty() && !question.of;
}

}  // namespace

std::string range_words(const Expect& expect) {
    if (is_outage(expect.metric)) return "at most " + to_string(as_time(expect.max));
    if (expect.min == expect.max) return fmt::format("{}", expect.min);
    if (expect.max == UINT64_MAX) return fmt::format("at least {}", expect.min);
    if (expect.min == 0) return fmt::format("at most {}", expect.max);
    return fmt::format("{}..{}", expect.min, expect.max);
}

bool asks_for_any_leader(const Expect& question) {
    if (!is_plain(question) || question.min != 1) return false;
    return question.metric == Metric::Leaders ||
           (question.metric == Metric::Leader && question.max == UINT64_MAX);
}

bool stays_true(const Expect& question) {
    return facts_of(question.metric).counts_up && question.max == UINT64_MAX;
}

bool uses_mark(const Expect& question) {
    return question.since_mark || question.metric == Metric::NewLeader ||
           std::ranges::any_of(question.parts, uses_mark);
}

bool uses_name(const Expect& question) {
    const auto uses = [](const Target& each) {
        return !each.named.empty() || !each.except.empty();
    };
    return (question.of && (uses(question.of->target) || uses(question.of->leader))) ||
           std::ranges::any_of(question.parts, uses_name);
}

bool counts_work(const Expect& question) {
    using enum Metric;
    const Metric metric = question.metric;
    return metric == OperationsOk || metric == Commit || metric == LeaseReads ||
           metric == Messages || metric == Bytes;
}

bool asks_whether(const Expect& question, ServerState state) {
    return question.of && question.of->kind == ServerQuestion::Kind::Is &&
           question.of->state == state;
}

Expect deciding_part(const Expect& question, const Questions& cluster,
                     const ServerQuestions& servers) {
    if (question.parts.empty()) return question;
    if (question.join == Expect::Join::Not) {
        Expect part = deciding_part(question.parts.front(), cluster, servers);
        const bool has_one_limit = (part.min == 0) != (part.max == UINT64_MAX);
        if (!is_plain(part) || !has_one_limit || part.metric == Metric::NewLeader) return question;
        // The missing limit wraps around, and is then missing on the other side.
        part.max = std::exchange(part.min, part.max + 1) - 1;
        return part;
    }
    const bool decides = question.join == Expect::Join::AnyOf;
    std::optional<Expect> found;
    for (const Expect& part : question.parts) {
        if (is_true(part, cluster, servers) == decides && (!found || (decides && stays_true(part))))
            found = deciding_part(part, cluster, servers);
    }
    return found.value_or(question);
}

std::string question_words(const Expect& expect) {
    if (!expect.parts.empty()) {
        const char* between = expect.join == Expect::Join::AllOf ? ", and " : ", or ";
        std::string words;
        for (const Expect& part : expect.parts)
            words += (words.empty() ? "" : between) + question_words(part);
        if (expect.join != Expect::Join::Not) return "(" + words + ")";
        return "the opposite of " + (words.starts_with('(') ? words : "(" + words + ")");
    }
    if (expect.metric == Metric::NewLeader) return facts_of(expect.metric).words;
    std::string subject = name_of(expect.metric);
    if (expect.of) {
        const ServerQuestionWords words = server_question_words(expect);
        subject = words.subject;
        if (expect.of->kind != ServerQuestion::Kind::Number) {
            return fmt::format("{} {} {}", subject, words.infinitive, words.object);
        }
    } else if (expect.metric == Metric::Leader) {
        if (expect.max == 0) return "no leader";
        if (expect.min == 1 && expect.max == UINT64_MAX) return "a leader";
        if (expect.min == expect.max) return fmt::format("server {} to be the leader", expect.min);
    }
    return fmt::format("{}{} to be {}", subject, expect.since_mark ? " since the mark" : "",
                       range_words(expect));
}

std::optional<bool> truth_of(const Expect& question, const Questions& cluster,
                             const ServerQuestions& servers) {
    if (question.join == Expect::Join::None)
        return question.of ? servers.truth_of(question) : cluster.truth_of(question);
    // One part with this value decides the whole.
    const bool deciding = question.join != Expect::Join::AllOf;
    const bool decided = question.join == Expect::Join::AnyOf;
    std::optional<bool> truth = !decided;
    for (const Expect& part : question.parts) {
        const std::optional<bool> own = truth_of(part, cluster, servers);
        if (own == deciding) return decided;
        if (!own) truth.reset();
    }
    return truth;
}

// `subject` stands for the metric.
static std::string answer_with_subject(const std::string& subject, const Expect& question,
                                       const Questions& cluster, const ServerQuestions& servers) {
    if (!question.parts.empty()) {
        std::string words;
        for (const Expect& part : question.parts) {
            const std::string own =
                answer_with_subject(name_of(part.metric), part, cluster, servers);
            if (!words.ends_with(own)) words += (words.empty() ? "" : ", and ") + own;
        }
        return words;
    }
    if (question.metric == Metric::NewLeader)
        return answer_words({.metric = Metric::Leader}, cluster, servers);
    if (!question.of) {
        const uint64_t value = cluster.answer(question.metric, question.since_mark);
        if (is_outage(question.metric)) return subject + " has reached " + rounded(as_time(value));
        if (question.metric != Metric::Leader) return fmt::format("{} is {}", subject, value);
        return value == 0 ? "there is no leader" : fmt::format("server {} is the leader", value);
    }
    std::vector<uint32_t> told = servers.failing(question);
    if (told.empty()) told = servers.asked(question);
    if (told.empty()) return why_nobody(question.of->target);
    std::string words;
    for (std::size_t i = 0; i < std::min(told.size(), kServersToldMax); ++i) {
        words += fmt::format("{}server {} {}", i == 0 ? "" : ", ", told[i] + 1,
                             servers.seen_at(told[i], question));
    }
    if (told.size() <= kServersToldMax) return words;
    return fmt::format("{}, and {} more", words, told.size() - kServersToldMax);
}

std::string answer_words(const Expect& question, const Questions& cluster,
                         const ServerQuestions& servers) {
    return answer_with_subject("it", question, cluster, servers);
}

}  // namespace wavetank
