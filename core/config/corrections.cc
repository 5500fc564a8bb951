// A candidate works if no mistake lies within it. Of those, the one that leaves the fewest mistakes
// elsewhere is the best.
#include "core/config/corrections.h"

#include <fmt/format.h>

#include <algorithm>

namespace wavetank {
namespace {

constexpr std::size_t kTriedBytesMax = 4 << 20;

std::size_t offset_of(std::string_view text, Place place) {
    std::size_t line_start = 0;
    for (int line = 1; line < place.line; ++line) line_start = text.find('\n', line_start) + 1;
    return line_start + static_cast<std::size_t>(place.column) - 1;
}

std::string with_correction(std::string_view text, const Mistake::Repair& repair,
                            const Mistake::Correction& correction) {
    return fmt::format("{} {} {}", text.substr(0, offset_of(text, repair.from)), correction.text,
                       text.substr(offset_of(text, repair.to)));
}

bool has_mistake(const std::vector<Mistake>& mistakes, Place from,
                 const Mistake::Correction& correction) {
    const Place to{from.line, from.column + static_cast<int>(correction.text.size())};
    return std::any_of(mistakes.begin(), mistakes.end(),
                       [&](const Mistake& each) { return each.place > from && each.place <= to; });
}

}  // namespace

void offer_corrections(std::string_view text, std::size_t count, std::span<Mistake> mistakes,
                       const std::function<std::vector<Mistake>(std::string_view)>& mistakes_in) {
    std::size_t tried_bytes = 0;
    for (Mistake& mistake : mistakes) {
        const Mistake::Repair& repair = mistake.repair;
        const Mistake::Correction* best = nullptr;
        std::size_t fewest = SIZE_MAX;
        for (const Mistake::Correction& each : repair.corrections) {
            if (fewest < count || (best != nullptr && !best->is_example && each.is_example)) break;
            tried_bytes += text.size();
            if (tried_bytes > kTriedBytesMax) break;
            const std::vector<Mistake> left = mistakes_in(with_correction(text, repair, each));
            if (left.size() >= fewest || has_mistake(left, repair.from, each)) continue;
            best = &each;
            fewest = left.size();
        }
        if (best == nullptr) continue;
        mistake.message += fmt::format("; {}{} {}", repair.from == repair.to ? "add" : "write",
                                       best->is_example ? " for example" : "", best->text);
    }
}

}  // namespace wavetank
