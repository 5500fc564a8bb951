// A replicated job queue that behaves like beanstalkd (https://beanstalkd.github.io). A job is put
// into a tube. A worker reserves it, does the work, and deletes it. If the worker does not do this
// within the job's time to run, the job becomes ready again.
//
// Commands, as text:
//   put TUBE PRIORITY DELAY SECONDS TEXT   replies with the number of the job
//   reserve WORKER TUBE...                 the most urgent ready job: its number and its text
//   reserve-job WORKER JOB
//   delete WORKER JOB                      the work is done, or the job is not wanted any more
//   release WORKER JOB PRIORITY DELAY      another worker should do it
//   bury WORKER JOB PRIORITY               nobody gets it until it is kicked
//   touch WORKER JOB                       the time to run begins again
//   leave WORKER                           releases all jobs of this worker
//   kick TUBE COUNT, kick-job JOB          make buried or else delayed jobs ready
//   pause-tube TUBE SECONDS                no job of this tube can be reserved for this time
// Queries:
//   ready TUBE...                          can a job be reserved? yes or no; made for watching
//   peek JOB, peek-ready TUBE, peek-delayed TUBE, peek-buried TUBE
//   stats, stats-job JOB, list-tubes
//   stats-tube TUBE [used]                 a tube exists if it has jobs, or a client uses it
//
// A worker is any name without spaces. The most urgent priority is 0. Times are whole seconds.
// Replies are the words of beanstalkd's protocol, such as DELETED or NOT_FOUND.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "core/application/application.h"

namespace wavetank {

class JobQueue final : public Application {
 public:
    std::string apply(const Command& command) override;
    std::string query(std::string_view question) const override;
    void pass(Instant time) override;
    Instant due() const override;
    std::string complaint() const override;
    void state(Archive& archive) override;
    std::vector<std::string> examples() const override;
    std::string application_name() const override { return "job_queue"; }
    bool allows_other_threads() const override { return true; }
    std::vector<ApplicationFigure> application_figures() const override;

    struct JobCounts {
        uint64_t urgent = 0;  // ready, with a priority below 1024
        uint64_t ready = 0;
        uint64_t reserved = 0;
        uint64_t delayed = 0;
        uint64_t buried = 0;
        friend bool operator==(const JobCounts&, const JobCounts&) = default;
    };
    struct TubeFigures {
        JobCounts jobs;
        Duration oldest_ready_age;  // since its put, at Figures::time; zero if no job is ready
        bool paused = false;
    };
    struct Figures {
        Instant time;  // of the last entry of the log
        JobCounts jobs;
        // These three only grow.
        uint64_t puts = 0;
        uint64_t deletes = 0;
        uint64_t timeouts = 0;
        std::map<std::string, TubeFigures> tubes;  // those that have jobs or are paused
    };
    // For monitoring. Its cost grows with the number of tubes, not with the number of jobs.
    Figures figures() const;

 private:
    class Words;
    using JobId = uint64_t;
    enum class Status : uint8_t { Ready, Reserved, Delayed, Buried };
    struct Job {
        std::string tube;
        std::string text;
        uint64_t priority = 0;
        Duration delay;  // of the last put or release
        Duration time_to_run;
        Instant created;
        Status status = Status::Ready;
        std::string worker;  // only if reserved
        Instant time;  // when it becomes ready by itself; for a buried job, when it was buried
        uint64_t reserves = 0;
        uint64_t timeouts = 0;
        uint64_t releases = 0;
        uint64_t buries = 0;
        uint64_t kicks = 0;

        void state(Archive& archive);
        bool timed() const { return status == Status::Reserved || status == Status::Delayed; }
    };
    struct Tube {  // exists while it has jobs
        uint64_t total = 0;
        uint64_t deleted = 0;
    };
    // Status; tube, or for a reserved job its worker; priority or time; number. In this order, the
    // first job of a tube is the next one.
    using Place = std::tuple<Status, std::string, uint64_t, JobId>;
    struct Tally {  // of one tube
        JobCounts jobs;
        std::set<JobId> ready;  // the first one is the oldest
    };
    struct Index {
        std::set<Place> places;
        std::set<std::pair<Instant, JobId>> times;  // of jobs that become ready by themselves
        std::map<std::string, Tally, std::less<>> tallies;  // of tubes that have jobs
        JobCounts jobs;

        void add(JobId id, const Job& job);
        void remove(JobId id, const Job& job);
    };
    Index index_of_jobs() const;
    bool index_is_right() const;

    static const char* name_of(Status status);
    static void tally(JobCounts& counts, const Job& job, bool add);
    static Place place_of(JobId id, const Job& job);
    // The first job of this tube or worker; zero if there is none.
    JobId first(Status status, std::string_view name) const;
    JobId next(Words tubes) const;
    bool holds(std::string_view worker, JobId id) const;
    // Every change of a job goes through this, so that the index follows.
    void change(JobId id, const std::function<void(Job&)>& edit);
    std::string give(JobId id, std::string_view worker);
    void kick(JobId id);
    std::string show(JobId id) const;

    std::string put(Words& words);
    std::string reserve(Words& words);
    std::string reserve_job(Words& words);
    std::string remove(Words& words);
    std::string release(Words& words);
    std::string bury(Words& words);
    std::string touch(Words& words);
    std::string leave(Words& words);
    std::string kick(Words& words);
    std::string kick_job(Words& words);
    std::string pause(Words& words);
    std::string stats(std::string_view tube) const;
    std::string stats_job(JobId id) const;
    std::string list_tubes() const;

    Instant now_;  // of the log
    uint64_t total_ = 0;
    uint64_t timeouts_ = 0;
    std::map<JobId, Job> jobs_;
    std::map<std::string, Tube, std::less<>> tubes_;
    std::map<std::string, Instant, std::less<>> paused_;
    Index index_;  // follows from jobs_
};

}  // namespace wavetank
