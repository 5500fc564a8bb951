// What comes from a word processor or from another language: invisible characters, curly quotes,
// and comments with slashes. The tokens after such a mark mean nothing, so the parser would report
// many mistakes and not their cause.
#pragma once

#include <vector>

#include "core/config/tokens.h"

namespace wavetank {

// One mistake for each cause, at its first place, in the order of the file. Comments and closed
// texts may have any character.
std::vector<Mistake> find_foreign_marks(const std::vector<Token>& tokens);

}  // namespace wavetank
