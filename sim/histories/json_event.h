// A history in JSON has the events of Jepsen as objects, in an array or one after the other:
//   {"process": 0, "type": "invoke", "f": "cas", "value": [1, 2]}
// This is the form that elle-cli reads. JSON has no keywords, so it has strings in their places.
#pragma once

#include <string_view>

#include "sim/histories/edn.h"

namespace wavetank {

// True if the first event begins with a name in quotes and a colon.
bool looks_like_json(std::string_view text);

// Makes keywords of the names of the fields, and of the values that are keywords in EDN.
void add_keywords(Edn& event);

}  // namespace wavetank
