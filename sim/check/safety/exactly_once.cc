// Keeps a list of the executed commands of each session. Sequences arrive nearly in order, so
// adding one usually takes one comparison with the newest.
#include "sim/check/safety/exactly_once.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/env/request_id.h"
#include "sim/record/oracles.h"

namespace wavetank {

ExactlyOnce::Session* ExactlyOnce::find(SessionId id) {
    if (last_found_ < sessions_.size() && sessions_[last_found_].id == id) {
        return &sessions_[last_found_];
    }
    const auto place = std::lower_bound(
        sessions_.begin(), sessions_.end(), id,
        [](const Session& session, SessionId wanted) { return session.id < wanted; });
    if (place == sessions_.end() || place->id != id) return nullptr;
    last_found_ = static_cast<std::size_t>(place - sessions_.begin());
    return &*place;
}

ExactlyOnce::Session& ExactlyOnce::add(SessionId id) {
    const auto place = std::lower_bound(
        sessions_.begin(), sessions_.end(), id,
        [](const Session& session, SessionId wanted) { return session.id < wanted; });
    return *sessions_.insert(place, Session{id, {}, {}});
}

std::vector<ExactlyOnce::Executed>::const_iterator ExactlyOnce::place_in(const Session& session,
                                                                         uint64_t sequence) {
    const std::vector<Executed>& all = session.commands;
    const bool recent = all.size() >= 2 && all[all.size() - 2].sequence < sequence;
    return std::lower_bound(
        recent ? all.end() - 1 : all.begin(), all.end(), sequence,
        [](const Executed& command, uint64_t wanted) { return command.sequence < wanted; });
}

const ExactlyOnce::Executed* ExactlyOnce::find(SessionId session, uint64_t sequence) const {
    const Session* known = const_cast<ExactlyOnce*>(this)->find(session);
    if (known == nullptr) return nullptr;
    const auto place = place_in(*known, sequence);
    return place == known->commands.end() || place->sequence != sequence ? nullptr : &*place;
}

LogIndex ExactlyOnce::place_of(SessionId session, uint64_t sequence) const {
    const Executed* command = find(session, sequence);
    return command != nullptr ? command->index : LogIndex();
}

uint64_t ExactlyOnce::payload_of(SessionId session, uint64_t sequence) const {
    const Executed* command = find(session, sequence);
    CHECK(command != nullptr);
    return command->payload;
}

ExactlyOnce::Executed ExactlyOnce::execution_of(const SessionCommand& command,
                                                const AppliedEntry& application) const {
    return {.sequence = command.sequence,
            .index = application.index,
            .event = findings_.event(),
            .payload = application.entry.payload.digest()};
}

bool ExactlyOnce::on_apply(const AppliedEntry& application) {
    const bool has_command = application.entry.kind == EntryKind::Command;
    const auto command =
        has_command ? decode_session_command(application.entry.payload.bytes()) : std::nullopt;
    // Servers may forget a command with a request id, and then execute it again.
    const bool named = command && has_request_id(command->session);
    Session* const known = named ? find(command->session) : nullptr;
    const bool again =
        known != nullptr && SessionRules(rules_).apply(application.index, application.entry,
                                                       command, application.reply_bytes);
    if (again) {
        known->commands.insert(place_in(*known, command->sequence),
                               execution_of(*command, application));
    } else {
        follow(application, command);
    }
    judge_rules(application, command);
    return command && rules_.is_open(command->session);
}

void ExactlyOnce::follow(const AppliedEntry& application,
                         const std::optional<SessionCommand>& command) {
    const LogIndex index = application.index;
    const bool for_machine = command && command->kind == SessionCommandKind::Command;
    if (application.executed && !for_machine) {
        findings_.report(kExactlyOnce,
                         "the machine executed the entry at index {}, which is not a command",
                         index);
        return;
    }
    if (!command) return;
    switch (command->kind) {
        case SessionCommandKind::Command:
            if (application.executed) executed(*command, application);
            return;
        case SessionCommandKind::Open:
            add(SessionId(index.value()));
            return;
        case SessionCommandKind::KeepAlive:
        case SessionCommandKind::SetLimits:
            return;
        case SessionCommandKind::Close:
            if (Session* session = find(command->session)) {
                if (!session->closed) session->closed = index;
            }
            return;
    }
}

void ExactlyOnce::judge_rules(const AppliedEntry& application,
                              const std::optional<SessionCommand>& command) {
    const bool expected =
        rules_.apply(application.index, application.entry, command, application.reply_bytes);
    if (application.executed != expected) {
        findings_.report(
            kSessionRules, "command {} at index {} {}; by the rules of sessions it {}: {}",
            command ? CommandName{command->session, command->sequence} : CommandName(),
            application.index, application.executed ? "was executed" : "was not executed",
            expected ? "must be" : "must not be",
            rules_.words_of(command ? command->session : SessionId()));
    }
    const std::size_t open = rules_.open_sessions();
    if (!application.open_sessions || *application.open_sessions == open) return;
    findings_.report(kSessionRules,
                     "after index {} a server has {} open sessions; it must have {}: {}",
                     application.index, uint64_t{*application.open_sessions}, uint64_t{open},
                     rules_.last_ends());
}

void ExactlyOnce::executed(const SessionCommand& command, const AppliedEntry& application) {
    const LogIndex index = application.index;
    Session* session = find(command.session);
    if (session == nullptr && has_request_id(command.session)) session = &add(command.session);
    if (session == nullptr) {
        findings_.report(
            kExactlyOnce,
            "command {} at index {} was executed in session {}, which no client has opened",
            command.sequence, index, command.session);
        return;
    }
    if (session->closed) {
        findings_.report(kExactlyOnce,
                         "command {} of session {} was executed at index {}, but its client had "
                         "closed the session at index {}",
                         command.sequence, command.session, index, session->closed);
    }
    const auto place = place_in(*session, command.sequence);
    if (place != session->commands.end() && place->sequence == command.sequence) {
        findings_.report(
            kExactlyOnce,
            {since(place->event, cluster_fact("executes it at index {}", place->index)),
             cluster_fact("executes it again at index {}", index)},
            "command {} is executed twice", CommandName{command.session, command.sequence});
        return;
    }
    if (has_request_id(command.session) && !session->commands.empty()) {
        const Executed& first = session->commands.front();
        findings_.report(kExactlyOnce,
                         {since(first.event, cluster_fact("executes one at index {}", first.index)),
                          cluster_fact("executes another one at index {}", index)},
                         "two commands with the same request id (session {}) are executed",
                         command.session);
    }
    session->commands.insert(place, execution_of(command, application));
}

}  // namespace wavetank
