// Ranges that touch or overlap become one.
#include "reports/seed_set.h"

#include <algorithm>

#include "core/base/check.h"

namespace wavetank {

void SeedSet::add(uint64_t first, uint64_t last) {
    CHECK(first <= last);
    if (!ranges_.empty()) {
        Span& before = ranges_.back();
        CHECK(before.first <= first);
        if (first <= before.last || first - before.last == 1) {
            before.last = std::max(before.last, last);
            return;
        }
    }
    ranges_.push_back({.first = first, .last = last, .before = size()});
}

uint64_t SeedSet::size() const {
    if (ranges_.empty()) return 0;
    return ranges_.back().before + (ranges_.back().last - ranges_.back().first) + 1;
}

uint64_t SeedSet::operator[](uint64_t position) const {
    CHECK(position < size());
    const Span& range = *(std::ranges::upper_bound(ranges_, position, {}, &Span::before) - 1);
    return range.first + (position - range.before);
}

std::optional<uint64_t> SeedSet::position_of(uint64_t seed) const {
    const auto range = std::ranges::lower_bound(ranges_, seed, {}, &Span::last);
    if (range == ranges_.end() || seed < range->first) return std::nullopt;
    return range->before + (seed - range->first);
}

SeedSet SeedSet::part(uint64_t begin, uint64_t end) const {
    SeedSet out;
    if (begin >= end) return out;
    const uint64_t first = (*this)[begin];
    const uint64_t last = (*this)[end - 1];
    for (const Span& range : ranges_) {
        if (range.last < first || range.first > last) continue;
        out.add(std::max(range.first, first), std::min(range.last, last));
    }
    return out;
}

std::string SeedSet::text() const {
    std::string out;
    for (const Span& range : ranges_) {
        if (!out.empty()) out += ",";
        out += std::to_string(range.first);
        if (range.last > range.first) out += ".." + std::to_string(range.last);
    }
    return out;
}

}  // namespace wavetank
