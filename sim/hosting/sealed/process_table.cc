#include "sim/hosting/sealed/process_table.h"

#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <csignal>
#include <ranges>

#include "core/base/check.h"
#include "sim/hosting/sealed/sealed_process.h"

namespace wavetank {
namespace {

using sealed::kInit;
using sealed::SentSignal;
using State = sealed::ProcessEntry::State;

constexpr uint32_t kNumbersOfTrees = 1 << 16;
constexpr int kLastSignal = 64;
constexpr int kOptionsForThreads = __WALL | __WNOTHREAD;  // they change nothing here

// `wanted` is as kill and wait4 take it.
bool is_meant(const sealed::ProcessEntry& process, int wanted, int own_group) {
    if (wanted > 0) return process.id == wanted;
    return wanted == -1 || process.group == (wanted == 0 ? own_group : -int64_t{wanted});
}

}  // namespace

std::shared_ptr<ProcessTable> make_process_table() {
    return std::make_shared<ProcessTable>();
}

ProcessTable::Entry& ProcessTable::add_first(int id, uint32_t number) {
    CHECK(id > kInit && number < kNumbersOfTrees);
    CHECK(size_of_tree(number) == 0);
    if (last_id == 0) last_id = id;
    const auto [place, is_new] = entries_.try_emplace(id, Entry{id, number});
    CHECK(is_new);
    return place->second;
}

ProcessTable::Entry& ProcessTable::add_child(const Entry& parent) {
    uint32_t number = parent.number % kNumbersOfTrees + kNumbersOfTrees;
    while (id_of_number(number) != 0) number += kNumbersOfTrees;
    while (entries_.contains(sealed::next_id(last_id))) continue;
    return entries_
        .try_emplace(last_id, Entry{.id = last_id,
                                    .number = number,
                                    .parent = parent.id,
                                    .group = parent.group,
                                    .session = parent.session,
                                    .reaps_children = parent.reaps_children,
                                    .words = parent.words})
        .first->second;
}

void ProcessTable::end(Entry& process, int code, int status) {
    CHECK(process.state != State::Zombie);
    process.state = State::Zombie;
    process.channel = nullptr;
    std::erase_if(entries_, [&](const auto& each) {
        return each.second.parent == process.id && each.second.state == State::Zombie;
    });
    for (Entry& child : entries_ | std::views::values) {
        if (child.parent != process.id) continue;
        child.parent = kInit;
        send(child, {child.signal_at_parents_end, SI_USER, process.id});
    }
    tell_parent(process, code, status);
    const Entry* const parent = find(process.parent);
    const int id = process.id;  // the entry owns `process`
    if (parent == nullptr || parent->reaps_children) entries_.erase(id);
}

void ProcessTable::remove_tree(uint32_t number) {
    signalled_trees_.erase(number);
    std::erase_if(entries_,
                  [&](const auto& each) { return each.second.number % kNumbersOfTrees == number; });
}

long ProcessTable::size_of_tree(uint32_t number) const {
    return std::ranges::count_if(
        entries_, [&](const auto& each) { return each.second.number % kNumbersOfTrees == number; });
}

ProcessTable::Entry* ProcessTable::find(int id) {
    const auto found = entries_.find(id);
    return found == entries_.end() ? nullptr : &found->second;
}

std::vector<int> ProcessTable::ids() const {
    return entries_ | std::views::keys | std::ranges::to<std::vector>();
}

int ProcessTable::id_of_number(uint32_t number) const {
    for (const auto& [id, each] : entries_) {
        if (each.number == number) return id;
    }
    return 0;
}

// --- Signals ---

void ProcessTable::send(Entry& receiver, const SentSignal& signal) {
    constexpr int kFirstRealTime = 32;
    if (signal.number == 0 || receiver.state == State::Zombie) return;
    if (signal.number == SIGSTOP) return stop(receiver, SIGSTOP);
    if (signal.number == SIGKILL) {
        receiver.is_killed = true;
        return;
    }
    if (signal.number == SIGCONT) {
        std::erase_if(receiver.signals, [](const SentSignal& each) {
            return each.number == SIGTSTP || each.number == SIGTTIN || each.number == SIGTTOU;
        });
        if (std::exchange(receiver.state, State::Runs) == State::Stopped)
            tell_parent(receiver, CLD_CONTINUED, SIGCONT);
    }
    // The guest drops a SIGCHLD for a stop with SA_NOCLDSTOP, so the code counts too.
    const auto is_same = [&](const SentSignal& each) {
        return each.number == signal.number && each.code == signal.code;
    };
    if (signal.number >= kFirstRealTime || std::ranges::none_of(receiver.signals, is_same))
        receiver.signals.push_back(signal);
}

void ProcessTable::stop(Entry& process, int signal) {
    if (process.state != State::Runs) return;
    process.state = State::Stopped;
    tell_parent(process, CLD_STOPPED, signal);
}

void ProcessTable::tell_parent(Entry& child, int code, int status) {
    child.change = {SIGCHLD, code, child.id, status};
    if (Entry* const parent = find(child.parent)) send(*parent, *child.change);
}

void ProcessTable::wake_shared_futexes(const Entry& waker) {
    for (auto& [id, each] : entries_) each.wakes_shared_futexes |= id != waker.id;
}

// The guest has checked the signal, and has added its code and its value.
long ProcessTable::kill(Entry& caller, const SystemCall& call) {
    constexpr std::size_t kQueuedMax = 4096;
    constexpr int kAskToEnd[] = {SIGTERM, SIGINT, SIGQUIT, SIGKILL};
    const int wanted = call.integer(0);
    long result = wanted == kInit ? -EPERM : -ESRCH;
    for (auto& [id, each] : entries_) {
        if (!is_meant(each, wanted, caller.group) || (wanted == -1 && id == caller.id)) continue;
        if (each.signals.size() >= kQueuedMax && call.integer(1) >= SIGRTMIN) return -EAGAIN;
        send(each, {call.integer(1), call.integer(2), caller.id, call.arguments[3]});
        const uint32_t tree = each.number % kNumbersOfTrees;
        if (tree != caller.number % kNumbersOfTrees &&
            std::ranges::contains(kAskToEnd, call.integer(1)))
            signalled_trees_.insert(tree);
        result = 0;
    }
    return result;
}

// --- Waits ---

// Returns the child's id, or zero with WNOHANG.
long ProcessTable::wait(const Entry& caller, int wanted, int options, SentSignal& change) {
    bool has_child = false;
    for (auto& [id, child] : entries_) {
        if (child.parent != caller.id || !is_meant(child, wanted, caller.group)) continue;
        has_child = true;
        const int option = child.state == State::Zombie    ? WEXITED
                           : child.state == State::Stopped ? WSTOPPED
                                                           : WCONTINUED;
        if (!child.change || (options & option) == 0) continue;
        change = *child.change;
        if ((options & WNOWAIT) == 0) child.change.reset();
        if (!child.change && child.state == State::Zombie) entries_.erase(change.sender);
        return change.sender;
    }
    return !has_child ? -ECHILD : (options & WNOHANG) != 0 ? 0 : kCallWaits;
}

long ProcessTable::wait_for_status(const Entry& caller, const SystemCall& call) {
    constexpr int kStatusOfContinued = 0xffff;
    const int options = call.integer(2);
    if ((options & ~(WNOHANG | WUNTRACED | WCONTINUED | kOptionsForThreads)) != 0) return -EINVAL;
    SentSignal change{};
    const long id = wait(caller, call.integer(0), options | WEXITED, change);
    if (id <= 0) return id;
    const auto value = static_cast<int>(change.value);
    if (auto* const status = call.pointer<int>(1)) {
        *status = change.code == CLD_EXITED    ? W_EXITCODE(value, 0)
                  : change.code == CLD_KILLED  ? value
                  : change.code == CLD_STOPPED ? W_STOPCODE(value)
                                               : kStatusOfContinued;
    }
    if (auto* const usage = call.pointer<rusage>(3)) *usage = {};
    return id;
}

long ProcessTable::wait_for_info(const Entry& caller, const SystemCall& call) {
    constexpr int kChanges = WEXITED | WSTOPPED | WCONTINUED;
    const int kind = call.integer(0);
    const int id = call.integer(1);
    const int options = call.integer(3);
    if ((options & ~(kChanges | WNOHANG | WNOWAIT | kOptionsForThreads)) != 0 ||
        (options & kChanges) == 0 ||
        (kind != P_ALL && !(kind == P_PID && id > 0) && !(kind == P_PGID && id >= 0)))
        return -EINVAL;
    SentSignal change{};
    const long result = wait(caller,
                             kind == P_ALL   ? -1
                             : kind == P_PID ? id
                                             : -id,
                             options, change);
    if (result < 0) return result;
    if (auto* const info = call.pointer<siginfo_t>(2)) {
        *info = {};
        info->si_signo = change.number;
        info->si_code = change.code;
        info->si_pid = change.sender;
        info->si_uid = result > 0 ? kSimulatedUser : 0;
        info->si_status = static_cast<int>(change.value);
    }
    if (auto* const usage = call.pointer<rusage>(4)) *usage = {};
    return 0;
}

// --- Groups and sessions ---

long ProcessTable::change_group(Entry& caller, int id, int group) {
    Entry* const process = id == 0 ? &caller : find(id);
    if (group < 0) return -EINVAL;
    if (process == nullptr || (process != &caller && process->parent != caller.id)) return -ESRCH;
    if (process != &caller && process->has_executed) return -EACCES;
    if (group == 0) group = process->id;
    const auto is_in_group = [&](const Entry& each) {
        return each.group == group && each.session == caller.session;
    };
    const bool is_first = process->number < kNumbersOfTrees;
    if (process->session != caller.session ||
        (process->session == process->id && !(is_first && group == process->id)) ||
        (group != process->id && std::ranges::none_of(entries_ | std::views::values, is_in_group)))
        return -EPERM;
    process->group = group;
    return 0;
}

// A first process leads its group and its session. It may still ask to become their leader, as it
// could if a script had started it.
std::optional<long> ProcessTable::carry_out(Entry& caller, const SystemCall& call) {
    switch (call.number) {
        case SYS_kill:
            return kill(caller, call);
        case SYS_wait4:
            return wait_for_status(caller, call);
        case SYS_waitid:
            return wait_for_info(caller, call);
        case SYS_setpgid:
            return change_group(caller, call.integer(0), call.integer(1));
        case SYS_setsid:
            if (caller.group == caller.id && caller.number >= kNumbersOfTrees) return -EPERM;
            return caller.group = caller.session = caller.id;
        case SYS_getpgid:
        case SYS_getsid: {
            const Entry* const process = call.integer(0) == 0 ? &caller : find(call.integer(0));
            if (process == nullptr) return call.integer(0) == kInit ? kInit : -ESRCH;
            return call.number == SYS_getsid ? process->session : process->group;
        }
        case SYS_prctl:
            if (call.integer(0) != PR_SET_PDEATHSIG) return std::nullopt;
            if (call.size(1) > kLastSignal) return -EINVAL;
            caller.signal_at_parents_end = call.integer(1);
            return 0;
        default:
            return std::nullopt;
    }
}

}  // namespace wavetank
