// Leaves out halves of the faults, then halves of these, and at last single ones.
#include "tools/runner/shrink/needed_faults.h"

#include <algorithm>
#include <numeric>
#include <span>

#include "scenarios/language/schema.h"

namespace wavetank {
namespace {

using Places = std::vector<std::size_t>;

bool has(const Places& places, std::size_t place) {
    return std::find(places.begin(), places.end(), place) != places.end();
}

class Search {
 public:
    Search(const FailingScenario& scenario, const std::vector<Edit>& faults, Trials& trials,
           const std::function<bool()>& time_is_over)
        : scenario_(scenario), faults_(faults), trials_(trials), time_is_over_(time_is_over) {}

    std::string text_without(const Places& left_out) const {
        std::vector<Edit> edits;
        for (const std::size_t place : left_out) edits.push_back(faults_[place]);
        const auto file = message_of(scenario_.text);
        make_edits(edits, file.get());
        return text_of_file(*file);
    }
    bool fails_without(const Places& left_out) const {
        return trials_.try_all({{text_without(left_out), {scenario_.seed}}})[0].has_value();
    }
    void leave_out(std::span<const std::size_t> some, Places* left_out) const {
        if (some.empty() || time_is_over_()) return;
        Places more = *left_out;
        more.insert(more.end(), some.begin(), some.end());
        if (fails_without(more)) {
            *left_out = std::move(more);
            return;
        }
        if (some.size() == 1) return;
        leave_out(some.first(some.size() / 2), left_out);
        leave_out(some.subspan(some.size() / 2), left_out);
    }
    Places others(const Places& places) const {
        Places rest;
        for (std::size_t i = 0; i < faults_.size(); ++i) {
            if (!has(places, i)) rest.push_back(i);
        }
        return rest;
    }

 private:
    const FailingScenario& scenario_;
    const std::vector<Edit>& faults_;
    Trials& trials_;
    const std::function<bool()>& time_is_over_;
};

}  // namespace

EnoughFaults enough_faults(const FailingScenario& scenario, const std::vector<Edit>& faults,
                           Trials& trials, const std::function<bool()>& time_is_over) {
    const Search search(scenario, faults, trials, time_is_over);
    Places needless;
    search.leave_out(search.others({}), &needless);
    // One that was needed before others were left out may not be needed now.
    for (const std::size_t place : search.others(needless)) {
        search.leave_out(std::span(&place, 1), &needless);
    }
    const Places enough = search.others(needless);
    EnoughFaults found{.all = {}, .text = search.text_without(needless)};
    for (const std::size_t place : enough) {
        NeededFault& needed = found.all.emplace_back(NeededFault{.fault = place, .instead = {}});
        Places left_out{place};
        if (time_is_over() || !search.fails_without(left_out)) continue;
        std::sort(needless.begin(), needless.end());
        search.leave_out(needless, &left_out);
        if (time_is_over()) continue;
        for (const std::size_t other : search.others(left_out)) {
            if (!has(enough, other)) needed.instead.push_back(other);
        }
    }
    found.complete = !time_is_over();
    return found;
}

}  // namespace wavetank
