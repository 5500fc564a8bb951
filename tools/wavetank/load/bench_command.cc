// `wavetank bench cluster` and `wavetank bench show`: throughput over real TCP and real disks.
#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <sstream>

#include "core/base/letters.h"
#include "core/base/output_file.h"
#include "core/base/text.h"
#include "core/config/suggest.h"
#include "core/process/temporary_folder.h"
#include "core/service/deployed.h"
#include "core/text/quoting.h"
#include "reports/results/result_file.h"
#include "reports/throughput/throughput_comparison.h"
#include "tools/throughput/bench_hosts.h"
#include "tools/throughput/calibration.h"
#include "tools/throughput/machine.h"
#include "tools/throughput/plan.h"
#include "tools/throughput/prediction.h"
#include "tools/throughput/sitting.h"
#include "tools/throughput/wavetank_system.h"
#include "tools/wavetank/base/build_info.h"
#include "tools/wavetank/base/end_by_signal.h"
#include "tools/wavetank/base/json_output.h"
#include "tools/wavetank/base/output_kinds.h"
#include "tools/wavetank/base/report_stand_ins.h"
#include "tools/wavetank/load/bench_output.h"
#include "tools/wavetank/load/bench_settings.h"
#include "tools/wavetank/load/commands.h"
#include "tools/wavetank/load/user_data.h"

