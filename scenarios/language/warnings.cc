// Computes for each server that may lead how soon a majority answers it.
#include "scenarios/language/warnings.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/text.h"
#include "core/config/suggest.h"
#include "sim/network/network.h"
#include "sim/setup/start.h"

namespace wavetank {
namespace {

Duration median_time(const Latency& latency) {
    return LatencySampler(latency).sample(uint64_t{1} << 63);
}

// The usual times of the links and disks of the servers.
class UsualTimes {
 public:
    explicit UsualTimes(const Setup& setup)
        : setup_(setup),
          network_(median_time(setup.network.latency)),
          disks_(setup.servers, median_time(setup.disk.write)) {
        for (const LinkSetup& own : setup.links) links_.push_back(median_time(own.quality.latency));
        for (const DiskSetup& own : setup.disks) {
            disks_[own.server.value() - 1] = median_time(own.quality.write);
        }
        for (uint32_t i = 1; i <= setup.servers; ++i) {
            regions_.push_back(setup.regions.of_server(ServerId(i)));
        }
    }

    Duration disk(ServerId server) const { return disks_[server.value() - 1]; }
    Duration link(ServerId from, ServerId to) const {
        Duration time = network_;
        for (std::size_t i = 0; i < links_.size(); ++i) {
            const LinkSetup& own = setup_.links[i];
            if ((!own.from || own.from == from) && (!own.to || own.to == to)) time = links_[i];
        }
        return time + setup_.regions.one_way(regions_[from.value() - 1], regions_[to.value() - 1]);
    }

