// The lanes that put load on the cluster, the lane that injects faults, and the final checks.
#include "tools/wavetank/load/torture.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <random>
#include <utility>

#include "sim/check/linearizability/check.h"
#include "sim/workload/generator.h"
#include "tools/wavetank/cluster/deployed.h"

namespace wavetank {
namespace {

constexpr Duration kReport = seconds(10);
constexpr Duration kStatusTimeout = milliseconds(200);
constexpr Duration kRequestTimeout = milliseconds(500);
constexpr Duration kOperationTimeout = seconds(2);
constexpr Duration kHealing = seconds(60);

Call read_of(const std::string& key) {
    return call_of({.function = KvFunction::Get, .key = key});
}

}  // namespace

Torture::Torture(const LocalCluster& cluster, LinkCutter& cutter, const TorturePlan& plan,
                 std::function<void(const std::string&)> progress)
    : cluster_(cluster),
      plan_(plan),
      progress_(std::move(progress)),
      chance_(plan.faults.seed),
      faults_(cluster, cutter, plan.faults) {
    workload_.keys = plan.keys;
    workload_.commands = plan.examples;
    counts_.keys = plan.keys;
    std::random_device device;
    run_ = fmt::format("{:08x}", device());
}

std::unique_ptr<ClientLoop> Torture::make_loop() const {
    return ClientLoop::make(client_setup(cluster_.deployment(), [](const std::string&) {}));
}

ClientSession Torture::make_session(const ClientLoop& loop, ClientLoop::Lane& lane,
                                    SharedSession& shared) const {
    return ClientSession(lane, shared,
                         {.client = lane.id(),
                          .servers = loop.servers_from(0),
                          .request_timeout = kRequestTimeout,
                          .operation_timeout = kOperationTimeout});
}

Result<TortureVerdict> Torture::run() {
    progress_(fmt::format("{} to go: load and faults begin", to_string(plan_.span)));
    left_ = plan_.span;
    for (const Disaster disaster : {Disaster::AllDisks, Disaster::Majority}) {
        if (plan_.disasters == nullptr) break;
        load(plan_.span / 3, disaster);
        if (failure_) return *failure_;
        if (plan_.interrupted()) return Error{"interrupted"};
        if (auto problem = plan_.disasters->mend(disaster)) return *problem;
        if (auto wrong = read_all_keys()) return TortureVerdict{Verdict::Fail, wrong->message};
        progress_(disaster == Disaster::AllDisks
                      ? "all disks were lost, and a backup was restored"
                      : "all disks but one were lost, and that server was recovered");
        first_chapter_ = ++chapter_;
        counts_.keys += plan_.keys;
    }
    load(left_, std::nullopt);
    if (failure_) return *failure_;
    if (plan_.interrupted()) return Error{"interrupted"};
    const Result<ServerStatus> leader = cluster_.await_leader(kHealing);
    if (!leader.ok()) {
        return TortureVerdict{Verdict::Fail, "after the faults: " + leader.error().message};
    }
    progress_(fmt::format("the faults are over; {} operations are judged", counts_.operations));
    if (plan_.examples.empty()) {
        if (auto wrong = read_all_keys()) return TortureVerdict{Verdict::Fail, wrong->message};
    }
    const Result<ServerStatus> all = await_equal_servers();
    if (!all.ok()) return TortureVerdict{Verdict::Fail, all.error().message};
    return judge(all.value());
}

// --- Load ---

void Torture::load(Duration span, std::optional<Disaster> ending) {
    over_ = false;
    left_ = left_ - span;
    const auto loop = make_loop();
    loop->add([&](ClientLoop::Lane& lane) {
        run_faults(*loop, lane, span);
        if (ending && !failure_ && !plan_.interrupted()) {
            failure_ =
                plan_.disasters->strike(*ending, lane, [&] { begin_last_reads(lane.now()); });
        }
        over_ = true;
    });
    for (uint32_t i = 0; i < plan_.lanes; ++i) {
        loop->add([&, i](ClientLoop::Lane& lane) { operate(*loop, lane, i); });
    }
    loop->run();
}

void Torture::operate(ClientLoop& loop, ClientLoop::Lane& lane, uint32_t number) {
    KvGenerator generator(workload_, chance_, number);
    std::optional<TextGenerator> text;
    if (!workload_.commands.empty()) text.emplace(workload_, chance_, number);
    const ClientId name(number + 1);
    SharedSession shared;
    ClientSession session = make_session(loop, lane, shared);
    while (!over_) {
        if (text) {
            const Call call = text->next();
            const auto reply = carry_out(session, lane, name, call);
            if (reply) text->heard(*reply);
            const bool watches = reply && call.kind == Call::Kind::Watch;
            if (watches) wait_for_change(session, lane, name, call, *reply);
        } else {
            turn_to_new_keys(lane.now());
            KvCommand command = generator.next();
            command.key = name_of_key(chapter_, command.key);
            carry_out(session, lane, name, call_of(command));
        }
        lane.rest(plan_.think);
    }
}

std::optional<std::string> Torture::carry_out(ClientSession& session, ClientLoop::Lane& lane,
                                              ClientId name, const Call& call) {
    const std::size_t place = history_.invoke(name, ++counts_.operations, call, lane.now());
    auto reply = session.call(call.read_only(), call.body);
    history_.name(place, session.name().session, session.name().sequence);
    if (reply) {
        history_.complete(place, OperationOutcome::Ok, *reply, lane.now());
    } else {
        ++counts_.unknown;  // the operation stays open in the history
    }
    return reply;
}

void Torture::wait_for_change(ClientSession& session, ClientLoop::Lane& lane, ClientId name,
                              const Call& call, const std::string& known) {
    const std::size_t place = history_.invoke(name, ++counts_.operations, call, lane.now());
    const auto changed = session.watch(call.body, known);
    if (changed) history_.complete(place, OperationOutcome::Ok, *changed, lane.now());
}

std::string Torture::name_of_key(uint64_t chapter, const std::string& key) const {
    return fmt::format("{}.{}.{}", run_, chapter, key);
}

void Torture::turn_to_new_keys(Instant now) {
    if (!last_reads_.empty()) return;
    if (now < chapter_begun_ + plan_.keys_span &&
        counts_.unknown - chapter_unknown_ < plan_.keys_unknown_max) {
        return;
    }
    ++chapter_;
    chapter_begun_ = now;
    chapter_unknown_ = counts_.unknown;
    counts_.keys += plan_.keys;
}

// --- Faults ---

void Torture::run_faults(const ClientLoop& loop, ClientLoop::Lane& lane, Duration span) {
    SharedSession shared;
    ClientSession session(lane, shared,
                          {.client = lane.id(),
                           .servers = loop.servers_from(0),
                           .request_timeout = kStatusTimeout,
                           .operation_timeout = kStatusTimeout,
                           .stick = true});
    const Instant end = lane.now() + span;
    Instant next_report = lane.now() + kReport;
    chapter_begun_ = lane.now();
    while (lane.now() < end && !failure_ && !plan_.interrupted()) {
        failure_ = faults_.strike(lane, session);
        if (lane.now() < next_report) continue;
        next_report = lane.now() + kReport;
        report(end - lane.now() + left_);
    }
}

void Torture::report(Duration left) {
    progress_(fmt::format("{} to go: {} operations, {} unknown, {}",
                          to_string(seconds(std::max<int64_t>(0, left.nanos / 1'000'000'000))),
                          counts_.operations, counts_.unknown, to_string(faults_.counts())));
}

// --- Checks ---

void Torture::begin_last_reads(Instant now) {
    for (uint64_t chapter = first_chapter_; chapter <= chapter_; ++chapter) {
        for (uint32_t number = 0; number < plan_.keys; ++number) {
            const std::string key = name_of_key(chapter, "k" + std::to_string(number));
            last_reads_[key] =
                history_.invoke(ClientId(plan_.lanes + 1), ++counts_.operations, read_of(key), now);
        }
    }
}

std::optional<Error> Torture::read_all_keys() {
    uint64_t unread = 0;
    std::string changed;
    const auto loop = make_loop();
    loop->add([&](ClientLoop::Lane& lane) {
        SharedSession shared;
        ClientSession session = make_session(*loop, lane, shared);
        for (const auto& [key, before] : survived_) {
            const auto reply = session.call(true, read_of(key).body);
            unread += reply ? 0U : 1U;
            if (reply && *reply != before) changed = key;
        }
        if (last_reads_.empty()) begin_last_reads(lane.now());
        for (const auto& [key, place] : std::exchange(last_reads_, {})) {
            const auto reply = session.call(true, read_of(key).body);
            unread += reply ? 0U : 1U;
            if (!reply) continue;
            history_.complete(place, OperationOutcome::Ok, *reply, lane.now());
            survived_[key] = *reply;
        }
    });
    loop->run();
    if (!changed.empty()) return Error{fmt::format("key {} has changed without a write", changed)};
    if (unread > 0) return Error{fmt::format("after the faults {} keys cannot be read", unread)};
    return std::nullopt;
}

Result<ServerStatus> Torture::await_equal_servers() const {
    std::string seen;
    const auto begun = std::chrono::steady_clock::now();
    while (std::chrono::steady_clock::now() - begun < std::chrono::nanoseconds(kHealing.nanos)) {
        seen.clear();
        std::optional<ServerStatus> first;
        bool equal = true;
        for (const DeployedServer& server : cluster_.deployment().servers) {
            if (server.role == DeployedRole::Spare) continue;
            const auto status = status_of(cluster_.deployment(), server.id, seconds(1));
            seen += status ? fmt::format("\n  server {} at {}: {:016x}", server.id.value(),
                                         status->applied.value(), status->digest)
                           : fmt::format("\n  server {} does not answer", server.id.value());
            if (!first) first = status;
            equal = equal && status && status->applied == first->applied &&
                    status->digest == first->digest;
        }
        if (equal && first) return *first;
    }
    return Error{fmt::format("the servers have not come to the same state within {}:{}",
                             to_string(kHealing), seen)};
}

TortureVerdict Torture::judge(const ServerStatus& all) const {
    if (plan_.examples.empty()) return judge_keys();
    const auto log = read_log(cluster_.data_of(all.server), all.applied);
    if (!log.ok()) return {Verdict::Unknown, log.error().message};
    return judge_by_log(plan_.machine, log.value(), all.digest, history_.operations());
}

TortureVerdict Torture::judge_keys() const {
    const LinearizabilityReport report = check_linearizability(
        kv_operations(history_.operations()),
        {.expansions_max = std::max<uint64_t>(20'000'000, 100 * counts_.operations)});
    switch (report.verdict) {
        case Linearizability::Ok:
            return {Verdict::Pass,
                    fmt::format("the history is linearizable, no acknowledged write is lost{}, and "
                                "all servers are equal",
                                plan_.disasters == nullptr
                                    ? ""
                                    : " except those after the backup and those that the recovered "
                                      "server did not have")};
        case Linearizability::Illegal:
            return {Verdict::Fail, fmt::format("the history of key {} is not linearizable:\n{}",
                                               report.key, report.evidence)};
        case Linearizability::Unknown:
            break;
    }
    return {Verdict::Unknown, fmt::format("the history of key {} could not be decided within the "
                                          "checker's budget",
                                          report.key)};
}

}  // namespace wavetank
