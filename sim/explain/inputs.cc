// A library only shows its state, so its results are the differences between two states.
#include "sim/explain/inputs.h"

#include <algorithm>
#include <utility>

#include "sim/observe/findings.h"
#include "sim/observe/words.h"

namespace wavetank {
namespace {

bool is_reply(const Message& message) {
    return std::holds_alternative<AppendEntriesReply>(message) ||
           std::holds_alternative<RequestVoteReply>(message) ||
           std::holds_alternative<InstallSnapshotReply>(message);
}

}  // namespace

std::string words_of_role(const ShownState& state) {
    return phrase("{} in term {}", name_of(state.role), state.term);
}

std::string words_of_log_end(const ShownState& state) {
    if (state.last_term) return phrase("({}, t{})", state.last, state.last_term);
    return phrase("entry {}", state.last);
}

std::vector<std::string> changes_between(const ShownState& before, const ShownState& now) {
    std::vector<std::string> changes;
    if (now.term != before.term)
        changes.push_back(phrase("goes from term {} to term {}", before.term, now.term));
    if (now.role != before.role) changes.push_back(phrase("becomes {}", name_of(now.role)));
    if (now.vote && (now.vote != before.vote || now.term != before.term))
        changes.push_back(phrase("votes for server {}", now.vote));
    if (!now.only_applied && (now.last != before.last || now.last_term != before.last_term)) {
        const char* verb = now.last > before.last   ? "extends"
                           : now.last < before.last ? "cuts"
                                                    : "rewrites";
        changes.push_back(phrase("{} its log to entry {}", verb, now.last));
    }
    if (now.commit != before.commit)
        changes.push_back(
            phrase("{} up to {}", now.only_applied ? "applies" : "commits", now.commit));
    if (!now.only_applied && now.members != before.members)
        changes.push_back("has members " + now.members.to_string());
    return changes;
}

void Inputs::on_input(uint64_t event, const TraceEvent& input) {
    std::vector<Handled>& handled = last_[input.server];
    if (!handled.empty() && handled.back().input.peer && handled.back().results.empty() &&
        handled.back().sends.empty()) {
        without_result_[input.server] = handled.back().input;
    }
    if (!handled.empty() && handled.back().ended < event) handled.clear();
    const auto state = states_.find(input.server);
    handled.push_back({.ordinal = ++count_,
                       .input = input,
                       .began = event,
                       .ended = event,
                       .role = state == states_.end() ? "" : words_of_role(state->second)});
    if (input.kind == TraceKind::Durable) handled.back().awaited = without_result_[input.server];
}

void Inputs::on_crash(ServerId server) {
    without_result_.erase(server);
    if (auto state = states_.extract(server)) before_crash_[server] = std::move(state.mapped());
}

// Null before the first input of the server.
Handled* Inputs::present(uint64_t event, ServerId server) {
    std::vector<Handled>& handled = last_[server];
    if (handled.empty()) return nullptr;
    handled.back().ended = event;
    return &handled.back();
}

void Inputs::attach(uint64_t event, ServerId server, const Said* said) {
    std::vector<Handled>& handled = last_[server];
    if (!handled.empty() && handled.back().began == event) handled.back().said = said;
}

void Inputs::add_result(uint64_t event, ServerId server, std::string words) {
    if (Handled* handled = present(event, server)) handled->results.push_back(std::move(words));
}

void Inputs::on_thread(uint64_t event, ServerId server, const std::string& thread) {
    Handled* handled = present(event, server);
    if (handled == nullptr || std::ranges::count(handled->threads, thread) > 0) return;
    handled->threads.push_back(thread);
}

void Inputs::note_changes(uint64_t event, ServerId server, const ShownState& now) {
    const auto before = states_.find(server);
    const Handled* handled = present(event, server);
    if (auto old = before_crash_.extract(server))
        transitions_.push_back({event, server, std::move(old.mapped()), now, starts_[server], {}});
    if (before == states_.end() || handled == nullptr || event == ignored_) return;
    const ShownState& was = before->second;
    if (was.role != now.role || was.term != now.term || was.vote != now.vote ||
        was.members != now.members || now.last < was.last) {
        const TraceEvent& input = handled->awaited.peer ? handled->awaited : handled->input;
        transitions_.push_back({event, server, was, now, 0, input});
    }
}

void Inputs::on_step(uint64_t event, const Observation& now) {
    const ShownState state{now.role,
                           now.current_term,
                           now.voted_for,
                           now.log->last_index(),
                           now.log->last_term(),
                           now.commit_index,
                           *now.configuration,
                           false,
                           now.last_applied};
    note_changes(event, now.server, state);
    states_[now.server] = state;
    Handled* handled = present(event, now.server);
    if (handled == nullptr) return;
    if (now.part == StepPart::Drain) handled->ends_turn = true;
    if (std::holds_alternative<Written>(*now.input)) {
        handled->input.words = "learns that its last write is on its disk";
    } else if (std::holds_alternative<WriteFailed>(*now.input)) {
        handled->input.words = "learns that a write has failed";
    }
    std::vector<std::string>& results = handled->results;
    for (std::string& words : words_of_results(*now.output)) results.push_back(std::move(words));
    for (const std::string& words : words_of(now.output->sends))
        results.push_back("sends " + words);
    for (const Send& send : now.output->sends) {
        if (is_reply(send.message)) handled->answered.push_back(send.to);
    }
}

void Inputs::on_library_step(uint64_t event, const LibraryStep& now, bool shows_log_end) {
    const bool shows_last = now.entry && now.last_index >= now.first_index;
    ShownState state{now.role,
                     now.current_term,
                     now.vote,
                     now.last_index,
                     shows_last ? now.entry(now.last_index).term : Term(),
                     now.commit_index,
                     Configuration::of_voters(now.voters),
                     now.only_applied || !shows_log_end,
                     now.last_applied};
    present(event, now.server);
    // A store that shows no term shows nothing at all.
    if (!now.current_term && !states_.contains(now.server)) return;
    const auto before = states_.find(now.server);
    if (before == states_.end()) {
        add_result(event, now.server, "is " + words_of_role(state));
    } else {
        // A library with threads does not show its log in each step.
        if (!now.entry && state.last == before->second.last)
            state.last_term = before->second.last_term;
        for (std::string& change : changes_between(before->second, state))
            add_result(event, now.server, std::move(change));
    }
    note_changes(event, now.server, state);
    states_[now.server] = state;
}

void Inputs::on_library_send(uint64_t event, const Messages::Bytes& message) {
    Handled* handled = present(event, message.from);
    if (handled == nullptr) return;
    // An answer may repeat the request that is just being handled.
    const MessageText text(message.text);
    if (text.answer && handled->input.words.ends_with(text.call))
        return handled->results.push_back("answers " + text.answer.value());
    auto& sends = handled->sends;
    if (sends.empty() || sends.back().second != message.text) {
        sends.emplace_back(phrase("{}", message.to), message.text);
    } else {
        sends.back().first += phrase(", {}", message.to);
    }
}

}  // namespace wavetank
