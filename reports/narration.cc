// The columns have room for a million events and a thousand seconds. Longer numbers move the rest
// of the line to the right.
#include "reports/narration.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "core/base/text.h"

namespace wavetank {
namespace {

std::string sides(const TraceEvent& event) {
    if (!event.server && !event.peer) return "-";
    std::string out = event.server ? fmt::to_string(event.server.value()) : "-";
    if (event.peer) out += fmt::format("<-{}", event.peer.value());
    return out;
}

bool is_of_leadership(const TraceEvent& event) {
    return event.topic == TraceTopic::Elected || event.topic == TraceTopic::StepsDown;
}

std::string seconds_of(Instant at) {
    const int64_t millis = at.nanos / 1'000'000;
    return fmt::format("{}.{:03} s", millis / 1000, millis % 1000);
}

}  // namespace

std::string narration_line(const TraceEvent& event, std::size_t width) {
    std::string words;
    for (const char c : printable(event.words))
        words += c == '\n' ? std::string("; ") : std::string(1, c);
    const std::string head = fmt::format("{:>7} {:>11} {:<7} {:<5} ", event.number,
                                         to_string(event.at), name_of(event.kind), sides(event));
    if (head.size() + words.size() <= width || width < head.size() + 12) return head + words;
    const std::string indent(head.size(), ' ');
    return head + fmt::to_string(fmt::join(wrapped(words, width - head.size()), "\n" + indent));
}

bool TraceFilter::passes(const TraceEvent& event) const {
    if (event.number < events.first || event.number > events.last) return false;
    if (event.at < from || event.at > until) return false;
    const auto takes_part = [&](ServerId id) {
        return id == event.server || id == event.peer ||
               std::ranges::count(event.concerned, id) > 0;
    };
    if (!servers.empty() && std::ranges::none_of(servers, takes_part)) return false;
    if (kinds.empty() && !leaders) return true;
    return std::ranges::count(kinds, event.kind) > 0 || (leaders && is_of_leadership(event));
}

Narrator::Narrator(TraceFilter filter, std::function<void(const std::string&)> write,
                   std::size_t width)
    : filter_(std::move(filter)), write_(std::move(write)), width_(width) {}

void Narrator::on_event(const TraceEvent& event) {
    if (filter_.passes(event)) write_(narration_line(event, width_) + "\n");
}

void Outline::on_event(const TraceEvent& event) {
    const bool is_leader = is_of_leadership(event);
    const bool is_fault = event.kind == TraceKind::Fault;
    if (!is_leader && !is_fault && event.kind != TraceKind::Check && event.kind != TraceKind::Step)
        return;
    is_complete_ |= recovers_ && is_fault && event.fault == FaultKind::Request;
    // The recovery may begin faults of its own; each has a line that names its server.
    if (is_complete_ || (recovers_ && !is_leader && event.concerned.empty())) return;
    recovers_ |= event.topic == TraceTopic::Recovery;
    if (is_fault && event.server && (event.number == ordered_in_ || event.number == 0)) return;
    if (is_fault && !event.server) ordered_in_ = event.number;
    std::string words = printable(is_leader ? event.gist : event.words);
    if (event.server) words = fmt::format("server {} {}", event.server.value(), words);
    const bool is_new_step = event.kind == TraceKind::Step;
    // A fault of the recovery needs a line of its own, or it would be cut off.
    const bool stands_alone = is_new_step || is_leader || (recovers_ && !event.concerned.empty());
    if (!items_.empty() && items_.back().event == event.number && !stands_alone) {
        // What a step does takes the place of its text.
        Item& item = items_.back();
        if (!item.label.empty()) {
            item.parts.clear();
            const std::string label = std::exchange(item.label, "");
            const bool has_label =
                event.topic == TraceTopic::StepFails && printable(event.gist) == label;
            if (!has_label) words = fmt::format("{}: {}", label, words);
        }
        item.parts.push_back(std::move(words));
        return;
    }
    Sort sort = is_fault && event.topic != TraceTopic::Recovery ? Sort::Fault : Sort::Step;
    if (is_leader) sort = event.topic == TraceTopic::Elected ? Sort::Leader : Sort::StepDown;
    items_.push_back({sort, event.number, event.at, {std::move(words)}});
    if (is_new_step) items_.back().label = printable(event.gist);
}

// Without the ends of leaderships, and with one item for all faults between two others.
std::vector<Outline::Item> Outline::condensed(const std::vector<Item>& items) {
    std::vector<Item> joined;
    for (const Item& item : items) {
        if (item.sort == Sort::StepDown) continue;
        if (joined.empty() || joined.back().sort != Sort::Fault || item.sort != Sort::Fault) {
            joined.push_back(item);
            continue;
        }
        Item& faults = joined.back();
        faults.parts.insert(faults.parts.end(), item.parts.begin(), item.parts.end());
        ++faults.count;
    }
    return joined;
}

std::string Outline::line_of(const Item& item, std::size_t columns) {
    const std::size_t words_max = std::max(columns, kScreenColumns) - 22;
    std::string words = fmt::to_string(fmt::join(item.parts, "; "));
    if (item.count > 1) words = fmt::format("{} faults: {}", item.count, words);
    const std::vector<std::string> lines = wrapped(words, words_max - 4);
    if (words.size() > words_max) words = lines.front() + " ...";
    return fmt::format("{:>7} {:>11}  {}\n", item.event, seconds_of(item.at), words);
}

std::string Outline::text(std::size_t columns) const {
    constexpr std::size_t kLast = 4;
    std::vector<Item> items = items_.size() > kLinesMax ? condensed(items_) : items_;
    // Then steps that only wait or set a mark are left out, the last ones first.
    for (std::size_t i = items.size(); i > 0 && items.size() > kLinesMax; --i) {
        if (!items[i - 1].label.empty())
            items.erase(items.begin() + static_cast<std::ptrdiff_t>(i - 1));
    }
    if (items.empty()) return "";
    const std::size_t gap_begin = items.size() > kLinesMax ? kLinesMax - kLast - 1 : items.size();
    std::string text = fmt::format("{:>7} {:>11}\n", "event", "time");
    for (std::size_t i = 0; i < gap_begin; ++i) text += line_of(items[i], columns);
    if (gap_begin == items.size()) return text;
    uint64_t counts[4] = {};
    for (std::size_t i = gap_begin; i + kLast < items.size(); ++i) {
        counts[static_cast<std::size_t>(items[i].sort)] += items[i].count;
    }
    text +=
        fmt::format("{:>7} {:>11}  {}, {}, {}\n", "...", "", counted(counts[0], "step", "steps"),
                    counted(counts[1], "fault", "faults"), counted(counts[2], "leader", "leaders"));
    for (std::size_t i = items.size() - kLast; i < items.size(); ++i)
        text += line_of(items[i], columns);
    return text;
}

}  // namespace wavetank
