// First determines where each operation may stand in the log, then applies the log again.
#include "sim/check/clients/replies.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <sstream>
#include <utility>

#include "core/server/session_command.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

using Log = std::vector<Replies::Applied>;

// Places count from 1. A query at place n is answered after the first n entries.
constexpr std::size_t kNowhere = SIZE_MAX;
constexpr std::size_t kComplaintsMax = 10'000;

std::string shortened(const std::string& text) {
    constexpr std::size_t kLengthMax = 80;
    return text.size() <= kLengthMax ? text : text.substr(0, kLengthMax) + "...";
}

constexpr std::size_t kCommandsShown = 5;
constexpr std::size_t kPassesShown = 2;

std::string shown_reply(const std::string& reply) {
    return reply.empty() ? "" : words_of_command(reply);
}

std::string seconds_of(Instant time) {
    const std::string exact = to_string(time);
    return exact.substr(0, exact.size() - 3);
}

std::vector<std::string> words_in(const std::string& text) {
    std::istringstream words(text);
    return {std::istream_iterator<std::string>(words), {}};
}

struct Wrong {
    std::string_view command;
    std::string_view complaint;
};

// What a command is about: its first argument that the complaint names, or else its first one.
// Empty if it has none.
std::string key_of(const Wrong& wrong) {
    const std::vector<std::string> words = words_in(words_of_command(wrong.command));
    if (words.size() < 2) return "";
    const std::vector<std::string> named = words_in(std::string(wrong.complaint));
    const auto found =
        std::find_first_of(words.begin() + 1, words.end(), named.begin(), named.end());
    return found != words.end() ? *found : words[1];
}

// Where each operation may stand.
struct Window {
    std::size_t from = 0;
    std::size_t upto = kNowhere;
};

class Replay {
 public:
    Replay(const Log& log, const std::vector<Operation>& history, Findings& findings)
        : log_(log),
          history_(history),
          findings_(findings),
          windows_(history.size()),
          operation_at_(log.size() + 1, kNowhere),
          replies_(log.size() + 1) {}

    // `name` says in findings which state machine this is.
    void run(Machine& fresh, const char* name) {
        name_ = name;
        place_commands();
        follow_real_time();
        for (std::size_t place = 0; place <= log_.size() && findings_.empty(); ++place) {
            if (place > 0) apply(fresh, place);
            answer_queries(fresh, place);
        }
    }

 private:
    bool answered(std::size_t operation) const {
        return history_[operation].outcome == OperationOutcome::Ok;
    }
    std::string who(std::size_t operation) const {
        return phrase("client {}", history_[operation].client);
    }

    std::string_view body_at(std::size_t place) const {
        return decode_session_command(log_[place - 1].payload.bytes())->body;
    }

    // The last commands up to this place that name the same thing as the wrong one, with the calls
    // of `pass` among them that had something to do. Findings get the event of this place.
    std::vector<Fact> lead_up(std::size_t place, const Wrong& wrong) {
        if (place == 0) return {};
        const Replies::When when = log_[place - 1].first;
        if (when.event != 0) findings_.now(when.event, when.at);
        const std::string key = shared_key(place, key_of(wrong));
        std::map<std::pair<std::size_t, bool>, Fact> facts;
        std::size_t first = place;
        for (std::size_t at = place; at > 0 && facts.size() < kCommandsShown; --at) {
            if (!log_[at - 1].executed) continue;
            const std::string words = words_of_command(body_at(at));
            if (!key.empty() && std::ranges::count(words_in(words), key) == 0) continue;
            first = at;
            facts[{at, true}] =
                at_place(at, phrase("'{}' -> '{}'", words, shown_reply(replies_[at])));
        }
        std::size_t passes = 0;
        for (auto pass = passes_.rbegin(); pass != passes_.rend() && passes < kPassesShown;
             ++pass) {
            if (pass->first <= first) break;
            facts[{pass->first, false}] =
                at_place(pass->first, phrase("pass(), due since {} s", seconds_of(pass->second)));
            ++passes;
        }
        std::vector<Fact> in_order;
        for (auto& [order, fact] : facts) in_order.push_back(std::move(fact));
        return in_order;
    }

