// A round that serves nobody in its time is judged. Its majority is then healthy and fully
// connected, and the other servers are wholly cut off. That is all that the Raft paper asks for
// (section 2), so it must answer a write before it counts as stuck.
//
// An executable does not show who votes. So if a majority has never served, all servers first get
// the time to join the cluster. If it is still stuck, that is a failure only for two of three
// servers, because a larger cluster may keep some as spare ones.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/base/text.h"
#include "sim/fault/majority/rounds.h"
#include "sim/fault/targets.h"
#include "sim/world/members.h"

namespace wavetank {
namespace {

constexpr std::size_t kBlocksOfLoopMin = 12;
constexpr std::size_t kBlocksMax = 100;

}  // namespace

void MajorityRounds::on_time_out() {
    if (round_.has_served || round_.group.empty() || round_.contest == Contest::First ||
        (round_.group != all_ && context_.no_service_owed != nullptr))
        return next_round();
    judge(round_.group);
}

// Two servers may repeat one exchange as fast as their link allows, perhaps only until a timer
// ends. So that alone is no failure: on slower links they reach that time with few messages. If
// each heartbeat begins another such loop, the messages multiply, and no run could wait for the
// timer.
void MajorityRounds::on_block_of_messages() {
    if (round_.is_over) return;
    if (!round_.is_judged) return on_time_out();
    std::vector<Instant>& blocks = round_.blocks;
    blocks.push_back(world_.now());
    if (blocks.size() == 1) return slow_down_links();
    const Duration waited = blocks.back() - blocks.front();
    const Duration last = blocks.back() - blocks[blocks.size() - 2];
    if (blocks.size() >= kBlocksOfLoopMin && waited >= context_.failover * 10 &&
        last * 4 <= blocks[1] - blocks[0]) {
        return on_stuck(
            fmt::format("for {}, while ever more messages go back and forth", rounded(waited)));
    }
    if (blocks.size() < kBlocksMax) return;
    not_judged_ = "a round has served nobody, but had too many messages to wait for its end";
    end();
}

void MajorityRounds::slow_down_links() {
    if (context_.socket_buffer_bytes < kSocketBufferBytes) return;  // they would carry too little
    for (const uint32_t from : round_.group) {
        for (const uint32_t to : round_.group) {
            if (from == to) continue;
            LinkQuality slow = world_.network().standing({from, to});
            slow.latency = {.kind = LatencyKind::Constant,
                            .base = std::max(context_.exchange / 2, context_.slow_link)};
            faults_.change_quality({from, to}, slow);
        }
    }
}

void MajorityRounds::judge(ServerGroup group) {
    ++number_;
    round_ = {.group = std::move(group), .is_judged = true};
    faults_.mend_disks();
    faults_.restore_qualities();
    connect(/*connects_rest=*/false);
    for (const uint32_t at : all_) {
        if (world_.node(at).goes_on_after_error()) crash(at);
        restart(at);
        round_.group.contains(at) ? faults_.resume(at) : faults_.pause(at);
    }
    keep_asking(context_.failover);
    later(context_.stuck_after, [this] { on_stuck("for " + to_string(context_.stuck_after)); });
}

void MajorityRounds::on_stuck(const std::string& symptom) {
    const ServerGroup group = round_.group;
    // The recovery judges a cluster that has never served.
    if (have_served_.empty() || context_.no_service_owed != nullptr) return end();
    std::vector<bool> works(all_.size());
    for (const uint32_t at : group) works[at] = world_.node(at).serves();
    const auto has_majority = [&](const Configuration& members) {
        return surely_majority_among(world_, members, works);
    };
    if (!std::ranges::all_of(configurations_that_count(world_), has_majority) ||
        !a_leader_is_possible(world_)) {
        not_judged_ = "the servers of a round were no majority of the voters that they show";
        return end();
    }
    if (!have_served_.contains(group) && !std::exchange(has_waited_, true)) {
        ++number_;
        round_ = {.group = all_, .is_silent = true, .is_over = true};
        connect(/*connects_rest=*/false);
        faults_.end_all();
        return later(context_.stuck_after, [this, group] { judge(group); });
    }
    is_active_ = false;
    std::string what = fmt::format("{} run and are connected{}, but answer no write {}",
                                   server_words({group.begin(), group.end()}),
                                   group == all_ ? "" : ", and are a majority", symptom);
    for (const uint32_t at : group) {
        const Node& node = world_.node(at);
        if (node.capabilities().shows_life && group.size() > 1 && !node.last_message())
            what += fmt::format("; server {} has sent nothing since its start", at + 1);
    }
    if (context_.knows_voters || have_served_.contains(group) || all_.size() <= 3)
        return context_.on_stuck(std::move(what));
    context_.on_doubt(what +
                      "; that is a bug if all servers vote, which an executable does not show; if "
                      "only three do, begin its command with WAVETANK_SERVERS=1..3");
}

}  // namespace wavetank
