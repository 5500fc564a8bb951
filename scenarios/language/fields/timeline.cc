// Steps and their conditions.
#include "scenarios/language/fields/timeline.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string_view>

#include "core/config/suggest.h"
#include "scenarios/language/fields/actions.h"
#include "scenarios/language/fields/names.h"
#include "scenarios/language/fields/server_conditions.h"
#include "scenarios/language/fields/server_names.h"
#include "scenarios/language/fields/values.h"
#include "sim/fault/targets.h"
#include "sim/setup/limits.h"

namespace wavetank {
namespace {

constexpr std::size_t kTimelineStepsMax = 100'000;
constexpr uint64_t kTimelineBytesMax = 400 << 20;  // with its repeats written out
constexpr std::size_t kAlwaysStepsMax = 1000;      // each one costs time after every event

// In the file, metrics are written in upper case.
std::string capitals(std::string_view name) {
    std::string text(name);
    for (char& c : text) {
        if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
    }
    return text;
}

const char* field_of_outage(Metric metric) {
    return metric == Metric::Outage ? "outage_max" : "write_outage_max";
}

bool bounds_outage(const Expect& question) {
    return is_outage(question.metric) || std::ranges::any_of(question.parts, bounds_outage);
}

uint64_t parts_in(const Expect& question) {
    uint64_t parts = question.parts.size();
    for (const Expect& part : question.parts) parts += parts_in(part);
    return parts;
}

// Returns the name of the question: that of the parts, or else `question`.
std::string read_parts(const Block& block, std::string question, Expect* expect) {
    for (const auto& [name, join] : kJoins) {
        if (!block.has(name)) continue;
        if (!question.empty() && question != name) {
            block.error(
                name,
                fmt::format("{} and {} are two questions; write all_of [{{ ... }}, {{ ... }}]",
                            question, name));
        }
        question = name;
        expect->join = join;
        for (const Block& part : block.children(name))
            read_fields(part, &expect->parts.emplace_back());
        if (join != Expect::Join::AllOf && bounds_outage(*expect))
            block.error(name,
                        fmt::format("a bound on outages goes with all_of, but not with {}", name));
    }
    return question;
}

// The conditions that allow since_mark: their names, or their metrics if they have no name.
std::string what_counts_up() {
    std::vector<std::string> names;
    for (const MetricFacts& metric : kMetrics) {
        if (!metric.counts_up) continue;
        std::string name =
            is_outage(metric.metric) ? field_of_outage(metric.metric) : capitals(metric.name);
        for (const NumberQuestion& question : kNumberQuestions) {
            if (question.metric == metric.metric) name = question.name;
        }
        names.push_back(std::move(name));
    }
    return list_of(names, "and");
}

// If the flag's value is invalid, `expect` is not changed.
void read_flag_question(const Block& block, const char* name, Expect* expect) {
    bool value = false;
    if (!block.read(name, &value)) return;
    for (const FlagQuestion& known : kFlagQuestions) {
        if (std::string_view(name) != known.name || known.value != value) continue;
        *expect = known.expect();
        return;
    }
    block.error(name, fmt::format("{0} is false; write {0}: true, or not {{ {0}: true }} for the "
                                  "opposite",
                                  name));
}

void read_number_question(const Block& block, const NumberQuestion& known, Expect* expect) {
    uint64_t number = 0;
    if (known.metric == Metric::Leader) {
        ServerId leader;
        block.read(known.name, &leader);
        number = leader.value();
    } else {
        block.read(known.name, &number, Range{.min = known.smallest});
    }
    *expect = known.with(number);
}

void read_general_question(const Block& block, Expect* expect) {
    expect->metric = read_metric(block);
    read_limits(block, "metric", expect);
}

// The named condition with this meaning; none if it must be written with `metric`.
const NumberQuestion* number_question_of(const Expect& expect) {
    for (const NumberQuestion& known : kNumberQuestions) {
        const uint64_t number = known.bound == Bound::Most ? expect.max : expect.min;
        Expect asked = known.with(number);
        asked.since_mark = expect.since_mark;
        const bool any = known.bound != Bound::Most || number != UINT64_MAX;
        if (expect == asked && number >= known.smallest && any) return &known;
    }
    return nullptr;
}

// What the nemesis can do: it ends at once, judges nothing, and has no names of servers.
bool can_be_independent(const Action& action) {
    const auto is_named = [](const Target* target) { return !target->name.empty(); };
    if (const auto* invoke = std::get_if<Invoke>(&action))
        return invoke->once && !is_named(&invoke->target);
    const auto is_done_at_once = []<class Kind>(const Kind&) {
        return !std::disjunction_v<
            std::is_same<Kind, MakeBackup>, std::is_same<Kind, RestoreBackup>,
            std::is_same<Kind, Recover>, std::is_same<Kind, RunNemesis>, std::is_same<Kind, Mark>,
            std::is_same<Kind, MeasureFigure>, std::is_same<Kind, RunClients>>;
    };
    return std::visit(is_done_at_once, action) && question_of(action) == nullptr &&
           std::ranges::none_of(targets_of(action), is_named);
}

// Reads the steps of a file in order, and keeps what is needed to check the next one.
class Timeline {
 public:
    explicit Timeline(const Setup& setup) : setup_(setup) {}

