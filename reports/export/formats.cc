// The table of formats.
#include "reports/export/formats.h"

#include "reports/page/page.h"
#include "sim/histories/write_history.h"

namespace wavetank {
namespace {

std::string page(const RecordedRun& run) {
    return page_of(run.session, run.entry, run.recording, run.story, run.history);
}

std::string jepsen(const RecordedRun& run) {
    return history_to_edn(kv_operations(run.history));
}

constexpr Format kFormats[] = {
    {"page", "failure.html", "shows it in a browser", page, true},
    {"perfetto", "failure.json", "opens at https://ui.perfetto.dev", perfetto_of, true},
    {"shiviz", "failure.log", "opens at https://bestchai.bitbucket.io/shiviz", shiviz_of},
    {"jepsen", "failure.edn", "is a history as Jepsen writes it, for 'check-history'", jepsen, true,
     true},
    {"mermaid", "failure.md", "is a diagram to paste into an issue on GitHub or GitLab",
     mermaid_of},
};

}  // namespace

std::span<const Format> formats() {
    return kFormats;
}

const Format* find_format(std::string_view name) {
    for (const Format& format : kFormats) {
        if (name == format.name) return &format;
    }
    return nullptr;
}

}  // namespace wavetank
