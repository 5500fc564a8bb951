// Compares libraft's in-memory fixture with this simulator, on the same machine at the same time.
// The two are not equivalent: the fixture has no clients, checks only two invariants, and counts
// time in milliseconds. But both deliver the messages of five Raft servers in virtual time.
// With --csv, it prints only the results, as CSV.
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <limits>
#include <string_view>

#include "bench/cluster.h"
#include "bench/conditions.h"
#include "bench/raft_fixture.h"
#include "bench/stopwatch.h"
#include "sim/run/simulation.h"

namespace wavetank::bench {
namespace {

constexpr int kTries = 3;

// Rates per second of processor time.
struct Figures {
    double messages = 0;
    double virtual_seconds = 0;
};

// Returns the best of several results, because other load on the machine can only make a result
// worse.
template <class Run>
Figures best(Run run) {
    Figures kept;
    for (int i = 0; i < kTries; ++i) {
        const Figures figures = run();
        kept.messages = std::max(kept.messages, figures.messages);
        kept.virtual_seconds = std::max(kept.virtual_seconds, figures.virtual_seconds);
    }
    return kept;
}

using Print = void (*)(const char* what, const Figures& figures);

void print_csv(const char* what, const Figures& figures) {
    fmt::print("\"{}\",{:.3f},{:.3f}\n", what, figures.messages, figures.virtual_seconds);
}

void print_text(const char* what, const Figures& figures) {
    fmt::print("{:<58} {:>10.0f} messages/s {:>8.0f} sim s/s\n", what, figures.messages,
               figures.virtual_seconds);
    std::fflush(stdout);
}

Figures ours(const BenchCluster& cluster) {
    return best([&] {
        Simulation simulation(setup_of(cluster), 1);
        const Stopwatch watch;
        simulation.run_until(std::numeric_limits<uint64_t>::max());
        const double seconds = watch.spent().cpu;
        const auto deliveries = static_cast<double>(simulation.finish().deliveries);
        return Figures{deliveries / seconds,
                       static_cast<double>(cluster.virtual_time.nanos) / 1e9 / seconds};
    });
}

#ifdef WAVETANK_HAVE_LIBRAFT
Figures of(const FixtureFigures& fixture) {
    return {static_cast<double>(fixture.messages) / fixture.cpu_seconds,
            fixture.virtual_seconds / fixture.cpu_seconds};
}

void print_fixture(Print print) {
    print("libraft fixture, idle", best([] { return of(fixture_idle(2'000)); }));
    print("libraft fixture, load, snapshot every 16 entries",
          best([] { return of(fixture_load(5'000, 16)); }));
    print("libraft fixture, load, 2,000 entries without snapshot",
          best([] { return of(fixture_load(2'000, 1 << 30)); }));
}
#else
void print_fixture(Print print) {
    if (print == print_text) fmt::print("libraft-dev is not installed: nothing to compare with\n");
}
#endif

void print_head() {
    for (const auto& [name, value] : conditions()) fmt::print("{}: {}\n", name, value);
    fmt::print("5 servers, best of {}, per second of processor time\n", kTries);
}

void print_all(Print print) {
    BenchCluster cluster;
    cluster.load = false;
    cluster.virtual_time = seconds(2'000);
    print("wavetank, idle, oracles off", ours(cluster));
    cluster.oracles = true;
    print("wavetank, idle, oracles on", ours(cluster));
    cluster.load = true;
    cluster.virtual_time = seconds(2);
    print("wavetank, load, oracles on", ours(cluster));
    cluster.oracles = false;
    print("wavetank, load, oracles off", ours(cluster));
    print_fixture(print);
}

}  // namespace
}  // namespace wavetank::bench

int main(int count, char** words) {
    using namespace wavetank::bench;
    if (count == 2 && std::string_view(words[1]) == "--csv") {
        fmt::print("case,messages_per_cpu_s,simulated_s_per_cpu_s\n");
        print_all(print_csv);
        return 0;
    }
    print_head();
    print_all(print_text);
    return 0;
}