    std::vector<Step> read(const Block& file) {
        std::vector<Step> all = steps(file, nullptr);
        names_.report_unknown();
        if (all.size() <= kTimelineStepsMax) check_always(&all);
        return all;
    }

 private:
    using Written = std::shared_ptr<WrittenStep>;

    // `repeat` is the step around them, or null.
    std::vector<Step> steps(const Block& parent, const Written& repeat) {
        std::vector<Step> steps;
        for (const Block& block : parent.children("step")) {
            add(block, repeat, &steps);
            if (steps.size() > kTimelineStepsMax) {
                block.error(fmt::format("the timeline has more than {} steps; use fewer",
                                        kTimelineStepsMax));
                break;
            }
        }
        return steps;
    }

    void add(const Block& block, const Written& around, std::vector<Step>* steps) {
        Step step;
        step.label = fmt::format("line {}", block.place().line);
        step.written = std::make_shared<WrittenStep>(
            WrittenStep{.number = ++written_,
                        .line = static_cast<uint32_t>(block.place().line),
                        .repeat = around});
        if (block.read("label", &step.label)) step.written->label = step.label;
        block.read("may_be_idle", &step.may_be_idle);
        block.read("independent", &step.independent);
        read_time(block, around != nullptr, &step);
        if (block.read("assume", &step.assume) && step.assume && !block.has("within"))
            block.error("assume", "assume needs when and within; add them, or remove it");
        names_.add_step(block);
        const std::string action = block.chosen("action");
        if (action.empty() && !step.when) {
            block.missing("the step has no action; add one, or wait {} if it shall only wait");
        }
        if (!action.empty() && action != "repeat") step.action = read_action(block, setup_);
        if (step.independent) check_independent(block, step);
        if (action == "repeat") {
            if (step.at || step.after || step.when || step.jitter > Duration{})
                steps->push_back(step);
            repeat(block.child("repeat"), step.written, steps);
            return;
        }
        if (action == "mark") marks_.insert({"", std::get<Mark>(step.action.value()).name});
        if (action == "measure")
            check_measure(block.child("measure"), std::get<MeasureFigure>(step.action.value()));
        if (action == "run" && block.child("run").has("restores"))
            check_mark_name(block.child("run"), "restores");
        if (action == "expect") check_mark(block.child("expect"));
        if (action == "always") {
            const Block always = block.child("always");
            if (always.has("holds")) check_mark(always.child("holds"));
            always_blocks_.emplace(step.written->number, always);
        }
        steps->push_back(std::move(step));
    }

