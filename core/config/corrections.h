// A message offers only a correction that works in its file. To know that, the file is read again
// with each candidate in the place of the mistake.
#pragma once

#include <functional>
#include <span>
#include <string_view>
#include <vector>

#include "core/config/tokens.h"

namespace wavetank {

// Appends the best correction of each mistake to its message, if one of them works. `mistakes_in`
// returns all mistakes of a text, and has found `count` in this one. The work is limited, so the
// mistakes of a very large file may get none.
void offer_corrections(std::string_view text, std::size_t count, std::span<Mistake> mistakes,
                       const std::function<std::vector<Mistake>(std::string_view)>& mistakes_in);

}  // namespace wavetank
