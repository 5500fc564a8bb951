// `chat talk`: one user at a terminal. One lane sends the lines that the user types, another waits
// for new messages. Both go on at the next server when theirs fails. A line is repeated under the
// same request id, so it is sent once. Messages have numbers, so each is shown once. A message is
// marked as read only after its output has succeeded.
#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include "core/application/refuse.h"
#include "core/process/signal_guard.h"
#include "tools/applications/chat/commands.h"
#include "tools/applications/chat/screen.h"
#include "tools/applications/chat/words.h"

namespace wavetank {
namespace {

constexpr Duration kKeyboardPause = milliseconds(20);
constexpr Duration kHomeCheck = seconds(2);  // how often a quiet talk asks where its user is
// A registration loses against a concurrent one in another cluster. The next one wins.
constexpr int kRegistrationsMax = 3;

// Lines from standard input, without blocking.
class Keyboard {
 public:
    // The next complete line; nothing if there is none yet.
    std::optional<std::string> next() {
        pollfd input{.fd = STDIN_FILENO, .events = POLLIN, .revents = 0};
        while (!ended_ && typed_.find('\n') == std::string::npos && ::poll(&input, 1, 0) == 1) {
            char some[4096];
            const ssize_t size = ::read(STDIN_FILENO, some, sizeof some);
            if (size > 0) typed_.append(some, static_cast<std::size_t>(size));
            ended_ = size <= 0;
            if (ended_ && !typed_.empty()) typed_ += '\n';
        }
        const std::size_t end = typed_.find('\n');
        if (end == std::string::npos) return std::nullopt;
        std::string line = typed_.substr(0, end);
        typed_.erase(0, end + 1);
        if (line.ends_with('\r')) line.pop_back();
        return line;
    }
    bool ended() const { return ended_ && typed_.empty(); }

 private:
    std::string typed_;
    bool ended_ = false;
};

class Talk {
 public:
    Talk(const Program& program, const Deployed& cluster, std::string name, Duration wait)
        : program_(program),
          cluster_(cluster),
          name_(std::move(name)),
          wait_(wait),
          loop_(ClientLoop::make(client_setup(cluster, [](const std::string&) {}))) {}

    // Returns the exit code.
    int run() {
        loop_->add([this](ClientLoop::Lane& lane) {
            send_lines(lane);
            loop_->stop();
        });
        loop_->add([this](ClientLoop::Lane& lane) { await_signal(lane); });
        loop_->run();
        if (signals_.caught() != 0) return kExitSignal + signals_.caught();
        if (code_ == kExitUnknown) program_.err << complaints_about(cluster_);
        if (screen_.failure().empty()) return code_;
        program_.err << "the output failed, so messages stay unread: " << screen_.failure() << "\n";
        return code_ == kExitPassed ? kExitNotWritten : code_;
    }

 private:
    void refused(const std::string& why) {
        program_.err << why << std::endl;
        code_ = kExitFailed;
    }

    void unanswered(const ClientSession& session, const std::string& words) {
        refused(session.forbidden().empty() ? words : session.forbidden());
        if (session.forbidden().empty()) code_ = kExitUnknown;
    }

    void await_signal(ClientLoop::Lane& lane) {
        while (signals_.caught() == 0) lane.rest(kKeyboardPause);
        ClientSession session = session_of(*loop_, lane, shared_);
        mark_read(session);
        loop_->stop();
    }

    // Registers the user, and waits until linked clusters have sent what they hold for them. Only
    // then do new messages of this user come after those from their former cluster.
    bool arrive(ClientLoop::Lane& lane, ClientSession& session) {
        for (int i = 0; i < kRegistrationsMax && (i == 0 || home_.starts_with("away")); ++i) {
            const std::optional<std::string> reply = session.call(false, "register " + name_);
            if (reply && !begins_with_number(*reply)) {
                refused("this cluster has no chat; it replied: " + reply_text(*reply));
                return false;
            }
            auto home = reply ? session.call(true, "home " + name_) : std::nullopt;
            if (!home) {
                unanswered(session, "no server answers");
                return false;
            }
            const Instant give_up = lane.now() + wait_;
            while (home) {
                home_ = *home;
                if (!home_.starts_with("arriving")) break;
                home = session.watch("home " + name_, home_, give_up - lane.now());
            }
        }
        report_home();
        return true;
    }

    void report_home() {
        std::string_view clusters = home_;
        const bool away = chat::cut(clusters) == "away";
        if (clusters.empty()) return;
        program_.err << (away ? fmt::format("{} has moved to cluster {}, and gets messages there",
                                            name_, clusters)
                              : fmt::format("no answer from cluster {}; its messages come later",
                                            clusters))
                     << std::endl;
    }

    // The cluster may have got its first link, or the user may have moved.
    void check_home(ClientLoop::Lane& lane, ClientSession& session) {
        const std::optional<std::string> home = session.call(true, "home " + name_);
        if (!home || refusal_in(*home) || *home == home_) return;
        if (home_ == "unlinked") {
            arrive(lane, session);
            return;
        }
        home_ = *home;
        if (home_.starts_with("away")) report_home();
    }

    void send_lines(ClientLoop::Lane& lane) {
        ClientSession session = session_of(*loop_, lane, shared_);
        if (!arrive(lane, session)) return;
        loop_->add([this](ClientLoop::Lane& other) { receive(other); });
        Keyboard keyboard;
        for (uint64_t number = 1; !keyboard.ended() && signals_.caught() == 0;) {
            const std::optional<std::string> line = keyboard.next();
            if (line) {
                send(session, *line, fmt::format("{}-{}", lane.id().value(), number++));
            } else if (screen_.ended()) {
                break;
            } else {
                lane.rest(kKeyboardPause);
            }
        }
        std::optional<std::string> inbox = session.call(true, question());
        while (show(lane, inbox)) inbox = session.call(true, question());
        if (!inbox) return unanswered(session, "no server answers; messages may be waiting");
        // The other lane may show more while this one waits.
        finished_ = true;
        if (!mark_read(session)) {
            return unanswered(session, "no server answers; the last messages may come again");
        }
        session.close();
    }

