// Each answer is computed from the present state of the server.
#include "sim/timeline/server_questions.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/applications/key_value/kv.h"
#include "sim/world/members.h"
#include "sim/world/world.h"

namespace wavetank {
namespace {

using QuestionKind = ServerQuestion::Kind;

constexpr std::size_t kValueBytesShown = 60;

// By ServerState.
constexpr const char* kStateWords[] = {"up",         "down",        "paused",  "a leader",
                                       "a follower", "a candidate", "a voter", "a learner",
                                       "a member",   "caught up"};
static_assert(std::size(kStateWords) == static_cast<std::size_t>(ServerState::CaughtUp) + 1);

std::string value_words(const std::string& value) {
    if (value.size() <= kValueBytesShown) return fmt::format("\"{}\"", value);
    return fmt::format("\"{}...\" ({} bytes)", value.substr(0, kValueBytesShown), value.size());
}

// In the singular, so that the same verbs fit.
std::string each_of(const Target& target) {
    const std::string except =
        target.except.empty() ? "" : fmt::format(" except \"{}\"", target.except);
    if (target.kind == TargetKind::All) return "each server" + except;
    if (target.kind == TargetKind::Followers) return "each follower" + except;
    const bool several = target.kind == TargetKind::Down || target.servers.size() > 1;
    return (several ? "each of " : "") + target_words(target);
}

std::string log_words(const std::vector<Term>& terms) {
    constexpr std::size_t kTermsShown = 20;
    std::string words;
    for (std::size_t i = 0; i < std::min(terms.size(), kTermsShown); ++i)
        words += fmt::format("{}{}", i == 0 ? "" : ", ", terms[i].value());
    if (terms.size() > kTermsShown)
        words += fmt::format(" and {} more", terms.size() - kTermsShown);
    return "the log [" + words + "]";
}

// Zero if the disk has no such entry, or only in its snapshot.
Term stored_term(const MemoryStorage& disk, LogIndex index) {
    return index > disk.base().index && index <= disk.last_index() ? disk.entry_at(index).term
                                                                   : Term();
}

std::vector<Term> stored_terms(const MemoryStorage& disk) {
    std::vector<Term> terms;
    for (LogIndex i = disk.base().index.next(); i <= disk.last_index(); i = i.next())
        terms.push_back(disk.entry_at(i).term);
    return terms;
}

bool log_is_as_asked(const MemoryStorage& disk, const ServerQuestion& of) {
    if (of.kind == QuestionKind::HasEntry) return stored_term(disk, of.index) == of.terms.at(0);
    return disk.base().index.plus(of.terms.size()) == disk.last_index() &&
           stored_terms(disk) == of.terms;
}

std::string seen_in_log(const MemoryStorage& disk, const ServerQuestion& of) {
    if (of.kind == QuestionKind::HasLog) return "has " + log_words(stored_terms(disk));
    const uint64_t index = of.index.value();
    if (const Term term = stored_term(disk, of.index))
        return fmt::format("has entry {} of term {}", index, term.value());
    if (of.index <= disk.base().index)
        return fmt::format("has replaced entry {} by a snapshot", index);
    return fmt::format("has a log that ends at {}", disk.last_index().value());
}

}  // namespace

ServerQuestionWords server_question_words(const Expect& question) {
    const ServerQuestion& of = question.of.value();
    const std::string who = each_of(of.target);
    const char* state = kStateWords[static_cast<std::size_t>(of.state)];
    switch (of.kind) {
        case QuestionKind::Is:
            return {who, "is", "to be", state};
        case QuestionKind::IsNot:
            return {who, "is not", "not to be", state};
        case QuestionKind::Follows:
            return {who, "follows", "to follow", target_words(of.leader)};
        case QuestionKind::HasKey:
            return {who, "has", "to have",
                    fmt::format("key {}{}", value_words(of.key),
                                of.value ? " with the value " + value_words(*of.value) : "")};
        case QuestionKind::LacksKey:
            return {who, "has", "to have", "no key " + value_words(of.key)};
        case QuestionKind::HasEntry:
            return {who, "has", "to have",
                    fmt::format("entry {} of term {}", of.index.value(), of.terms.at(0).value())};
        case QuestionKind::HasLog:
            return {who, "has", "to have", log_words(of.terms)};
        case QuestionKind::Logged:
            return {of.target.logged == of.key ? "a server" : who, "has logged", "to log",
                    value_words(of.key)};
        case QuestionKind::Number:
            break;
    }
    const char* what = question.metric == Metric::Commit ? "commit index" : "term";
    return {fmt::format("the {} of {}", what, who)};
}

void ServerQuestions::mark() {
    marked_line_ = world_.logs().last_line();
    marked_.assign(world_.servers(), std::nullopt);
    for (uint32_t i = 0; i < world_.servers(); ++i) {
        if (!world_.node(i).running()) continue;
        const ServerFacts facts = world_.node(i).facts();
        marked_[i] =
            Numbers{facts.term.value(), facts.commit.value(), world_.node(i).has_shown_state()};
    }
}

std::vector<uint32_t> ServerQuestions::asked(const Expect& question) const {
    return servers_in_question(question.of.value().target, world_, names_);
}

std::vector<uint32_t> ServerQuestions::failing(const Expect& question) const {
    std::vector<uint32_t> positions = asked(question);
    std::erase_if(positions, [&](uint32_t position) {
        return is_shown_at(position, question) && holds_at(position, question);
    });
    return positions;
}

std::optional<bool> ServerQuestions::truth_of(const Expect& question) const {
    const std::vector<uint32_t> positions = asked(question);
    if (positions.empty()) return question.of.value().target.may_be_nobody;
    std::optional<bool> truth = true;
    for (const uint32_t position : positions) {
        if (!is_shown_at(position, question)) {
            truth.reset();
        } else if (!holds_at(position, question)) {
            return false;
        }
    }
    return truth;
}

// A commit index is zero until it is shown.
bool ServerQuestions::is_shown_at(uint32_t position, const Expect& question) const {
    const ServerQuestion& of = question.of.value();
    const Node& node = world_.node(position);
    if (!node.running()) return true;
    if (of.kind == QuestionKind::Is || of.kind == QuestionKind::IsNot)
        return of.state != ServerState::Follower || node.has_shown_state();
    if (of.kind != QuestionKind::Number || question.metric == Metric::Commit) return true;
    const std::optional<Numbers> before =
        question.since_mark && !marked_.empty() ? marked_[position] : Numbers();
    return !before || (before->is_shown && node.has_shown_state());
}

uint64_t ServerQuestions::highest_commit() const {
    LogIndex highest;
    for (uint32_t i = 0; i < world_.servers(); ++i) {
        if (world_.node(i).running()) highest = std::max(highest, world_.node(i).facts().commit);
    }
    return highest.value();
}

bool ServerQuestions::is_in(uint32_t position, ServerState state) const {
    const Node& node = world_.node(position);
    const auto has_role = [&](Role role) { return node.running() && node.facts().role == role; };
    switch (state) {
        case ServerState::Up:
            return node.running();
        case ServerState::Down:
            return !node.running();
        case ServerState::Paused:
            return node.running() && node.paused();
        case ServerState::Leader:
            return has_role(Role::Leader);
        case ServerState::Follower:
            return has_role(Role::Follower);
        case ServerState::Candidate:
            return has_role(Role::PreCandidate) || has_role(Role::Candidate);
        case ServerState::Voter:
            return present_configuration(world_).is_voter(node.id());
        case ServerState::Learner:
            return is_in(position, ServerState::Member) && !is_in(position, ServerState::Voter);
        case ServerState::Member:
            return present_configuration(world_).contains(node.id());
        case ServerState::CaughtUp:
            // After a restart of all servers, each has the commit index 0.
            return node.running() && current_leader(world_) && highest_commit() > 0 &&
                   node.facts().commit.value() == highest_commit();
    }
    return false;
}

std::optional<uint64_t> ServerQuestions::number_at(uint32_t position,
                                                   const Expect& question) const {
    if (!world_.node(position).running()) return std::nullopt;
    const std::optional<Numbers> before =
        question.since_mark && !marked_.empty() ? marked_[position] : Numbers();
    if (!before) return std::nullopt;
    const ServerFacts facts = world_.node(position).facts();
    const bool of_commit = question.metric == Metric::Commit;
    const uint64_t now = of_commit ? facts.commit.value() : facts.term.value();
    return now - std::min(now, of_commit ? before->commit : before->term);
}

std::optional<std::string> ServerQuestions::value_at(uint32_t position,
                                                     const std::string& key) const {
    const std::string reply = world_.node(position).replica().machine().query(
        encode(KvCommand{.function = KvFunction::Get, .key = key}));
    const KvResult result = decode_kv_result(reply).value();
    return result.ok ? std::optional(result.value) : std::nullopt;
}

bool ServerQuestions::holds_at(uint32_t position, const Expect& question) const {
    const ServerQuestion& of = question.of.value();
    if (of.kind == QuestionKind::Is) return is_in(position, of.state);
    if (of.kind == QuestionKind::IsNot) return !is_in(position, of.state);
    if (of.kind == QuestionKind::Logged)
        return world_.logs().last_line_of(position, of.key) >
               (question.since_mark ? marked_line_ : 0);
    if (of.is_about_log())
        return log_is_as_asked(world_.node(position).storage(), of) &&
               world_.node(position).disk_state() == DiskState::Sound;
    if (!world_.node(position).running()) return false;
    if (of.kind == QuestionKind::Number) {
        const std::optional<uint64_t> number = number_at(position, question);
        return number && question.min <= *number && *number <= question.max;
    }
    if (of.kind == QuestionKind::Follows) {
        const ServerId leader = world_.node(position).known_leader();
        const std::vector<uint32_t> allowed = servers_in_question(of.leader, world_, names_);
        return leader && std::ranges::count(allowed, leader.value() - 1) > 0;
    }
    const std::optional<std::string> value = value_at(position, of.key);
    if (of.kind == QuestionKind::LacksKey) return !value;
    return value && (!of.value || value == of.value);
}

std::string ServerQuestions::state_words(uint32_t position, ServerState asked) const {
    const Node& node = world_.node(position);
    if (asked == ServerState::Voter || asked == ServerState::Learner ||
        asked == ServerState::Member) {
        if (is_in(position, ServerState::Voter)) return "is a voter";
        return is_in(position, ServerState::Member) ? "is a learner" : "is no member";
    }
    if (!node.running()) return "is down";
    if (asked == ServerState::Up || asked == ServerState::Down || asked == ServerState::Paused) {
        return node.paused() ? "is up and paused" : "is up and not paused";
    }
    const ServerFacts facts = node.facts();
    if (asked != ServerState::CaughtUp && !node.has_shown_state())
        return "has shown no role since its start";
    if (asked == ServerState::CaughtUp) {
        if (!current_leader(world_)) return "has no leader to catch up with";
        return fmt::format("has commit index {}, and the highest is {}", facts.commit.value(),
                           highest_commit());
    }
    if (!facts.leads() && !node.capabilities().shows_candidates) return "does not lead";
    return fmt::format("is a {} in term {}", name_of(facts.role), facts.term.value());
}

std::string ServerQuestions::seen_at(uint32_t position, const Expect& question) const {
    const ServerQuestion& of = question.of.value();
    if (of.kind == QuestionKind::Is || of.kind == QuestionKind::IsNot) {
        return state_words(position, of.state);
    }
    if (of.kind == QuestionKind::Logged) {
        if (holds_at(position, question)) return "has logged it";
        return question.since_mark ? "has not logged it since the mark" : "has not logged it";
    }
    if (of.is_about_log()) {
        const DiskState disk = world_.node(position).disk_state();
        if (disk != DiskState::Sound) return fmt::format("has a disk that is {}", words_of(disk));
        return seen_in_log(world_.node(position).storage(), of);
    }
    if (!world_.node(position).running()) return "is down";
    if (of.kind == QuestionKind::Number) {
        const std::optional<uint64_t> number = number_at(position, question);
        if (!number) return "was down at the mark";
        if (!is_shown_at(position, question)) {
            return world_.node(position).has_shown_state() ? "had shown no term at the mark"
                                                           : "has shown no term since its start";
        }
        const char* what = question.metric == Metric::Commit ? "commit index" : "term";
        return question.since_mark ? fmt::format("has raised its {} by {}", what, *number)
                                   : fmt::format("has {} {}", what, *number);
    }
    if (of.kind == QuestionKind::Follows) {
        const ServerId leader = world_.node(position).known_leader();
        if (!leader) return "knows no leader";
        if (leader == world_.node(position).id()) return "is a leader itself";
        return fmt::format("follows server {}", leader.value());
    }
    const std::optional<std::string> value = value_at(position, of.key);
    return value ? "has the value " + value_words(*value) : "has no such key";
}

void ServerQuestions::add_seen_at(uint32_t position, const Expect& question,
                                  StepSignature* signature) const {
    const ServerQuestion& of = question.of.value();
    const Node& node = world_.node(position);
    const auto add = [&](bool fact) { signature->add_choice(fact ? 1 : 0); };
    const auto asks_for = [&](std::initializer_list<ServerState> states) {
        const bool is_state = of.kind == QuestionKind::Is || of.kind == QuestionKind::IsNot;
        return is_state && std::ranges::count(states, of.state) > 0;
    };
    if (asks_for({ServerState::Voter, ServerState::Learner, ServerState::Member})) {
        add(is_in(position, ServerState::Voter));
        return add(is_in(position, ServerState::Member));
    }
    if (of.kind == QuestionKind::Logged) return add(holds_at(position, question));
    if (of.is_about_log())
        return signature->add_choice(stored_term(node.storage(), of.index).value());
    add(node.running());
    if (!node.running()) return;
    if (asks_for({ServerState::Up, ServerState::Down, ServerState::Paused})) {
        add(node.paused());
    } else if (asks_for({ServerState::CaughtUp})) {
        add(current_leader(world_).has_value());
        signature->add_amount(node.facts().commit.value());
    } else if (of.kind == QuestionKind::Is || of.kind == QuestionKind::IsNot) {
        signature->add_choice(static_cast<uint64_t>(node.facts().role));
        signature->add_amount(node.facts().term.value());
    } else if (of.kind == QuestionKind::Number) {
        if (const auto number = number_at(position, question)) signature->add_amount(*number);
    } else if (of.kind == QuestionKind::Follows) {
        add(node.known_leader() == ServerId());
        add(node.known_leader() == node.id());
    } else {
        add(value_at(position, of.key).has_value());
    }
}

}  // namespace wavetank
