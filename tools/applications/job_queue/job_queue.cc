// Each command reads its words, checks them, and moves jobs from one place of the index to another.
#include "tools/applications/job_queue/job_queue.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>

namespace wavetank {
namespace {

// In its last second, a worker is not made to wait for another job.
constexpr Duration kMargin = seconds(1);
constexpr uint64_t kUrgent = 1024;  // smaller priorities count as urgent in the statistics

std::string not_found() {
    return refuse("NOT_FOUND");
}

Duration whole_seconds(uint64_t count) {
    return seconds(static_cast<int64_t>(count));
}
int64_t count_seconds(Duration span) {
    return std::max<int64_t>(span.nanos, 0) / seconds(1).nanos;
}

}  // namespace

const char* JobQueue::name_of(Status status) {
    constexpr std::array kNames = {"ready", "reserved", "delayed", "buried"};
    return kNames.at(static_cast<std::size_t>(status));
}

// Reads a command word by word.
class JobQueue::Words {
 public:
    explicit Words(std::string_view text) : rest_(text) {}

    std::string_view word() {
        const std::string_view word = rest_.substr(0, rest_.find(' '));
        rest_.remove_prefix(std::min(word.size() + 1, rest_.size()));
        ok_ = ok_ && !word.empty();
        return word;
    }
    // Below 2^32, except for numbers of jobs.
    uint64_t number(uint64_t max = UINT32_MAX) {
        const std::string_view digits = word();
        uint64_t value = 0;
        const auto [end, error] =
            std::from_chars(digits.data(), digits.data() + digits.size(), value);
        ok_ = ok_ && error == std::errc() && end == digits.data() + digits.size() && value <= max;
        return std::min(value, max);  // callers compute with it before they ask ok()
    }
    JobId job() { return number(UINT64_MAX); }
    std::string_view rest() { return std::exchange(rest_, {}); }
    bool more() const { return !rest_.empty(); }
    // No word was missing or wrong so far.
    bool ok() const { return ok_; }
    // The same, and nothing follows.
    bool complete() {
        ok_ = ok_ && rest_.empty();
        return ok_;
    }

