// Faults that wait for a rare state instead of a time. A seed watches some states, and has a plan
// for each: what to hold, and which fault follows. It repeats that plan, because many defects need
// the same coincidence twice.
#include "sim/fault/nemesis.h"
#include "sim/record/rare_states.h"

namespace wavetank {
namespace {

// After so many times, a state is struck only every second time, and later less often.
constexpr uint64_t kCommon = 8;
constexpr std::string_view kHandsOver = "an interim leader hands over";  // see Raft::hand_over

uint64_t choice_of(uint64_t plan, uint64_t question, uint64_t choices) {
    return below(mix(mix(plan, question), question), choices);
}

}  // namespace

void Nemesis::on_rare_state(uint32_t position, const char* state) {
    if (stopped_ || rests_) return;
    if (!setup_.follow_up.never() && state == kHandsOver) follow_up_hand_over(position);
    if (setup_.ambush.never()) return;
    const uint64_t name = hash_bytes(state);
    const auto draw = [&](uint64_t what) {
        return world_.chance().draw(ChanceKind::Ambush, what, name);
    };
    // The other states mostly follow from a change of the leader.
    const bool wins = std::string_view(state) == PairCoverage::kWins;
    if (!wins && !setup_.ambush.happens(draw(0))) return;
    const uint64_t times = states_[name]++;
    if (!wins && below(detail(), kCommon + times * times / kCommon) >= kCommon) return;
    if (std::string_view(state) == kRenamesFile && has_crashes())
        return crash_within(std::nullopt, position);
    const uint64_t plan = below(detail(), 4) == 0 ? detail() : draw(1);
    // If each leader crashed, nothing else would ever happen. One that is cut off still appends.
    const NemesisFault* fault = fault_for(plan);
    const bool cuts = fault != nullptr && fault->kind == NemesisKind::Partition;
    if (wins && times > 0 && !cuts && below(detail(), 3) != 0) return;
    agenda_.at(world_.now() + nanoseconds(1), [=, this] { ambush(position, state, plan); });
}

void Nemesis::ambush(uint32_t position, const char* state, uint64_t plan) {
    const NemesisFault* fault = fault_for(plan);
    if (stopped_ || rests_ || fault == nullptr || is_busy()) return;
    if (world_.tracing()) {
        world_.trace({TraceKind::Wake, world_.node(position).id(), {}},
                     std::string("ambush: ") + state);
    }
    if (active_.size() + 1 < setup_.active_max) {
        // Both draw, and compilers evaluate arguments in different orders.
        const std::function<void()> release = hold(position, plan);
        end_after(duration_.sample(detail()), release);
    }
    // Its write may still be under way, and its answer wait for that. A leader may commit
    // meanwhile.
    const bool waits = fault->kind == NemesisKind::Partition ? below(detail(), 4) == 0
                                                             : choice_of(plan, 1, 2) == 0;
    const auto most =
        static_cast<uint64_t>(world_.node(position).options().heartbeat_interval.nanos);
    const uint64_t wait = waits ? below(detail(), most + 1) : 0;
    agenda_.at(world_.now() + Duration{static_cast<int64_t>(wait)}, [=, this] {
        const bool replaces =
            fault->kind == NemesisKind::Partition && active_.contains(aimed_partition_);
        if (stopped_ || rests_ || (is_busy() && !replaces)) return;
        const std::optional<uint32_t> lagged = lags_;
        const std::function<void()> end = begin_aimed(*fault, position, plan);
        if (end || lags_ != lagged) entry_of_ambush().meet();
        end_after(duration_.sample(detail()), end);
    });
}

std::function<void()> Nemesis::hold(uint32_t position, uint64_t plan) {
    enum What : uint8_t { Nothing, Writes, Incoming, Outgoing, Others };
    const uint64_t what = choice_of(plan, 2, Others + 1);
    if (what == Writes && setup_.stall_disk > 0) return begin_stall(position);
    if (what < Incoming || setup_.clog == 0) return {};
    std::vector<Network::Direction> links;
    for (const Network::Direction& link : all_links()) {
        const What side = link.to == position     ? Incoming
                          : link.from == position ? Outgoing
                                                  : Others;
        if (side == what && below(detail(), 3) != 0) links.push_back(link);
    }
    return block(LinkChange::Clog, links);
}

std::function<void()> Nemesis::begin_aimed(const NemesisFault& fault, uint32_t position,
                                           uint64_t plan) {
    // So short that what is on its way reaches the server's next life.
    if (fault.kind == NemesisKind::Crash && choice_of(plan, 3, 4) != 0) {
        if (!may_stop({position})) return {};
        drawn_.restart_at_once(position);
        drawn_.try_disk(position);
        count(entry_of(fault.kind));
        entry_of_ambush().meet();
        return {};
    }
    // One leader after another reaches only a minority, as in figure 8 of the Raft paper.
    if (fault.kind == NemesisKind::Partition) {
        if (const auto former = active_.extract(aimed_partition_)) former.mapped()();
        aimed_partition_ = faults_begun_ + 1;
        std::vector<uint32_t> side{position};
        const uint32_t other = lags_ ? *lags_ : any_server();
        if (other != position && setup_.lag_disk > 0) begin_lag(other);
        if (other != position && world_.servers() > 4) side.push_back(other);
        const uint64_t before = faults_.ongoing().last_number();
        std::function<void()> end =
            drawn_.inject_partition({PartitionShape::Split, target_of(side), false});
        count(entry_of(fault.kind), before);
        return end;
    }
    aim_ = position;
    std::function<void()> end = begin(fault);
    aim_.reset();
    return end;
}

}  // namespace wavetank
