// One request at a time, so that each read has only one right answer.
#include "sim/run/service_probe.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/run/client_limits.h"
#include "sim/world/members.h"

namespace wavetank {

uint32_t largest_value(const Setup& setup) {
    uint32_t largest = setup.workload.clients > 0 ? setup.workload.value_bytes : 0;
    for (const Step& step : setup.timeline) {
        const auto* invoke = step.action ? std::get_if<Invoke>(&*step.action) : nullptr;
        if (invoke != nullptr && invoke->value)
            largest = std::max(largest, static_cast<uint32_t>(invoke->value->size()));
    }
    return largest;
}

ServiceProbe::ServiceProbe(const Setup& setup, World& world, Clients& clients, uint64_t seed)
    : world_(world),
      client_(clients.prober()),
      first_serves_(!setup.system.can().shows_state),
      patience_(WorkloadSetup().request_timeout + slowest_command(setup)),
      patience_max_(patience_ * 8),
      pause_(std::min(setup.workload.think.base, milliseconds(20))),
      next_at_(world.now() + pause_) {
    std::vector<ServerId> members = present_configuration(world).all();
    std::erase_if(members, [&](ServerId id) { return !world.node(id.value() - 1).running(); });
    first_ = members.empty() ? ServerId(1) : members[seed % members.size()];

    WorkloadSetup workload = setup.workload;
    const auto add = [&](std::size_t kind, const Call& call) {
        const char* watch = call.kind == Call::Kind::Watch ? "watch of " : "";
        left_.push_back({watch + name_of_kind(workload, kind), {call, first_}});
    };
    // Nobody knows the size of their answers, so a narrow link may not carry them.
    if (setup.client_network.bytes_per_second == 0) {
        for (const auto& [kind, call] : clients.unanswered_reads()) add(kind, call);
    }
    const uint32_t largest = std::min(largest_value(setup), carried_value_bytes(setup));
    workload.value_bytes = std::min(workload.value_bytes, largest);
    if (largest > workload.value_bytes) {
        const KvCommand put{KvFunction::Put, "probe", std::string(largest, '_')};
        left_.push_back({"put", {call_of(put), first_}});
    }
    const auto unused = static_cast<uint32_t>(clients.probe().value() + 1);
    for (const auto& [kind, call] : sample_calls(workload, world.chance(), unused)) add(kind, call);
    if (workload.keep_alive > Duration())
        left_.push_back({"keep-alive", {.first = first_, .keeps_alive = true}});
}

void ServiceProbe::take(const Client::Attempt& attempt) {
    first_serves_ |= attempt.first_reply == ReplyStatus::Ok;
    Request& request = left_.front();
    request.was_answered |= attempt.answered;
    if (!attempt.first_reply && (first_serves_ || current_leader(world_) == first_.value() - 1)) {
        patience_ = std::min(patience_ * 2, patience_max_);
        return;
    }
    if (!attempt.answered) return;
    if (!attempt.first_reply) ignored_.push_back(std::move(request));
    left_.pop_front();
    if (left_.empty() && first_serves_) left_.swap(ignored_);
}

std::size_t ServiceProbe::advance() {
    if (!client_.free()) return left_.size();
    if (std::exchange(is_asking_, false)) {
        take(client_.attempt());
        next_at_ = world_.now() + pause_;
    }
    if (left_.empty() || world_.now() < next_at_) return left_.size();
    left_.front().operation.patience = patience_;
    client_.invoke(left_.front().operation);
    is_asking_ = true;
    return left_.size();
}

std::string ServiceProbe::missing() const {
    constexpr std::size_t kLargeBytes = 64;
    const Request& request = left_.front();
    const std::size_t bytes = request.operation.command.body.size();
    const std::string size = bytes > kLargeBytes ? fmt::format(" of {} bytes", bytes) : "";
    if (request.was_answered)
        return fmt::format("server {} answered no {}{}", first_.value(), request.name, size);
    return fmt::format("the cluster answered no {}{}, first sent to server {},", request.name, size,
                       first_.value());
}

}  // namespace wavetank
