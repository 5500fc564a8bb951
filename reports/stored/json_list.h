// Cuts a JSON object with one very long list into parts, which a parser can then read one by one.
#pragma once

#include <functional>
#include <iosfwd>
#include <string>
#include <string_view>

#include "core/base/result.h"

namespace wavetank {

// Passes each object in the list `field` of the outermost object to `element`. Returns the rest of
// the text, in which that list is empty. The parser of the parts must find their mistakes.
Result<std::string> split_json_list(std::istream& in, std::string_view field,
                                    const std::function<void(std::string_view)>& element);

}  // namespace wavetank
