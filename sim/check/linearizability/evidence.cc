// Finds the completion that cannot be explained, removes what the proof does not need, and writes
// the text.
#include "sim/check/linearizability/evidence.h"

#include <algorithm>

#include "core/base/time.h"
#include "sim/check/linearizability/frontier.h"

namespace wavetank::linearizability {
namespace {

constexpr uint8_t kLeaveOut = 0;
constexpr uint8_t kDoubt = 1;
constexpr uint8_t kKeep = 2;
constexpr uint64_t kTrialMin = 2'000;
constexpr uint64_t kTrialFactor = 4;
constexpr std::size_t kCutsBefore = 32;
constexpr std::size_t kValuesShownMax = 5;
constexpr std::size_t kOperationsShownMax = 40;

using Verdict = Decision::Verdict;

class Shrinking {
 public:
    Shrinking(const Problem& problem, const Decision& decision, const DecideLimits& limits)
        : problem_(problem),
          limits_(limits),
          keep_(problem.operations().size(), kKeep),
          trial_max_(kTrialMin + kTrialFactor * decision.expansions) {}

    void locate(const Decision& decision);
    void cut();
    void shrink();

    uint32_t end() const { return end_; }
    ValueId initial() const { return initial_; }
    bool was_cut() const { return cut_position_ > 0; }
    const std::vector<uint8_t>& keep() const { return keep_; }
    const std::vector<ValueId>& possible_values() const { return possible_values_; }
    uint64_t expansions() const { return expansions_; }

 private:
    bool illegal(const std::vector<uint8_t>& keep, uint32_t end);
    void weaken(const std::vector<uint32_t>& operations, uint8_t to);

