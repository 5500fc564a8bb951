// Passes each call to scenarios/ or sim/.
#include "tools/runner/simulation_engine.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <variant>

#include "core/base/text.h"
#include "scenarios/generate/swarm.h"
#include "scenarios/language/explain.h"
#include "scenarios/language/files.h"
#include "scenarios/language/parse.h"
#include "scenarios/language/print.h"
#include "sim/explain/story.h"
#include "sim/fault/targets.h"
#include "sim/hosting/last_event_mark.h"
#include "sim/hosting/trial.h"
#include "sim/setup/needs.h"
#include "sim/setup/systems.h"
#include "sim/setup/timed_store.h"
#include "sim/workload/generator.h"
#include "tools/runner/saved_failures.h"
#include "tools/runner/scenario_libraries.h"

namespace wavetank {
namespace {

// True if the timeline expects at most so many of these.
bool limits(const Setup& setup, Metric metric) {
    return std::any_of(setup.timeline.begin(), setup.timeline.end(), [&](const Step& step) {
        const auto* expected = step.action ? question_of(*step.action) : nullptr;
        return expected != nullptr &&
               std::ranges::any_of(leaves_of(*expected), [&](const Expect* each) {
                   return each->metric == metric && each->max < UINT64_MAX;
               });
    });
}

// True if the examples make the application do something later by itself (Machine::due). Then the
// log also has entries that no client has sent.
bool acts_by_itself(Machine& machine, const std::vector<std::string>& examples) {
    constexpr uint64_t kTried = 100;
    constexpr Duration kSoon = seconds(60);  // longer than nearly all scenarios
    const Chance chance(1);
    TextGenerator generator({.commands = examples}, chance, 0);
    for (uint64_t i = 1; i <= kTried; ++i) {
        const Instant now = Instant{} + milliseconds(static_cast<int64_t>(i));
        const std::string text = generator.next_command().body;
        machine.pass(now);
        generator.heard(machine.apply({text, LogIndex(i), now, SessionId(1)}));
        if (machine.due() < now + kSoon) return true;
    }
    return false;
}

// What is wrong with a template of a command for the key-value store.
std::optional<Error> kv_mistake(const std::string& command) {
    const std::string with_weight = "1" + command.substr(command.find(' '));
    const Chance chance(1);
    TextGenerator generator({.commands = {with_weight}}, chance, 0);
    const Result<KvCommand> parsed = kv_command_in(generator.next().body);
    if (parsed.ok()) return std::nullopt;
    return Error{fmt::format(
        "clients.command \"{}\" is not for the key-value store ({}); if it is for another "
        "application, run this file with the program of that application",
        command, parsed.error().message)};
}

// Each step is a cause of its own. The rounds of a repeat have the same label, and count as one.
void place_at_step(const std::vector<Step>& timeline, Finding* finding) {
    const std::string& label = timeline.at(finding->step - 1).label;
    if (label.empty()) return;
    const auto first = std::ranges::find(timeline, label, &Step::label);
    finding->site = fmt::format("step {}", first - timeline.begin() + 1);
}

// A scenario of the swarm has no file, so the text of its failed step is printed.
void add_drawn_step(const Setup& setup, const Finding& finding, FailedTimeline* timeline) {
    if (!timeline->steps.empty() || finding.verdict() == Verdict::Pass) return;
    Setup alone = setup;
    alone.timeline = {setup.timeline.at(finding.step - 1)};
    const std::string printed = print_scenario(alone);
    std::string text;
    for (const std::string_view line : lines_of(printed)) {
        if (line.starts_with("step {")) {
            text = line;
        } else if (!text.empty()) {
            if (!line.starts_with(' ') && line != "}") break;
            text.append(" ").append(line.substr(line.find_first_not_of(' ')));
        }
    }
    timeline->steps_in_file = static_cast<uint32_t>(setup.timeline.size());
    timeline->steps = {{.number = finding.step,
                        .text = text,
                        .state = StepState::Failed,
                        .at = finding.at,
                        .event = finding.event}};
}

// False if the time is over before the run is, and before its event `last`.
bool run_in_time(Simulation& simulation, uint64_t last, const RunProgress& progress) {
    const bool is_whole = last == UINT64_MAX;  // then this loop need not ask for the number
    while ((is_whole || simulation.events() < last) && simulation.step()) {
        if (progress.stop.load(std::memory_order_relaxed)) return false;
    }
    return true;
}

// The same, for a run that has crashed after its marked event.
bool run_with_mark(Simulation& simulation, uint64_t last, const RunProgress& progress,
                   uint64_t marked) {
    if (!run_in_time(simulation, marked == 0 ? last : std::min(marked, last), progress))
        return false;
    std::fflush(stdout);
    std::fwrite(kLastEventMark.data(), 1, kLastEventMark.size(), stderr);
    return run_in_time(simulation, last, progress);
}

}  // namespace

Result<std::vector<std::string>> SimulationEngine::find(
    const std::vector<std::string>& paths) const {
    return find_scenarios(paths, scenario_libraries());
}

Result<Setup> SimulationEngine::parse(std::string_view text, const std::string& file) const {
    const Result<Setup> setup = parse_scenario(text, file);
    if (!setup.ok()) return setup;
    SystemSetup system = systems_of_files_.contains(file) ? systems_of_files_.at(file) : system_;
    if (std::string lost = lost_need(origin_of(text), system); !lost.empty())
        system.left_out.push_back({RequirementKind::OfCheck, "needs", std::move(lost), true});
    if (!examples_.empty()) return with_application(setup.value(), system);
    for (const std::string& command : setup.value().workload.commands) {
        if (const auto error = kv_mistake(command)) return Error{file + ": " + error->message};
    }
    return with_application(setup.value(), system);
}

std::string SimulationEngine::need_of(const Setup& setup) const {
    if (std::string need = unmet_need(setup); !need.empty() || !system_.empty()) return need;
    if (!examples_.empty() && setup.workload.new_keys_every > Duration()) {
        return "the key-value store, because of clients.new_keys_every";
    }
    if (!examples_.empty() && setup.timers) return "the key-value store, because of timers";
    if (!setup.is_from_file) return "";  // the swarm draws the rest also for applications
    if (examples_.empty() || setup.workload.commands != examples_) return "";
    if (setup.workload.value_bytes > 0 || limits(setup, Metric::Bytes)) {
        return "the key-value store, because it depends on the sizes of the values";
    }
    const bool counts = limits(setup, Metric::Commit) || limits(setup, Metric::Messages);
    if (!counts || !acts_by_itself(*machine_(), examples_)) return "";
    return "an application that does nothing by itself, because it counts entries or messages";
}

std::string SimulationEngine::explain(const Setup& setup) const {
    return wavetank::explain(setup);
}

std::string SimulationEngine::print(const Setup& setup) const {
    return print_scenario(setup);
}

Setup SimulationEngine::draw(uint64_t seed) const {
    const Capabilities can = system_.can();
    const SwarmTarget target = can.shows_only_applied                ? SwarmTarget::HiddenLog
                               : !can.admin_requests                 ? SwarmTarget::FixedMembers
                               : !system_.empty()                    ? SwarmTarget::Library
                               : machine_ == make_machine<KvMachine> ? SwarmTarget::KeyValue
                                                                     : SwarmTarget::Application;
    SwarmFit fit{examples_.empty() ? percent_with_rounds(system_) : 0, system_};
    if (system_.is_executable())
        fit.servers = cluster_sizes_of(system_.executable.command).value_or(fit.servers);
    Setup setup = draw_swarm(seed, target, fit);
    setup.system = system_;
    if (!system_.empty()) leave_out_impossible_parts(&setup);
    return with_application(std::move(setup), system_);
}

Setup SimulationEngine::with_application(Setup setup, const SystemSetup& system) const {
    setup.machine = setup.timers && examples_.empty() ? make_machine<TimedStore> : machine_;
    setup.conformance &= conformance_;
    setup.system = system;
    if (!system.empty()) {
        leave_out_impossible_faults(&setup);
        add_waiting_servers(&setup);
    }
    fit_clients_to_store(&setup);
    setup.judged_by_log = !examples_.empty();
    setup.workload.for_key_value = examples_.empty();
    if (setup.workload.commands.empty()) setup.workload.commands = examples_;
    return setup;
}

std::vector<MatrixRow> SimulationEngine::matrix(const Setup& scenario) const {
    return matrix_of(scenario);
}

std::string SimulationEngine::table(const std::vector<MatrixRow>& rows) const {
    return table_of(rows);
}

StoppedRun SimulationEngine::run(const Setup& setup, uint64_t seed, const RunOptions& options,
                                 const StopAt& stop) const {
    Simulation simulation(setup, seed, options);
    StoppedRun out;
    if (stop.time != Instant::never()) {
        bool goes_on = true;
        while (goes_on && simulation.time_of_next_event() <= stop.time) goes_on = simulation.step();
        out.reached_time = goes_on;
    } else if (stop.progress == nullptr) {
        simulation.run_until(stop.event);
    } else {
        const std::optional<uint64_t> marked = stop.progress->marked_event;
        out.out_of_time = marked ? !run_with_mark(simulation, stop.event, *stop.progress, *marked)
                                 : !run_in_time(simulation, stop.event, *stop.progress);
        stop.progress->events_made = simulation.events();
        stop.progress->stage = out.out_of_time ? RunStage::Reports : RunStage::Checks;
    }
    for (const ServerId server : stop.describe) out.states.push_back(simulation.describe(server));
    if (out.out_of_time) {
        out.busiest_link = simulation.busiest_link();
        out.awaited = simulation.awaited();
    }
    out.next = simulation.server_of_next_event();
    if (stop.keep_history) out.history = simulation.history().operations();
    out.record = simulation.finish();
    for (Finding& finding : out.record.findings) {
        if (finding.step == 0) continue;
        place_at_step(setup.timeline, &finding);
        if (out.record.timeline) add_drawn_step(setup, finding, &*out.record.timeline);
    }
    return out;
}

std::vector<Fact> SimulationEngine::story(const Setup& setup, uint64_t seed,
                                          const Finding& finding) const {
    return story_of(setup, seed, finding);
}

}  // namespace wavetank
