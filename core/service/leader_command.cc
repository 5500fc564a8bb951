// Starts and ends the command, in a thread that follows the leadership.
#include "core/service/leader_command.h"

#include <fmt/format.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>

#include "core/process/deadline.h"

namespace wavetank {
namespace {

constexpr Duration kLookAtProcess = milliseconds(50);
constexpr Duration kPause = seconds(1);   // before a command that has ended is started again
constexpr Duration kGrace = seconds(10);  // after a SIGTERM

}  // namespace

LeaderCommand::LeaderCommand(const Leadership& leadership, ServerId server, std::string command,
                             OperatorLog log)
    : leadership_(leadership),
      server_(server),
      command_(std::move(command)),
      log_(std::move(log)),
      thread_([this] { work(); }) {}

LeaderCommand::~LeaderCommand() {
    at_once_ = true;
    stopping_ = true;
    thread_.join();
}

void LeaderCommand::stop(std::function<void()> then) {
    then_ = std::move(then);
    stopping_ = true;
}

void LeaderCommand::work() {
    MemberState state;
    Deadline pause(Duration{});
    while (!stopping_) {
        state = follow(state);
        if (running_ && !(state.leads && state.term == term_)) {
            running_.reset();
            log_("does not lead any more; the command was killed");
        } else if (running_ && has_ended()) {
            pause = Deadline(kPause);
        } else if (!running_ && state.leads && pause.passed()) {
            start(state.term);
            if (!running_) pause = Deadline(kPause);
        }
    }
    finish();
}

void LeaderCommand::finish() {
    if (running_ && !at_once_) ::kill(-running_->process(), SIGTERM);
    MemberState state = leadership_.state();
    for (const Deadline grace(kGrace); running_ && !has_ended();) {
        if (at_once_ || grace.passed() || !state.leads) {
            running_.reset();
        } else {
            state = follow(state);
        }
    }
    if (then_ && !at_once_) then_();
}

Instant LeaderCommand::end_of_lease() const {
    // The clock is read first, so a pause between the two calls can only make the result earlier.
    const Instant now = time_since_boot();
    return now + leadership_.time_left();
}

// Passes the end of the lease on to the guard, and waits for a small part of the time until then.
MemberState LeaderCommand::follow(const MemberState& known) {
    if (!running_) return leadership_.await_change(known, kLookAtProcess);
    running_->extend(end_of_lease());
    return leadership_.await_change(
        known, std::clamp(leadership_.time_left() / 8, milliseconds(1), kLookAtProcess));
}

void LeaderCommand::start(uint64_t term) {
    Result<GuardedCommand> started = GuardedCommand::start(
        command_,
        {fmt::format("WAVETANK_SERVER={}", server_.value()), fmt::format("WAVETANK_TERM={}", term)},
        end_of_lease());
    if (!started.ok()) return log_(started.error().message + "; trying again");
    const pid_t process = running_.emplace(std::move(started.value())).process();
    term_ = term;
    log_(fmt::format("leads alone in term {}; started the command as process {}", term, process));
}

bool LeaderCommand::has_ended() {
    if (!running_ || (!running_->has_ended() && !running_->guard_has_ended())) return false;
    const bool unguarded = running_->guard_has_ended();
    const int status = running_->kill();  // also other processes of the command
    running_.reset();
    if (unguarded) {
        log_("the command was killed: its lease was not renewed in time, or its guard has ended");
    } else if (WIFEXITED(status)) {
        log_(fmt::format("the command ended with code {}", WEXITSTATUS(status)));
    } else {
        log_(fmt::format("the command was ended by signal {}", WTERMSIG(status)));
    }
    return true;
}

}  // namespace wavetank
