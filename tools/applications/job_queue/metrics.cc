// The figures of the queue in GET /metrics.
#include "tools/applications/job_queue/job_queue.h"

namespace wavetank {
namespace {

// Each tube makes seven series, and monitoring systems suffer from too many.
constexpr std::size_t kShownTubesMax = 500;

constexpr std::pair<const char*, uint64_t JobQueue::JobCounts::*> kShownStates[] = {
    {"urgent", &JobQueue::JobCounts::urgent},
    {"ready", &JobQueue::JobCounts::ready},
    {"reserved", &JobQueue::JobCounts::reserved},
    {"delayed", &JobQueue::JobCounts::delayed},
    {"buried", &JobQueue::JobCounts::buried}};

}  // namespace

std::vector<ApplicationFigure> JobQueue::application_figures() const {
    Figures all = figures();
    std::vector<ApplicationFigure> shown = {
        {"job_queue_puts", "Jobs that were put.", all.puts, {}, true},
        {"job_queue_deletes", "Jobs that were deleted.", all.deletes, {}, true},
        {"job_queue_timeouts", "Reservations whose time ran out.", all.timeouts, {}, true},
        {"job_queue_tubes", "Tubes that have jobs or are paused.", all.tubes.size()}};
    for (const auto& [state, count] : kShownStates) {
        shown.push_back({"job_queue_jobs",
                         "Jobs by state. Urgent ones also count as ready.",
                         all.jobs.*count,
                         {{"state", state}}});
    }
    while (all.tubes.size() > kShownTubesMax) all.tubes.erase(std::prev(all.tubes.end()));
    for (const auto& [name, tube] : all.tubes) {
        for (const auto& [state, count] : kShownStates) {
            shown.push_back({"job_queue_tube_jobs",
                             "Jobs of a tube by state.",
                             tube.jobs.*count,
                             {{"tube", name}, {"state", state}}});
        }
        shown.push_back({"job_queue_tube_oldest_ready_seconds",
                         "Age of the oldest ready job, at the last entry of the log.",
                         static_cast<uint64_t>(tube.oldest_ready_age.nanos / seconds(1).nanos),
                         {{"tube", name}}});
        shown.push_back({"job_queue_tube_paused",
                         "1 while it is paused.",
                         tube.paused ? 1U : 0U,
                         {{"tube", name}}});
    }
    return shown;
}

}  // namespace wavetank
