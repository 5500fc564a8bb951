// The known failures of a session or a hunt (sim/record/known_failure.h): which were declared, how
// often each one occurred, and which are gone.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "reports/run_entry.h"
#include "sim/record/known_failure.h"

namespace wavetank {

inline bool is_known(const Finding& finding) {
    return finding.kind == Finding::Kind::Known;
}
// The first known failure of a run; null if it has none.
const Finding* first_known(const RunRecord& record);
// True if the run failed after a known failure, so that it may be a consequence.
bool follows_known(const RunRecord& record);

// As --known-failure takes it: "crash: Assertion".
std::string words_of(const KnownFailure& failure);

class KnownFailures {
 public:
    // The findings of one site (Finding::site), with the first one by scenario and seed.
    struct Occurrence {
        uint64_t runs = 0;
        std::string label;
        uint64_t seed = 0;
        std::string message;
    };
    struct Declared {
        KnownFailure failure;
        std::string file;   // that declares it; empty: an option, which holds for all runs
        uint64_t runs = 0;  // in which it occurred
        std::map<std::string, Occurrence> by_site = {};
        bool is_checked = true;  // some of its runs can break its rule
    };

    // A second declaration of the same rule and message in the same place is ignored.
    void declare(const KnownFailure& failure, const std::string& file);
    const std::vector<Declared>& declared() const { return declared_; }
    // Whether such a finding is known for a run of this file.
    bool covers(const std::string& file, std::string_view oracle, std::string_view message) const;

    // Says of each declaration whether a run that it holds for can break its rule.
    void set_checked(const std::function<bool(const Declared&)>& is_checked);

    void count(const RunEntry& entry);
    // A limit over many seeds of this file is broken. It counts as one run.
    void count_limit(const std::string& file, std::string_view message);
    // The runs that passed with a known failure.
    uint64_t passed() const { return passed_; }

    // A sentence for each one that never occurred, although runs passed that could have had it.
    std::vector<std::string> gone() const;
    // The same for those that no run could have had.
    std::vector<std::string> unchecked() const;
    // A line for each site at which one occurred, and for each one that is gone.
    std::string lines() const;

    enum class WhenGone : uint8_t {
        Silent,  // these runs are only a part of all
        Tell,
        Fail,
    };
    void set(WhenGone when_gone) { when_gone_ = when_gone; }
    // True if runs that all passed must fail together.
    bool fails() const { return must_occur() && !gone().empty(); }
    bool must_occur() const { return when_gone_ == WhenGone::Fail; }

 private:
    std::vector<Declared> declared_;
    std::map<std::string, uint64_t> passed_by_file_;  // the empty name has the sum
    uint64_t passed_ = 0;
    uint64_t failed_after_ = 0;  // see follows_known
    WhenGone when_gone_ = WhenGone::Silent;
};

}  // namespace wavetank