 private:
    const Setup& setup_;
    const Duration network_;
    std::vector<Duration> disks_;
    std::vector<Duration> links_;
    std::vector<std::size_t> regions_;
};

struct PossibleLeader {
    ServerId id;
    Options options;
    Duration heartbeat;  // until a majority has answered a message
    Duration commit;     // the same, if they write before they answer
};

std::vector<PossibleLeader> possible_leaders(const Setup& setup, const UsualTimes& times) {
    const std::vector<ServerId> voters = initial_members(setup).voters();
    std::vector<PossibleLeader> leaders;
    for (const ServerId id : voters) {
        if (priority_of(setup, id) == 0) continue;
        std::vector<Duration> trips;
        std::vector<Duration> writes;
        for (const ServerId other : voters) {
            trips.push_back(other == id ? Duration{}
                                        : times.link(id, other) + times.link(other, id));
            writes.push_back(other == id ? Duration{} : trips.back() + times.disk(other));
        }
        std::sort(trips.begin(), trips.end());
        std::sort(writes.begin(), writes.end());
        const std::size_t majority = voters.size() / 2;
        PossibleLeader leader{.id = id,
                              .options = setup.options,
                              .heartbeat = trips[majority],
                              .commit = writes[majority]};
        for (const OptionsSetup& own : setup.server_options) {
            if (own.server == id) leader.options = own.options;
        }
        leaders.push_back(leader);
    }
    return leaders;
}

void warn_of_round_trips(const std::vector<PossibleLeader>& leaders,
                         std::vector<std::string>* warnings) {
    std::vector<std::string> slow;
    const PossibleLeader* fastest = nullptr;
    for (const PossibleLeader& leader : leaders) {
        if (leader.heartbeat < leader.options.election_timeout_min) continue;
        slow.push_back(std::to_string(leader.id.value()));
        if (fastest == nullptr || leader.heartbeat < fastest->heartbeat) fastest = &leader;
    }
    if (fastest == nullptr) return;
    const std::string who =
        slow.size() == leaders.size()
            ? "no server can"
            : fmt::format("server{} {} cannot", slow.size() == 1 ? "" : "s", list_of(slow, "and"));
    warnings->push_back(fmt::format(
        "{} stay leader unless its timeouts grow: the round trip to a majority takes {}, and a "
        "leader steps down if it has no answer within election_timeout_min, which is {}",
        who, rounded(fastest->heartbeat), to_string(fastest->options.election_timeout_min)));
}

void warn_of_elections(const Setup& setup, const std::vector<PossibleLeader>& leaders,
                       std::vector<std::string>* warnings) {
    const auto least = [&](auto time_of) {
        Duration time = time_of(leaders[0]);
        for (const PossibleLeader& leader : leaders) time = std::min(time, time_of(leader));
        return time;
    };
    const Duration first =
        least([](const auto& each) { return each.options.election_timeout_min; });
    const Duration within = recovery_limits(setup).leader_within;
    if (setup.liveness.owed && first >= within && leaders.size() > 1) {
        warnings->push_back(fmt::format(
            "an election after the faults comes too late: election_timeout_min is {}, and "
            "liveness.leader_within is {}",
            to_string(first), to_string(within)));
    }
    const Options& options = setup.options;
    const Duration range = options.election_timeout_max - options.election_timeout_min;
    const Duration request = least([](const auto& each) { return each.heartbeat / 2; });
    if (leaders.size() > 1 && setup.server_options.empty() && range < request) {
        warnings->push_back(fmt::format(
            "votes will split again and again: the election timeouts differ by at most {}, and a "
            "RequestVote takes {} to arrive",
            to_string(range), rounded(request)));
    }
}

// The shortest time of an operation, if the leader stands where it is best for some client.
Duration fastest_operation(const Setup& setup, const std::vector<PossibleLeader>& leaders,
                           const UsualTimes& times) {
    const WorkloadSetup& clients = setup.workload;
    const bool only_writes = clients.mix.get == 0 && clients.readers == 0;
    const bool has_leases = setup.options.lease_duration > Duration{};
    Duration fastest{INT64_MAX};
    for (const PossibleLeader& leader : leaders) {
        Duration work = has_leases ? Duration{} : leader.heartbeat;
        if (only_writes) work = leader.commit == Duration{} ? times.disk(leader.id) : leader.commit;
        const std::size_t region = setup.regions.of_server(leader.id);
        for (uint32_t client = 1; client <= clients.clients + clients.readers; ++client) {
            const Duration way = setup.regions.one_way(setup.regions.of_client(client), region);
            fastest = std::min(fastest, way * 2 + work);
        }
    }
    return fastest + median_time(setup.client_network.latency) * 2;
}

void warn_of_clients(const Setup& setup, Duration operation, std::vector<std::string>* warnings) {
    const WorkloadSetup& clients = setup.workload;
    // A patient client waits for as long as it gets the status of its server in time.
    const Duration silence = clients.patient && setup.system.can().shows_leader
                                 ? median_time(setup.client_network.latency) * 2
                                 : operation;
    const auto too_short = [&](const char* effect, const char* field, Duration timeout) {
        warnings->push_back(fmt::format("{}: an operation takes {}, and clients.{} is {}", effect,
                                        rounded(operation), field, to_string(timeout)));
    };
    if (operation >= clients.operation_timeout) {
        too_short("clients get no answer", "operation_timeout", clients.operation_timeout);
    } else if (silence >= clients.request_timeout) {
        too_short("clients repeat every request", "request_timeout", clients.request_timeout);
    }
    const int64_t lanes = int64_t{clients.clients} * clients.lanes + clients.readers;
    if (operation == Duration{}) return;
    const auto most = static_cast<uint64_t>(seconds(lanes).nanos / operation.nanos);
    if (clients.rate <= most) return;
    warnings->push_back(fmt::format(
        "the clients cannot reach their rate of {}/s: with {} in flight that take {}, they reach "
        "{}/s",
        clients.rate, counted(static_cast<uint64_t>(lanes), "operation", "operations"),
        rounded(operation), most));
}

}  // namespace

std::vector<std::string> setup_warnings(const Setup& setup) {
    const UsualTimes times(setup);
    const std::vector<PossibleLeader> leaders = possible_leaders(setup, times);
    std::vector<std::string> warnings;
    if (leaders.empty()) return warnings;
    warn_of_round_trips(leaders, &warnings);
    warn_of_elections(setup, leaders, &warnings);
    const WorkloadSetup& clients = setup.workload;
    if (clients.clients + clients.readers == 0) return warnings;
    warn_of_clients(setup, fastest_operation(setup, leaders, times), &warnings);
    return warnings;
}

}  // namespace wavetank
