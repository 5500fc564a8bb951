// Each step of the story is a note below the messages that led to it.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "core/base/text.h"
#include "core/text/quoting.h"
#include "reports/causes.h"
#include "reports/export/formats.h"
#include "reports/reproduction.h"
#include "sim/explain/shown_steps.h"

namespace wavetank {
namespace {

constexpr std::size_t kNoteColumns = 44;

// Characters that have a meaning in Mermaid or HTML become the codes that Mermaid decodes.
std::string escaped(std::string_view text) {
    std::string out;
    for (const char c : single_line(text)) {
        const bool special = std::string_view("#;<>&\"%\\`{}$").find(c) != std::string_view::npos;
        out += special ? fmt::format("#{};", static_cast<int>(c)) : std::string(1, c);
    }
    return out;
}

std::string note(const std::string& text) {
    std::string out;
    for (const std::string& line : wrapped(text, kNoteColumns)) {
        out += (out.empty() ? "" : "<br/>") + escaped(line);
    }
    return out;
}

std::string words_of(const Recording::Flight& flight) {
    if (!flight.first) return std::string(flight.type);
    if (flight.first == flight.last) {
        return fmt::format("{}, entry {}", flight.type, flight.first.value());
    }
    return fmt::format("{}, entries {} to {}", flight.type, flight.first.value(),
                       flight.last.value());
}

std::string diagram(const Recording& recording, const std::vector<ShownStep>& steps) {
    std::string out = "sequenceDiagram\n";
    std::set<ServerId> servers;
    for (const ShownStep& step : steps) {
        for (const uint32_t mark : step.marks) servers.insert(recording.marks[mark].server);
    }
    servers.erase(ServerId());
    for (const ServerId server : servers) {
        out += fmt::format("    participant S{0} as server {0}\n", server.value());
    }
    std::set<const Recording::Flight*> drawn;
    for (const ShownStep& step : steps) {
        std::vector<const Recording::Flight*> arrived;
        for (const Recording::Flight& flight : recording.flights) {
            if (flight.came && step.marks.contains(*flight.came) &&
                step.marks.contains(flight.left) && drawn.insert(&flight).second) {
                arrived.push_back(&flight);
            }
        }
        std::stable_sort(arrived.begin(), arrived.end(),
                         [](const auto* a, const auto* b) { return *a->came < *b->came; });
        for (const Recording::Flight* flight : arrived) {
            out += fmt::format("    S{}->>S{}: {}\n", flight->from.value(), flight->to.value(),
                               words_of(*flight));
        }
        const Recording::Mark& mark = recording.marks[step.mark];
        std::string place = mark.server ? fmt::format("S{}", mark.server.value()) : "";
        if (!mark.server && !servers.empty()) {
            place = fmt::format("S{},S{}", servers.begin()->value(), servers.rbegin()->value());
        }
        if (place.empty()) continue;
        out += fmt::format(
            "    Note over {}: {}\n", place,
            note(fmt::format("{} s, {}: {}", to_string(mark.at), step.title, step.text)));
    }
    return out;
}

}  // namespace

std::string mermaid_of(const RecordedRun& run) {
    const RunRecord& record = run.entry.record;
    const Finding* finding = main_finding(record);
    std::string result = "no rule was violated";
    if (finding != nullptr) {
        // As code, because GitHub makes a link of "#308".
        result = finding->message.substr(0, finding->message.find('\n'));
        std::replace(result.begin(), result.end(), '`', '\'');
        result = fmt::format("{}: `{}`", finding->oracle, result);
    }
    return fmt::format("{}, seed {}: {}\n\n```mermaid\n{}```\n\nTo repeat this run:\n\n{}",
                       markdown_word(record.scenario), record.seed, printable(result),
                       diagram(run.recording, shown_steps(run.recording, run.story, finding)),
                       indented(printable(reproduction_command(run.session, run.entry)), "    "));
}

}  // namespace wavetank
