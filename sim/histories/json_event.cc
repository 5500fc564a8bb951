// The values and keys of operations keep their types.
#include "sim/histories/json_event.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

namespace wavetank {
namespace {

// Some converters keep the colon: ":invoke".
void make_keyword(Edn& value) {
    if (value.type != Edn::Type::String || value.text.empty()) return;
    value.type = Edn::Type::Atom;
    if (!value.text.starts_with(':')) value.text.insert(0, ":");
}

}  // namespace

bool looks_like_json(std::string_view text) {
    const auto take = [&](char wanted) {
        text.remove_prefix(std::min(text.find_first_not_of(" \t\n"), text.size()));
        const bool found = text.starts_with(wanted);
        if (found) text.remove_prefix(1);
        return found;
    };
    take('[');
    if (!take('{') || !take('"')) return false;
    text.remove_prefix(std::min(text.find('"'), text.size()));
    if (!take('"') || !take(':')) return false;
    // In EDN, {"note" :slow} has a keyword here.
    return text.find_first_of(" \t\n\"[{-0123456789") == 0 || text.starts_with("null") ||
           text.starts_with("true") || text.starts_with("false");
}

void add_keywords(Edn& event) {
    std::vector<Edn> items;
    items.reserve(event.items.size());
    for (std::size_t i = 0; i + 1 < event.items.size(); i += 2) {
        Edn& name = event.items[i];
        Edn& value = event.items[i + 1];
        make_keyword(name);
        // A program that writes all fields of a struct has "key": null for no key.
        if (name.text == ":key" && value.is_nil()) continue;
        const bool is_nemesis =
            name.text == ":process" && (value.text == "nemesis" || value.text == ":nemesis");
        if (is_nemesis || name.text == ":type" || name.text == ":f" || name.text == ":error") {
            make_keyword(value);
        }
        items.push_back(std::move(name));
        items.push_back(std::move(value));
    }
    event.items = std::move(items);
}

}  // namespace wavetank
