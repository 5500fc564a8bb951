// The page of a whole session or hunt: its causes, and its scenarios by seeds. It is one HTML file
// without scripts, and links to the pages of failures.
#pragma once

#include <iosfwd>
#include <string>

#include "reports/ci/overview.h"

namespace wavetank {

// `file` is where the page is stored. Its links are relative, so that folders can move together.
void write_overview_page(std::ostream& out, const Overview& overview, const std::string& file);

}  // namespace wavetank
