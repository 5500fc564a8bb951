// Code that is compiled with -fsanitize=thread calls a function for each atomic operation. These
// take the place of ThreadSanitizer, and make such an operation a switch point. One thread runs at
// a time, so the operations themselves are plain.
#include <fmt/format.h>

#include <cstring>

#include "sim/hosting/threads/threaded_process.h"

namespace wavetank {
namespace {

// Inside a lock, a shared_ptr may be moved within a container that wavetank_look reads. So there
// only a loop on one variable lets others run.
void before_atomic(const void* variable) {
    if (ThreadedProcess::running == nullptr || !scheduler().in_thread()) return;
    ThreadScheduler& threads = scheduler();
    SimThread& thread = threads.self();
    const bool repeats = std::exchange(thread.last_atomic, variable) == variable;
    thread.atomic_repeats = repeats ? thread.atomic_repeats + 1 : 0;
    if (thread.locks == 0) {
        threads.switch_point("before an atomic operation");
    } else if (thread.atomic_repeats > 1000) {
        threads.step();
    }
}

template <class Word, class Change>
Word change_atomic(Word* variable, Word operand) {
    before_atomic(variable);
    return std::exchange(*variable, static_cast<Word>(Change()(*variable, operand)));
}

template <class Word>
int compare_and_set(Word* variable, Word* expected, Word wanted) {
    before_atomic(variable);
    if (std::exchange(*expected, *variable) != *variable) return 0;
    *variable = wanted;
    return 1;
}

template <class Word>
void add_atomics_of(CallTable& table) {
    const auto add = [&](const char* operation, auto* function) {
        table[fmt::format("__tsan_atomic{}_{}", sizeof(Word) * 8, operation)] =
            address_of(function);
    };
    using Second = decltype([](Word, Word operand) { return operand; });
    using Nand = decltype([](Word old, Word operand) { return ~(old & operand); });
    add(
        "load", +[](const Word* variable) { return before_atomic(variable), *variable; });
    add("store", change_atomic<Word, Second>);
    add("exchange", change_atomic<Word, Second>);
    add("fetch_add", change_atomic<Word, std::plus<>>);
    add("fetch_sub", change_atomic<Word, std::minus<>>);
    add("fetch_and", change_atomic<Word, std::bit_and<>>);
    add("fetch_or", change_atomic<Word, std::bit_or<>>);
    add("fetch_xor", change_atomic<Word, std::bit_xor<>>);
    add("fetch_nand", change_atomic<Word, Nand>);
    add("compare_exchange_strong", compare_and_set<Word>);
    add("compare_exchange_weak", compare_and_set<Word>);
    add(
        "compare_exchange_val", +[](Word* variable, Word expected, Word wanted) {
            return compare_and_set(variable, &expected, wanted), expected;
        });
}

}  // namespace

void add_atomic_calls(CallTable& table) {
    add_atomics_of<uint8_t>(table);
    add_atomics_of<uint16_t>(table);
    add_atomics_of<uint32_t>(table);
    add_atomics_of<uint64_t>(table);
    for (const char* name :
         {"init", "func_entry", "func_exit", "vptr_update", "vptr_read", "read_range",
          "write_range", "atomic_thread_fence", "atomic_signal_fence", "acquire", "release",
          "mutex_destroy", "mutex_pre_lock", "mutex_post_lock", "mutex_pre_unlock",
          "mutex_post_unlock"}) {
        table[fmt::format("__tsan_{}", name)] = address_of(succeed);
    }
    for (const char* access : {"read", "write", "unaligned_read", "unaligned_write"}) {
        for (const int bytes : {1, 2, 4, 8, 16}) {
            table[fmt::format("__tsan_{}{}", access, bytes)] = address_of(succeed);
        }
    }
    table["__tsan_memcpy"] = table["__tsan_memmove"] = address_of(::memmove);
    table["__tsan_memset"] = address_of(::memset);
}

}  // namespace wavetank
