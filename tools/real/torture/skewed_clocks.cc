// Finds the library, and reads the time from a downloaded state.
#include "tools/real/torture/skewed_clocks.h"

#include <fmt/format.h>
#include <glob.h>

#include "core/backup/saved_state.h"
#include "core/service/backups/cluster_backup.h"
#include "sim/kernel/chance.h"

namespace wavetank {
namespace {

constexpr int64_t kSkewSecondsMax = int64_t{24} * 60 * 60;

// Empty if it is not installed.
std::string path_of_faketime() {
    glob_t found{};
    ::glob("/usr/{lib/*,lib64,lib,local/lib}/faketime/libfaketimeMT.so.1", GLOB_BRACE, nullptr,
           &found);
    std::string path = found.gl_pathc > 0 ? found.gl_pathv[0] : "";
    ::globfree(&found);
    return path;
}

}  // namespace

std::optional<Error> skew_clocks(LocalCluster& cluster, uint64_t seed) {
    const std::string library = path_of_faketime();
    if (library.empty()) return Error{"--skew-clocks needs libfaketime (apt install faketime)"};
    cluster.set_variables([library, chance = Chance(seed), starts = uint64_t{0}]() mutable {
        const uint64_t drawn =
            below(chance.draw(ChanceKind::NemesisDetail, 1, starts++), 2 * kSkewSecondsMax);
        return std::vector<std::string>{
            "LD_PRELOAD=" + library, "FAKETIME_DONT_FAKE_MONOTONIC=1",
            fmt::format("FAKETIME={:+}", static_cast<int64_t>(drawn) - kSkewSecondsMax)};
    });
    return std::nullopt;
}

// Opening a session writes an entry, so the state has the present time.
Result<TimeSample> sample_time(const LocalCluster& cluster, MakeMachine machine) {
    constexpr Duration kSamplePatience = seconds(60);
    TimeSample sample{.before = std::chrono::steady_clock::now()};
    bool written = false;
    talk_to(cluster.deployment(), {.operation = kSamplePatience},
            [&](ClientSession& session) { written = session.open(); });
    if (!written) return Error{"the cluster does not answer"};
    const Result<SavedState> saved = download_state(cluster.deployment(), kSamplePatience);
    if (!saved.ok()) return saved.error();
    sample.after = std::chrono::steady_clock::now();
    ReplicatedState state(machine());
    if (auto error = load_saved(saved.value(), state)) return *error;
    sample.of_state = state.sessions().time();
    return sample;
}

Result<std::string> compare_times(const TimeSample& first, const TimeSample& last) {
    const Duration seen = last.of_state - first.of_state;
    const Duration passed{std::chrono::nanoseconds(last.after - first.before).count()};
    const std::string words =
        fmt::format("the time of the state has advanced by {:.1f} s in {:.1f} s",
                    static_cast<double>(seen.nanos) / 1e9, static_cast<double>(passed.nanos) / 1e9);
    if (seen > passed || seen <= Duration{}) return Error{words};
    return words;
}

}  // namespace wavetank
