// The words contain no address, so they are the same in each run of a seed.
#include "sim/hosting/threads/thread_words.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <set>

#include "core/base/demangle.h"
#include "core/base/text.h"

namespace wavetank {
namespace {

// By the beginning of its mangled name, in C++ or Rust.
bool is_of_standard_library(std::string_view mangled) {
    if (!mangled.starts_with("_Z")) return mangled.starts_with("_R") || mangled.starts_with("__");
    mangled.remove_prefix(std::min(mangled.find_first_not_of("_ZNKRL"), mangled.size()));
    if (mangled.starts_with('S')) return true;
    const std::size_t digits = std::min(mangled.find_first_not_of("0123456789"), mangled.size());
    constexpr std::string_view kCrates[] = {"3std", "4core", "5alloc"};
    const auto is_in = [&](std::string_view crate) { return mangled.starts_with(crate); };
    return std::ranges::any_of(kCrates, is_in) || mangled.substr(digits).starts_with("__") ||
           mangled.substr(digits).starts_with("_$LT$");
}

struct NamedCall {
    std::string function;  // may be empty
    std::string place;     // "libraft.so+0x1a2b"
};

// The innermost ones of the library's own code. That may also have been inlined into a template of
// the standard library; then there is only a place.
std::vector<NamedCall> named_calls(ThreadScheduler& threads, int number) {
    constexpr std::size_t kCallsMax = 3;
    const auto place_of = [](const LibraryCopy::Place& call) {
        return fmt::format("{}+{:#x}", call.file, call.offset);
    };
    std::vector<NamedCall> named;
    const std::vector<LibraryCopy::Place> calls = threads.calls_of(number);
    for (const LibraryCopy::Place& call : calls) {
        std::string name = short_name(call.function);
        if (name.empty() || is_of_standard_library(call.function) || named.size() == kCallsMax)
            continue;
        named.push_back({std::move(name), place_of(call)});
    }
    if (named.empty() && !calls.empty()) named.push_back({"", place_of(calls.front())});
    return named;
}

std::string innermost_call(ThreadScheduler& threads, int number) {
    const std::vector<NamedCall> calls = named_calls(threads, number);
    if (calls.empty()) return "";
    return calls.front().function.empty() ? calls.front().place : calls.front().function;
}

std::string line_of_calls(ThreadScheduler& threads, int number) {
    std::string line;
    for (const NamedCall& call : named_calls(threads, number)) {
        if (!line.empty()) {
            line += ", from " + call.function;
        } else if (call.function.empty()) {
            line = "    at " + call.place;
        } else {
            line = fmt::format("    in {} ({})", call.function, call.place);
        }
    }
    return line.empty() ? line : line + "\n";
}

std::string words_of_wait(ThreadScheduler& threads, const SimThread& thread,
                          bool with_locks = true) {
    if (!thread.waits) return &thread == &threads.self() ? "runs" : "is ready to run";
    constexpr const char* kWords[] = {"is held up",
                                      "yields",
                                      "waits for the disk",
                                      "waits for a mutex",
                                      "waits to lock for reading",
                                      "waits to lock for writing",
                                      "waits for a condition variable",
                                      "waits for a socket, pipe or timer",
                                      "waits for a semaphore",
                                      "waits for a futex (a future, an atomic, or a lock of Rust)",
                                      "waits for an initialization",
                                      "waits at a barrier",
                                      "waits for the end",
                                      "sleeps"};
    static_assert(std::size(kWords) == ThreadWait::Sleep + 1);
    const ThreadWait& wait = thread.wait;
    std::string words = kWords[wait.kind];
    if (wait.owner != nullptr && *wait.owner != 0) {
        const SimThread* owner = threads.find(*wait.owner);
        words += wait.kind >= ThreadWait::Once ? " of " : ", held by ";
        words += owner != nullptr && !owner->ended
                     ? name_of(*owner)
                     : fmt::format("thread {}, which has ended", *wait.owner);
    }
    if (wait.until != Instant::never()) {
        words += fmt::format(", for another {}", rounded(thread.wakes_at - threads.now()));
    }
    if (thread.locks > 0 && with_locks)
        words += "; it holds " + counted(thread.locks, "lock", "locks");
    return words;
}

}  // namespace

std::string name_of(const SimThread& thread) {
    if (!thread.name.empty()) {
        return fmt::format("thread {} \"{}\"", thread.number, printable(thread.name));
    }
    if (thread.call != nullptr) return fmt::format("thread {} ({})", thread.number, thread.call);
    return fmt::format("thread {}", thread.number);
}

std::string in_function(ThreadScheduler& threads) {
    const std::string call = innermost_call(threads, threads.self().number);
    return call.empty() ? "" : " in " + call;
}

// Hundreds of calls of one function may wait at the same place. They are listed once.
std::string list_of_threads(ThreadScheduler& threads, const std::vector<int>& first) {
    std::vector<int> order = first;
    for (const auto& [number, thread] : threads.all()) {
        if (!thread.ended && std::ranges::count(first, number) == 0) order.push_back(number);
    }
    struct Item {
        const SimThread* thread;
        std::string words;
        std::string calls;
        std::size_t others = 0;
    };
    std::vector<Item> items;
    for (const int number : order) {
        const SimThread& thread = *threads.find(number);
        Item item{&thread, words_of_wait(threads, thread), line_of_calls(threads, number)};
        const auto alike = std::ranges::find_if(items, [&](const Item& known) {
            return known.thread->call == thread.call && known.thread->name == thread.name &&
                   known.words == item.words && known.calls == item.calls;
        });
        if (alike == items.end()) {
            items.push_back(std::move(item));
        } else {
            ++alike->others;
        }
    }
    std::string list;
    for (const Item& item : items) {
        const std::string more =
            item.others == 0 ? "" : fmt::format(" (and {} more like it)", item.others);
        list += fmt::format("  {}{} {}\n{}", name_of(*item.thread), more, item.words, item.calls);
    }
    return list;
}

std::string list_of_stuck_threads(ThreadScheduler& threads) {
    std::map<int, std::size_t> awaited;  // how many threads wait for a lock of each one
    for (const auto& [number, thread] : threads.all()) {
        const ThreadWait& wait = thread.wait;
        if (thread.waits && wait.owner != nullptr && wait.kind != ThreadWait::Join)
            ++awaited[*wait.owner];
    }
    std::string list;
    for (const auto& [number, thread] : threads.all()) {
        const auto& [earlier, later] = thread.thousands;
        std::string why;
        if (thread.ended || !thread.waits) continue;
        if (awaited.contains(number) && thread.wait.kind >= ThreadWait::Condition) {
            why = fmt::format("keeps a lock from {}, and {}",
                              counted(awaited[number], "thread", "threads"),
                              words_of_wait(threads, thread, /*with_locks=*/false));
        } else if (number == 1) {
            why = "has not returned; it " + words_of_wait(threads, thread);
        } else if (thread.timeouts >= 2000 && threads.now() - earlier < seconds(1)) {
            why = fmt::format("is in a loop that wakes it every {}",
                              rounded((later - earlier) / 1000));
        } else {
            continue;
        }
        const std::string call = innermost_call(threads, number);
        list += fmt::format("{} {}{}\n", name_of(thread), why, call.empty() ? "" : ", in " + call);
    }
    return list;
}

void print_fatal_error(ThreadScheduler& threads, std::string_view why,
                       const std::vector<int>& first) {
    const std::string text = fmt::format("fatal error: {}\nthe threads of server {}:\n{}", why,
                                         threads.server(), list_of_threads(threads, first));
    std::fputs(text.c_str(), stderr);
}

void end_process(ThreadScheduler& threads, std::string_view why) {
    print_fatal_error(threads, why);
    std::abort();
}

void end_as_unknown(std::string_view why) {
    std::fputs(fmt::format("\nwavetank cannot go on: {}\n", why).c_str(), stderr);
    std::_Exit(EXIT_FAILURE);
}

// The headline has only the functions, so that the same deadlock is one cause in all seeds.
void end_by_deadlock(ThreadScheduler& threads, const std::vector<int>& cycle) {
    std::set<std::string> functions;
    for (const int number : cycle) functions.insert(innermost_call(threads, number));
    functions.erase("");
    print_fatal_error(threads,
                      fmt::format("deadlock of {}{}{}", counted(cycle.size(), "thread", "threads"),
                                  functions.empty() ? "" : " in ", fmt::join(functions, " and ")),
                      cycle);
    std::abort();
}

}  // namespace wavetank
