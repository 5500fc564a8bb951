// The used tube and the watched tubes are known only here. Jobs are in the replicated state. Most
// commands are passed on with the name of the worker or of the used tube.
#include "tools/applications/job_queue/beanstalk/protocol.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <set>
#include <vector>

#include "core/application/refuse.h"
#include "tools/applications/job_queue/beanstalk/request.h"
#include "tools/applications/job_queue/beanstalk/statistics.h"

namespace wavetank {
namespace beanstalk {
namespace {

// A client that closes its connection while it waits for a job is noticed after this time.
constexpr Duration kWatchMax = seconds(1);
// A worker looks again after this time if the ready jobs are for workers before it.
constexpr Duration kYield = milliseconds(50);
// Statistics may show the times of jobs as they were this long ago.
constexpr Duration kStaleMax = milliseconds(200);
// `use` and `watch` wait no longer for a cluster that does not answer.
constexpr Duration kAttachMax = seconds(5);
// A connection remembers no more reserved jobs; it may hold more.
constexpr std::size_t kHeldMax = 1000;
constexpr std::string_view kTimedOut = "TIMED_OUT";
constexpr std::string_view kNoAnswer = "INTERNAL_ERROR";

template <class Number>
std::optional<Number> parse(std::string_view digits) {
    Number value = 0;
    const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
    if (error != std::errc() || end != digits.data() + digits.size()) return std::nullopt;
    return value;
}

// The second word of a reply, if it is a number.
std::optional<uint64_t> number_in(std::string_view reply) {
    const std::size_t space = reply.find(' ');
    if (space == std::string_view::npos) return std::nullopt;
    reply.remove_prefix(space + 1);
    return parse<uint64_t>(reply.substr(0, reply.find(' ')));
}

std::string with_data(std::string_view head, std::string_view data) {
    return fmt::format("{} {}\r\n{}", head, data.size(), data);
}

bool is_yaml(std::string_view reply) {
    return reply.starts_with("---");
}

class Conversation {
 public:
    Conversation(TextConnection& connection, ClientLoop::Lane& lane, ClientSession& session,
                 const std::string& worker, FrontEnd& front)
        : connection_(connection), lane_(lane), session_(session), worker_(worker), front_(front) {
        ++front_.conversations;
        ++front_.tubes[used_].users;
        ++front_.tubes[used_].watchers;
    }

    // The reply to this request, without the end of the line.
    std::string reply_to(const Request& request);
    // Gives back all reserved jobs. If the cluster cannot be reached, their time to run ends.
    void leave();
    // Waits while the client works on its jobs. It keeps its connection during that time.
    void await_work();

 private:
    using Role = uint64_t LocalTube::*;

    std::string put(const Request& request);
    std::string change_job(const Request& request);
    std::string reserve(Instant end);
    std::string try_reserve(const WaitingLine::Tubes& tubes);
    std::string await_job(uint64_t place, Instant end, std::string reply);
    void note_reserved(const std::string& reply);
    void give_back_jobs();

    std::string use(const std::string& tube);
    std::string watch(const std::string& tube);
    std::string ignore(const std::string& tube);
    void attach(const std::string& tube, Role role);
    void detach(const std::string& tube, Role role);
    std::string pause(const std::string& tube, uint64_t length);

    std::string stats();
    std::string stats_tube(const std::string& tube);
    std::string stats_job(uint64_t job);
    std::string list_tubes();
    std::string ask_tube(const std::string& tube);
    bool advance_time();

    std::string ask(const std::string& question) { return send(true, question, "FOUND"); }
    std::string command(const std::string& text, std::string_view success = "RESERVED") {
        return send(false, text, success);
    }
    std::string send(bool read_only, const std::string& text, std::string_view success);

