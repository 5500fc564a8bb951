// Sentences about the cluster, its clocks, the steps and the end of the run.
#include "scenarios/language/explain.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <vector>

#include "core/base/text.h"
#include "core/config/suggest.h"
#include "scenarios/generate/clock_error.h"
#include "scenarios/language/fields/actions.h"
#include "scenarios/language/fields/names.h"
#include "scenarios/language/fields/region_fields.h"
#include "scenarios/language/fields/timeline.h"
#include "scenarios/language/print.h"
#include "sim/setup/start.h"
#include "sim/timeline/server_questions.h"

namespace wavetank {
namespace {

std::string plural(uint64_t count, const char* what) {
    return fmt::format("{} {}{}", count, what, count == 1 ? "" : "s");
}

std::string words_of(const std::vector<ServerId>& servers) {
    std::vector<std::string> numbers;
    for (const ServerId server : servers) numbers.push_back(fmt::format("{}", server.value()));
    return (servers.size() == 1 ? "server " : "servers ") + list_of(numbers, "and");
}

std::string words_of(const Target& target) {
    if (target.name.empty()) return target_words(target);
    return fmt::format("{} (from now on {})", target_words(target), in_quotes(target.name));
}

std::string words_of(Expect expect) {
    expect.may_be_nobody = false;
    if (!expect.parts.empty()) {
        std::vector<std::string> parts;
        for (const Expect& part : expect.parts)
            parts.push_back(part.parts.empty() ? words_of(part)
                                               : fmt::format("({})", words_of(part)));
        if (expect.join == Expect::Join::Not) return "it is not true that " + parts.front();
        return list_of(parts, expect.join == Expect::Join::AllOf ? "and" : "or");
    }
    if (is_outage(expect.metric)) {
        return fmt::format("no outage{}{} is longer than {}",
                           expect.metric == Metric::Outage ? "" : " of writes",
                           expect.since_mark ? " since the mark" : "",
                           to_string(nanoseconds(static_cast<int64_t>(expect.max))));
    }
    std::string words = facts_of(expect.metric).words;
    if (expect.of) {
        const ServerQuestionWords parts = server_question_words(expect);
        words = parts.subject;
        if (expect.of->kind != ServerQuestion::Kind::Number) {
            return fmt::format("{} {} {}", words, parts.verb, parts.object);
        }
    }
    for (const FlagQuestion& known : kFlagQuestions) {
        if (expect == known.expect()) return known.words;
    }
    if (expect.metric == Metric::Leader && expect.min == expect.max && expect.min > 0) {
        return fmt::format("server {} leads", expect.min);
    }
    std::string number = fmt::format("{} to {}", expect.min, expect.max);
    if (expect.min == 0) number = fmt::format("at most {}", expect.max);
    if (expect.max == UINT64_MAX) number = fmt::format("at least {}", expect.min);
    if (expect.min == expect.max) number = fmt::format("{}", expect.min);
    if (!expect.since_mark) return fmt::format("{} is {}", words, number);
    if (expect.max == 0) return words + " has not grown since the mark";
    return fmt::format("{} has grown by {} since the mark", words, number);
}

std::string words_of(const Always& always) {
    std::string span = "until the faults stop";
    if (always.lasts) span = "for " + to_string(*always.lasts);
    if (!always.until.empty()) span = "until the step " + in_quotes(always.until);
    if (always.also_in_recovery) span = "until the end of the run";
    return fmt::format("from now on {}, expect after every event that {}", span,
                       words_of(always.holds));
}

// Inserts a target into the description of an action, and removes its field from the other fields.
void fill_in(const char* field, const Target& target, PrintedAction* action, std::string* words,
             const char* unless_nobody) {
    const std::string name = fmt::format("{{{}}}", field);
    const std::size_t at = words->find(name);
    if (at == std::string::npos) return;
    words->replace(at, name.size(), words_of(target));
    if (target.may_be_nobody && !words->ends_with(unless_nobody)) *words += unless_nobody;
    action->block.remove(field);
}

std::string with_targets(const Action& action, PrintedAction* printed, const char* unless_nobody) {
    std::string words = printed->words;
    std::visit(
        [&](const auto& fields) {
            if constexpr (requires { fields.target; }) {
                fill_in("target", fields.target, printed, &words, unless_nobody);
            }
            if constexpr (requires { fields.from; })
                fill_in("from", fields.from, printed, &words, unless_nobody);
            if constexpr (requires {
                              fields.from.kind;
                              fields.to;
                          }) {
                fill_in("to", fields.to, printed, &words, unless_nobody);
            }
        },
        action);
    return words;
}

const char* words_of(PartitionShape shape) {
    switch (shape) {
        case PartitionShape::Isolate:
            return "isolate {target}";
        case PartitionShape::Split:
            return "cut {target} off from the others";
        case PartitionShape::Mute:
            return "cut the links from {target}";
        case PartitionShape::Deaf:
            return "cut the links to {target}";
        default:
            return "partition the network";
    }
}

std::string words_of(const Action& action, const LinkQuality& network) {
    if (const auto* expect = std::get_if<Expect>(&action))
        return "expect that " + words_of(*expect);
    if (const auto* always = std::get_if<Always>(&action)) return words_of(*always);
    if (const auto* measure = std::get_if<MeasureFigure>(&action);
        measure != nullptr && measure->question) {
        const Expect& question = *measure->question;
        const std::string metric =
            fmt::format("{}{}", question.since_mark ? "the growth since the mark of " : "",
                        facts_of(question.metric).words);
        return fmt::format("measure {} as {}",
                           measure->is_share ? "whether " + words_of(question) : metric,
                           in_quotes(measure->name));
    }
    PrintedAction printed = print_action(action, network);
    std::string words = with_targets(action, &printed, ", if possible");
    if (!printed.block.fields.empty()) words += fmt::format(" ({})", printed.block.on_one_line());
    return words;
}

// A sentence that begins with the time of the step.
std::string timed(const Step& step, const std::string& what) {
    std::vector<std::string> times;
    if (step.at) times.push_back(fmt::format("at {}", to_string(*step.at)));
    if (step.independent) times.emplace_back("whatever the other steps do");
    if (step.after) times.push_back(fmt::format("{} later", to_string(*step.after)));
    if (step.jitter > Duration{}) {
        times.push_back(fmt::format("after a random time below {}", to_string(step.jitter)));
    }
    if (step.when) {
        times.push_back("as soon as " + words_of(*step.when) +
                        (step.within ? " (within " + to_string(*step.within) + ")" : ""));
    }
    std::string text = times.empty() ? std::string() : list_of(times, "and") + ": ";
    text += what;
    if (text[0] >= 'a' && text[0] <= 'z') text[0] = static_cast<char>(text[0] - 'a' + 'A');
    return text;
}

std::string words_of(const Step& step, const LinkQuality& network) {
    const std::string what = step.action ? words_of(*step.action, network) : "go on";
    return timed(step, what) + "." + (has_own_label(step) ? " (" + step.label + ")" : "");
}

// The steps as the file has them: those of a repeat stand below it, and only once.
class TimelineText {
 public:
    explicit TimelineText(const LinkQuality& network) : network_(network) {}

