// Compares each list with what was told of it. A list that has not only grown is told again from
// its first difference on.
#include "sim/observe/turn_parts.h"

#include <algorithm>
#include <vector>

#include "core/raft/raft.h"

namespace wavetank {
namespace {

template <class What>
void take_new(const std::vector<What>& all, std::vector<What>& told, std::vector<What>& part) {
    if (all.empty() && told.empty()) return part.clear();
    const auto [first_new, first_gone] =
        std::mismatch(all.begin(), all.end(), told.begin(), told.end());
    part.assign(first_new, all.end());
    told.erase(first_gone, told.end());
    told.insert(told.end(), first_new, all.end());
}

void take_new(const News& all, News& told, News& part) {
    take_new(all.proposed, told.proposed, part.proposed);
    take_new(all.outcomes, told.outcomes, part.outcomes);
    take_new(all.changes, told.changes, part.changes);
    take_new(all.transfers, told.transfers, part.transfers);
    take_new(all.reads, told.reads, part.reads);
    take_new(all.events, told.events, part.events);
    part.any = told.any = all.any;
}

}  // namespace

const Output& TurnParts::of_input(const Raft& raft) {
    open_ = true;
    part_.clear();
    part_.deadline = Instant::never();
    take_new(raft.undrained_sends(), told_.sends, part_.sends);
    if (raft.undrained_news().any) take_new(raft.undrained_news(), told_, part_);
    return part_;
}

const Output& TurnParts::of_drain(const Output& output) {
    open_ = false;
    if (told_.sends.empty() && !told_.any) return output;
    part_ = output;
    part_.sends.erase(part_.sends.begin(), std::ranges::mismatch(part_.sends, told_.sends).in1);
    if (output.any) take_new(output, told_, part_);
    told_.clear();
    return part_;
}

}  // namespace wavetank
