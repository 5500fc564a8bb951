// The columns have room for a million events and a thousand seconds. Longer numbers move the rest
// of the line to the right.
#include "reports/narration.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/text.h"

namespace wavetank {
namespace {

std::string sides(const TraceEvent& event) {
    if (!event.server && !event.peer) return "-";
    std::string out = event.server ? fmt::to_string(event.server.value()) : "-";
    if (event.peer) out += fmt::format("<-{}", event.peer.value());
    return out;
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

Narrator::Narrator(EventRange range, std::function<void(const std::string&)> write,
                   std::size_t width)
    : range_(range), write_(std::move(write)), width_(width) {}

void Narrator::on_event(const TraceEvent& event) {
    if (event.number < range_.first || event.number > range_.last) return;
    write_(narration_line(event, width_) + "\n");
}

}  // namespace wavetank