    // Each `until` gets the label that its step has in the timeline, which may name a round.
    void check_always(std::vector<Step>* steps) {
        if (always_blocks_.empty()) return;
        std::map<std::string, std::string> later;  // labels, by what the file says
        std::size_t count = 0;
        for (auto step = steps->rbegin(); step != steps->rend(); ++step) {
            if (auto* always = step->action ? std::get_if<Always>(&*step->action) : nullptr) {
                const Block& block = always_blocks_.at(step->written->number);
                if (++count > kAlwaysStepsMax) {
                    return block.error(
                        fmt::format("the timeline has more than {} steps with always; use fewer",
                                    kAlwaysStepsMax));
                }
                if (!resolve_until(block, later, always)) return;
            }
            if (has_own_label(*step) && !step->independent)
                later[step->written->label] = step->label;
        }
    }

    static bool resolve_until(const Block& block, const std::map<std::string, std::string>& later,
                              Always* always) {
        if (always->until.empty()) return true;
        if (const auto found = later.find(always->until); found != later.end()) {
            always->until = found->second;
            return true;
        }
        std::vector<std::string> labels(later.size());
        std::ranges::transform(later, labels.begin(), [](const auto& each) { return each.first; });
        const std::string near = nearest(always->until, labels);
        block.error("until",
                    fmt::format("no later step has the label {}; {}", in_quotes(always->until),
                                near.empty() ? "give it to one that waits or has an action"
                                             : "did you mean " + in_quotes(near) + "?"));
        return false;
    }

    void read_time(const Block& block, bool repeated, Step* step) {
        Duration at;
        if (block.read("at", &at)) {
            step->at = at;
            if (repeated) {
                block.error("at",
                            "at is not allowed in a repeat, where it would come only once; use "
                            "after");
            } else if (step->independent) {
                // It has no place in the order.
            } else if (at < last_at_) {
                block.error("at", fmt::format("at goes backwards, from {} in line {} to {}; steps "
                                              "happen in the order written",
                                              to_string(last_at_), last_at_line_, to_string(at)));
            } else {
                last_at_ = at;
                last_at_line_ = block.place().line;
            }
        }
        Duration after;
        if (block.read("after", &after)) step->after = after;
        block.read("jitter", &step->jitter);
        if (block.has("when")) {
            read_fields(block.child("when"), &step->when.emplace());
            check_mark(block.child("when"));
            if (bounds_outage(*step->when)) {
                block.error("when",
                            "waiting cannot shorten an outage; write always { holds { outage_max: "
                            "... } }, or expect");
            }
        }
        if (block.has("within") && !block.has("when")) {
            if (!block.damaged()) {
                block.error("within", "within needs a when; add one, or use at or after");
            }
        }
        if (Duration within; block.read("within", &within)) step->within = within;
    }

    static void check_independent(const Block& block, const Step& step) {
        if (!step.at || step.after || step.when || step.jitter > Duration{})
            block.error("independent", "an independent step needs at, and no other time or when");
        if (!step.action || !can_be_independent(*step.action))
            block.error("independent",
                        "an independent step must be a fault, a repair or an admin request, and "
                        "give no name");
    }

    void check_mark(const Block& condition) {
        for (const char* field : {"since_mark", "new_leader"}) {
            bool needs_mark = false;
            if (condition.knows(field)) condition.read(field, &needs_mark);
            if (!needs_mark || !marks_.empty()) continue;
            condition.error(
                field, fmt::format("{}, but no step before has a mark; add a step {{ mark {{}} }}",
                                   field));
        }
        for (const auto& join : kJoins) {
            if (!condition.knows(join.name)) return;
            for (const Block& part : condition.children(join.name)) check_mark(part);
        }
    }

