// Prints the parts of a scenario in order.
#include "scenarios/language/print.h"

#include "scenarios/language/fields/setup_fields.h"
#include "scenarios/language/fields/timeline.h"

namespace wavetank {

std::string print_scenario(const Setup& setup) {
    TextTree tree;
    tree.add("name", setup.name);
    tree.add("story", setup.story);
    for (const uint64_t seed : setup.seeds) tree.add("seed", seed);
    if (setup.sample.seeds > 0) {
        TextTree sample;
        sample.add("seeds", setup.sample.seeds);
        if (setup.sample.situations_min > 1)
            sample.add("situations_min", setup.sample.situations_min);
        tree.add("sample", std::move(sample));
    }
    tree.add("servers", setup.servers);
    print_conditions(setup, &tree);
    for (const Step& step : setup.timeline) {
        tree.add("step", print_step(step, setup.network));
    }
    print_end(setup, &tree);
    return tree.layout();
}

std::string print_settings(const Setup& setup) {
    TextTree tree;
    print_conditions(setup, &tree);
    print_end(setup, &tree);
    return tree.layout();
}

}  // namespace wavetank