    // Empty if no earlier command has this word, as with a value that is unique.
    std::string shared_key(std::size_t place, const std::string& key) const {
        for (std::size_t at = place - 1; at > 0; --at) {
            if (!log_[at - 1].executed) continue;
            if (std::ranges::count(words_in(words_of_command(body_at(at))), key) > 0) return key;
        }
        return "";
    }

    Fact at_place(std::size_t place, const std::string& what) const {
        const Replies::Applied& entry = log_[place - 1];
        return {phrase("entry {}", entry.index), phrase("{} s: {}", seconds_of(entry.time), what),
                entry.first.event};
    }

    // Finds the command of each operation in the log.
    void place_commands() {
        std::map<std::pair<SessionId, uint64_t>, std::size_t> places;
        for (std::size_t i = 0; i < log_.size(); ++i) {
            if (!log_[i].executed) continue;
            const auto command = decode_session_command(log_[i].payload.bytes());
            const auto [at, first] =
                places.emplace(std::pair(command->session, command->sequence), i + 1);
            // The cluster may forget a request id. Then it is unknown which reply a client got.
            if (!first) at->second = kNowhere;
        }
        for (std::size_t i = 0; i < history_.size(); ++i) {
            const Operation& operation = history_[i];
            if (operation.command.read_only() || operation.sequence == 0) continue;
            const auto found = places.find({operation.session, operation.sequence});
            if (found == places.end() || found->second == kNowhere) continue;
            windows_[i] = {found->second, found->second};
            operation_at_[found->second] = i;
        }
    }

    // In the order of all invocations and completions: what stands after what.
    void follow_real_time() {
        std::vector<std::pair<uint64_t, std::size_t>> moments;  // order, and operation * 2 + end
        for (std::size_t i = 0; i < history_.size(); ++i) {
            moments.emplace_back(history_[i].invoked, i * 2);
            if (answered(i)) moments.emplace_back(history_[i].completed, i * 2 + 1);
        }
        std::sort(moments.begin(), moments.end());
        std::size_t answered_upto = 0;
        for (const auto& [order, moment] : moments) {
            const std::size_t i = moment / 2;
            const bool end = moment % 2 == 1;
            const bool placed = windows_[i].upto != kNowhere;
            if (placed && end) answered_upto = std::max(answered_upto, windows_[i].from);
            if (placed && !end && windows_[i].from <= answered_upto) report_order(i, answered_upto);
            if (history_[i].command.read_only() && !end) {
                windows_[i].from = answered_upto;
                if (answered(i)) queries_.push_back(i);
            }
        }
        std::size_t sent_from = kNowhere;  // the first place of all commands that are sent later
        for (auto moment = moments.rbegin(); moment != moments.rend(); ++moment) {
            const std::size_t i = moment->second / 2;
            const bool end = moment->second % 2 == 1;
            if (history_[i].command.read_only()) {
                if (end && sent_from != kNowhere) windows_[i].upto = sent_from - 1;
            } else if (!end && windows_[i].upto != kNowhere) {
                sent_from = std::min(sent_from, windows_[i].from);
            }
        }
    }

    void report_order(std::size_t operation, std::size_t answered_upto) {
        findings_.report(
            kReplies,
            {cluster_fact("has answered the command at index {}", log_[answered_upto - 1].index),
             {who(operation),
              phrase("then sends '{}'", shortened(history_[operation].command.body))},
             cluster_fact("has that command at index {}",
                          log_[windows_[operation].from - 1].index)},
            "the order of the log contradicts real time");
    }

    void apply(Machine& fresh, std::size_t place) {
        const Replies::Applied& entry = log_[place - 1];
        if (const Instant due = fresh.due(); due <= entry.time) passes_.emplace_back(place, due);
        fresh.pass(entry.time);
        if (!entry.executed) return;
        const auto command = decode_session_command(entry.payload.bytes());
        const std::string& reply = replies_[place] = fresh.apply(
            {command->body, entry.index, entry.time, command->session, command->has_limits});
        // This may take as long as the state is large. So it is asked less often for a long log.
        const bool asks = place % (1 + log_.size() / kComplaintsMax) == 0;
        if (const std::string complaint = asks ? fresh.complaint() : ""; !complaint.empty()) {
            findings_.report(kApplicationRule, lead_up(place, {command->body, complaint}),
                             "after '{}' at index {}: {}", words_of_command(command->body),
                             entry.index, complaint);
            return;
        }
        const std::size_t operation = operation_at_[place];
        if (operation == kNowhere || !answered(operation)) return;
        if (history_[operation].result == reply) return;
        std::vector<Fact> facts = lead_up(place, {command->body, ""});
        facts.push_back({who(operation), phrase("gets the reply '{}' to '{}'",
                                                shortened(history_[operation].result),
                                                shortened(history_[operation].command.body))});
        facts.push_back(
            {name_, phrase("replies '{}' at that place, index {}", shortened(reply), entry.index)});
        findings_.report(kReplies, std::move(facts),
                         "a reply does not fit the order of the commands");
    }

