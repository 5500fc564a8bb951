// The term, role, vote and commit index of one start of a server, from the lines that it prints.
//
// A line of a log may be early, because what it tells is not durable yet, or late, because another
// thread was faster. So it proves only that the server has had this state at some time: a role or a
// vote needs its term in the same line, a line of an earlier term is ignored, and a crash may take
// any state back. A leader without a term has that of its candidacy. Only a report line
// ("wavetank: term=7 role=leader") promises more.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"
#include "core/system/wavetank_system.h"
#include "sim/hosting/exec/printed_log.h"
#include "sim/hosting/exec/text_pattern.h"

namespace wavetank {

// From a value of --status.
Result<TextPattern> status_pattern(std::string_view text);
// Which of "role", "term", "vote" and "commit" it shows.
std::set<std::string_view> kinds_of_facts(const TextPattern& pattern);

// What the lines of servers have named so far.
struct PrintedKinds {
    bool candidate = false;
    bool follower = false;
    bool vote = false;
    bool report = false;
    bool entry = false;
    std::set<std::size_t> patterns = {};  // the places of those that have matched
};

class PrintedStatus {
 public:
    // The patterns outlive it, and so does `kinds`, to which it adds those of its own lines.
    PrintedStatus(const std::vector<TextPattern>& patterns, uint32_t id, uint32_t servers,
                  PrintedKinds& kinds)
        : patterns_(patterns), id_(id), servers_(servers), kinds_(kinds) {}

    // An error for a report line or a line of the log that is wrong.
    std::optional<Error> on_line(std::string_view line);

    // Its indexes are all the commit index.
    const wt_state& state() const { return state_; }
    const PrintedLog& log() const { return log_; }
    bool is_reported() const { return is_reported_; }
    // False until a line has named its term. It has no role then.
    bool has_state() const { return has_state_; }

 private:
    std::optional<Error> on_report(std::string_view fields);
    void on_match(std::size_t place, const TextPattern::Values& values);

    const std::vector<TextPattern>& patterns_;
    uint32_t id_;
    uint32_t servers_;
    PrintedKinds& kinds_;
    wt_state state_{};
    PrintedLog log_;
    bool has_state_ = false;
    bool is_reported_ = false;
};

}  // namespace wavetank