namespace wavetank {
namespace {

// --- What to measure ---

struct PlanList {
    const Option& option;
    std::vector<uint64_t> bench::PlanTable::*list;
    uint64_t max;
    decltype(&read_number) read = read_number;
};
constexpr PlanList kLists[] = {
    {option::kMessageCounts, &bench::PlanTable::messages, bench::PlanLimits::kMessages},
    {option::kPayloadList, &bench::PlanTable::payload_bytes, bench::PlanLimits::kPayloadBytes,
     read_size},
    {option::kConcurrencyList, &bench::PlanTable::concurrency, bench::PlanLimits::kConcurrency},
    {option::kRate, &bench::PlanTable::rate, bench::PlanLimits::kRate},
    {option::kServerCounts, &bench::PlanTable::servers, bench::PlanLimits::kServers},
};

Result<std::vector<uint64_t>> read_list(const PlanList& each, const std::string& text) {
    const std::string what = fmt::format("--{}", each.option.name);
    std::vector<uint64_t> numbers;
    std::istringstream stream(text);
    for (std::string word; std::getline(stream, word, ',');) {
        const Result<uint64_t> number = each.read(
            "each number of " + what, std::string(trimmed(word)), {.min = 1, .max = each.max});
        if (!number.ok()) return number.error();
        if (std::find(numbers.begin(), numbers.end(), number.value()) != numbers.end()) {
            return Error{fmt::format("{} has {} twice; once is enough", what, number.value())};
        }
        numbers.push_back(number.value());
    }
    if (numbers.empty()) return Error{what + " is empty; give numbers such as 4,200"};
    return numbers;
}

bench::Plan default_plan(bool has_rate) {
    bench::PlanTable table{.title = "Throughput", .payload_bytes = {4, 200, 640}};
    table.concurrency = has_rate ? std::vector<uint64_t>{256} : std::vector<uint64_t>{1, 64, 256};
    bench::Plan plan;
    plan.tables.push_back(std::move(table));
    return plan;
}

// The tables of bench/plans/tables.textproto.
bench::Plan count_and_payload_plan() {
    bench::Plan plan;
    plan.tables = {{.title = "Message count",
                    .payload_bytes = {4},
                    .concurrency = {1, 64},
                    .messages = {100, 2'000}},
                   {.title = "Payload size",
                    .payload_bytes = {4, 200, 640},
                    .concurrency = {1, 64},
                    .messages = {1'000}}};
    plan.warmup_messages = 128;
    return plan;
}

Result<bench::Plan> plan_before_options(const Arguments& arguments) {
    if (option::kPlan.in(arguments)) return bench::load_plan(option::kPlan.text(arguments));
    bench::Plan plan = default_plan(option::kRate.in(arguments));
    if (!option::kHosts.in(arguments) && !option::kByServers.in(arguments)) return plan;
    const auto given = [&](const Option* each) { return each->in(arguments); };
    if (std::ranges::none_of(
            std::array<const Option*, 4>{&option::kPayloadList, &option::kRate, &option::kDuration,
                                         &option::kMessageCounts},
            given)) {
        plan = count_and_payload_plan();
    }
    if (!option::kHosts.in(arguments)) {
        for (bench::PlanTable& table : plan.tables) table.servers = {3, 5, 7, 13};
        return plan;
    }
    const Result<std::vector<std::string>> hosts = read_hosts(option::kHosts.text(arguments));
    if (!hosts.ok()) return hosts.error();
    for (bench::PlanTable& table : plan.tables) table.servers = {hosts.value().size()};
    return plan;
}

// The command line decides whether the tables are measured for a time or by a number of messages.
std::optional<Error> choose_length(const Arguments& arguments, bench::Plan* plan) {
    constexpr uint64_t kDefaultMessages = 10'000;
    bool counted = false;
    for (const char* name :
         {option::kMessageCounts.name, option::kTimeLimit.name, option::kWarmupMessages.name}) {
        if (!arguments.has(name)) continue;
        counted = true;
        for (const char* timed : {option::kDuration.name, option::kRate.name}) {
            if (!arguments.has(timed)) continue;
            return Error{
                fmt::format("--{} is for a number of messages, and --{} for a measurement of a "
                            "fixed time; give only one of them",
                            name, timed)};
        }
    }
    const bool needs_default = counted && !bench::has_counted_table(*plan);
    for (bench::PlanTable& table : plan->tables) {
        if (option::kDuration.in(arguments) || option::kRate.in(arguments)) table.messages.clear();
        if (needs_default) table.messages = {kDefaultMessages};
        if (table.messages.empty() || table.rate.empty()) continue;
        return Error{
            fmt::format("the table \"{}\" has a rate, so it is measured for a time and not "
                        "by a number of messages; use --duration",
                        single_line(table.title))};
    }
    return std::nullopt;
}

std::optional<Error> read_warmup(const Arguments& arguments, bench::Plan* plan) {
    if (option::kWarmupDuration.in(arguments) || option::kWarmupMessages.in(arguments)) {
        for (bench::PlanTable& table : plan->tables) table.warmup.reset();
    }
    if (option::kWarmupDuration.in(arguments)) plan->warmup_messages.reset();
    if (option::kWarmupMessages.in(arguments)) {
        const auto count = read_number("--warmup-messages", option::kWarmupMessages.text(arguments),
                                       {.max = bench::PlanLimits::kMessages});
        if (!count.ok()) return count.error();
        plan->warmup_messages = count.value();
    }
    const std::string text = option::kWarmupDuration.text(arguments);
    if (text != "0" && text != "0s")
        return read_option(arguments, option::kWarmupDuration.name, &plan->warmup);
    plan->warmup = Duration{};
    return std::nullopt;
}

std::optional<Error> read_numbers(const Arguments& arguments, bench::Plan* plan) {
    constexpr uint32_t kRepeatsForVerdict = 9;  // fewer can hardly show a loss of 10 %
    if (option::kLossMax.in(arguments) && !option::kPlan.in(arguments))
        plan->repeats = kRepeatsForVerdict;
    option::kRepeats.read(arguments, &plan->repeats);
    if (auto error = read_warmup(arguments, plan)) return error;
    if (option::kReads.in(arguments)) {
        const Result<uint64_t> percent = read_percent("--reads", option::kReads.text(arguments));
        if (!percent.ok()) return percent.error();
        plan->reads_percent = static_cast<uint32_t>(percent.value());
    }
    option::kTimeLimit.read(arguments, &plan->time_limit);
    option::kDuration.read(arguments, &plan->duration);
    return std::nullopt;
}

Result<bench::Plan> read_plan(const Arguments& arguments) {
    Result<bench::Plan> plan = plan_before_options(arguments);
    if (!plan.ok()) return plan;
    for (const PlanList& each : kLists) {
        if (!each.option.in(arguments)) continue;
        const auto list = read_list(each, each.option.text(arguments));
        if (!list.ok()) return list.error();
        for (bench::PlanTable& table : plan.value().tables) table.*each.list = list.value();
    }
    if (auto error = choose_length(arguments, &plan.value())) return *error;
    if (auto error = read_numbers(arguments, &plan.value())) return *error;
    return plan;
}

std::string plan_text(const bench::Plan& plan) {
    std::string text = fmt::format("A plan with {}, each measured {}.\n",
                                   counted(bench::cells_of(plan).size(), "cell", "cells"),
                                   counted(plan.repeats, "time", "times"));
    for (const bench::PlanTable& table : plan.tables) {
        text +=
            fmt::format("\n{}\n", table.title.empty() ? "(no title)" : single_line(table.title));
        for (const PlanList& each : kLists) {
            if ((table.*each.list).empty()) continue;
            text +=
                fmt::format("  {:<12} {}\n", each.option.name, fmt::join(table.*each.list, ", "));
        }
        const bool is_timed = table.messages.empty();
        text += fmt::format("  {:<12} {}\n", is_timed ? "duration" : "time limit",
                            to_string(is_timed ? plan.duration : plan.time_limit));
    }
    return text;
}

// --- The system to measure ---

// The file for the results. Creates the default folder.
Result<std::string> result_file(const Arguments& arguments) {
    if (option::kResults.in(arguments)) return option::kResults.text(arguments);
    std::error_code failure;
    std::filesystem::create_directories("out", failure);
    if (failure) {
        return Error{
            fmt::format("cannot make the folder 'out' for results: {}; give --results FILE",
                        failure.message())};
    }
    const std::time_t now = std::chrono::system_clock::to_time_t(std::chrono::system_clock::now());
    return fmt::format("out/bench-{:%Y%m%d-%H%M%S}.sqlite", fmt::gmtime(now));
}

Result<uint32_t> read_page_bytes(const Arguments& arguments) {
    uint32_t bytes = Deployment().page_bytes;
    option::kPageBytes.read(arguments, &bytes);
    if ((bytes & (bytes - 1)) == 0) return bytes;
    return Error{fmt::format("--page-bytes is {}; it must be a power of two", bytes)};
}

// With more, a leader gets no answer within the election timeout.
Result<Duration> read_delay(const Arguments& arguments) {
    constexpr Duration kDelayMax = milliseconds(200);
    const std::string text = option::kDelay.text(arguments);
    const std::optional<Duration> delay =
        !option::kDelay.in(arguments) || text == "0" ? Duration{} : parse_duration(text);
    if (delay && *delay <= kDelayMax) return *delay;
    return Error{fmt::format("--delay is '{}'; it must be a time such as 2ms, at most {}", text,
                             to_string(kDelayMax))};
}

// New servers of our own, which store their data in `folder`.
Result<bench::LocalWavetank::Setup> read_server_setup(const Program& program,
                                                      const Arguments& arguments,
                                                      const std::string& folder) {
    const Result<uint32_t> page_bytes = read_page_bytes(arguments);
    if (!page_bytes.ok()) return page_bytes.error();
    const Result<Duration> delay = read_delay(arguments);
    if (!delay.ok()) return delay.error();
    if (option::kReads.in(arguments) && !program.examples.empty()) {
        return Error{
            "--reads is for the key-value store; an application's examples have their weights"};
    }
    return bench::LocalWavetank::Setup{
        .program = std::filesystem::read_symlink("/proc/self/exe").string(),
        .directory = folder,
        .page_bytes = page_bytes.value(),
        .log_files = !option::kLogInDatabase.in(arguments),
        .tls = option::kTls.in(arguments)
                   ? std::filesystem::absolute(option::kTls.text(arguments)).string()
                   : std::string(),
        .examples = program.examples,
        .delay = delay.value()};
}

// What --hosts and --port ask for.
struct WantedHosts {
    HostGroup::Setup group;  // without hosts if the servers run on this machine
    std::optional<uint16_t> first_port;
};

Result<WantedHosts> read_wanted_hosts(const Arguments& arguments, const bench::Plan& plan) {
    if (!option::kHosts.in(arguments)) return WantedHosts();
    Result<std::vector<std::string>> hosts = read_hosts(option::kHosts.text(arguments));
    if (!hosts.ok()) return hosts.error();
    std::size_t needed = 1;
    for (const ThroughputCell& cell : bench::cells_of(plan)) {
        needed = std::max<std::size_t>(needed, cell.servers);
    }
    hosts.value().resize(std::min(needed, hosts.value().size()));
    WantedHosts wanted{
        {.hosts = hosts.value(), .data = option::kDir.text(arguments), .temporary = true}};
    uint16_t port = 0;
    if (auto error = read_option(arguments, option::kPort.name, &port,
                                 {.min = 1, .max = UINT16_MAX - needed})) {
        return *error;
    }
    if (port != 0) wanted.first_port = port;
    return wanted;
}

// Connects to the hosts, and puts their hardware into `hardware`.
std::optional<Error> move_to_hosts(const WantedHosts& wanted, bench::LocalWavetank::Setup* servers,
                                   bench::Conditions* hardware) {
    const Result<HostGroup> hosts = HostGroup::reach(wanted.group);
    if (!hosts.ok()) return hosts.error();
    const Result<bench::Conditions> found = bench::hardware_of(hosts.value());
    if (!found.ok()) return found.error();
    *hardware = found.value();
    servers->hosts = hosts.value();
    servers->first_port = wanted.first_port;
    return std::nullopt;
}

using Systems = std::vector<std::unique_ptr<bench::SystemUnderLoad>>;

// One for each combination of settings, and before each its twin of the baseline's program.
Systems new_servers(bench::LocalWavetank::Setup setup, const BenchSettings& settings,
                    const std::string& baseline) {
    Systems systems;
    for (const auto& [name, options, sessions] : settings.servers) {
        setup.name = name;
        setup.options = options;
        setup.sessions = sessions;
        if (!baseline.empty()) {
            bench::LocalWavetank::Setup twin = setup;
            twin.name.insert(0, kBaselineSystem);
            twin.program = baseline;
            systems.push_back(std::make_unique<bench::LocalWavetank>(twin));
        }
        systems.push_back(std::make_unique<bench::LocalWavetank>(setup));
    }
    return systems;
}

// Returns the running cluster, or new servers on this machine.
Result<std::unique_ptr<bench::SystemUnderLoad>> make_system(const Program& program,
                                                            const Arguments& arguments,
                                                            const std::string& folder) {
    const auto servers = read_server_setup(program, arguments, folder);
    if (!servers.ok()) return servers.error();
    if (!option::kCluster.in(arguments)) {
        return std::unique_ptr<bench::SystemUnderLoad>(new bench::LocalWavetank(servers.value()));
    }
    for (const char* name :
         {option::kPageBytes.name, option::kDir.name, option::kLogInDatabase.name,
          option::kServerCounts.name, option::kDelay.name}) {
        if (!arguments.has(name)) continue;
        return Error{fmt::format(
            "--{} is for servers that are started here, not for those of --cluster", name)};
    }
    const Result<Deployed> deployed =
        load_deployed(option::kCluster.text(arguments), {.folder = option::kTls.text(arguments)});
    if (!deployed.ok()) return deployed.error();
    if (!option::kYes.in(arguments)) {
        if (auto error = refuse_examples(program, deployed.value())) return *error;
    }
    return std::unique_ptr<bench::SystemUnderLoad>(new bench::DeployedWavetank(
        deployed.value(), deployed.value().credentials, program.examples));
}

// A running cluster determines its own size.
void use_size_of(const std::string& file, bench::Plan* plan) {
    const Result<Deployment> deployment = load_deployment(file);
    if (!deployment.ok()) return;
    for (bench::PlanTable& table : plan->tables) {
        table.servers = {deployment.value().configuration().all().size()};
    }
}

// Nothing without --predict. Without --calibration it measures the same servers without a delay.
Result<std::optional<Predictor>> make_predictor(const Program& program, Arguments arguments,
                                                const bench::Plan& plan,
                                                const std::string& folder) {
    if (!option::kPredict.in(arguments)) return std::optional<Predictor>();
    const Predictor::Load load{read_delay(arguments).value(), plan.reads_percent};
    std::vector<std::string> settings = {"@" + option::kCalibration.text(arguments)};
    if (!option::kCalibration.in(arguments)) {
        for (const char* name : {option::kCluster.name, option::kHosts.name}) {
            if (!arguments.has(name)) continue;
            return Error{fmt::format(
                "--predict with --{} needs --calibration, with the times of that cluster", name)};
        }
        arguments.options.erase(option::kDelay.name);
        const auto system = make_system(program, arguments, folder);
        if (!system.ok()) return system.error();
        const EndBySignal signals(program.err, folder, "nothing was measured yet");
        auto found = bench::calibrate(
            {*program.engine, *system.value(), folder, kCalibrationTime, program.err});
        if (!found.ok()) return found.error();
        settings = std::move(found.value());
    }
    if (option::kHosts.in(arguments)) settings.emplace_back("processor.shared_cores=0");
    Result<Predictor> predictor = Predictor::make(*program.engine, settings, load);
    if (!predictor.ok()) return predictor.error();
    return std::optional(std::move(predictor.value()));
}

int not_measured(const Program& program, const Error& why) {
    program.err << fmt::format("{} bench: {}\n", shown_name(program), why.message);
    return kExitFailed;
}

// --- Stored results ---

// The files of one build.
struct Pool {
    std::string name;
    std::vector<ThroughputSession> sessions;
};

// `list` is a file, or several with commas between them.
Result<Pool> read_pool(const std::string& list) {
    std::error_code missing;
    const char separator = std::filesystem::exists(list, missing) ? '\0' : ',';
    Pool pool;
    std::istringstream stream(list + separator);
    for (std::string file; std::getline(stream, file, separator);) {
        Result<ThroughputSession> session = bench::read_result_file(file);
        if (!session.ok() && file.ends_with(".json")) {
            return Error{printable(fmt::format(
                "bench cannot read the JSON in '{}'; give the .sqlite file of --results", file))};
        }
        if (!session.ok()) return session.error();
        if (pool.sessions.empty()) pool.name = std::filesystem::path(file).stem().string();
        pool.sessions.push_back(std::move(session.value()));
    }
    if (pool.sessions.size() > 1) pool.name += fmt::format(" +{}", pool.sessions.size() - 1);
    return pool;
}

ThroughputSession joined(const Pool& pool) {
    ThroughputSession all = pool.sessions.front();
    for (std::size_t i = 1; i < pool.sessions.size(); ++i) {
        const ThroughputSession& next = pool.sessions[i];
        all.started += ", " + next.started;
        all.samples.insert(all.samples.end(), next.samples.begin(), next.samples.end());
    }
    return all;
}

// Of two pools, the first one is the baseline.
Result<int> report_pools(const Program& program, const std::vector<Pool>& pools,
                         const BenchOutput& output) {
    const std::optional<double> loss_max = output.baseline.loss_max;
    std::vector<NamedThroughput> named;
    for (const Pool& pool : pools) {
        const bool is_used = std::ranges::count(named, pool.name, &NamedThroughput::name) > 0;
        named.push_back({is_used ? fmt::format("{} ({})", pool.name, named.size() + 1) : pool.name,
                         joined(pool)});
    }
    for (NamedThroughput& each : named) {
        std::erase_if(each.session.samples, [&](const ThroughputSample& sample) {
            return pools.size() > 1 && sample.system.starts_with(kBaselineSystem);
        });
    }
    ThroughputChanges changes;
    if (pools.size() == 1) changes = changes_within(named[0].session, loss_max);
    if (pools.size() == 2)
        changes = changes_between(pools[0].sessions, pools[1].sessions, loss_max);
    if (loss_max && !changes.loss_max) {
        return Error{
            "--loss-max compares two builds: bench show BEFORE AFTER --loss-max 10. "
            "Join several files of one build with commas"};
    }
    return report_bench(program, pools.size() == 1 ? named[0].session : side_by_side(named), output,
                        changes);
}

Result<int> bench_show(const Program& program, const Arguments& arguments, std::string* json) {
    const Result<BenchOutput> output = bench_output(arguments, json);
    if (!output.ok()) return output.error();
    if (arguments.words.size() < 2) return Error{"which result file? Give at least one"};
    if (option::kSet.in(arguments) || option::kVary.in(arguments))
        return Error{"--set and --vary are for bench cluster"};
    std::vector<std::string> lists(arguments.words.begin() + 1, arguments.words.end());
    if (option::kBaseline.in(arguments)) {
        if (lists.size() > 1) return Error{"with --baseline, join the other files with commas"};
        lists.insert(lists.begin(), output.value().baseline.path);
    }
    std::vector<Pool> pools;
    for (const std::string& list : lists) {
        Result<Pool> pool = read_pool(list);
        if (!pool.ok()) return pool.error();
        pools.push_back(std::move(pool.value()));
    }
    return report_pools(program, pools, output.value());
}

// The stored results of --baseline, if it names any, with only the cells of this plan.
Result<std::vector<Pool>> read_stored(const Arguments& arguments, const BaselineOptions& baseline,
                                      const bench::Plan& plan) {
    if (baseline.loss_max && baseline.path.empty()) return Error{"--loss-max needs --baseline"};
    for (const char* name : {option::kCluster.name, option::kHosts.name, option::kPredict.name}) {
        if (baseline.program.empty() || !arguments.has(name)) continue;
        return Error{
            fmt::format("with --{}, --baseline must be a result file, not a program", name)};
    }
    if (baseline.path.empty() || !baseline.program.empty()) return std::vector<Pool>();
    Result<Pool> pool = read_pool(baseline.path);
    if (!pool.ok()) return pool.error();
    const std::vector<ThroughputCell> cells = bench::cells_of(plan);
    for (ThroughputSession& session : pool.value().sessions) {
        std::erase_if(session.samples, [&](const ThroughputSample& sample) {
            return std::ranges::count(cells, sample.cell) == 0;
        });
        if (session.samples.empty())
            return Error{
                "--baseline has none of these cells; give the options that it was made with"};
    }
    return std::vector{pool.value()};
}

// --- Measuring ---

bench::Conditions further_conditions(const BenchSettings& settings,
                                     const BaselineOptions& baseline) {
    bench::Conditions all;
    if (!baseline.program.empty()) all.emplace_back("baseline, build", baseline.build);
    if (option::kCluster.in(settings.arguments))
        all.emplace_back("wavetank, build", "not known, because the servers were started before");
    if (!settings.text.empty()) all.emplace_back("settings", settings.text);
    return all;
}

// `pools` has the stored baseline, if there is one.
Result<int> measure_plan(const Program& program, const BenchSettings& settings,
                         const bench::Plan& plan, const WantedHosts& wanted,
                         const BenchOutput& output, std::vector<Pool> pools) {
    const Arguments& arguments = settings.arguments;
    const bool on_hosts = option::kHosts.in(arguments);
    const Result<TemporaryFolder> folder = TemporaryFolder::make(
        "bench",
        option::kDir.in(arguments) && !on_hosts ? option::kDir.text(arguments) : std::string("."));
    if (!folder.ok()) return folder.error();
    const std::string directory = folder.value().path();
    auto system = make_system(program, arguments, directory);
    if (!system.ok()) return system.error();
    const auto predictor = make_predictor(program, arguments, plan, directory);
    if (!predictor.ok()) return predictor.error();
    bench::LocalWavetank::Setup servers = read_server_setup(program, arguments, directory).value();
    bench::Conditions hardware;
    if (on_hosts) {
        const EndBySignal signals(program.err, directory, "nothing was measured yet");
        if (auto error = move_to_hosts(wanted, &servers, &hardware))
            return not_measured(program, *error);
    }
    Systems systems = new_servers(std::move(servers), settings, output.baseline.program);
    if (option::kCluster.in(arguments)) systems.front() = std::move(system.value());
    const Result<std::string> out = result_file(arguments);
    if (!out.ok()) return out.error();
    if (const auto problem = begin_reports(arguments, "")) return Error{*problem};
    program.err << "results go to " << out.value() << "\n" << std::flush;
    std::optional<EndBySignal> signals;
    signals.emplace(program.err, directory,
                    "`wavetank bench show " + out.value() + "` prints what was measured");
    bench::SittingSetup sitting{.plan = plan,
                                .systems = {},
                                .build = build_info(),
                                .directory = directory,
                                .local = !on_hosts && !option::kCluster.in(arguments),
                                .result_file = out.value(),
                                .progress = program.err,
                                .progress_is_terminal = program.err_is_terminal,
                                .hosts = hardware,
                                .further = further_conditions(settings, output.baseline)};
    for (const auto& each : systems) sitting.systems.push_back(each.get());
    if (const std::optional<Predictor>& simulator = predictor.value()) {
        sitting.predict = [&](const ThroughputCell& cell) { return simulator->predict(cell); };
        sitting.predictor = simulator->description();
    }
    const Result<ThroughputSession> session = bench::hold_sitting(sitting);
    signals.reset();
    if (!session.ok()) return session.error();
    program.err << "results are in " << out.value()
                << "; `wavetank bench show` prints them again\n";
    pools.push_back({"now", {session.value()}});
    return report_pools(program, pools, output);
}

Result<int> bench_cluster(const Program& program, const Arguments& given, std::string* json) {
    const Result<BenchOutput> output = bench_output(given, json);
    if (!output.ok()) return output.error();
    if (given.words.size() > 1)
        return Error{fmt::format("'{}' belongs to no option", given.words[1])};
    const Result<BenchSettings> settings = read_bench_settings(program, given);
    if (!settings.ok()) return settings.error();
    const Arguments& arguments = settings.value().arguments;
    Result<bench::Plan> plan = read_plan(arguments);
    if (!plan.ok()) return plan.error();
    for (const std::string& notice : plan.value().notices) program.err << notice << "\n";
    const Result<WantedHosts> wanted = read_wanted_hosts(arguments, plan.value());
    if (!wanted.ok()) return wanted.error();
    if (option::kCluster.in(arguments))
        use_size_of(option::kCluster.text(arguments), &plan.value());
    const auto stored = read_stored(arguments, output.value().baseline, plan.value());
    if (!stored.ok()) return stored.error();
    if (!option::kDryRun.in(arguments))
        return measure_plan(program, settings.value(), plan.value(), wanted.value(), output.value(),
                            stored.value());
    program.out << plan_text(plan.value());
    const Systems systems = new_servers({}, settings.value(), output.value().baseline.program);
    if (systems.size() == 1) return kExitPassed;
    program.out << "\nEach cell is measured with these servers, in turns:\n";
    for (const auto& system : systems) program.out << "  " << single_line(system->name()) << "\n";
    return kExitPassed;
}

int bench_hardware(const Program& program, const Arguments& arguments) {
    const std::string file = option::kResults.text(arguments);
    if (has_content(file) && !ends_of_file(file).contains("; disk: "))
        return not_measured(program, replacement_error("--results", file, "describes no hardware"));
    std::string text;
    for (const auto& [name, words] : bench::machine_conditions()) {
        text += fmt::format("{}: {}; ", name, words);
    }
    const Result<std::string> disk = bench::disk_condition(option::kDir.text(arguments));
    if (!disk.ok()) return not_measured(program, disk.error());
    const auto problem = write_whole(file, text + "disk: " + disk.value());
    return problem ? not_measured(program, Error{*problem}) : kExitPassed;
}

Result<int> run_bench(const Program& program, const Arguments& arguments) {
    const std::vector<std::string>& words = arguments.words;
    if (!words.empty() && (words[0] == "cluster" || words[0] == "show")) {
        return run_with_json(program, arguments, [&](const Program& shown, std::string* json) {
            return (words[0] == "show" ? bench_show : bench_cluster)(shown, arguments, json);
        });
    }
    if (!words.empty() && words[0] == bench::kHardwareVerb && option::kDir.in(arguments)) {
        return bench_hardware(program, arguments);
    }
    return Error{words.empty() ? "write bench cluster, or bench show FILE"
                               : fmt::format("'{}' is neither cluster nor show", words[0])};
}

}  // namespace

constexpr CommandRow kBenchRows[] = {
    row::text(R"(usage: wavetank bench cluster [OPTIONS]
       wavetank bench show FILE... [OPTIONS]

Measures the throughput and latency of real servers, over TCP and with every
message durable on a majority. Each combination of the lists is measured several
times with new servers. Clients put keys, or send your application's examples
(Application::examples), whose {unique} is as long as the payload. `show` prints
result files again; several files are compared.

)"),
    row::option(option::kPayloadList, "LIST",
                "message sizes, such as 64 or 4KiB; default 4,200,640"),
    row::option(option::kConcurrencyList, "LIST",
                "numbers of messages in flight; default 1,64,256"),
    row::option(option::kRate, "LIST",
                "messages per second to send, whether or not the cluster keeps up; latencies count "
                "from the intended times"),
    row::option(option::kDuration, "TIME", "how long each measurement lasts; default 10s"),
    row::option(option::kMessageCounts, "LIST",
                "measure these numbers of messages instead of a time"),
    row::option(option::kRepeats, "N", "measurements of each combination; default 3",
                NumberRange{.min = 1, .max = bench::PlanLimits::kRepeats}),
    row::output(option::kPlot, "plot latency vs. throughput: .svg, .pdf, .png or .html"),
    row::text(R"(
examples:
  wavetank bench cluster --payload 4,4096 --concurrency 64
  wavetank bench show out/bench-20260102-030405.sqlite --plot paper.pdf
)"),
    row::more(),
    row::text("\nmore options:\n"),
    row::option(option::kYes, "",
                "with --cluster: send your application's examples even if the cluster has data, "
                "which they may change"),
    row::option(option::kServerCounts, "LIST", "cluster sizes; default 3, or the number of hosts"),
    row::option(option::kByServers, "",
                "tables and plots have a column or point for each cluster size. The default then "
                "is the message-count table and the payload table, for 3, 5, 7 and 13 servers"),
    row::option(option::kSet, "PATH=VALUE",
                "change a setting, as for measure: options.NAME, sessions.NAME, servers, "
                "clients.count, clients.value_bytes, clients.rate, duration or measure.warmup"),
    row::option(option::kVary, "PATH=A,B,...",
                "print a row for each value, or for each combination"),
    row::option(option::kBaseline, "FILE",
                "compare with this result file, or with this other build of the program, whose "
                "servers are then measured in turns with ours"),
    row::option(option::kLossMax, "PERCENT",
                "with --baseline or `show BEFORE AFTER`: FAIL (exit code 1) if a cell is worse by "
                "more than this, and UNKNOWN (2) if the repeats cannot tell; implies --repeats 9"),
    row::option(option::kHosts, "LIST",
                "start the servers on these hosts, as 'wavetank cluster start' does, with TLS; the "
                "load comes from this machine"),
    row::option(option::kPort, "P",
                "with --hosts: the first server port; default: free ports starting at 7001"),
    row::option(option::kReads, "PERCENT", "the percentage of messages that are gets; default 0"),
    row::option(option::kDelay, "TIME",
                "add this latency to each message between servers, using a relay in this process; "
                "at most 200ms"),
    row::option(option::kPredict, "",
                "also simulate each measurement, and show the prediction errors"),
    row::option(option::kCalibration, "FILE",
                "with --predict: a file from `wavetank calibrate`; default: calibrate first, which "
                "takes about 20 seconds"),
    row::option(option::kCluster, "FILE", "measure an already running cluster"),
    row::output(option::kResults, "the result file; default out/bench-DATE-TIME.sqlite"),
    row::option(option::kPlan, "FILE",
                "the tables to measure (tools/throughput/bench.proto; there are examples in "
                "bench/plans). Lists on the command line replace the lists of all its tables"),
    row::option(option::kDryRun, "", "list what would be measured, and start nothing"),
    row::option(option::kWarmupDuration, "TIME",
                "how long the same load runs before each measurement; default 1s"),
    row::option(option::kWarmupMessages, "N",
                "with --messages: the warm-up as a number of messages; default 1000, unless "
                "--warmup-duration is given"),
    row::option(option::kTimeLimit, "TIME",
                "with --messages: end a measurement after this time, even if not all messages were "
                "sent; default 60s"),
    row::option(option::kDir, "DIR",
                "the folder for the servers' data, which selects the disk to measure; default: the "
                "current folder. With --hosts it is a folder there; default ~/.wavetank"),
    row::option(option::kPageBytes, "N",
                "page size of the servers' databases, a power of two from 512 to 65536; default "
                "8192. Use more for large messages"),
    row::option(option::kLogInDatabase, "",
                "the servers keep the log in SQLite, not in its own files (log_files in "
                "core/config/deployment.proto)"),
    row::option(option::kTls, "DIR",
                "use mutual TLS 1.3 with the certificates in DIR (tools/test-ca): those of the "
                "servers, and one called client that may write. With --cluster, the default is the "
                "folder that FILE names, if any"),
    row::option(option::kFormat, "NAME",
                "print the result as text (default), markdown, csv, json, or svg (a chart of "
                "messages/s, which needs gnuplot)"),
    kJsonRow,
    row::text(R"(
Without --rate, the next message is sent when an answer arrives (closed loop).
With it, at most --concurrency messages are in flight (default 256); the others
wait, and their latencies include the wait.

--warmup-messages and --time-limit imply --messages 10000, unless a number is
given. None of these three can be combined with --duration or --rate.

With --hosts, the default is the message-count table and the payload table,
unless a plan, payloads, a rate, a duration or numbers of messages are given.
Servers are stopped and their data deleted when this command exits or loses its
connection to them.

With --cluster, servers are neither started nor stopped, and keep the messages.
The result file must not exist. Interrupted measurements can be shown, too.
--plot needs gnuplot (Debian: gnuplot-nox). Its script stays beside the figure,
and is not replaced if you changed it.

more examples:
  wavetank bench cluster --messages 100,2000 --payload 4 --servers 3,13
  wavetank bench cluster --payload 200 --rate 1000,5000,20000 --plot rates.svg
  wavetank bench cluster --cluster /tmp/three/cluster.textproto
  wavetank bench cluster --hosts db1,db2,db3 --dir /mnt/ssd
  wavetank bench cluster --delay 2ms --reads 50 --servers 3,5 --predict
  wavetank bench cluster --vary options.entries_per_message_max=1,256
  wavetank bench cluster --baseline main/wavetank --loss-max 5
  wavetank bench show old1.sqlite,old2.sqlite new1.sqlite,new2.sqlite

exit code: 0 everything was measured, 1 something could not be measured or has
lost too much, 2 unknown, 64 wrong usage or file, 74 --json was not written
)"),
    row::verb({"cluster", "show"}),
    row::conflict(option::kHosts, option::kCluster),
    row::conflict(option::kHosts, option::kDelay),
    row::needs(option::kPort, option::kHosts),
    row::needs(option::kCalibration, option::kPredict),
};

constexpr CommandTable kBenchCommand{
    .name = "bench",
    .summary = "measure the throughput and latency of real servers",
    .rows = kBenchRows,
    .run = run_bench};

}  // namespace wavetank
