// Chance is keyed, so what is left does not change when one fault is left out. Before single
// settings are tried, everything that the failure does not need is left out. Otherwise one that
// only moves the faults in time would seem to be needed.
#include "tools/runner/shrink/what_if.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>
#include <variant>

#include "core/base/text.h"
#include "reports/causes.h"
#include "scenarios/language/explain.h"
#include "scenarios/language/schema.h"
#include "sim/fault/targets.h"
#include "tools/runner/shrink/edits.h"
#include "tools/runner/shrink/needed_faults.h"
#include "tools/runner/shrink/shrink.h"

namespace wavetank {
namespace {

constexpr std::size_t kSeedsMax = 8;
constexpr uint64_t kTriedAtOnce = 40;
constexpr uint64_t kTriedMax = 400;

// Seeds with which this scenario fails in the same way.
std::vector<uint64_t> failing_seeds(const FailingScenario& scenario, Trials& trials) {
    std::vector<uint64_t> seeds = {scenario.seed};
    for (uint64_t next = 1; next <= kTriedMax && seeds.size() < kSeedsMax;) {
        std::vector<Attempt> attempts;
        for (const uint64_t end = next + kTriedAtOnce; next < end; ++next) {
            if (next != scenario.seed) attempts.push_back({scenario.text, {next}});
        }
        for (const auto& fails : trials.try_all(attempts)) {
            if (fails && seeds.size() < kSeedsMax) seeds.push_back(*fails);
        }
        if (trials.time_is_over()) break;
    }
    return seeds;
}

// The place in the timeline of the step that this omission leaves out.
std::size_t step_of(const Edit& fault) {
    return static_cast<std::size_t>(std::max(fault.path.at(1), 0));
}

// Without such actions, a run judges nothing, or asks for a key that nobody writes.
bool judges(const Action& action) {
    if (const auto* invoke = std::get_if<Invoke>(&action)) return invoke->key.has_value();
    return question_of(action) != nullptr || std::holds_alternative<Mark>(action) ||
           std::holds_alternative<Choose>(action);
}

// The steps that make a run harder, in the order of the file. `setup` is that of the file.
std::vector<Edit> faults_in(const google::protobuf::Message& file, const Setup& setup) {
    std::vector<Edit> faults;
    for (Edit& edit : omissions(file, 1)) {
        if (fields_on_path(file, edit).front() != "step") continue;
        const bool is_one = edit.path.back() != kWhole || setup.timeline.size() == 1;
        if (!is_one) continue;
        const Step& step = setup.timeline.at(step_of(edit));
        if (step.action ? judges(*step.action) : step.when.has_value()) continue;
        if (step.when) {  // the wait stays
            const auto index = static_cast<int>(step_of(edit));
            const auto& written = file.GetReflection()->GetRepeatedMessage(
                file, file.GetDescriptor()->FindFieldByName("step"), index);
            const auto* action = written.GetReflection()->GetOneofFieldDescriptor(
                written, written.GetDescriptor()->oneof_decl(0));
            edit.path = {edit.path[0], index, action->number(), kWhole};
        }
        faults.push_back(std::move(edit));
    }
    return faults;
}

// Single fields of the blocks that make a run harder.
std::vector<Edit> settings_in(const google::protobuf::Message& file) {
    static constexpr std::array<std::string_view, 7> kBlocks = {
        "network", "disk", "options", "nemesis", "client_network", "sessions", "clock"};
    std::vector<Edit> settings;
    for (Edit& edit : omissions(file, 2)) {
        const std::vector<std::string> fields = fields_on_path(file, edit);
        const bool is_harder =
            std::find(kBlocks.begin(), kBlocks.end(), fields[0]) != kBlocks.end();
        if (is_harder && fields[1] != "server") settings.push_back(std::move(edit));
    }
    return settings;
}

// Leaves only the faults that are enough for the failure. The last ones before it are the most
// suspicious: the story has them, too.
// Returns their places in the timeline.
std::vector<std::size_t> find_faults(const RunRecord& failure, Trials& trials, Duration budget,
                                     FailingScenario* scenario, Needs* needs) {
    const Setup setup = trials.engine().parse(scenario->text, "what if").value();
    std::vector<Edit> faults = faults_in(*message_of(scenario->text), setup);
    const Duration end = main_finding(failure)->at - Instant();
    std::stable_partition(faults.begin(), faults.end(), [&](const Edit& fault) {
        return setup.timeline[step_of(fault)].at.value_or(Duration()) > end;
    });
    needs->faults_tried = faults.size();
    if (faults.empty()) return {};
    const std::function<bool()> time_is_over = [&] {
        return trials.time_is_over() || trials.time_left() < budget / 3;
    };
    const EnoughFaults enough = enough_faults(*scenario, faults, trials, time_is_over);
    needs->faults_are_complete = enough.complete;
    const auto words = [&](std::size_t fault) {
        const Step& step = setup.timeline[step_of(faults[fault])];
        const bool has_time = step.at && !step.when;
        return Needs::Fault{explain_action(setup, step_of(faults[fault])),
                            has_time ? "at " + rounded(*step.at)
                                     : fmt::format("in step {}", step_of(faults[fault]) + 1),
                            {}};
    };
    std::vector<std::size_t> places;
    for (const NeededFault& needed : enough.all) {
        places.push_back(step_of(faults[needed.fault]));
        Needs::Fault& fault = needs->faults.emplace_back(words(needed.fault));
        for (const std::size_t other : needed.instead)
            fault.instead.push_back(words(other).text + ", " + words(other).place);
    }
    scenario->text = enough.text;
    return places;
}

ProvedFaults::Fault proved_fault(const Setup& setup, std::size_t place, bool was_random) {
    const Step& step = setup.timeline.at(place);
    ProvedFaults::Fault fault{.words = explain_action(setup, place),
                              .label = step.written && !was_random ? step.label : ""};
    for (const Step& each : std::span(setup.timeline).first(place + 1)) {
        if (&each != &step && (each.independent || step.independent)) continue;
        fault.at = std::max(fault.at + each.after.value_or(Duration()),
                            Instant() + each.at.value_or(Duration()));
        if (&each != &step && each.label == fault.label) ++fault.round;
    }
    return fault;
}

void find_settings(const FailingScenario& scenario, Trials& trials, Needs* needs) {
    const std::vector<uint64_t> seeds = failing_seeds(scenario, trials);
    const auto file = message_of(scenario.text);
    for (const Edit& edit : settings_in(*file)) {
        if (trials.time_is_over()) return;
        const auto rest = message_of(scenario.text);
        make_edits({edit}, rest.get());
        const std::string text_without = text_of_file(*rest);
        if (!trials.engine().parse(text_without, "what if").ok()) continue;
        std::vector<Attempt> attempts;
        for (const uint64_t each : seeds) attempts.push_back({text_without, {each}});
        const auto fails = trials.try_all(attempts);
        if (trials.time_is_over()) return;  // some runs may be missing
        const auto vanished =
            static_cast<std::size_t>(std::count(fails.begin(), fails.end(), std::nullopt));
        if (2 * vanished <= seeds.size()) continue;
        const std::vector<std::string> fields = fields_on_path(*file, edit);
        needs->settings.push_back({.text = text_of(*file, edit),
                                   .vanished = vanished,
                                   .seeds = seeds.size(),
                                   .is_latency = fields[0] == "network" && fields[1] == "latency"});
    }
}

// Cuts the link for the moment in which the last message arrived. This is a fault like any other,
// so a correct program must stand it. Nothing if no message came then.
std::optional<Needs::LostMessage> without_last_message(Setup setup, const RunRecord& failure,
                                                       Trials& trials) {
    const Finding& finding = *main_finding(failure);
    const auto last =
        std::find_if(failure.story.begin(), failure.story.end(), [&](const Fact& fact) {
            return fact.event == finding.event && fact.subject.servers.size() == 2;
        });
    if (last == failure.story.end() || finding.at == Instant()) return std::nullopt;
    Needs::LostMessage lost{.from = last->subject.servers[1], .to = last->subject.servers[0]};
    setup.timeline.push_back({.at = finding.at - Instant() - nanoseconds(1),
                              .action = ChangeLinks{.change = LinkChange::Cut,
                                                    .from = {.servers = {lost.from}},
                                                    .to = {.servers = {lost.to}},
                                                    .quality = {},
                                                    .lasts = nanoseconds(2)},
                              .independent = true});
    const RunRecord record = trials.record_of(setup, failure.seed);
    if (trials.time_is_over()) return std::nullopt;
    lost.fails_again = record.verdict() == Verdict::Fail;
    if (lost.fails_again) lost.event = main_finding(record)->event;
    return lost;
}

}  // namespace

Needs needs_of(Runner& runner, const Setup& setup, const RunRecord& failure,
               const TrialLimits& limits) {
    if (failure.verdict() != Verdict::Fail || main_finding(failure) == nullptr) return {};
    Trials trials(runner, setup, failure, limits);
    Needs needs;
    needs.without_message = without_last_message(setup, failure, trials);
    FailingScenario scenario{trials.engine().print(setup), failure.seed};
    const auto steps = with_steps(trials, scenario);
    if (steps) scenario = *steps;
    const Setup tried = steps ? trials.engine().parse(steps->text, "what if").value() : setup;
    for (const std::size_t place : find_faults(failure, trials, limits.budget, &scenario, &needs)) {
        const bool was_random = place >= setup.timeline.size();
        if (needs.faults_are_complete)
            needs.proved.needed.push_back(
                proved_fault(was_random ? tried : setup, place, was_random));
    }
    scenario = leave_out_needless(
        scenario, [&](const std::vector<Attempt>& attempts) { return trials.try_all(attempts); },
        [&] { return trials.time_is_over() || trials.time_left() < limits.budget / 6; });
    const Setup rest = trials.engine().parse(scenario.text, "what if").value();
    needs.no_random_faults = setup.nemesis && !steps && !rest.nemesis;
    needs.needs_random_faults =
        rest.nemesis && !trials.time_is_over() && trials.time_left() >= limits.budget / 6;
    needs.proved.others_are_needless =
        (needs.faults_are_complete || needs.faults_tried == 0) && !rest.nemesis;
    find_settings(scenario, trials, &needs);
    trials.clear_progress();
    std::stable_sort(needs.settings.begin(), needs.settings.end(),
                     [](const auto& a, const auto& b) { return a.vanished > b.vanished; });
    // How slow the network is changes all times, so it often seems to matter.
    const auto is_mere_latency = [](const Needs::Setting& setting) { return setting.is_latency; };
    if (!needs.faults.empty() ||
        !std::all_of(needs.settings.begin(), needs.settings.end(), is_mere_latency)) {
        std::erase_if(needs.settings, is_mere_latency);
    }
    return needs;
}

}  // namespace wavetank
