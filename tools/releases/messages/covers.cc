// known_failure_covers KNOWN FOUND: prints the positions of the known failures that cover no
// finding. Both files have items "RULE: MESSAGE", each with a zero byte after it.
#include <algorithm>
#include <fstream>
#include <iostream>
#include <vector>

#include "sim/record/known_failure.h"

namespace {

std::vector<wavetank::KnownFailure> items_in(const char* file) {
    std::vector<wavetank::KnownFailure> items;
    std::ifstream in(file);
    for (std::string item; std::getline(in, item, '\0');) {
        const std::size_t colon = item.find(": ");
        items.push_back({.rule = item.substr(0, colon), .message = item.substr(colon + 2)});
    }
    return items;
}

}  // namespace

int main(int count, char** words) {
    if (count != 3) {
        std::cerr << "usage: known_failure_covers KNOWN FOUND\n";
        return 1;
    }
    const auto known = items_in(words[1]);
    const auto found = items_in(words[2]);
    for (std::size_t i = 0; i < known.size(); ++i) {
        const auto covers = [&](const auto& each) {
            return known[i].covers(each.rule, each.message);
        };
        if (std::ranges::none_of(found, covers)) std::cout << i << "\n";
    }
}