    void send(ClientSession& session, const std::string& line, const std::string& id) {
        const std::size_t space = line.find(' ');
        if (line.empty()) return;
        if (space == std::string::npos) return refused("write: NAME TEXT, or #GROUP TEXT");
        const std::string command = line.front() == '/'
                                        ? line.substr(1, space) + name_ + line.substr(space)
                                        : "send " + name_ + " " + line;
        while (true) {
            const std::optional<std::string> reply = session.call(false, command, id);
            const std::string why = session.forbidden() + session.refused();
            if (!reply && why.empty()) {
                program_.err << "no server answers; still trying" << std::endl;
                continue;
            }
            const std::string said = reply_text(reply.value_or(why));
            if (!begins_with_number(said)) return refused(said);
            if (said.find(' ') != std::string::npos) program_.err << said << std::endl;
            return;
        }
    }

    void receive(ClientLoop::Lane& lane) {
        ClientSession session = session_of(*loop_, lane, shared_);
        while (session.forbidden().empty()) {
            const std::optional<std::string> inbox = session.watch(question(), "", kHomeCheck);
            if (finished_ || screen_.ended()) return;
            show(lane, inbox);
            mark_read(session);
            if (!inbox) check_home(lane, session);
        }
        refused(session.forbidden());
    }

    std::string question() const { return fmt::format("inbox {} {}", name_, shown_); }

    // False if no server has answered.
    bool mark_read(ClientSession& session) {
        const uint64_t shown = shown_;
        if (shown == marked_) return true;
        const std::string command = fmt::format("read {} {}", name_, shown);
        const uint64_t expired = session.expired();
        bool done = session.call(false, command).has_value();
        if (session.expired() != expired) done = session.call(false, command).has_value();
        if (done) marked_ = std::max(marked_, shown);
        return done;
    }

    // Prints the messages that were not shown yet. False if there is no message, or if the output
    // has ended. The other lane may have asked at the same time, and got the same ones.
    bool show(ClientLoop::Lane& lane, const std::optional<std::string>& inbox) {
        if (!inbox || inbox->empty()) return false;
        for (std::string_view rest = *inbox; !rest.empty();) {
            std::string_view text = chat::cut(rest, '\n');
            const uint64_t number = chat::number_in(chat::cut(text));
            const std::string_view from = chat::cut(text);
            if (number <= shown_) continue;
            if (!screen_.show(fmt::format("{}: {}\n", from, text))) break;
            shown_ = number;
        }
        lane.rest(nanoseconds(1));  // lets the loop read the clock, since output can take long
        return !screen_.ended();
    }

    const Program& program_;
    const Deployed& cluster_;
    const std::string name_;
    const Duration wait_;
    const SignalGuard signals_{SignalGuard::Second::Ends};
    chat::Screen screen_{signals_};
    SharedSession shared_;
    const std::unique_ptr<ClientLoop> loop_;
    std::string home_;     // the last answer to `home`
    uint64_t shown_ = 0;   // the number of the last message that was shown
    uint64_t marked_ = 0;  // and that was marked as read
    bool finished_ = false;
    int code_ = kExitPassed;
};

Result<int> run_talk(const Program& program, const Arguments& given) {
    const Result<Deployed> cluster = read_cluster(given, option::kCluster);
    if (!cluster.ok()) return cluster.error();
    const std::string name = option::kAs.text(given);
    if (name.empty() || name.find_first_of(" #\n") != std::string::npos) {
        return Error{"--as needs a name without spaces and '#'"};
    }
    Duration wait = seconds(5);
    option::kTimeout.read(given, &wait);
    if ((::fcntl(STDOUT_FILENO, F_GETFL) & O_ACCMODE) == O_RDONLY) {  // see program_main
        program.err << "the output is closed, so no message could be shown\n";
        return kExitNotWritten;
    }
    return Talk(program, cluster.value(), name, wait).run();
}

}  // namespace

constexpr CommandRow kTalkRows[] = {
    row::text(R"(usage: wavetank talk --cluster FILE --as NAME [OPTIONS]

Sends what you type, and shows the messages that you get, also those that came
while you were away. If a server fails, it goes on at another one: no message is
lost or shown twice. Ends at the end of the input (Ctrl-D). What it could not
show stays unread. Among linked clusters, it moves you to this one.

  NAME TEXT      send TEXT to a user
  #GROUP TEXT    send TEXT to the members of a group
  /join #GROUP   become a member; /leave #GROUP ends it

)"),
    row::option(option::kTimeout, "TIME",
                "how long to wait at the start for linked clusters; default 5s"),
    row::option(option::kTls, "DIR", "the certificates; the default is the folder that FILE names"),
    row::text(R"(
examples:
  wavetank talk --cluster here/cluster.textproto --as alice
  echo 'bob see you at 9' | wavetank talk --cluster FILE --as alice

exit code: 0 all was sent, 1 something was refused, 2 no server answered,
64 wrong usage or file, 74 the output failed
)"),
    row::unlisted(option::kCluster),
    row::unlisted(option::kAs),
};

constexpr CommandTable kTalkCommand{.name = "talk",
                                    .summary = "send and receive messages as a user",
                                    .rows = kTalkRows,
                                    .run = run_talk};

}  // namespace wavetank
