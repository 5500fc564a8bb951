// The option that selects the run tells its kind, as for the swarm.
#include "reports/recorded_session.h"

#include <utility>

#include "reports/reproduction.h"

namespace wavetank {
namespace {

constexpr std::string_view kRecordedOption = "--recorded ";

}  // namespace

Session recorded_session(Session session, const std::vector<std::string>& folders,
                         RunRecord record) {
    RunEntry entry{.file = "", .selection = "", .record = std::move(record), .wall = {}};
    for (const std::string& folder : folders) {
        entry.selection += entry.selection.empty() ? kRecordedOption : " ";
        entry.selection += path_word(folder);
    }
    entry.record.scenario = "recorded run";
    session.planned = 1;
    add_run(session, std::move(entry));
    complete(session, {});
    return session;
}

bool is_recorded(const RunEntry& entry) {
    return entry.selection.starts_with(kRecordedOption);
}

}  // namespace wavetank
