#include "sim/hosting/sealed/guest/spinning.h"

namespace wavetank::sealed {
namespace {

constexpr long kTrapFlag = 0x100;
constexpr long kResumeFlag = 0x10000;
// A step takes some microseconds, so these cost about one percent of a tick.
constexpr uint32_t kStepsPerTick = 16;

struct Probe {
    enum class Phase : uint8_t {
        Off,
        Begins,
        FindsLoop,      // until the registers are again as at the first step
        ChecksStack,    // for one more round
        SeeksYielding,  // until the state is `lowest`
    };
    Phase phase;
    int steps;       // in this phase; at most `steps_max`
    int steps_max;   // behind FindsLoop: the length of the loop
    uint64_t first;  // these three are hashes
    uint64_t lowest;
    uint64_t stack;
};
Probe probe;
uint32_t silent_ticks = 0;  // since the last entry into the guest

uint64_t hash_of(uint64_t hash, const void* begin, const void* end) {
    for (const auto* word = static_cast<const uint64_t*>(begin); word < end; ++word) {
        hash = (hash ^ *word) * 0x9e3779b97f4a7c15;
        hash ^= hash >> 32;
    }
    return hash;
}

uint64_t hash_of_registers(const mcontext_t& state) {
    const auto flags = static_cast<uint64_t>(state.gregs[REG_EFL] & ~(kTrapFlag | kResumeFlag));
    return hash_of(hash_of(flags, state.gregs, state.gregs + REG_EFL), state.fpregs->_xmm,
                   state.fpregs->_xmm + 16);
}

// Only one page of the stack is known to exist.
uint64_t hash_of_stack(const mcontext_t& state) {
    const uint64_t top = static_cast<uint64_t>(state.gregs[REG_RSP]) & ~uint64_t{7};
    return hash_of(0, pointer_to(greatest(page_below(top), top - 128)),
                   pointer_to(least(page_below(top) + kPageBytes, top + 1024)));
}

void step(const mcontext_t& state, uint64_t registers) {
    using Phase = Probe::Phase;
    ++probe.steps;
    if (probe.phase == Phase::Begins) {
        probe = {Phase::FindsLoop, 0, static_cast<int>(silent_ticks * kStepsPerTick), registers,
                 registers};
    } else if (probe.phase == Phase::FindsLoop && registers == probe.first) {
        probe = {Phase::ChecksStack, 0, probe.steps, registers, probe.lowest, hash_of_stack(state)};
    } else if (probe.phase == Phase::ChecksStack && registers == probe.first) {
        probe.phase = hash_of_stack(state) == probe.stack ? Phase::SeeksYielding : Phase::Off;
        probe.steps = 0;
    } else if (probe.steps >= probe.steps_max) {
        probe.phase = Phase::Off;
    }
    probe.lowest = probe.phase == Phase::FindsLoop ? least(probe.lowest, registers) : probe.lowest;
}

}  // namespace

// It steps after 2, 4, 8 and so on ticks, and looks for a longer loop each time.
void suspect_spinning(ucontext_t& context) {
    ++silent_ticks;
    if (silent_ticks < 2 || (silent_ticks & (silent_ticks - 1)) != 0) return;
    if (probe.phase != Probe::Phase::Off || !(has_other_threads() || channel().has_relatives))
        return;
    probe.phase = Probe::Phase::Begins;
    context.uc_mcontext.gregs[REG_EFL] |= kTrapFlag;
}

bool has_found_spinning(ucontext_t& context) {
    const uint64_t registers = hash_of_registers(context.uc_mcontext);
    if (probe.phase == Probe::Phase::SeeksYielding && registers == probe.lowest) return true;
    if (probe.phase != Probe::Phase::Off) step(context.uc_mcontext, registers);
    if (probe.phase == Probe::Phase::Off) context.uc_mcontext.gregs[REG_EFL] &= ~kTrapFlag;
    return false;
}

void stop_stepping(ucontext_t& context, bool is_system_call) {
    greg_t* const registers = context.uc_mcontext.gregs;
    registers[REG_EFL] &= ~kTrapFlag;
    if (is_system_call) registers[REG_R11] &= ~kTrapFlag;  // the instruction copies the flags there
    probe.phase = Probe::Phase::Off;
    silent_ticks = 0;
}

void yield_spinning_thread() {
    me().registers[REG_EFL] &= ~kResumeFlag;
    me().spin_state = probe.lowest;
    me().spin_steps = probe.steps_max;
    charge_call();
    yield_thread(me().registers[REG_RAX]);
}

void watch_spinning_thread() {
    if (me().spin_steps == 0) return;
    probe = {Probe::Phase::SeeksYielding, 0, me().spin_steps, 0, me().spin_state};
    me().spin_steps = 0;
    me().registers[REG_EFL] |= kTrapFlag;
}

}  // namespace wavetank::sealed
