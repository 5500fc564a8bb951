// Compares state machines after each command.
#include "core/application/contract.h"

#include <cstdint>

#include "core/base/hash.h"

namespace wavetank {
namespace {

constexpr int kCallsMax = 10'000;
// A due() may be rounded, and a leader calls `pass` a little later each time.
constexpr Duration kTick = milliseconds(1);

std::string saved(Machine& machine) {
    std::string out;
    machine.freeze();
    while (!machine.save_some(out, 64)) continue;
    return out;
}

std::string random_bytes(uint64_t seed) {
    std::string bytes;
    const uint64_t size = mix(seed, 1) % 20;
    for (uint64_t i = 0; i < size; ++i) bytes.push_back(static_cast<char>(mix(seed, i + 2)));
    return bytes;
}

// A damaged snapshot is refused, and changes nothing.
std::string load_damaged(Machine& machine, const std::string& good) {
    const uint64_t before = machine.digest();
    for (std::size_t size = 0; size < good.size(); size += 1 + good.size() / 50) {
        if (machine.load(good.substr(0, size)) && machine.digest() != before) {
            return "it loads half of a snapshot";
        }
        if (machine.digest() != before) return "a refused snapshot has changed the state";
    }
    return "";
}

std::string in_quotes(const std::string& text) {
    constexpr std::size_t kLengthMax = 60;
    return "'" + text.substr(0, kLengthMax) + (text.size() > kLengthMax ? "...'" : "'");
}

std::string words_of(Instant time) {
    return time == Instant::never() ? "never" : to_string(time - Instant{});
}

// The result of a command. If something is broken, `more` follows the command in the message.
struct Applied {
    std::string reply = {};
    std::string broken = {};
    std::string more = {};
};

// State machines that get the same commands, and must stay equal.
class Machines {
 public:
    explicit Machines(MakeMachine make) : make_(make) {
        // An empty state has nothing to do, so it can only change by keeping the time.
        const auto empty = make();
        const std::string before = saved(*empty);
        for (const Duration time : {seconds(1), seconds(40'000'001)}) {
            empty->pass(Instant{} + time);
            keeps_time_ |= saved(*empty) != before;
        }
    }

    Instant time() const { return time_; }
    // These return what is broken; empty if nothing is.
    std::string pass(Instant time, const std::vector<std::string>& queries);
    std::string take_snapshot();
    Applied apply(const Command& command);

 private:
    std::string pass_early(Instant time, const std::vector<std::string>& queries);
    void pass_all(Instant time) {
        for (Machine* each : {&*first_, &*second_, &*loaded_, &*asked_}) each->pass(time);
        time_ = time;
    }

