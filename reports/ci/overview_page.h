// The page of a whole session or hunt: its causes, and its scenarios by seeds. It is one HTML file
// without scripts, and links to the pages of failures.
#pragma once

#include <iosfwd>
#include <map>
#include <string>

#include "reports/ci/overview.h"

namespace wavetank {

using Stories = std::map<std::string, std::string>;  // by file

// Of selected scenarios, whose type belongs to a higher layer.
template <class Scenarios>
Stories stories_of(const Scenarios& scenarios) {
    Stories stories;
    for (const auto& each : scenarios) {
        if (each.setup && !each.file.empty()) stories[each.file] = each.setup->story;
    }
    return stories;
}

// `file` is where the page is stored. Its links are relative, so that folders can move together.
void write_overview_page(std::ostream& out, const Overview& overview, const std::string& file,
                         const Stories& stories);

}  // namespace wavetank