    // Answers the queries that fit at this place, in the order in which they were sent.
    void answer_queries(const Machine& fresh, std::size_t place) {
        while (next_ < queries_.size() && windows_[queries_[next_]].from <= place) {
            open_.push_back(queries_[next_++]);
        }
        // A query that was answered before another one was sent must have its place first.
        uint64_t first_end = UINT64_MAX;
        std::erase_if(open_, [&](std::size_t i) {
            const Operation& query = history_[i];
            if (query.invoked < first_end && fresh.query(query.command.body) == query.result) {
                return true;
            }
            first_end = std::min(first_end, query.completed);
            if (place < windows_[i].upto && place < log_.size()) return false;
            report_query(fresh, i, place);
            return true;
        });
    }

    void report_query(const Machine& fresh, std::size_t operation, std::size_t place) {
        const auto index = [&](std::size_t at) {
            return at == 0 ? LogIndex() : log_[at - 1].index;
        };
        const Operation& query = history_[operation];
        std::vector<Fact> facts = lead_up(place, {query.command.body, ""});
        facts.push_back(
            {who(operation), phrase("gets the answer '{}' to the query '{}'",
                                    shortened(query.result), shortened(query.command.body))});
        facts.push_back(
            {name_, phrase("answers that nowhere from index {} to {}; there it answers '{}'",
                           index(windows_[operation].from), index(place),
                           shortened(fresh.query(query.command.body)))});
        findings_.report(kReplies, std::move(facts),
                         "an answer to a query was not true at any time while the query was open");
    }

    const char* name_ = "";
    const Log& log_;
    const std::vector<Operation>& history_;
    Findings& findings_;
    std::vector<Window> windows_;            // by operation
    std::vector<std::size_t> operation_at_;  // by place
    std::vector<std::string> replies_;       // of the fresh state machine, by place
    std::vector<std::pair<std::size_t, Instant>>
        passes_;                        // places at which it was due, and since when
    std::vector<std::size_t> queries_;  // answered ones, in the order in which they were sent
    std::size_t next_ = 0;              // the first query that may only stand later
    std::vector<std::size_t> open_;     // may stand here or later
};

}  // namespace

void Replies::on_apply(const AppliedEntry& entry, When when) {
    if (!log_.empty() && entry.index != log_.back().index.next()) return;
    log_.push_back({entry.index, entry.entry.payload, entry.time, entry.executed, when});
}

void Replies::on_apply_again(const AppliedEntry& entry, When when) {
    if (!log_.empty() && entry.index <= log_.back().index && entry.index >= log_.front().index) {
        const std::size_t place = entry.index.value() - log_.front().index.value();
        const Applied& known = log_[place];
        const bool same = known.payload.digest() == entry.entry.payload.digest() &&
                          known.time == entry.time && known.executed == entry.executed;
        if (same) return;
        log_.resize(place);
    }
    on_apply(entry, when);
}

void Replies::on_library_apply(const AppliedEntry& entry, When when) {
    if (!log_.empty() && entry.index <= log_.back().index) return;
    log_.push_back({entry.index, entry.entry.payload, entry.time, entry.executed, when});
}

void Replies::judge(std::unique_ptr<Machine> fresh, const std::vector<Operation>& history,
                    Findings& findings) const {
    const MakeMachine model = fresh->model();
    Replay(log_, history, findings).run(*fresh, "the application alone");
    if (model == nullptr || !findings.empty()) return;
    Replay(log_, history, findings).run(*model(), "the model");
}

}  // namespace wavetank