    const MakeMachine make_;
    const std::unique_ptr<Machine> first_ = make_();
    const std::unique_ptr<Machine> second_ = make_();
    std::unique_ptr<Machine> loaded_ = make_();       // from a snapshot of the first one
    const std::unique_ptr<Machine> asked_ = make_();  // only this one gets queries
    std::string last_query_;
    Instant time_;
    bool keeps_time_ = false;
};

// An answer may follow the time that the state keeps, as an age does. That needs no timer.
std::string Machines::pass_early(Instant time, const std::vector<std::string>& queries) {
    const Instant due = asked_->due();
    const std::string before = saved(*asked_);
    std::vector<std::string> answers;
    for (const std::string& query : queries) answers.push_back(asked_->query(query));
    pass_all(time);
    const std::string after = saved(*asked_);
    if (keeps_time_ ? after.size() == before.size() : after == before) return "";
    for (std::size_t i = 0; i < queries.size(); ++i) {
        const std::string answer = asked_->query(queries[i]);
        if (answer == answers[i]) continue;
        return "due() is wrong: it says " + words_of(due) + ", but pass(" + words_of(time) +
               ") changes the state, and the answer to " + in_quotes(queries[i]) + " from " +
               in_quotes(answers[i]) + " to " + in_quotes(answer);
    }
    return "";
}

std::string Machines::pass(Instant time, const std::vector<std::string>& queries) {
    if (!queries.empty()) {
        const std::string before = saved(*asked_);
        for (const std::string& query : queries) {
            asked_->query(last_query_ = query);
            if (saved(*asked_) != before)
                return "the query " + in_quotes(query) + " changes the state";
        }
        const Instant due = asked_->due();
        const Instant early = std::min(due, time + kTick * 2) - kTick * 2;
        if (std::string broken = early > time_ ? pass_early(early, queries) : ""; !broken.empty()) {
            return broken;
        }
    }
    pass_all(time);
    // It may do its work in parts.
    for (int calls = 0; calls < kCallsMax && first_->due() <= time_; ++calls) {
        pass_all(time_ + kTick);
    }
    if (first_->due() > time_) return "";
    return "due() is wrong: it still says " + words_of(first_->due()) + " after " +
           std::to_string(kCallsMax) + " calls of pass() up to " + words_of(time_) +
           ", so a leader would append entries without end";
}

Applied Machines::apply(const Command& command) {
    const std::string reply = first_->apply(command);
    const auto both = [&](const std::string& other) {
        return other == reply ? "" : " (" + in_quotes(reply) + " and " + in_quotes(other) + ")";
    };
    const std::string second = second_->apply(command);
    if (second != reply || first_->digest() != second_->digest()) {
        return {.broken = std::string("it is not deterministic: two state machines ") +
                          (second != reply ? "give different replies" : "have different states") +
                          both(second)};
    }
    const std::string asked = asked_->apply(command);
    if (asked != reply || first_->digest() != asked_->digest()) {
        if (last_query_.empty()) return {.broken = "it is not deterministic: states differ"};
        return {.broken = "a query changes the state: a state machine that has answered " +
                          in_quotes(last_query_) + " differs from one that has not" + both(asked)};
    }
    const std::string loaded = loaded_->apply(command);
    if (loaded != reply || first_->digest() != loaded_->digest()) {
        return {.broken = "after a snapshot the state is another one" + both(loaded),
                .more = "; does `state` name all members?"};
    }
    return {.reply = reply, .broken = first_->complaint()};
}

std::string Machines::take_snapshot() {
    const std::string snapshot = saved(*first_);
    loaded_ = make_();
    if (!loaded_->load(snapshot)) return "its own snapshot cannot be loaded";
    return load_damaged(*second_, snapshot);
}

}  // namespace

std::string broken_contract(MakeMachine make, const std::vector<std::string>& commands) {
    auto next = commands.begin();
    return broken_contract(make, {.next = [&](std::string_view) {
                               return next == commands.end() ? std::nullopt
                                                             : std::optional(*next++);
                           }});
}

std::string broken_contract(MakeMachine make, const ContractCommands& commands) {
    Machines machines(make);
    std::string reply;  // to the last command that was not random
    for (uint64_t index = 1;; ++index) {
        const bool random = index % 4 == 0;
        const std::optional<std::string> drawn =
            random ? random_bytes(index - 1) : commands.next(reply);
        if (!drawn) return "";
        const std::string& text = *drawn;
        commands.before(text);
        const Instant time =
            std::max(machines.time(), Instant{} + seconds(static_cast<int64_t>(index)));
        const std::string which = " command " + std::to_string(index) + ", '" + text + "'";
        std::string broken = machines.pass(time, commands.queries());
        if (!broken.empty()) return broken + "; this was before" + which;
        const Applied applied =
            machines.apply({text, LogIndex(index), machines.time(), SessionId(1 + index % 3)});
        if (!applied.broken.empty()) return applied.broken + " after" + which + applied.more;
        if (!random) reply = applied.reply;
        if (index % 5 == 0) broken = machines.take_snapshot();
        if (!broken.empty()) return broken + " after" + which;
    }
}

}  // namespace wavetank
