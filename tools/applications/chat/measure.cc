// `chat measure`: how long it takes to send messages, and until their recipient has them all.
// Clients send at the same time, each the next message after a majority has stored the last one.
// The recipient waits for new messages meanwhile.
#include <fmt/format.h>

#include <vector>

#include "core/application/refuse.h"
#include "tools/applications/chat/commands.h"

namespace wavetank {
namespace {

struct Old {
    uint64_t messages;
    const char* sent;
    const char* received;
};
constexpr Old kOld[] = {{10'000, "5", "30"}, {100'000, "45", "300"}};

class Measurement {
 public:
    Measurement(const Deployed& cluster, uint64_t messages, uint64_t clients)
        : messages_(messages),
          clients_(clients),
          loop_(ClientLoop::make(client_setup(cluster, [](const std::string&) {}))),
          arrived_(messages) {}

    void run() {
        loop_->add([this](ClientLoop::Lane& lane) { prepare(lane); });
        loop_->run();
    }

    // Empty if each message has arrived once.
    std::string wrong;
    bool no_answer = false;
    Duration sent;
    Duration received;

 private:
    void prepare(ClientLoop::Lane& lane) {
        ClientSession session = session_of(*loop_, lane, shared_);
        for (const char* command : {"register measure-from", "register measure-to",
                                    "read measure-to 18446744073709551615"}) {
            const std::optional<std::string> reply = session.call(false, command);
            no_answer = !reply;
            if (no_answer) return;
            if (begins_with_number(*reply)) continue;
            wrong = "this cluster has no chat; it replied: " + reply_text(*reply);
            return;
        }
        const std::optional<std::string> seen = session.call(true, "seen measure-to");
        no_answer = !seen;
        if (!seen) return;
        last_ = std::stoull(*seen);
        start_ = lane.now();
        loop_->add([this](ClientLoop::Lane& other) { receive(other); });
        for (uint64_t i = 0; i < clients_; ++i) {
            loop_->add([this](ClientLoop::Lane& other) { send(other); });
        }
    }

    void send(ClientLoop::Lane& lane) {
        ClientSession session = session_of(*loop_, lane, shared_);
        while (next_ < messages_ && !no_answer) {
            const std::string text = fmt::format("send measure-from measure-to {}", next_++);
            no_answer |= !session.call(false, text);
        }
        sent = lane.now() - start_;  // the last sender sets the final value
    }

    void receive(ClientLoop::Lane& lane) {
        ClientSession session = session_of(*loop_, lane, shared_);
        uint64_t count = 0;
        while (count < messages_ && wrong.empty() && !no_answer) {
            const auto inbox = session.watch(fmt::format("inbox measure-to {}", last_), "");
            if (!inbox) {
                if (next_ == messages_) wrong = fmt::format("{} are missing", messages_ - count);
                continue;
            }
            count += check(*inbox);
            (void)session.call(false, fmt::format("read measure-to {}", last_));
        }
        received = lane.now() - start_;
    }

    // Returns the number of messages in these lines.
    uint64_t check(std::string_view lines) {
        uint64_t count = 0;
        for (; !lines.empty(); ++count) {
            const std::string line(lines.substr(0, lines.find('\n')));
            lines.remove_prefix(line.size() + 1);
            last_ = std::stoull(line);
            const uint64_t message = std::stoull(line.substr(line.rfind(' ')));
            if (arrived_.at(message)) wrong = fmt::format("message {} came twice", message);
            arrived_[message] = true;
        }
        return count;
    }

    const uint64_t messages_;
    const uint64_t clients_;
    SharedSession shared_;
    const std::unique_ptr<ClientLoop> loop_;
    Instant start_;
    uint64_t next_ = 0;          // the next message to send
    uint64_t last_ = 0;          // the number of the last message in the inbox that was received
    std::vector<bool> arrived_;  // by message
};

std::string in_seconds(Duration time) {
    const int64_t tenths = (time + milliseconds(50)).nanos / milliseconds(100).nanos;
    return fmt::format("{}.{}", tenths / 10, tenths % 10);
}

Result<int> run_measure(const Program& program, const Arguments& given) {
    const Result<Deployed> cluster = read_cluster(given, option::kCluster);
    if (!cluster.ok()) return cluster.error();
    uint64_t messages = 10'000;
    uint64_t clients = 64;
    option::kMessages.read(given, &messages);
    option::kConcurrency.read(given, &clients);
    Measurement measurement(cluster.value(), messages, clients);
    measurement.run();
    if (measurement.no_answer) {
        program.err << "no server answers\n" << complaints_about(cluster.value());
        return kExitUnknown;
    }
    if (!measurement.wrong.empty()) {
        program.err << measurement.wrong << "\n";
        return kExitFailed;
    }
    program.out << fmt::format("{} messages, each received once\n", messages)
                << fmt::format("this chat: sent in {} s, received in {} s\n",
                               in_seconds(measurement.sent), in_seconds(measurement.received));
    for (const Old& old : kOld) {
        if (old.messages != messages) continue;
        program.out << fmt::format("old chat:  sent in {} s, received in {} s\n", old.sent,
                                   old.received);
    }
    return kExitPassed;
}

}  // namespace

constexpr CommandRow kMeasureRows[] = {
    row::text(R"(usage: wavetank measure --cluster FILE [OPTIONS]

Measures how long it takes to send messages to one user, and until this user has
received all of them. Each client waits until its message is on the disks of a
majority, and then sends the next. Checks that no message is missing or arrives
twice. For 10000 and 100000 messages, it also prints the times of the chat that
was used before.

)"),
    row::option(option::kMessages, "N", "default 10000", NumberRange{1, 100'000'000}),
    row::option(option::kConcurrency, "N", "how many clients send at the same time; default 64",
                NumberRange{1, 1000}),
    row::text(R"(
example:
  wavetank measure --cluster here/cluster.textproto --messages 100000

exit code: 0 each message has arrived once, 1 one is missing or came twice,
2 no server answered, 64 wrong usage or file
)"),
    row::unlisted(option::kCluster),
};

constexpr CommandTable kMeasureCommand{.name = "measure",
                                       .summary = "measure sending and receiving",
                                       .rows = kMeasureRows,
                                       .run = run_measure};

}  // namespace wavetank