    void add(Step step) {
        if (std::ranges::any_of(step.rounds, [](uint32_t round) { return round > 1; })) return;
        const WrittenStep* written = step.written.get();
        if (written == nullptr) return add_line(0, words_of(step, network_));
        const std::size_t depth = step.rounds.size();
        begin_repeat(written->repeat.get(), depth);
        if (written->times > 0) return begin_repeat(written, depth + 1, step);
        step.label = written->label;
        add_line(depth, words_of(step, network_));
    }
    const std::string& text() const { return text_; }

 private:
    // `depth` is that of its steps, and `head` has its time.
    void begin_repeat(const WrittenStep* repeat, std::size_t depth, const Step& head = {}) {
        if (repeat == nullptr || !begun_.insert(repeat->number).second) return;
        begin_repeat(repeat->repeat.get(), depth - 1);
        const std::string label = repeat->label.empty() ? "" : " (" + repeat->label + ")";
        add_line(depth - 1, timed(head, "repeat " + plural(repeat->times, "time")) + label + ":");
    }
    void add_line(std::size_t depth, const std::string& words) {
        numbers_.resize(depth + 1);
        text_ += fmt::format("{:>{}}. {}\n", ++numbers_[depth], 5 + 3 * depth, words);
    }

    const LinkQuality& network_;
    std::string text_;
    std::vector<std::size_t> numbers_;  // of the last line of each depth
    std::set<uint32_t> begun_;
};

std::string words_of_cluster(const Setup& setup) {
    std::string text = plural(setup.servers, "server");
    std::size_t voters = setup.servers;
    if (setup.members) {
        const Configuration members(*setup.members);
        std::vector<ServerId> waiting;
        for (uint32_t i = 1; i <= setup.servers; ++i) {
            if (!members.contains(ServerId(i))) waiting.push_back(ServerId(i));
        }
        voters = members.voters().size();
        std::vector<std::string> parts = {"voters: " + words_of(members.voters())};
        if (!members.learners().empty()) {
            parts.push_back("learners: " + words_of(members.learners()));
        }
        if (!waiting.empty()) parts.push_back("waiting to be added: " + words_of(waiting));
        text += fmt::format(" ({})", fmt::join(parts, "; "));
    }
    return fmt::format("{}; {} can fail without losing the majority.\n", text, (voters - 1) / 2);
}

// Says whether the clocks keep the error bounds on which leases depend.
std::string words_of_clocks(const Setup& setup) {
    std::string text;
    bool any_bound = false;
    for (const ClockSetup& clock : setup.clocks) {
        if (!clock.quality.error_bound) continue;
        any_bound = true;
        const std::optional<Duration> error = clock_error_max(setup, clock.server);
        if (error && *error <= *clock.quality.error_bound) continue;
        text += fmt::format(
            "The clock of server {} may be more wrong than its error_bound of {} "
            "says{}.\n",
            clock.server.value(), to_string(*clock.quality.error_bound),
            error ? ": up to " + to_string(*error) : ", because of faults");
    }
    if (setup.options.lease_duration.nanos > 0 && !any_bound) {
        text += "The lease_duration has no effect: no clock has an error_bound.\n";
    }
    return text;
}

std::string words_of_end(const Setup& setup) {
    const RecoveryLimits liveness = recovery_limits(setup);
    if (setup.beyond_limit) {
        return fmt::format(
            "The cluster may stop, because more disks may be damaged than it can "
            "survive; safety is judged for another {}.\n",
            to_string(liveness.leader_within));
    }
    if (!setup.liveness.owed) return "Then the run ends; only safety is judged.\n";
    return fmt::format(
        "Then the faults stop, and there must be a leader within {}, an answer within "
        "{}, and the same state on all members within {}.{}{}\n",
        to_string(liveness.leader_within), to_string(liveness.commit_within),
        to_string(liveness.caught_up_within),
        setup.liveness.bare_majority_first ? " Before that, a bare majority must serve a client."
                                           : "",
        setup.liveness.fast_links_and_disks ? " All links and disks are fast by then." : "");
}

}  // namespace

std::string explain_action(const Setup& setup, std::size_t number) {
    constexpr std::size_t kLengthMax = 50;
    const std::optional<Action>& action = setup.timeline.at(number).action;
    if (!action) return "wait";
    PrintedAction printed = print_action(*action, setup.network);
    if (const auto* partition = std::get_if<Partition>(&*action)) {
        printed = {printed.name, words_of(partition->shape), {}};
    }
    const std::string words = with_targets(*action, &printed, "");
    for (const char* field :
         {"may_be_nobody", "restart_after", "resume_after", "release_after", "mend_after", "lasts"})
        printed.block.remove(field);
    const std::optional<Duration> span = planned_span_of(*action);
    const std::string plain = words + (span ? " for " + rounded(*span) : "");
    const std::string whole = fmt::format("{} ({})", plain, printed.block.on_one_line());
    return printed.block.fields.empty() || whole.size() > kLengthMax ? plain : whole;
}

std::string explain(const Setup& setup) {
    std::string text =
        fmt::format("{}\n{}\n\n{}{}{}", setup.name, setup.story, words_of_cluster(setup),
                    words_of_regions(setup), words_of_clocks(setup));
    TimelineText timeline(setup.network);
    for (const Step& step : setup.timeline) timeline.add(step);
    if (!setup.timeline.empty()) text += "\nTimeline\n" + timeline.text();
    text += words_of_end(setup);
    std::string settings = print_settings(setup);
    if (settings.empty()) return text + "\nAll settings have their defaults.\n";
    text += "\nSettings (all others have their defaults)\n";
    for (std::size_t at = 0; at < settings.size(); at = settings.find('\n', at) + 1) {
        settings.insert(at, "  ");
    }
    return text + settings;
}

}  // namespace wavetank
