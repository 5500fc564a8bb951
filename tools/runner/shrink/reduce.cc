// The order in which edits are tried: what removes most comes first.
#include "tools/runner/shrink/reduce.h"

#include <algorithm>
#include <memory>

#include "scenarios/language/schema.h"
#include "tools/runner/shrink/edits.h"

namespace wavetank {
namespace {

// For changes after which the present seed rarely fails.
constexpr uint64_t kOtherSeeds = 40;
// A scenario with more servers or parts than this is worth more runs.
constexpr uint32_t kFewServers = 3;
constexpr std::size_t kFewParts = 10;
constexpr uint64_t kManySeeds = 300;
constexpr int kDepthMax = 8;
// A longer list is first cut by groups of its elements, because a run for each takes too long.
constexpr std::size_t kShortList = 20;

class Reducer {
 public:
    Reducer(FailingScenario start, const Trial& trial, const std::function<bool()>& time_is_over)
        : now_(std::move(start)), trial_(trial), time_is_over_(time_is_over) {}

    FailingScenario run() {
        std::string before;
        do {
            before = now_.text;
            leave_out_groups();
            for (int depth = 1; depth <= kDepthMax && !time_is_over_(); ++depth) leave_out(depth);
            take_out_servers(kOtherSeeds, 1);
            if (!time_is_over_()) simplify();
            if (now_.text == before) leave_out_with_other_seeds();
            if (now_.text == before) take_out_servers(kManySeeds, kFewServers);
        } while (now_.text != before && !time_is_over_());
        return now_;
    }

    FailingScenario with_few_servers() {
        take_out_servers(kManySeeds, kFewServers);
        return now_;
    }

    FailingScenario leave_out_needless() {
        std::string before;
        do {
            before = now_.text;
            leave_out(1);
            // A step without one of its fields would be another step.
            const int step =
                message_of(now_.text)->GetDescriptor()->FindFieldByName("step")->number();
            if (!time_is_over_()) {
                leave_out(2, [&](const Edit& edit) { return edit.path[0] == step; });
            }
        } while (now_.text != before && !time_is_over_());
        return now_;
    }

 private:
    std::string with(const std::vector<Edit>& edits) const {
        const auto file = message_of(now_.text);
        make_edits(edits, file.get());
        return text_of_file(*file);
    }

    // Tries each edit alone.
    std::vector<bool> try_each(const std::vector<Edit>& edits) const {
        std::vector<Attempt> attempts;
        for (const Edit& edit : edits) attempts.push_back({with({edit}), {now_.seed}});
        std::vector<bool> good;
        for (const auto& seed : trial_(attempts)) good.push_back(seed.has_value());
        return good;
    }

    // Makes as many of these edits together as possible.
    void make(const std::vector<Edit>& edits) {
        std::vector<Edit> made;
        add(edits, &made);
        now_.text = with(made);
    }
    void add(const std::vector<Edit>& edits, std::vector<Edit>* made) {
        if (edits.empty() || time_is_over_()) return;
        std::vector<Edit> all = *made;
        all.insert(all.end(), edits.begin(), edits.end());
        if (trial_({{with(all), {now_.seed}}})[0]) {
            *made = std::move(all);
            return;
        }
        if (edits.size() == 1) return;
        const auto middle = edits.begin() + static_cast<std::ptrdiff_t>(edits.size() / 2);
        add({edits.begin(), middle}, made);
        add({middle, edits.end()}, made);
    }

    void leave_out_groups() {
        std::vector<Edit> elements = omissions(*message_of(now_.text), 1);
        std::erase_if(elements, [](const Edit& edit) { return edit.path.back() == kWhole; });
        if (elements.size() > kShortList) make(elements);
    }

    void leave_out(
        int depth,
        const std::function<bool(const Edit&)>& stays = [](const Edit&) { return false; }) {
        std::vector<Edit> edits = omissions(*message_of(now_.text), depth);
        std::erase_if(edits, stays);
        const std::vector<bool> good = try_each(edits);
        std::vector<Edit> useful;
        for (std::size_t i = 0; i < edits.size(); ++i) {
            if (good[i]) useful.push_back(edits[i]);
        }
        make(useful);
    }

    void simplify() {
        const std::vector<std::vector<Edit>> places = simpler_values(*message_of(now_.text));
        std::vector<Edit> all;
        for (const std::vector<Edit>& place : places) {
            all.insert(all.end(), place.begin(), place.end());
        }
        const std::vector<bool> good = try_each(all);
        std::vector<Edit> simplest;
        std::size_t next = 0;
        for (const std::vector<Edit>& place : places) {
            const auto end = good.begin() + static_cast<std::ptrdiff_t>(next + place.size());
            const auto first =
                std::find(good.begin() + static_cast<std::ptrdiff_t>(next), end, true);
            if (first != end)
                simplest.push_back(all[static_cast<std::size_t>(first - good.begin())]);
            next += place.size();
        }
        make(simplest);
    }

    // Keeps the text if it fails with the present seed, or with one from 1 to `last_seed`.
    void try_seeds(const std::string& text, uint64_t last_seed) {
        std::vector<uint64_t> seeds = {now_.seed};
        for (uint64_t seed = 1; seed <= last_seed; ++seed) seeds.push_back(seed);
        if (const auto seed = trial_({{text, seeds}})[0]) now_ = {text, *seed};
    }

    // Many parts only matter for the timing of one seed. The last one is tried first, so the places
    // of the others stay.
    void leave_out_with_other_seeds() {
        const std::vector<Edit> edits = omissions(*message_of(now_.text), 1);
        if (edits.size() <= kFewParts) return;
        for (auto edit = edits.rbegin(); edit != edits.rend() && !time_is_over_(); ++edit) {
            try_seeds(with({*edit}), kOtherSeeds);
        }
    }

    void take_out_servers(uint64_t last_seed, uint32_t servers_min) {
        for (uint32_t server = servers_in(*message_of(now_.text)); server > 0; --server) {
            const auto file = message_of(now_.text);
            if (servers_in(*file) <= servers_min || time_is_over_()) return;
            take_out_server(server, file.get());
            try_seeds(text_of_file(*file), last_seed);
        }
    }

    FailingScenario now_;
    const Trial& trial_;
    const std::function<bool()>& time_is_over_;
};

}  // namespace

FailingScenario reduce(FailingScenario start, const Trial& trial,
                       const std::function<bool()>& time_is_over) {
    return Reducer(std::move(start), trial, time_is_over).run();
}

FailingScenario with_few_servers(FailingScenario start, const Trial& trial,
                                 const std::function<bool()>& time_is_over) {
    return Reducer(std::move(start), trial, time_is_over).with_few_servers();
}

FailingScenario leave_out_needless(FailingScenario start, const Trial& trial,
                                   const std::function<bool()>& time_is_over) {
    return Reducer(std::move(start), trial, time_is_over).leave_out_needless();
}

}  // namespace wavetank