    TextConnection& connection_;
    ClientLoop::Lane& lane_;
    ClientSession& session_;
    const std::string& worker_;
    FrontEnd& front_;
    std::string used_ = kDefaultTube;
    std::vector<std::string> watched_ = {kDefaultTube};
    std::set<uint64_t> held_;  // reserved jobs; their time to run may have ended
    bool worked_ = false;      // may have reserved jobs
    bool is_worker_ = false;   // as the statistics count
    bool is_producer_ = false;
};

std::string Conversation::reply_to(const Request& request) {
    const auto is = [&](auto... names) { return ((request.verb == names) || ...); };
    const std::vector<uint64_t>& numbers = request.numbers;
    if (!request.verb.empty()) ++front_.commands[request.verb];

    if (is("put")) return put(request);
    if (!request.error.empty()) return std::string(request.error);
    if (is("delete", "release", "bury", "touch", "reserve-job")) return change_job(request);
    if (is("reserve", "reserve-with-timeout")) {
        if (numbers.empty()) return reserve(Instant::never());
        return reserve(lane_.now() + seconds(static_cast<int64_t>(numbers[0])));
    }
    if (is("kick")) return command(fmt::format("kick {} {}", used_, numbers[0]));
    if (is("kick-job")) return command(fmt::format("kick-job {}", numbers[0]));
    if (is("peek")) return ask(fmt::format("peek {}", numbers[0]));
    if (is("use")) return use(request.tube);
    if (is("watch")) return watch(request.tube);
    if (is("ignore")) return ignore(request.tube);
    if (is("pause-tube")) return pause(request.tube, numbers[0]);
    if (is("stats")) return stats();
    if (is("stats-tube")) return stats_tube(request.tube);
    if (is("stats-job")) return stats_job(numbers[0]);
    if (is("list-tubes")) return list_tubes();
    if (is("list-tube-used")) return "USING " + used_;
    if (is("list-tubes-watched")) return with_data("OK", tube_list(watched_));
    return ask(fmt::format("{} {}", request.verb, used_));  // peek-ready, -delayed or -buried
}

// A client that hangs must not keep others out, so its jobs are looked up while another one waits.
void Conversation::await_work() {
    Instant look = lane_.now() + kWatchMax;
    while (!held_.empty() && !connection_.has_input() && !connection_.ended()) {
        lane_.sleep(look);
        if (lane_.now() < look) continue;
        look = lane_.now() + kWatchMax;
        if (lane_.now() >= session_.keep_alive_due()) session_.keep_alive();
        if (front_.connections().unserved == 0) continue;
        const uint64_t job = *held_.begin();
        const std::string stats = ask(fmt::format("stats-job {}", job));
        if (stats == kNoAnswer || stats.find("state: reserved") != std::string::npos) continue;
        held_.erase(job);
        look = lane_.now();
    }
    connection_.set_working(!held_.empty());
}

void Conversation::leave() {
    if (worked_) give_back_jobs();
    detach(used_, &LocalTube::users);
    for (const std::string& tube : watched_) detach(tube, &LocalTube::watchers);
    --front_.conversations;
    if (is_worker_) --front_.workers;
    if (is_producer_) --front_.producers;
}

// --- Jobs ---

std::string Conversation::put(const Request& request) {
    const std::vector<uint64_t>& numbers = request.numbers;  // priority, delay, time to run, size
    const std::size_t size = numbers.back();
    const std::size_t with_end = size + 2;
    if (size > front_.settings.job_bytes_max) {
        connection_.skip(with_end);
        return "JOB_TOO_BIG";
    }
    if (!request.error.empty()) return std::string(request.error);
    if (!std::exchange(is_producer_, true)) ++front_.producers;
    const std::optional<std::string> data = connection_.read(with_end);
    if (!data || !data->ends_with("\r\n")) return "EXPECTED_CRLF";
    if (front_.draining) return "DRAINING";
    const std::string_view text = std::string_view(*data).substr(0, size);
    std::string reply =
        command(fmt::format("put {} {} {} {} {}", used_, numbers[0], numbers[1], numbers[2], text),
                "INSERTED");
    if (reply.starts_with("INSERTED")) ++front_.tubes[used_].puts;
    return reply;
}

std::string Conversation::change_job(const Request& request) {
    const uint64_t job = request.numbers[0];
    worked_ = worked_ || request.verb == "reserve-job";
    std::string reply =
        command(fmt::format("{} {} {}", request.verb, worker_, fmt::join(request.numbers, " ")));
    const bool keeps = reply == "TOUCHED" || reply == kNoAnswer || request.verb == "reserve-job";
    if (!keeps) held_.erase(job);
    if (reply == "DELETED") front_.disconnects.erase(job);
    note_reserved(reply);
    return reply;
}

void Conversation::note_reserved(const std::string& reply) {
    if (!reply.starts_with("RESERVED")) return;
    if (!std::exchange(is_worker_, true)) ++front_.workers;
    held_.insert(number_in(reply).value_or(0));
    connection_.set_working(true);
    if (held_.size() > kHeldMax) held_.erase(held_.begin());
}

std::string Conversation::reserve(Instant end) {
    worked_ = true;
    if (!std::exchange(is_worker_, true)) ++front_.workers;
    // The first attempt ignores the line. Otherwise busy workers would get their jobs one by one.
    const uint64_t place = front_.waiting.new_place();
    std::string reply = try_reserve(watched_);
    if (reply.starts_with(kTimedOut) && lane_.now() < end) {
        front_.waiting.join(place, watched_, [&lane = lane_] { lane.wake(); });
        reply = await_job(place, end, reply);
        front_.waiting.leave(place, watched_);
    }
    note_reserved(reply);
    return reply.starts_with(kTimedOut) ? std::string(kTimedOut) : reply;
}

std::string Conversation::try_reserve(const WaitingLine::Tubes& tubes) {
    return command(fmt::format("reserve {} {}", worker_, fmt::join(tubes, " ")));
}

// The reply to the last attempt. `reply` is that to the first one.
std::string Conversation::await_job(uint64_t place, Instant end, std::string reply) {
    const std::string question = fmt::format("ready {}", fmt::join(watched_, " "));
    Instant replied = lane_.now();
    while (reply.starts_with(kTimedOut) && !connection_.ended() && lane_.now() < end) {
        if (lane_.now() >= session_.keep_alive_due()) session_.keep_alive();
        // If the client has a job, the queue says after how many milliseconds it must hurry.
        const std::optional<uint64_t> left = number_in(reply);
        const Instant hurry =
            left ? replied + milliseconds(static_cast<int64_t>(*left)) : Instant::never();
        const Instant until = std::min({end, hurry, session_.keep_alive_due()});
        WaitingLine::Tubes tubes;
        if (lane_.now() >= hurry) {
            tubes = watched_;
        } else if (front_.waiting.turn_of(place, watched_).empty()) {
            lane_.sleep(until);
        } else if (session_.watch(question, "no", std::min(until - lane_.now(), kWatchMax))) {
            tubes = front_.waiting.turn_of(place, watched_);
        }
        if (tubes.empty() || connection_.ended()) continue;
        reply = try_reserve(tubes);
        replied = lane_.now();
        if (reply.starts_with(kTimedOut) && tubes != watched_) lane_.sleep(replied + kYield);
    }
    return reply;
}

void Conversation::give_back_jobs() {
    // The reply to `leave` says how many jobs the worker still had, but not which.
    if (held_.size() > 1) {
        for (auto job = held_.begin(); job != held_.end();) {
            const std::string reply = command(fmt::format("touch {} {}", worker_, *job));
            if (reply != "TOUCHED" && reply != "NOT_FOUND") break;
            job = reply == "TOUCHED" ? std::next(job) : held_.erase(job);
        }
    }
    if (number_in(command("leave " + worker_)).value_or(0) < held_.size()) return;
    for (const uint64_t job : held_) front_.count_disconnect(job);
}

// --- Tubes ---

std::string Conversation::use(const std::string& tube) {
    attach(tube, &LocalTube::users);
    detach(std::exchange(used_, tube), &LocalTube::users);
    return "USING " + used_;
}

std::string Conversation::watch(const std::string& tube) {
    if (std::find(watched_.begin(), watched_.end(), tube) == watched_.end()) {
        attach(tube, &LocalTube::watchers);
        watched_.push_back(tube);
    }
    return fmt::format("WATCHING {}", watched_.size());
}

std::string Conversation::ignore(const std::string& tube) {
    if (watched_ == std::vector{tube}) return "NOT_IGNORED";
    if (const auto at = std::find(watched_.begin(), watched_.end(), tube); at != watched_.end()) {
        std::iter_swap(at, watched_.end() - 1);  // gives the order that beanstalkd lists
        watched_.pop_back();
        detach(tube, &LocalTube::watchers);
    }
    return fmt::format("WATCHING {}", watched_.size());
}

void Conversation::attach(const std::string& tube, Role role) {
    // A tube without clients ends with its last job, and its counters begin again.
    if (front_.tubes.contains(tube) && !front_.keeps(tube)) {
        const auto answer = session_.watch("stats-tube " + tube, "", kAttachMax);
        if (answer && refusal_in(*answer) && !front_.keeps(tube)) front_.tubes.erase(tube);
    }
    ++(front_.tubes[tube].*role);
}

void Conversation::detach(const std::string& tube, Role role) {
    --(front_.tubes.at(tube).*role);
    front_.tidy(tube);
}

std::string Conversation::pause(const std::string& tube, uint64_t length) {
    if (!front_.keeps(tube)) {
        if (std::string answer = ask_tube(tube); !is_yaml(answer)) return answer;
    }
    std::string reply = command(fmt::format("pause-tube {} {}", tube, length));
    if (reply != "PAUSED") return reply;
    LocalTube& local = front_.tubes[tube];
    ++local.pauses;
    local.pause = seconds(static_cast<int64_t>(length));
    local.pause_end = lane_.now() + local.pause;
    front_.tidy(tube);
    return reply;
}

// --- Statistics ---

std::string Conversation::stats() {
    std::string tubes = ask("list-tubes");
    if (!is_yaml(tubes)) return tubes;
    std::string answer = ask("stats");
    if (!is_yaml(answer)) return answer;
    const std::size_t count = all_tubes(front_, tubes).size();
    return with_data("OK", server_statistics(front_, answer, count, lane_.now()));
}

std::string Conversation::stats_tube(const std::string& tube) {
    const auto local = front_.tubes.find(tube);
    const LocalTube before = local == front_.tubes.end() ? LocalTube{} : local->second;
    std::string answer = ask_tube(tube);
    if (figure_in(answer, "pause-time-left") > 0 && advance_time()) answer = ask_tube(tube);
    if (!is_yaml(answer)) return answer;
    return with_data("OK", tube_statistics(front_, tube, answer, before, lane_.now()));
}

std::string Conversation::stats_job(uint64_t job) {
    advance_time();
    const std::string answer = ask(fmt::format("stats-job {}", job));
    return is_yaml(answer) ? with_data("OK", job_statistics(front_, answer)) : answer;
}

std::string Conversation::list_tubes() {
    const std::string answer = ask("list-tubes");
    return is_yaml(answer) ? with_data("OK", tube_list(all_tubes(front_, answer))) : answer;
}

std::string Conversation::ask_tube(const std::string& tube) {
    return ask(fmt::format("stats-tube {}{}", tube, front_.keeps(tube) ? " used" : ""));
}

// A query sees the time of the last command, so the jobs of an idle queue would not age. Sends a
// command without effect, unless there was a recent one. True if it has.
bool Conversation::advance_time() {
    if (lane_.now() < front_.last_command + kStaleMax) return false;
    return command(fmt::format("kick {} 0", kDefaultTube)).starts_with("KICKED");
}

// A reply of the queue in beanstalkd's words. `success` goes before the number of a job. YAML
// is returned as it is.
std::string Conversation::send(bool read_only, const std::string& text, std::string_view success) {
    const Instant sent = lane_.now();
    std::optional<std::string> reply = session_.call(read_only, text);
    if (!reply) return std::string(kNoAnswer);
    if (!read_only) front_.last_command = std::max(front_.last_command, sent);
    reply = reply_text(*reply);
    const std::size_t space = reply->find(' ');
    if (const auto job = parse<uint64_t>(std::string_view(*reply).substr(0, space))) {
        const std::string head = fmt::format("{} {}", success, *job);
        return space == std::string::npos ? head : with_data(head, reply->substr(space + 1));
    }
    const bool explains = reply->empty() || (reply->front() >= 'a' && reply->front() <= 'z');
    return explains ? "BAD_FORMAT" : *reply;
}

// The first line of a text, without the bytes that a terminal would act on.
std::string printable(std::string_view text) {
    std::string line(text.substr(0, std::min(text.find('\r'), kLineBytesMax)));
    std::replace_if(
        line.begin(), line.end(), [](char c) { return c < ' ' || c > '~'; }, '?');
    return line;
}

}  // namespace
}  // namespace beanstalk

void speak_beanstalk(TextConnection& connection, ClientLoop::Lane& lane, ClientSession& session,
                     const std::string& worker, beanstalk::FrontEnd& front) {
    using namespace beanstalk;
    const OperatorLog& trace = front.settings.trace;
    if (trace) trace(fmt::format("client {} has connected", worker));
    Conversation conversation(connection, lane, session, worker, front);
    while (const std::optional<std::string> line = connection.read_line(kLineBytesMax)) {
        const Request request = read_request(*line);
        // A web page can make a browser send an HTTP request to this port, with commands in its
        // body. Methods of HTTP begin with a capital letter, and commands do not.
        if (request.verb == "quit" ||
            (!line->empty() && line->front() >= 'A' && line->front() <= 'Z')) {
            break;
        }
        const std::string reply = conversation.reply_to(request);
        if (trace) {
            trace(fmt::format("client {}: {} -> {}", worker, printable(*line), printable(reply)));
        }
        connection.write(reply + "\r\n");
        conversation.await_work();
    }
    conversation.leave();
    if (trace) trace(fmt::format("client {} has left", worker));
}

}  // namespace wavetank