    const Problem& problem_;
    DecideLimits limits_;
    std::vector<uint8_t> keep_;  // by operation of the problem
    ValueId initial_ = kAbsent;
    uint32_t end_ = 0;  // the event after the completion that cannot be explained
    uint32_t cut_position_ = 0;
    std::vector<ValueId> possible_values_;
    uint64_t expansions_ = 0;
    // If a part is much harder than the whole history, it is not a good proof. Then the trial ends
    // early.
    uint64_t trial_max_;
};

bool Shrinking::illegal(const std::vector<uint8_t>& keep, uint32_t end) {
    if (expansions_ >= limits_.expansions_max) return false;
    const Problem part = problem_.part({initial_, end, keep});
    const uint64_t left = limits_.expansions_max - expansions_;
    const Decision decision = decide(part, {std::min(left, trial_max_), limits_.memory_bytes_max});
    // Building the part also takes time.
    expansions_ += decision.expansions + part.operations().size() / 4 + 1;
    return decision.verdict == Verdict::Illegal;
}

// If a history is linearizable, each of its beginnings is, too. So the shortest illegal beginning
// ends with the completion that cannot be explained.
void Shrinking::locate(const Decision& decision) {
    initial_ = problem_.initial();
    if (decision.failed_at != kNever) {
        end_ = decision.failed_at + 1;
        return;
    }
    uint32_t legal = 0;  // legal, or not known to be illegal
    uint32_t bad = static_cast<uint32_t>(problem_.events().size());
    while (legal + 1 < bad) {
        const uint32_t middle = legal + (bad - legal) / 2;
        (illegal(keep_, middle) ? bad : legal) = middle;
    }
    // An invocation alone cannot make a history illegal, so go back to the last completion.
    while (!problem_.events()[bad - 1].is_completion) --bad;
    end_ = bad;
}

// Runs the frontier to the end, and lets the part begin at an instant at which the value was
// certain.
void Shrinking::cut() {
    const Problem part = problem_.part({initial_, end_, keep_, true});
    Frontier frontier(part, limits_.memory_bytes_max);
    frontier.remember_cuts(kCutsBefore);
    const Progress progress = frontier.run(kTrialFactor * trial_max_);
    expansions_ += frontier.expansions();
    possible_values_ = frontier.possible_values();
    if (progress != Progress::Illegal) {
        possible_values_.clear();
        return;
    }
    // Use an earlier instant than the last one, so that the text also shows who wrote the value.
    if (frontier.cuts().size() < kCutsBefore) return;
    const Frontier::Cut& cut = frontier.cuts().front();
    // The part numbers its operations differently; both know the numbers in the history.
    std::vector<uint32_t> unused;
    for (const uint32_t each : cut.unused) unused.push_back(part.operations()[each].number);
    std::sort(unused.begin(), unused.end());
    const Event first = part.events()[cut.position];
    const uint32_t first_number = part.operations()[first.operation].number;
    for (std::size_t i = 0; i < keep_.size(); ++i) {
        const KeyOperation& operation = problem_.operations()[i];
        if (operation.number >= first_number) {
            if (operation.number == first_number) cut_position_ = operation.invoked;
            continue;
        }
        const bool may_come = std::binary_search(unused.begin(), unused.end(), operation.number);
        keep_[i] = may_come ? kKeep : kLeaveOut;
    }
    initial_ = cut.value;
}

// Lowers groups of `operations` to `to` while the part stays illegal: first halves, then quarters,
// down to single operations.
void Shrinking::weaken(const std::vector<uint32_t>& operations, uint8_t to) {
    if (operations.empty()) return;
    for (std::size_t chunk = operations.size();; chunk = (chunk + 1) / 2) {
        for (std::size_t begin = 0; begin < operations.size(); begin += chunk) {
            std::vector<uint8_t> trial = keep_;
            bool any = false;
            const std::size_t stop = std::min(begin + chunk, operations.size());
            for (std::size_t i = begin; i < stop; ++i) {
                any = any || trial[operations[i]] == kKeep;
                trial[operations[i]] = std::min(trial[operations[i]], to);
            }
            if (any && illegal(trial, end_)) keep_ = trial;
        }
        if (chunk == 1) return;
    }
}

void Shrinking::shrink() {
    std::vector<uint32_t> observers;
    std::vector<uint32_t> mutators;
    const uint32_t blamed = problem_.events()[end_ - 1].operation;
    for (std::size_t i = keep_.size(); i-- > 0;) {
        const KeyOperation& operation = problem_.operations()[i];
        const bool gone = keep_[i] == kLeaveOut || operation.invoked >= end_;
        if (gone || i == blamed || operation.optional) continue;
        (is_observer(operation.kind) ? observers : mutators).push_back(static_cast<uint32_t>(i));
    }
    weaken(observers, kLeaveOut);
    weaken(mutators, kDoubt);
}

std::string result_words(const KvOperation& operation) {
    if (operation.outcome != OperationOutcome::Ok) return "outcome unknown";
    if (!operation.result_known) return "done";
    switch (operation.command.function) {
        case KvFunction::Get:
            return operation.result.ok ? "returned " + quoted_value(operation.result.value)
                                       : "found no key";
        case KvFunction::CompareAndSet:
            return operation.result.ok ? "stored" : "did not match";
        case KvFunction::Delete:
            return operation.result.ok ? "deleted" : "found no key";
        case KvFunction::Put:
        case KvFunction::Append:
            return "done";
    }
    return "?";
}

std::string operation_words(const KvOperation& operation) {
    const KvCommand& command = operation.command;
    std::string words = "client " + std::to_string(operation.client.value()) + " #" +
                        std::to_string(operation.number) + "  " + name_of(command.function);
    if (command.function == KvFunction::CompareAndSet) {
        words += " " + quoted_value(command.expected) + " ->";
    }
    if (command.function != KvFunction::Get && command.function != KvFunction::Delete) {
        words += " " + quoted_value(command.value);
    }
    const bool open = operation.completed == UINT64_MAX;
    // Recorded histories of other systems may have an order but no times.
    const bool timed = operation.invoked_at != Instant{} || operation.completed_at != Instant{};
    const std::string from = timed ? to_string(operation.invoked_at) + " s"
                                   : "event " + std::to_string(operation.invoked + 1);
    const std::string to = timed ? to_string(operation.completed_at) + " s"
                                 : "event " + std::to_string(operation.completed + 1);
    return words + "  [" + from + ", " + (open ? "open" : to) + "]  " + result_words(operation);
}

// The last operation that wrote this value before the completion that cannot be explained. An
// operation with an unknown outcome counts only if there is no other.
uint32_t writer_of(const Problem& problem, const Shrinking& shrinking, ValueId value) {
    uint32_t writer = kNever;
    for (uint32_t i = 0; i < problem.operations().size(); ++i) {
        const KeyOperation& operation = problem.operations()[i];
        const bool writes = operation.kind == Kind::Write || operation.kind == Kind::Cas;
        if (!writes || operation.written != value || operation.invoked >= shrinking.end()) continue;
        if (writer == kNever || !operation.optional) writer = i;
    }
    return writer;
}

// The operations to show, in invocation order. A doubted operation is shown if a kept operation
// observes its value, or if it wrote the value that the reader would expect instead.
std::vector<std::size_t> shown_operations(const Problem& problem, const Shrinking& shrinking) {
    std::vector<ValueId> observed;
    for (std::size_t i = 0; i < shrinking.keep().size(); ++i) {
        const KeyOperation& operation = problem.operations()[i];
        if (operation.invoked >= shrinking.end() || shrinking.keep()[i] != kKeep) continue;
        const bool asks = operation.kind == Kind::Read || operation.kind == Kind::Cas;
        if (asks && !operation.optional) observed.push_back(operation.a);
    }
    std::sort(observed.begin(), observed.end());
    const auto is_observed = [&](const KeyOperation& operation) {
        const ValueId written = operation.written;
        if (operation.kind == Kind::Take) return false;
        if (!problem.appends())
            return std::binary_search(observed.begin(), observed.end(), written);
        return std::any_of(observed.begin(), observed.end(), [&](ValueId each) {
            const ValueTable& values = problem.values();
            return values.bytes(each).find(values.bytes(written)) != std::string_view::npos;
        });
    };
    const uint32_t expected = shrinking.possible_values().size() == 1
                                  ? writer_of(problem, shrinking, shrinking.possible_values()[0])
                                  : kNever;
    std::vector<std::size_t> shown;
    for (uint32_t i = 0; i < shrinking.keep().size(); ++i) {
        const KeyOperation& operation = problem.operations()[i];
        if (operation.invoked >= shrinking.end() || shrinking.keep()[i] == kLeaveOut) continue;
        const bool doubted = shrinking.keep()[i] == kDoubt || operation.optional;
        if (!doubted || i == expected || is_observed(operation)) shown.push_back(operation.number);
    }
    const std::size_t left_out = shown.size() - std::min(shown.size(), kOperationsShownMax);
    shown.erase(shown.begin(), shown.begin() + static_cast<std::ptrdiff_t>(left_out));
    return shown;
}

std::string possible_values(const ValueTable& values, const std::vector<ValueId>& possible) {
    std::string words;
    for (std::size_t i = 0; i < possible.size(); ++i) {
        if (i > 0) words += " or ";
        if (i == kValuesShownMax) {
            return words + "one of " + std::to_string(possible.size() - i) + " more";
        }
        words += values.describe(possible[i]);
    }
    return words;
}

std::string tell(const Counterexample& found, const std::string& key,
                 const std::vector<KvOperation>& history, std::size_t blamed) {
    std::string words = "key " + quoted_value(key) + ": " + operation_words(history[blamed]);
    words += found.possible_values.empty()
                 ? ", which no order of the operations explains\n"
                 : ", but the value could only be " + found.possible_values + "\n";
    words += (found.from_start ? "at the beginning" : "before these operations") +
             (" the value was " + found.value_before + "\n");
    for (const std::size_t each : found.operations) {
        words += "  " + operation_words(history[each]) + (each == blamed ? "   <--\n" : "\n");
    }
    return words + "no order of these operations explains all results, whatever the others did\n";
}

}  // namespace

Evidence explain(const Problem& problem, const Decision& decision, const std::string& key,
                 const std::vector<KvOperation>& history, const DecideLimits& limits) {
    Shrinking shrinking(problem, decision, limits);
    shrinking.locate(decision);
    shrinking.cut();
    shrinking.shrink();
    const Event last = problem.events()[shrinking.end() - 1];
    Evidence evidence;
    evidence.operation = problem.operations()[last.operation].number;
    evidence.counterexample = {
        .possible_values = possible_values(problem.values(), shrinking.possible_values()),
        .value_before = problem.values().describe(shrinking.initial()),
        .from_start = !shrinking.was_cut(),
        .operations = shown_operations(problem, shrinking)};
    evidence.words = tell(evidence.counterexample, key, history, evidence.operation);
    evidence.expansions = shrinking.expansions();
    return evidence;
}

}  // namespace wavetank::linearizability
