// `chat talk`: one user at a terminal. One lane sends the lines that the user types, another waits
// for new messages. Both go on at the next server when theirs fails. A line is repeated under the
// same request id, so it is sent once. Messages have numbers, so each is shown once.
#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include "core/application/refuse.h"
#include "tools/applications/chat/commands.h"

namespace wavetank {
namespace {

constexpr const char* kTalkHelp = R"(usage: wavetank talk --cluster FILE --as NAME

Sends what you type, and shows the messages that you get, also those that came
while you were away. If a server fails, it goes on at another one: no message is
lost or shown twice. Ends at the end of the input (Ctrl-D).

  NAME TEXT      send TEXT to a user
  #GROUP TEXT    send TEXT to the members of a group
  /join #GROUP   become a member; /leave #GROUP ends it

examples:
  wavetank talk --cluster here/cluster.textproto --as alice
  echo 'bob see you at 9' | wavetank talk --cluster FILE --as alice

exit code: 0 all was sent, 1 something was refused, 2 no server answered,
64 wrong usage or file
)";

constexpr Duration kKeyboardPause = milliseconds(20);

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
        return line;
    }
    bool ended() const { return ended_ && typed_.empty(); }

 private:
    std::string typed_;
    bool ended_ = false;
};

class Talk {
 public:
    Talk(const Program& program, const Deployed& cluster, std::string name)
        : program_(program),
          cluster_(cluster),
          name_(std::move(name)),
          loop_(ClientLoop::make(client_setup(cluster, [](const std::string&) {}))) {}

    // Returns the exit code.
    int run() {
        loop_->add([this](ClientLoop::Lane& lane) { send_lines(lane); });
        loop_->run();
        if (code_ == kExitUnknown) program_.err << complaints_about(cluster_);
        return code_;
    }

 private:
    void refused(const std::string& why) {
        program_.err << why << std::endl;
        code_ = kExitFailed;
    }

    void send_lines(ClientLoop::Lane& lane) {
        ClientSession session = session_of(*loop_, lane, shared_);
        const std::optional<std::string> registered = session.call(false, "register " + name_);
        if (!registered) {
            refused(session.forbidden().empty() ? "no server answers" : session.forbidden());
            if (session.forbidden().empty()) code_ = kExitUnknown;
            return;
        }
        if (!begins_with_number(*registered)) {
            return refused("this cluster has no chat; it replied: " + reply_text(*registered));
        }
        loop_->add([this](ClientLoop::Lane& other) { receive(other); });
        Keyboard keyboard;
        for (uint64_t number = 1; !keyboard.ended();) {
            const std::optional<std::string> line = keyboard.next();
            if (line) {
                send(session, *line, fmt::format("{}-{}", lane.id().value(), number++));
            } else {
                lane.rest(kKeyboardPause);
            }
        }
        while (show(session.call(true, question()))) {
        }
        session.call(false, fmt::format("read {} {}", name_, shown_));
        session.close();
        loop_->stop();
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
            if (!show(session.watch(question(), ""))) continue;
            session.call(false, fmt::format("read {} {}", name_, shown_));
        }
        refused(session.forbidden());
    }

    std::string question() const { return fmt::format("inbox {} {}", name_, shown_); }

    // Prints the messages that were not shown yet. False if there is no message. The other lane may
    // have asked at the same time, and got the same ones.
    bool show(const std::optional<std::string>& inbox) {
        std::string_view rest = inbox ? *inbox : std::string_view();
        while (!rest.empty()) {
            const std::string_view line = rest.substr(0, rest.find('\n'));
            rest.remove_prefix(line.size() + 1);
            const std::size_t from = line.find(' ') + 1;
            const std::size_t text = line.find(' ', from) + 1;
            const uint64_t number = std::stoull(std::string(line.substr(0, from)));
            if (number <= shown_) continue;
            shown_ = number;
            program_.out << line.substr(from, text - 1 - from) << ": " << line.substr(text) << "\n";
        }
        program_.out.flush();
        return inbox && !inbox->empty();
    }

    const Program& program_;
    const Deployed& cluster_;
    const std::string name_;
    SharedSession shared_;
    const std::unique_ptr<ClientLoop> loop_;
    uint64_t shown_ = 0;  // the number of the last message that was shown
    int code_ = kExitPassed;
};

Result<int> run_talk(const Program& program, const Arguments& given) {
    const Result<Deployed> cluster = read_cluster(given, "cluster");
    if (!cluster.ok()) return cluster.error();
    const std::string name = given.text("as");
    if (name.empty() || name.find_first_of(" #\n") != std::string::npos) {
        return Error{"--as needs a name without spaces and '#'"};
    }
    return Talk(program, cluster.value(), name).run();
}

}  // namespace

const Subcommand kTalkCommand{.name = "talk",
                              .summary = "send and receive messages as a user",
                              .options = "cluster= as=",
                              .run = run_talk,
                              .help = kTalkHelp};

}  // namespace wavetank
