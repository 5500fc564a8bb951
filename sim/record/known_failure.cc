// A message is compared with the finding as it is, and with the finding in its earlier words.
#include "sim/record/known_failure.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "core/base/demangle.h"

namespace wavetank {
namespace {

// Users copy the words of a finding into `known_failure`, so a release has promised them. Whoever
// rewords a finding adds a row, below the name of the last release that had the earlier words. The
// newest release comes first. tools/releases/check --kind texts says when a row is missing.
struct Rewording {
    std::string_view now;      // each "{}" stands for a number
    std::string_view earlier;  // with the same numbers, in the same order
};
constexpr Rewording kRewordings[] = {
    // The words of 0.5.0
    {", and has no leader", ""},
    // The words of 0.4.0
    {"snapshot decode error: it hands out", "nil snapshot: it hands out"},
    {"may not have been made: its leader", "was not made: its leader"},
    // The words of 0.2.0
    {"the cluster answered no client operation within ",
     "the leader answered no client operation within "},
    {"server {} has applied up to {} and the leader up to {}",
     "the log of server {} ends at {} and that of the leader at {}"},
    {", and has applied ", ", and has committed "},
    {"has applied only up to 0", "does not know of any committed entry"},
    {"has applied only up to {}", "knows only that entry {} is committed"},
    {"breaks a rule of the course: nil snapshot: it hands out a snapshot of 0 bytes",
     "panic: the Raft hands out an empty snapshot"},
    {"does the library use addresses, memory that it has not set, real threads, files, or globals "
     "that outlive a run, as those of Go do?",
     "does the library use addresses, memory that it has not set, real threads, files or globals, "
     "or the time or random numbers in the constructor of a global?"},
};

// Findings that a release reported under another rule. A known failure of that rule still covers
// them.
struct MovedFinding {
    std::string_view rule;
    std::string_view words;  // a part of the finding, in the words of any release; empty: any
    std::string_view earlier_rule;
    std::string_view earlier_text = {};  // empty: as now
};
constexpr MovedFinding kMovedFindings[] = {
    {kStateMachineSafety, " commits another entry ", kDurableQuorum},
    {kReplyTruth, " answers ", kRequests},
    {kReplyTruth, " accepts ", kRequests},
    {kReplyTruth, " tells client ", kRequests},
    {kRequestScope, " passes something else ", kRequests},
    {kSessionRules, " asks to keep the replies ", kClientRules},
    {kReplyTruth, " reports ", kStatus},
    {kStorageGrowth, "", kBounds},
    {kLivenessRule, " messages without progress", kProgressRule,
     "more than 200000000 events; is there a loop?"},
    {kEqualsPrefix, "cannot be loaded", kCrashRule,
     "CHECK failed: snapshot_can_be_loaded at sim/world/own_server.cc:120"},
    {kRecovery, "to be applied", kCrashRule,
     "CHECK failed: replica_->raft().forked() at sim/world/own_server.cc:121"},
    {kBackupTruth, "new cluster, cannot be loaded", kCrashRule,
     "CHECK failed: state_can_be_loaded at sim/timeline/backups.cc:249"},
};

// The rules and words of the findings about a library that earlier releases did not have.
constexpr std::pair<std::string_view, std::string_view> kEarlyFindings[] = {
    {kLeaderAppendOnly, " from its log while it leads "},
    {kLeaderCompleteness, ", but lacks the committed entry "},
    {kLogMatching, "two logs differ before an entry that both have"},
    {kReadIndex, " answers a read without the acknowledged write "},
    {kRequestScope, ", which no request has asked for"},
    {kTruncation, " removes the committed entry "},
    {kVoteTruth, " forgets its vote for "},
};

// If `text` begins with the present words, removes them, and returns the earlier ones.
std::optional<std::string> take_reworded(const Rewording& words, std::string_view* text) {
    constexpr std::string_view kNumber = "{}";
    std::string earlier(words.earlier);
    std::string_view rest = *text;
    for (std::string_view now = words.now; !now.empty();) {
        const std::string_view fixed = now.substr(0, now.find(kNumber));
        if (!rest.starts_with(fixed)) return std::nullopt;
        rest.remove_prefix(fixed.size());
        if (fixed == now) break;
        now.remove_prefix(fixed.size() + kNumber.size());
        const std::string_view number = rest.substr(0, rest.find_first_not_of("0123456789"));
        earlier.replace(earlier.find(kNumber), kNumber.size(), number);
        rest.remove_prefix(number.size());
    }
    *text = rest;
    return earlier;
}

std::string in_earlier_words(const Rewording& words, std::string_view text) {
    std::string out;
    while (!text.empty()) {
        if (const std::optional<std::string> earlier = take_reworded(words, &text)) {
            out += *earlier;
        } else {
            out += text.front();
            text.remove_prefix(1);
        }
    }
    return out;
}

template <class Test>
bool holds_in_some_release(std::string text, const Test& test) {
    for (const Rewording& words : kRewordings) {
        if (test(text)) return true;
        text = in_earlier_words(words, text);
    }
    return test(text);
}

bool is_part_of(std::string_view text, const KnownFailure& failure) {
    const std::string& message = failure.message;
    const auto is_digit = [&](std::size_t at) { return text[at] >= '0' && text[at] <= '9'; };
    const auto cuts_number = [&](std::size_t at) {
        return at > 0 && at < text.size() && is_digit(at - 1) && is_digit(at);
    };
    const bool is_line = message.starts_with("line ");
    const auto is_reference = [&](std::size_t at) {
        return failure.rule == kTimelineRule && at > 0 &&
               (is_line || text.substr(0, at).ends_with("step \""));
    };
    for (std::size_t at = text.find(message); at != std::string_view::npos;
         at = text.find(message, at + 1)) {
        if (!cuts_number(at) && !cuts_number(at + message.size()) && !is_reference(at)) return true;
    }
    return false;
}

}  // namespace

bool precedes_harm(std::string_view oracle, std::string_view text) {
    return std::ranges::any_of(kEarlyFindings, [&](const auto& early) {
        return early.first == oracle && text.find(early.second) != text.npos;
    });
}

void accept_early_finding(Finding* finding, std::vector<Check>* checks) {
    finding->verdict = Verdict::Pass;
    finding->facts.clear();
    checks->push_back({"the first wrong step in a log or a read",
                       "it may belong to a known failure that has occurred", true});
}

std::string_view rule_split_from(std::string_view rule) {
    const auto* moved = std::ranges::find(kMovedFindings, rule, &MovedFinding::earlier_rule);
    return moved == std::end(kMovedFindings) ? "" : moved->rule;
}

bool KnownFailure::covers(std::string_view oracle, std::string_view text) const {
    if (oracle == kTesterRule && rule == kCrashRule) {  // as 0.3.0 has reported it
        return covers(rule,
                      std::string(text.substr(0, text.find('\n'))) +
                          "\nthe worker process ended before its result: exited with status 1");
    }
    if (oracle != rule) {
        return std::ranges::any_of(kMovedFindings, [&](const MovedFinding& moved) {
            const auto has_words = [&](std::string_view each) {
                return each.find(moved.words) != each.npos;
            };
            return moved.rule == oracle && moved.earlier_rule == rule &&
                   holds_in_some_release(std::string(text), has_words) &&
                   covers(rule, moved.earlier_text.empty() ? text : moved.earlier_text);
        });
    }
    if (message.empty()) return true;
    std::size_t end = text.find('\n');
    if (rule == kCrashRule && end != std::string_view::npos) end = text.find('\n', end + 1);
    // Up to 0.6.0, the place of a crash was a mangled name.
    const KnownFailure readable{rule, rule == kCrashRule ? demangled(message) : message};
    return holds_in_some_release(std::string(text.substr(0, end)), [&](std::string_view line) {
        return is_part_of(line, *this) || is_part_of(line, readable);
    });
}

}  // namespace wavetank
