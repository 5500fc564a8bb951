// A library only shows its state, so its results are the differences between two states.
#include "sim/explain/inputs.h"

#include <algorithm>
#include <utility>

#include "sim/observe/findings.h"
#include "sim/observe/words.h"

namespace wavetank {
namespace {

std::string words_of(const ShownState& state) {
    std::string words = phrase("is {} in term {}", name_of(state.role), state.term);
    if (state.vote && state.role == Role::Follower) words += phrase(", voted for {}", state.vote);
    if (state.only_applied) return words + phrase("; has applied up to {}", state.commit);
    words += phrase("; last index {}", state.last);
    if (state.last_term) words += phrase(" (t{})", state.last_term);
    return words + phrase(", commit {}, members {}", state.commit, state.members.to_string());
}

using PartChanges = std::vector<std::pair<StateChange::Part, std::string>>;
PartChanges changes_between(const ShownState& before, const ShownState& now) {
    using enum StateChange::Part;
    PartChanges changes;
    if (now.term != before.term) {
        changes.emplace_back(Election,
                             phrase("goes from term {} to term {}", before.term, now.term));
    }
    if (now.role != before.role)
        changes.emplace_back(Election, phrase("becomes {}", name_of(now.role)));
    if (now.vote && (now.vote != before.vote || now.term != before.term)) {
        changes.emplace_back(Election, phrase("votes for server {}", now.vote));
    }
    if (now.only_applied) {
        if (now.commit != before.commit)
            changes.emplace_back(Commit, phrase("applies up to {}", now.commit));
        return changes;
    }
    if (now.last != before.last || now.last_term != before.last_term) {
        changes.emplace_back(StateChange::Log, phrase("ends its log at entry {}", now.last));
    }
    if (now.commit != before.commit)
        changes.emplace_back(Commit, phrase("commits up to {}", now.commit));
    if (now.members != before.members)
        changes.emplace_back(Members, "has members " + now.members.to_string());
    return changes;
}

bool is_reply(const Message& message) {
    return std::holds_alternative<AppendEntriesReply>(message) ||
           std::holds_alternative<RequestVoteReply>(message) ||
           std::holds_alternative<InstallSnapshotReply>(message);
}

}  // namespace

void Inputs::on_input(uint64_t event, const TraceEvent& input) {
    std::vector<Handled>& handled = last_[input.server];
    if (!handled.empty() && handled.back().ended < event) handled.clear();
    handled.push_back({.ordinal = ++count_,
                       .input = input,
                       .began = event,
                       .ended = event,
                       .state = state_of(input.server)});
}

std::string Inputs::state_of(ServerId server) const {
    const auto state = states_.find(server);
    if (state == states_.end()) return "";
    const auto restart = restarts_.find(server);
    return words_of(state->second) +
           (restart == restarts_.end() ? "" : phrase("; restarted in event {}", restart->second));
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
    if (before == states_.end() || handled == nullptr || event == ignored_) return;
    std::map<StateChange::Part, std::string> parts;
    for (const auto& [part, words] : changes_between(before->second, now)) {
        parts[part] += (parts[part].empty() ? "" : ", ") + words;
    }
    const std::string& input = handled->input.words;
    for (const auto& [part, words] : parts) {
        auto& [older, newest] = changes_[{server, part}];
        if (newest.event != event) older = newest;
        newest = {event, phrase("{} ({})", words, input),
                  handled->input.kind == TraceKind::Deliver ? words : ""};
    }
}

void Inputs::on_step(uint64_t event, const Observation& now) {
    const ShownState state{now.role,
                           now.current_term,
                           now.voted_for,
                           now.log->last_index(),
                           now.log->last_term(),
                           now.commit_index,
                           *now.configuration};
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

void Inputs::on_library_step(uint64_t event, const LibraryStep& now) {
    const bool shows_last = now.entry && now.last_index >= now.first_index;
    const ShownState state{now.role,
                           now.current_term,
                           now.vote,
                           now.last_index,
                           shows_last ? now.entry(now.last_index).term : Term(),
                           now.commit_index,
                           Configuration::of_voters(now.voters),
                           now.only_applied};
    present(event, now.server);
    // A store that shows no term shows nothing at all.
    if (!now.current_term && !states_.contains(now.server)) return;
    const auto before = states_.find(now.server);
    if (before == states_.end()) {
        add_result(event, now.server, words_of(state));
    } else {
        for (auto& [part, change] : changes_between(before->second, state)) {
            add_result(event, now.server, std::move(change));
        }
    }
    note_changes(event, now.server, state);
    states_[now.server] = state;
}

void Inputs::on_library_send(uint64_t event, const Messages::Bytes& message) {
    Handled* handled = present(event, message.from);
    if (handled == nullptr) return;
    std::vector<std::string>& results = handled->results;
    if (!message.text.empty()) {
        // An answer may repeat the request that is just being handled.
        const MessageText text(message.text);
        const bool answers = text.answer && handled->input.words.ends_with(text.call);
        results.push_back(answers ? "answers " + text.answer.value()
                                  : phrase("sends to {}: {}", message.to, message.text));
        return;
    }
    if (handled->sends_at == results.size() && !results.empty()) {
        results.back() += phrase(", {}", message.to);
    } else {
        results.push_back(phrase("sends to {}", message.to));
    }
    handled->sends_at = results.size();
}

}  // namespace wavetank
