// The user's fault commands, and the crashes that aim at them or at a server's changes of files.
#include "sim/fault/nemesis.h"

namespace wavetank {

// So each one runs, also in a short run.
void Nemesis::plan_first_commands(Duration within) {
    for (const std::string& command : setup_.commands) {
        const auto wait = below(detail(), static_cast<uint64_t>(within.nanos / 2) + 1);
        agenda_.at(world_.now() + Duration{static_cast<int64_t>(wait)}, [this, &command] {
            if (stopped_ || rests_) return;
            run_command(command);
            count(entry_of(NemesisKind::Command));
        });
    }
}

std::function<void()> Nemesis::begin_command() {
    constexpr uint32_t kRunningMax = 4;
    if (setup_.commands.empty() || faults_.commands().running(CommandRole::Fault) >= kRunningMax)
        return {};
    run_command(setup_.commands[below(detail(), setup_.commands.size())]);
    count(entry_of(NemesisKind::Command));
    return {};
}

// Computation takes no time, so a command's time is that of its syncs and messages. A crash at an
// even chance within the time that it took before hits each of them alike.
void Nemesis::run_command(const std::string& command) {
    // Some defects need what an interrupted command has left on the same server.
    const auto leader = current_leader(world_);
    const uint64_t choice = below(detail(), 4);
    if (choice > 1 || !commanded_) commanded_ = leader && choice == 2 ? *leader : any_server();
    const uint32_t target = *commanded_;
    if (world_.standing(target) != World::Standing::Member) return;
    drawn_.inject(RunCommand{.fault = command, .target = target_of({target})});
    if (!has_crashes() || below(detail(), 2) == 0) return;
    crash_within(faults_.commands().faults().at(command).took, target);
}

bool Nemesis::has_crashes() const {
    return setup_.crash + setup_.crash_leader + setup_.crash_several + setup_.crash_loop > 0;
}

void Nemesis::crash_within(std::optional<Duration> known, uint32_t target) {
    const Duration span = known ? *known : milliseconds(int64_t{1} << below(detail(), 7));
    const auto wait = static_cast<int64_t>(below(detail(), static_cast<uint64_t>(span.nanos)));
    agenda_.at(world_.now() + Duration{wait}, [this, target] {
        if (stopped_ || rests_ || !world_.node(target).running()) return;
        const bool is_short = below(detail(), 2) == 0;
        const Duration down = is_short ? milliseconds(10) : duration_.sample(detail());
        end_after(down, begin_crash({target}));
    });
}

}  // namespace wavetank