    void check_measure(const Block& block, const MeasureFigure& measure) {
        const std::string unit = figure_of(measure).unit;
        if (units_.try_emplace(measure.name, unit).first->second != unit) {
            block.error("name",
                        "an earlier step measures another kind of value under this name; take "
                        "another name");
        }
        if (!measure.question) return check_mark_name(block, "since");
        check_mark(measure.is_share ? block.child("holds") : block);
    }

    void check_mark_name(const Block& action, const char* field) {
        std::string since;
        action.read(field, &since);
        if (marks_.contains(since)) return;
        action.error(field,
                     fmt::format("no step before has this mark; add a step {{ mark {{{}}} }}",
                                 since.empty() ? "" : " name: " + in_quotes(since) + " "));
    }

    void repeat(const Block& block, const Written& written, std::vector<Step>* steps) {
        uint32_t times = 0;
        const bool read = block.given("times") && block.read("times", &times);
        const std::vector<Step> round = this->steps(block, written);
        written->times = times;
        if (!block.has("step")) block.missing("repeat has no step; add step { ... }");
        if (!read || round.empty()) return;
        const uint64_t all = steps->size() + uint64_t{times} * round.size();
        if (all > kTimelineStepsMax) {
            block.error("times",
                        fmt::format("repeating {} times makes a timeline of {} steps; at most "
                                    "{} are allowed",
                                    times, all, kTimelineStepsMax));
            return;
        }
        // A file with mistakes is not run, and its steps may not be printable.
        if (!block.notes().mistakes.empty()) times = std::min(times, 1U);
        for (std::size_t i = 0; times > 1 && i < round.size(); ++i)
            repeated_bytes_ += (times - 1) * bytes_of(round[i]);
        if (times > 1 && repeated_bytes_ > kTimelineBytesMax) {
            return block.error("times", fmt::format("repeating {} times makes a timeline of more "
                                                    "than {} MiB; use fewer or smaller steps",
                                                    times, kTimelineBytesMax >> 20));
        }
        for (uint32_t i = 1; i <= times; ++i) {
            for (const Step& step : round) {
                steps->push_back(step);
                steps->back().label += fmt::format(", round {}", i);
                steps->back().rounds.push_back(i);
            }
        }
    }

    // An estimate. A number in a list takes more memory than its text.
    uint64_t bytes_of(const Step& step) {
        const auto [known, is_new] =
            bytes_of_steps_.try_emplace(step.written->number, sizeof(Step));
        if (!is_new) return known->second;
        for (const Expect* question : questions_of(step))
            known->second += parts_in(*question) * sizeof(Expect);
        return known->second += 3 * print_step(step, setup_.network).on_one_line().size();
    }

