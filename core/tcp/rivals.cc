// Follows the claims of each other server.
#include "core/tcp/rivals.h"

#include <fmt/format.h>

#include <tuple>
#include <utility>

namespace wavetank {

std::optional<Rivals::Split> Rivals::hear(const LeaderClaim& theirs, const LeaderClaim& ours,
                                          bool always_alone, Instant now) {
    Series& series = series_[theirs.server];
    if (series.theirs != theirs.term || series.ours != ours.term || now - series.last > timeout_) {
        series = {.theirs = theirs.term, .ours = ours.term, .first = now};
    }
    series.last = now;
    const auto rank = [](const LeaderClaim& claim) {
        return std::tuple(-int{claim.voters}, claim.term, claim.server);
    };
    const bool we_stop = rank(ours) > rank(theirs);
    // The one that stops waits a little longer, so that the other one gets its proof, too.
    const Duration needed = timeout_ * 2 + (we_stop ? timeout_ / 3 : Duration{});
    const bool proven = always_alone || theirs.term == ours.term || now - series.first > needed;
    if (!proven || (std::exchange(series.told, true) && !we_stop)) return std::nullopt;
    return Split{
        .we_stop = we_stop,
        .words = fmt::format(
            "the cluster is split: server {} leads it in term {}, and this server has term {} and "
            "other members. It was probably recovered or created twice. Each part may have writes "
            "that the other lacks (\"Two recoveries\" in docs/data.md)",
            theirs.server.value(), theirs.term.value(), ours.term.value())};
}

}  // namespace wavetank
