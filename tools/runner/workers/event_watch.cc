// The files are described in proc(5).
#include "tools/runner/workers/event_watch.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

namespace wavetank {
namespace {

// After a longer gap the parent itself did not run, so it knows nothing about that time.
constexpr Duration kGapMax = milliseconds(500);
constexpr std::size_t kProcessesMax = 10'000;

struct StatFile {
    char state = 'S';
    int64_t ticks = 0;  // of CPU time, with that of children that have ended
};

StatFile read_stat(const std::filesystem::path& folder) {
    constexpr int kFieldsBeforeTimes = 10;  // after the state
    constexpr int kTimes = 4;
    std::ifstream file(folder / "stat");
    std::string line;
    std::getline(file, line, '\0');
    std::istringstream fields(line.substr(line.rfind(')') + 1));  // the name may have blanks
    StatFile stat;
    fields >> stat.state;
    std::string skipped;
    for (int i = 0; i < kFieldsBeforeTimes; ++i) fields >> skipped;
    int64_t ticks = 0;
    for (int i = 0; i < kTimes && fields >> ticks; ++i) stat.ticks += ticks;
    return stat;
}

}  // namespace

ProcessActivity activity_of(pid_t process) {
    const int64_t tick_nanos = seconds(1).nanos / ::sysconf(_SC_CLK_TCK);
    ProcessActivity activity;
    std::vector<pid_t> processes = {process};
    for (std::size_t i = 0; i < std::min(processes.size(), kProcessesMax); ++i) {
        const std::filesystem::path folder = "/proc/" + std::to_string(processes[i]);
        activity.cpu = activity.cpu + nanoseconds(read_stat(folder).ticks * tick_nanos);
        std::error_code failed;
        for (std::filesystem::directory_iterator thread(folder / "task", failed), end;
             !failed && thread != end; thread.increment(failed)) {
            const char state = read_stat(thread->path()).state;
            if (state != 'S' && state != 'Z') activity.sleeps = false;
            std::ifstream children(thread->path() / "children");
            for (pid_t child = 0; children >> child;) processes.push_back(child);
        }
    }
    return activity;
}

Duration time_without_processor(pid_t process) {
    int64_t ran = 0;
    int64_t waited = 0;
    std::ifstream("/proc/" + std::to_string(process) + "/schedstat") >> ran >> waited;
    return nanoseconds(waited);
}

void EventWatch::stayed(const ProcessActivity& now, Duration gap) {
    if (cpu_) {
        const Duration used = std::max(now.cpu - *cpu_, Duration());
        computed_ = computed_ + used;
        if (now.sleeps) slept_ = slept_ + std::max(std::min(gap, kGapMax) - used, Duration());
    }
    cpu_ = now.cpu;
}

}  // namespace wavetank