    const Setup& setup_;
    uint64_t repeated_bytes_ = 0;
    std::map<uint32_t, uint64_t> bytes_of_steps_;  // by WrittenStep::number
    Duration last_at_;
    int last_at_line_ = 0;
    std::set<std::string> marks_;  // their names, and "" for any
    NamesInFile names_;
    std::map<std::string, std::string> units_;  // of the figures
    uint32_t written_ = 0;                      // the number of steps read so far
    std::map<uint32_t, Block> always_blocks_;   // by WrittenStep::number
};

}  // namespace

void read_fields(const Block& block, Expect* expect) {
    const std::string question = read_parts(block, block.chosen("question"), expect);
    if (question.empty()) {
        block.missing(fmt::format(
            "{0} asks nothing; write for example {0} {{ leader_exists: true }}", block.name()));
        return;
    }
    for (const FlagQuestion& known : kFlagQuestions) {
        if (question == known.name && known.value) read_flag_question(block, known.name, expect);
    }
    for (const NumberQuestion& known : kNumberQuestions) {
        if (question == known.name) read_number_question(block, known, expect);
    }
    if (question == "metric") read_general_question(block, expect);
    for (const Metric metric : {Metric::Outage, Metric::WriteOutage}) {
        if (Duration outage; block.read(field_of_outage(metric), &outage))
            *expect = {.metric = metric, .max = static_cast<uint64_t>(outage.nanos)};
    }
    if (question == "server") read_server_condition(block.child("server"), expect);
    if (question == "logs") read_logs_condition(block, expect);
    if (question == "key") read_key_condition(block.child("key"), expect);
    for (const char* field : {"min", "max"}) {
        if (!block.has(field) || question == "metric") continue;
        block.error(field,
                    fmt::format("{} goes only with metric; remove it, or ask by metric", field));
    }
    block.read("may_be_nobody", &expect->may_be_nobody);
    read_since_mark(block, expect);
}

Metric read_metric(const Block& block) {
    const std::string name = block.enumerator("metric");
    for (const MetricFacts& metric : kMetrics) {
        if (name == capitals(metric.name)) return metric.metric;
    }
    return {};
}

void print_metric(Metric metric, TextTree* tree) {
    tree->add_word("metric", capitals(name_of(metric)));
}

void read_since_mark(const Block& block, Expect* expect) {
    block.read("since_mark", &expect->since_mark);
    if (expect->since_mark && !expect->parts.empty()) {
        block.error("since_mark",
                    "since_mark belongs to a single question; move it into that block");
    } else if (expect->since_mark && !facts_of(expect->metric).counts_up &&
               !(expect->of && expect->of->kind == ServerQuestion::Kind::Logged)) {
        block.error("since_mark",
                    fmt::format("since_mark makes no sense for this question; it is for what "
                                "counts up: {}",
                                what_counts_up()));
    }
}

TextTree print_fields(const Expect& expect, const Expect& usual, const Schema& schema) {
    TextTree tree;
    if (expect.may_be_nobody) {
        Expect plain = expect;
        plain.may_be_nobody = false;
        tree = print_fields(plain, usual, schema);
        tree.add("may_be_nobody", true);
        return tree;
    }
    for (const FlagQuestion& known : kFlagQuestions) {
        if (expect != known.expect()) continue;
        tree.add(known.name, known.value);
        return tree;
    }
    if (!expect.parts.empty()) {
        const char* name =
            std::ranges::find(kJoins, expect.join, &EnumName<Expect::Join>::value)->name;
        for (const Expect& part : expect.parts) tree.add(name, print_fields(part, usual, schema));
    } else if (expect.of) {
        print_server_question(expect, &tree);
    } else if (is_outage(expect.metric)) {
        tree.add(field_of_outage(expect.metric), nanoseconds(static_cast<int64_t>(expect.max)));
    } else if (const NumberQuestion* known = number_question_of(expect)) {
        tree.add(known->name, known->bound == Bound::Most ? expect.max : expect.min);
    } else {
        print_metric(expect.metric, &tree);
        print_limits(expect, &tree);
    }
    if (expect.since_mark) tree.add("since_mark", true);
    return tree;
}

bool has_own_label(const Step& step) {
    if (step.written && !step.written->label.empty()) return true;
    return !step.label.empty() && !step.label.starts_with("line ");
}

void read_timeline(const Block& file, Setup* setup) {
    setup->timeline = Timeline(*setup).read(file);
}

TextTree print_step(const Step& step, const LinkQuality& network) {
    TextTree tree;
    if (step.at) tree.add("at", *step.at);
    if (step.independent) tree.add("independent", true);
    if (step.after) tree.add("after", *step.after);
    if (step.jitter > Duration{}) tree.add("jitter", step.jitter);
    if (step.when) {
        tree.add("when", print_fields(*step.when, {}, *scenario::Condition::descriptor()));
        if (step.within) tree.add("within", *step.within);
    }
    if (step.assume) tree.add("assume", true);
    if (step.may_be_idle) tree.add("may_be_idle", true);
    if (has_own_label(step)) tree.add("label", step.label);
    if (step.action) {
        PrintedAction action = print_action(*step.action, network);
        tree.add(action.name, std::move(action.block));
    } else if (!step.when) {
        tree.add("wait", {});
    }
    return tree;
}

}  // namespace wavetank