 private:
    std::string_view rest_;
    bool ok_ = true;
};

// --- The index ---

JobQueue::Place JobQueue::place_of(JobId id, const Job& job) {
    return {job.status, job.status == Status::Reserved ? job.worker : job.tube,
            job.status == Status::Ready ? job.priority : static_cast<uint64_t>(job.time.nanos), id};
}

void JobQueue::tally(JobCounts& counts, const Job& job, bool add) {
    constexpr std::array kByStatus = {&JobCounts::ready, &JobCounts::reserved, &JobCounts::delayed,
                                      &JobCounts::buried};
    const auto step = [&](uint64_t& count) { count = add ? count + 1 : count - 1; };
    step(counts.*kByStatus.at(static_cast<std::size_t>(job.status)));
    if (job.status == Status::Ready && job.priority < kUrgent) step(counts.urgent);
}

void JobQueue::Index::add(JobId id, const Job& job) {
    Tally& tube = tallies[job.tube];
    tally(tube.jobs, job, true);
    tally(jobs, job, true);
    if (job.status == Status::Ready) tube.ready.insert(id);
    places.insert(place_of(id, job));
    if (job.timed()) times.emplace(job.time, id);
}

void JobQueue::Index::remove(JobId id, const Job& job) {
    Tally& tube = tallies.at(job.tube);
    tally(tube.jobs, job, false);
    tally(jobs, job, false);
    tube.ready.erase(id);
    if (tube.jobs == JobCounts{}) tallies.erase(job.tube);
    places.erase(place_of(id, job));
    if (job.timed()) times.erase({job.time, id});
}

JobQueue::Index JobQueue::index_of_jobs() const {
    Index index;
    for (const auto& [id, job] : jobs_) index.add(id, job);
    return index;
}

// Whether the index equals index_of_jobs(). The simulator asks this after each command, so it does
// not build that one: each set has the right size, and nothing but right members.
bool JobQueue::index_is_right() const {
    JobCounts all;
    std::map<std::string_view, JobCounts> by_tube;
    std::size_t timed = 0;
    for (const auto& [id, job] : jobs_) {
        tally(all, job, true);
        tally(by_tube[job.tube], job, true);
        if (!job.timed()) continue;
        if (!index_.times.contains({job.time, id})) return false;
        ++timed;
    }
    for (const Place& place : index_.places) {
        const auto job = jobs_.find(std::get<3>(place));
        if (job == jobs_.end() || place != place_of(job->first, job->second)) return false;
    }
    for (const auto& [name, tube] : index_.tallies) {
        if (!by_tube.contains(name) || by_tube[name] != tube.jobs) return false;
        if (tube.ready.size() != tube.jobs.ready) return false;
        for (const JobId id : tube.ready) {
            const auto job = jobs_.find(id);
            if (job == jobs_.end() || job->second.status != Status::Ready) return false;
            if (job->second.tube != name) return false;
        }
    }
    return all == index_.jobs && timed == index_.times.size() &&
           jobs_.size() == index_.places.size() && by_tube.size() == index_.tallies.size();
}

JobQueue::JobId JobQueue::first(Status status, std::string_view name) const {
    const auto place = index_.places.lower_bound({status, std::string(name), 0, 0});
    if (place == index_.places.end()) return 0;
    return std::get<0>(*place) == status && std::get<1>(*place) == name ? std::get<3>(*place) : 0;
}

// The most urgent ready job of these tubes; zero if there is none.
JobQueue::JobId JobQueue::next(Words tubes) const {
    std::pair<uint64_t, JobId> best{UINT64_MAX, 0};
    while (tubes.more()) {
        const std::string_view tube = tubes.word();
        const JobId id = paused_.contains(tube) ? 0 : first(Status::Ready, tube);
        if (id != 0) best = std::min(best, {jobs_.at(id).priority, id});
    }
    return best.second;
}

void JobQueue::change(JobId id, const std::function<void(Job&)>& edit) {
    Job& job = jobs_.at(id);
    index_.remove(id, job);
    edit(job);
    if (job.status != Status::Reserved) job.worker.clear();
    index_.add(id, job);
}

// --- Time ---

void JobQueue::pass(Instant time) {
    now_ = time;
    while (!index_.times.empty() && index_.times.begin()->first <= now_) {
        change(index_.times.begin()->second, [&](Job& job) {
            if (job.status == Status::Reserved) {
                ++job.timeouts;
                ++timeouts_;
            }
            job.status = Status::Ready;
        });
    }
    std::erase_if(paused_, [&](const auto& each) { return each.second <= now_; });
}

Instant JobQueue::due() const {
    Instant next = index_.times.empty() ? Instant::never() : index_.times.begin()->first;
    for (const auto& [tube, until] : paused_) next = std::min(next, until);
    return next;
}

// --- Commands. A reply without text means that a word is missing or wrong. ---

std::string JobQueue::apply(const Command& command) {
    struct Form {
        std::string_view syntax;
        std::string (JobQueue::*run)(Words& words);
    };
    static constexpr std::array kForms = {
        Form{"put TUBE PRIORITY DELAY SECONDS TEXT", &JobQueue::put},
        Form{"reserve WORKER TUBE...", &JobQueue::reserve},
        Form{"reserve-job WORKER JOB", &JobQueue::reserve_job},
        Form{"delete WORKER JOB", &JobQueue::remove},
        Form{"release WORKER JOB PRIORITY DELAY", &JobQueue::release},
        Form{"bury WORKER JOB PRIORITY", &JobQueue::bury},
        Form{"touch WORKER JOB", &JobQueue::touch},
        Form{"leave WORKER", &JobQueue::leave},
        Form{"kick TUBE COUNT", &JobQueue::kick},
        Form{"kick-job JOB", &JobQueue::kick_job},
        Form{"pause-tube TUBE SECONDS", &JobQueue::pause}};
    Words words(command.text);
    const std::string_view verb = words.word();
    std::string all;
    for (const Form& form : kForms) {
        const std::string_view name = form.syntax.substr(0, form.syntax.find(' '));
        all += fmt::format("{}{}", all.empty() ? "" : ", ", name);
        if (name != verb) continue;
        const std::string reply = (this->*form.run)(words);
        return reply.empty() ? refuse(fmt::format("write: {}", form.syntax)) : reply;
    }
    return refuse("the commands are " + all);
}

std::string JobQueue::put(Words& words) {
    Job job{.tube = std::string(words.word()), .priority = words.number(), .created = now_};
    job.delay = whole_seconds(words.number());
    job.time_to_run = whole_seconds(std::max<uint64_t>(words.number(), 1));
    job.text = words.rest();
    if (!words.ok()) return "";
    if (job.delay > Duration{}) {
        job.status = Status::Delayed;
        job.time = now_ + job.delay;
    }
    ++tubes_[job.tube].total;
    index_.add(++total_, job);
    jobs_.emplace(total_, std::move(job));
    return std::to_string(total_);
}

std::string JobQueue::reserve(Words& words) {
    const std::string_view worker = words.word();
    if (!words.ok() || !words.more()) return "";
    if (const JobId id = next(words); id != 0) return give(id, worker);
    const JobId held = first(Status::Reserved, worker);
    if (held == 0) return "TIMED_OUT";
    const Duration left = jobs_.at(held).time - now_ - kMargin;
    if (left <= Duration{}) return "DEADLINE_SOON";
    return fmt::format("TIMED_OUT {}", left.nanos / milliseconds(1).nanos + 1);
}

std::string JobQueue::reserve_job(Words& words) {
    const std::string_view worker = words.word();
    const JobId id = words.job();
    if (!words.complete()) return "";
    const auto job = jobs_.find(id);
    const bool free = job != jobs_.end() && job->second.status != Status::Reserved;
    return free ? give(id, worker) : not_found();
}

std::string JobQueue::give(JobId id, std::string_view worker) {
    change(id, [&](Job& job) {
        ++job.reserves;
        job.status = Status::Reserved;
        job.worker = worker;
        job.time = now_ + job.time_to_run;
    });
    return show(id);
}

bool JobQueue::holds(std::string_view worker, JobId id) const {
    const auto job = jobs_.find(id);
    return job != jobs_.end() && job->second.status == Status::Reserved &&
           job->second.worker == worker;
}

std::string JobQueue::remove(Words& words) {
    const std::string_view worker = words.word();
    const JobId id = words.job();
    if (!words.complete()) return "";
    const auto job = jobs_.find(id);
    if (job == jobs_.end()) return not_found();
    if (job->second.status == Status::Reserved && !holds(worker, id)) return not_found();
    const auto tube = tubes_.find(job->second.tube);
    if (++tube->second.deleted == tube->second.total) tubes_.erase(tube);
    index_.remove(id, job->second);
    jobs_.erase(job);
    return "DELETED";
}

std::string JobQueue::release(Words& words) {
    const std::string_view worker = words.word();
    const JobId id = words.job();
    const uint64_t priority = words.number();
    const Duration delay = whole_seconds(words.number());
    if (!words.complete()) return "";
    if (!holds(worker, id)) return not_found();
    change(id, [&](Job& job) {
        ++job.releases;
        job.priority = priority;
        job.delay = delay;
        job.status = delay > Duration{} ? Status::Delayed : Status::Ready;
        job.time = now_ + delay;
    });
    return "RELEASED";
}

std::string JobQueue::bury(Words& words) {
    const std::string_view worker = words.word();
    const JobId id = words.job();
    const uint64_t priority = words.number();
    if (!words.complete()) return "";
    if (!holds(worker, id)) return not_found();
    change(id, [&](Job& job) {
        ++job.buries;
        job.priority = priority;
        job.status = Status::Buried;
        job.time = now_;
    });
    return "BURIED";
}

std::string JobQueue::touch(Words& words) {
    const std::string_view worker = words.word();
    const JobId id = words.job();
    if (!words.complete()) return "";
    if (!holds(worker, id)) return not_found();
    change(id, [&](Job& job) { job.time = now_ + job.time_to_run; });
    return "TOUCHED";
}

std::string JobQueue::leave(Words& words) {
    const std::string_view worker = words.word();
    if (!words.complete()) return "";
    uint64_t count = 0;
    for (JobId id = 0; (id = first(Status::Reserved, worker)) != 0; ++count) {
        change(id, [](Job& job) {
            ++job.releases;
            job.status = Status::Ready;
        });
    }
    return fmt::format("RELEASED {}", count);
}

std::string JobQueue::kick(Words& words) {
    const std::string_view tube = words.word();
    const uint64_t bound = words.number();
    if (!words.complete()) return "";
    const Status from = first(Status::Buried, tube) != 0 ? Status::Buried : Status::Delayed;
    uint64_t count = 0;
    for (JobId id = 0; count < bound && (id = first(from, tube)) != 0; ++count) kick(id);
    return fmt::format("KICKED {}", count);
}

std::string JobQueue::kick_job(Words& words) {
    const JobId id = words.job();
    if (!words.complete()) return "";
    const auto job = jobs_.find(id);
    if (job == jobs_.end()) return not_found();
    const Status status = job->second.status;
    if (status != Status::Buried && status != Status::Delayed) return not_found();
    kick(id);
    return "KICKED";
}

void JobQueue::kick(JobId id) {
    change(id, [](Job& job) {
        ++job.kicks;
        job.status = Status::Ready;
    });
}

std::string JobQueue::pause(Words& words) {
    const std::string tube(words.word());
    const Duration span = whole_seconds(words.number());
    if (!words.complete()) return "";
    paused_.erase(tube);
    if (span > Duration{}) paused_[tube] = now_ + span;
    return "PAUSED";
}

// --- Queries ---

std::string JobQueue::query(std::string_view question) const {
    Words words(question);
    const std::string_view verb = words.word();
    if (verb == "ready") return next(words) != 0 ? "yes" : "no";
    if (verb == "stats") return stats("");
    if (verb == "list-tubes") return list_tubes();
    if (verb == "peek" || verb == "stats-job") {
        const JobId id = words.job();
        if (!jobs_.contains(id)) return not_found();
        return verb == "peek" ? show(id) : stats_job(id);
    }
    const std::string_view tube = words.word();
    if (words.ok() && verb == "stats-tube") {
        const bool exists = tube == "default" || tubes_.contains(tube) || paused_.contains(tube);
        return exists || words.more() ? stats(tube) : not_found();
    }
    for (const Status status : {Status::Ready, Status::Delayed, Status::Buried}) {
        if (!words.ok() || verb != fmt::format("peek-{}", name_of(status))) continue;
        const JobId id = first(status, tube);
        return id == 0 ? not_found() : show(id);
    }
    return refuse(
        "the queries are: ready TUBE..., peek JOB, peek-ready TUBE, peek-delayed TUBE, "
        "peek-buried TUBE, stats, stats-tube TUBE, stats-job JOB, list-tubes");
}

std::string JobQueue::show(JobId id) const {
    return fmt::format("{} {}", id, jobs_.at(id).text);
}

JobQueue::Figures JobQueue::figures() const {
    Figures all{.time = now_,
                .jobs = index_.jobs,
                .puts = total_,
                .deletes = total_ - jobs_.size(),
                .timeouts = timeouts_};
    for (const auto& [name, tube] : index_.tallies) {
        TubeFigures& shown = all.tubes[name];
        shown.jobs = tube.jobs;
        if (!tube.ready.empty())
            shown.oldest_ready_age = now_ - jobs_.at(*tube.ready.begin()).created;
    }
    for (const auto& [name, until] : paused_) all.tubes[name].paused = true;
    return all;
}

// Of one tube, or of all if `tube` is empty.
std::string JobQueue::stats(std::string_view tube) const {
    JobCounts count = tube.empty() ? index_.jobs : JobCounts{};
    if (const auto own = index_.tallies.find(tube); own != index_.tallies.end()) {
        count = own->second.jobs;
    }
    std::string out = tube.empty() ? "---\n" : fmt::format("---\nname: {}\n", tube);
    out += fmt::format(
        "current-jobs-urgent: {}\ncurrent-jobs-ready: {}\ncurrent-jobs-reserved: {}\n"
        "current-jobs-delayed: {}\ncurrent-jobs-buried: {}\n",
        count.urgent, count.ready, count.reserved, count.delayed, count.buried);
    if (tube.empty()) {
        return out + fmt::format("job-timeouts: {}\ntotal-jobs: {}\ncurrent-tubes: {}\n", timeouts_,
                                 total_, tubes_.size());
    }
    const auto known = tubes_.find(tube);
    const auto pause = paused_.find(tube);
    const Tube figures = known == tubes_.end() ? Tube{} : known->second;
    return out + fmt::format("total-jobs: {}\ncmd-delete: {}\npause-time-left: {}\n", figures.total,
                             figures.deleted,
                             pause == paused_.end() ? 0 : count_seconds(pause->second - now_));
}

std::string JobQueue::stats_job(JobId id) const {
    const Job& job = jobs_.at(id);
    return fmt::format(
        "---\nid: {}\ntube: {}\nstate: {}\npri: {}\nage: {}\ndelay: {}\nttr: {}\ntime-left: {}\n"
        "reserves: {}\ntimeouts: {}\nreleases: {}\nburies: {}\nkicks: {}\n",
        id, job.tube, name_of(job.status), job.priority, count_seconds(now_ - job.created),
        count_seconds(job.delay), count_seconds(job.time_to_run),
        job.timed() ? count_seconds(job.time - now_) : 0, job.reserves, job.timeouts, job.releases,
        job.buries, job.kicks);
}

std::string JobQueue::list_tubes() const {
    std::string out = "---\n";
    if (!tubes_.contains("default")) out += "- default\n";
    for (const auto& [name, tube] : tubes_) out += fmt::format("- {}\n", name);
    return out;
}

// --- The state ---

void JobQueue::Job::state(Archive& archive) {
    archive(tube, text, priority, delay, time_to_run, created, status, worker, time);
    archive(reserves, timeouts, releases, buries, kicks);
}

void JobQueue::state(Archive& archive) {
    archive(now_, total_, timeouts_, jobs_, tubes_, paused_);
    // The snapshot of another application may give any numbers, before it is refused.
    const auto is_valid = [](const auto& job) { return job.second.status <= Status::Buried; };
    if (archive.loading() && std::ranges::all_of(jobs_, is_valid)) index_ = index_of_jobs();
}

std::string JobQueue::complaint() const {
    uint64_t expected = 0;
    for (const auto& [name, tube] : tubes_) expected += tube.total - tube.deleted;
    if (jobs_.size() < expected) return "a job is lost";
    if (jobs_.size() > expected) return "a job is doubled";
    if (!index_is_right()) return "the index does not match the jobs";
    for (const auto& [id, job] : jobs_) {
        if (job.timed() && job.time <= now_) {
            return fmt::format("job {} should be ready since its time has passed", id);
        }
        const uint64_t ended = job.timeouts + job.releases + job.buries;
        if (job.reserves - ended != (job.status == Status::Reserved ? 1 : 0)) {
            return fmt::format("job {} was given to two workers, or taken from none", id);
        }
    }
    return "";
}

std::vector<std::string> JobQueue::examples() const {
    return {"5 put tube{2} {3} {2} {3} {unique}",
            "4 reserve {client} tube0 tube1",
            "4 delete {client} {reply}",
            "1 release {client} {reply} {3} {2}",
            "1 bury {client} {reply} 1",
            "1 touch {client} {reply}",
            "1 leave {client}",
            "1 kick tube{2} 3",
            "1 pause-tube tube{2} {2}",
            "1 ?ready tube0 tube1",
            "1 ?stats",
            "1 !ready tube{2}"};
}

}  // namespace wavetank
