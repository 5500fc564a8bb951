// One request at a time, so that each read has only one right answer.
#include "sim/check/liveness/service_probe.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/check/liveness/client_limits.h"
#include "sim/check/liveness/recovery_time.h"
#include "sim/world/members.h"

namespace wavetank {
namespace {

uint32_t largest_value_with(const Setup& setup, uint32_t value_bytes) {
    uint32_t largest = setup.workload.clients > 0 ? value_bytes : 0;
    for (const Step& step : setup.timeline) {
        const auto* invoke = step.action ? std::get_if<Invoke>(&*step.action) : nullptr;
        if (invoke != nullptr && invoke->value)
            largest = std::max(largest, static_cast<uint32_t>(invoke->value->size()));
    }
    return largest;
}

// Commands with equal values differ by fewer bytes, which are those of their keys.
constexpr std::size_t kFramingBytes = 16;

// Its body is empty if there is none.
Call largest_acknowledged_write(const History& history) {
    Call largest;
    for (const Operation& each : history.operations()) {
        if (each.outcome != OperationOutcome::Ok || each.command.read_only()) continue;
        if (each.command.body.size() > largest.body.size()) largest = each.command;
    }
    return largest;
}

// A write that fits every limit on commands or values that `served` has fitted.
Call write_just_below(const Call& served) {
    KvCommand write = decode_kv_command(served.body).value_or(KvCommand{});
    if (write.value.size() <= kFramingBytes) return call_of({KvFunction::Put, "probe", "small"});
    if (write.function == KvFunction::Append) write.function = KvFunction::Put;
    write.key = "probe";
    write.value.assign(write.value.size() - kFramingBytes, '-');
    return call_of(write);
}

}  // namespace

uint32_t largest_value(const Setup& setup) {
    return largest_value_with(setup, setup.workload.value_bytes);
}

ServiceProbe::ServiceProbe(const Setup& setup, World& world, Clients& clients, uint64_t seed)
    : setup_(setup),
      clients_(clients),
      world_(world),
      client_(clients.prober()),
      first_serves_(!setup.system.can().shows_state && !setup.system.can().shows_life),
      patience_(WorkloadSetup().request_timeout + usual_round_trip(setup).command()),
      patience_max_(patience_ * 8),
      pause_(std::min(setup.workload.think.base, milliseconds(20))),
      next_at_(world.now() + pause_) {
    std::vector<ServerId> members = present_configuration(world).all();
    std::erase_if(members, [&](ServerId id) { return !world.node(id.value() - 1).running(); });
    first_ = members.empty() ? ServerId(1) : members[seed % members.size()];
    if (setup.system.can().shows_life && members.size() > 2) members_ = std::move(members);
    note_server(client_.attempt());
    plan(setup.workload.value_bytes);
}

void ServiceProbe::plan(uint32_t value_bytes) {
    left_.clear();
    WorkloadSetup workload = setup_.workload;
    const auto add = [&](std::size_t kind, const Call& call) {
        const char* watch = call.kind == Call::Kind::Watch ? "watch of " : "";
        left_.push_back({watch + name_of_kind(workload, kind), {call, first_}});
    };
    // Nobody knows the size of their answers, so a narrow link may not carry them.
    if (setup_.client_network.bytes_per_second == 0) {
        for (const auto& [kind, call] : clients_.unanswered_reads()) add(kind, call);
    } else {
        has_left_out_reads_ = !clients_.unanswered_reads().empty();
    }
    const uint32_t largest =
        std::min(largest_value_with(setup_, value_bytes), carried_value_bytes(setup_));
    workload.value_bytes = std::min(value_bytes, largest);
    if (largest > workload.value_bytes) {
        const KvCommand put{KvFunction::Put, "probe", std::string(largest, '_')};
        left_.push_back({"put", {call_of(put), first_}});
    }
    const auto unused = static_cast<uint32_t>(clients_.probe().value() + 1);
    for (const auto& [kind, call] : sample_calls(workload, world_.chance(), unused))
        add(kind, call);
    // A store has no sessions, so none of its servers would see this request.
    if (workload.keep_alive > Duration() && setup_.system.can().uses_our_machine)
        left_.push_back({"keep-alive", {.first = first_, .keeps_alive = true}});
}

void ServiceProbe::note_server(const Client::Attempt& attempt) {
    if (!attempt.answered || !attempt.served_by) return;
    const Node& node = world_.node(attempt.served_by.value() - 1);
    serving_ = node.id();
    serving_term_ = node.running() ? node.facts().term : Term();
}

void ServiceProbe::try_small_write(const Client::Attempt& failed) {
    const WorkloadSetup& workload = setup_.workload;
    const Call& call = left_.front().operation.command;
    if (!workload.commands.empty() || call.read_only() || failed.refused_by.empty()) return;
    left_.front().was_refused |= failed.refused_by.contains(serving_);
    if (!workload.size_may_be_refused || is_size_refused_) return;
    const Call served = largest_acknowledged_write(clients_.history());
    if (served.body.size() >= call.body.size() + kFramingBytes) return;
    const ServerId server =
        failed.refused_by.contains(serving_) ? serving_ : *failed.refused_by.begin();
    small_write_ = Client::Extra{write_just_below(served), server};
}

void ServiceProbe::take_small_write(const Client::Attempt& attempt) {
    const ServerId refuser = std::exchange(small_write_, std::nullopt).value().first;
    const std::pair before(serving_, serving_term_);
    note_server(attempt);
    if (attempt.answered) ++small_writes_;
    is_size_refused_ =
        attempt.answered && serving_ == refuser && std::pair(serving_, serving_term_) == before;
    if (is_size_refused_) plan(0);
}

// Returns false if the first server must be asked again, because it has to reply.
bool ServiceProbe::take_from_first(const Client::Attempt& attempt) {
    first_serves_ |= attempt.first_reply == ReplyStatus::Ok;
    if (!attempt.first_reply && (first_serves_ || current_leader(world_) == first_.value() - 1)) {
        patience_ = std::min(patience_ * 2, patience_max_);
        return false;
    }
    Request& request = left_.front();
    request.was_ignored = !attempt.first_reply;
    request.skips_first =
        !attempt.answered && !setup_.system.can().uses_our_machine &&
        attempt.first_reply.value_or(ReplyStatus::Unknown) == ReplyStatus::Unknown;
    if (request.skips_first) request.operation.first = serving_;
    return true;
}

void ServiceProbe::take(const Client::Attempt& attempt) {
    if (small_write_) return take_small_write(attempt);
    note_server(attempt);
    Request& request = left_.front();
    request.was_answered |= attempt.answered;
    if (request.skips_first) {
        request.operation.first = ServerId();
    } else if (!take_from_first(attempt)) {
        return;
    }
    if (!attempt.answered) return try_small_write(attempt);
    request.skips_first = false;
    request.operation.first = first_;
    if (request.was_ignored) ignored_.push_back(std::move(request));
    left_.pop_front();
    if (left_.empty() && first_serves_) left_.swap(ignored_);
}

// The leader may change during a round, so each round counts alone.
void ServiceProbe::take_roll_call(const Client::Attempt& attempt) {
    const ServerId asked = members_.at(called_++);
    if (!attempt.first_reply && attempt.served_by != asked) silent_.push_back(last_silent_ = asked);
    if (called_ < members_.size()) return;
    if (silent_.empty() || silent_.size() + 1 >= members_.size()) members_.clear();
    patience_ = std::min(patience_ * 2, patience_max_);
    silent_.clear();
    called_ = 0;
}

std::size_t ServiceProbe::advance() {
    const auto left = [this] { return left_.size() + (members_.empty() ? 0 : 1); };
    if (!client_.free()) return left();
    if (std::exchange(is_asking_, false)) {
        left_.empty() ? take_roll_call(client_.attempt()) : take(client_.attempt());
        next_at_ = world_.now() + pause_;
    }
    if (left() == 0 || world_.now() < next_at_) return left();
    is_asking_ = true;
    if (left_.empty()) {
        client_.invoke({.command = call_of({KvFunction::Get, "probe"}),
                        .first = members_.at(called_),
                        .patience = patience_});
        return left();
    }
    Client::Extra& operation = small_write_ ? *small_write_ : left_.front().operation;
    operation.patience = patience_;
    client_.invoke(operation);
    return left();
}

std::string ServiceProbe::missing() const {
    if (left_.empty()) {
        return fmt::format("server {}, unlike others, replied to no client",
                           (last_silent_ ? last_silent_ : members_.at(called_)).value());
    }
    constexpr std::size_t kLargeBytes = 64;
    const Request& request = left_.front();
    const std::size_t bytes = request.operation.command.body.size();
    const std::string size = bytes > kLargeBytes ? fmt::format(" of {} bytes", bytes) : "";
    if (request.was_answered)
        return fmt::format("server {} answered no {}{}", first_.value(), request.name, size);
    return fmt::format("the cluster answered no {}{}, first sent to server {},", request.name, size,
                       first_.value());
}

std::string ServiceProbe::advice() const {
    if (left_.empty()) return "";
    const WorkloadSetup& workload = setup_.workload;
    const Request& request = left_.front();
    if (setup_.system.empty() || !request.was_refused || workload.value_bytes == 0) return "";
    const std::string& body = request.operation.command.body;
    const std::size_t served = largest_acknowledged_write(clients_.history()).body.size();
    if (served + kFramingBytes > body.size())
        return fmt::format("; it is refused, but a write of {} bytes was acknowledged", served);
    if (workload.size_may_be_refused || largest_value(setup_) > workload.value_bytes) return "";
    return "; if the system limits the size of commands, say clients { size_may_be_refused: true }";
}

}  // namespace wavetank
