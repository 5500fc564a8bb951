// First determines where each operation may stand in the log, then applies the log again.
#include "sim/check/clients/replies.h"

#include <algorithm>
#include <map>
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

// Where each operation may stand.
struct Window {
    std::size_t from = 0;
    std::size_t upto = kNowhere;
};

class Replay {
 public:
    Replay(const Log& log, const Watches& watches, const std::vector<Operation>& history,
           Findings& findings)
        : log_(log),
          watches_(watches),
          history_(history),
          findings_(findings),
          windows_(history.size()),
          operation_at_(log.size() + 1, kNowhere) {}

    // `name` says in findings which state machine this is.
    void run(Machine& fresh, const char* name) {
        name_ = name;
        place_commands();
        follow_real_time();
        for (std::size_t place = 0; place <= log_.size() && findings_.empty(); ++place) {
            if (place > 0) apply(fresh, place);
            answer_queries(fresh, place);
            if (place > 0) watches_.judge(fresh, log_[place - 1].index, findings_);
        }
    }

 private:
    bool answered(std::size_t operation) const {
        return history_[operation].outcome == OperationOutcome::Ok;
    }
    std::string who(std::size_t operation) const {
        return phrase("client {}", history_[operation].client);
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
        fresh.pass(entry.time);
        if (!entry.executed) return;
        const auto command = decode_session_command(entry.payload.bytes());
        const std::string reply =
            fresh.apply({command->body, entry.index, entry.time, command->session});
        // This may take as long as the state is large. So it is asked less often for a long log.
        const bool asks = place % (1 + log_.size() / kComplaintsMax) == 0;
        if (const std::string complaint = asks ? fresh.complaint() : ""; !complaint.empty()) {
            findings_.report(kApplicationRule, "after '{}' at index {}: {}",
                             words_of_command(command->body), entry.index, complaint);
            return;
        }
        const std::size_t operation = operation_at_[place];
        if (operation == kNowhere || !answered(operation)) return;
        if (history_[operation].result == reply) return;
        findings_.report(kReplies,
                         {{who(operation), phrase("gets the reply '{}' to '{}'",
                                                  shortened(history_[operation].result),
                                                  shortened(history_[operation].command.body))},
                          {name_, phrase("replies '{}' at that place, index {}", shortened(reply),
                                         entry.index)}},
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
        findings_.report(
            kReplies,
            {{who(operation), phrase("gets the answer '{}' to the query '{}'",
                                     shortened(query.result), shortened(query.command.body))},
             {name_, phrase("answers that nowhere from index {} to {}; there it answers '{}'",
                            index(windows_[operation].from), index(place),
                            shortened(fresh.query(query.command.body)))}},
            "an answer to a query is out of date, or was never right");
    }

    const char* name_ = "";
    const Log& log_;
    const Watches& watches_;
    const std::vector<Operation>& history_;
    Findings& findings_;
    std::vector<Window> windows_;            // by operation
    std::vector<std::size_t> operation_at_;  // by place
    std::vector<std::size_t> queries_;       // answered ones, in the order in which they were sent
    std::size_t next_ = 0;                   // the first query that may only stand later
    std::vector<std::size_t> open_;          // may stand here or later
};

}  // namespace

void Replies::on_apply(const AppliedEntry& entry) {
    if (!log_.empty() && entry.index != log_.back().index.next()) return;
    log_.push_back({entry.index, entry.entry.payload, entry.time, entry.executed});
}

void Replies::on_apply_again(const AppliedEntry& entry) {
    if (!log_.empty() && entry.index <= log_.back().index && entry.index >= log_.front().index) {
        const std::size_t place = entry.index.value() - log_.front().index.value();
        const Applied& known = log_[place];
        const bool same = known.payload.digest() == entry.entry.payload.digest() &&
                          known.time == entry.time && known.executed == entry.executed;
        if (same) return;
        log_.resize(place);
    }
    on_apply(entry);
}

void Replies::judge(std::unique_ptr<Machine> fresh, const std::vector<Operation>& history,
                    Findings& findings) const {
    const MakeMachine model = fresh->model();
    Replay(log_, watches_, history, findings).run(*fresh, "the application alone");
    if (model == nullptr || !findings.empty()) return;
    Replay(log_, watches_, history, findings).run(*model(), "the model");
}

}  // namespace wavetank
