// A Maelstrom node as a server of Wavetank. Maelstrom's protocol is JSON on standard input and
// output (https://github.com/jepsen-io/maelstrom, doc/protocol.md); the clients use the workload
// lin-kv. Each server is a process of the program that settings.h names. node_time.c
// gives it virtual time, and tells when it waits.
//
// A Maelstrom node keeps nothing on disk, so it would forget its log in a crash. Instead of this,
// its process stands still until the server starts again. Meanwhile it loses its messages.
#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>
#include <wavetank_system.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <deque>
#include <fstream>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <sstream>
#include <stdexcept>
#include <string>
#include <vector>

#include "clients.h"
#include "complaints.h"
#include "message_words.h"
#include "node_time.h"
#include "settings.h"
#include "storm.h"
#include "trial.h"

using nlohmann::json;
using wavetank::MaelstromClients;

namespace {

struct BrokenNode : std::runtime_error {
    using std::runtime_error::runtime_error;
};

// The node would go on for ever. The text begins with the rule, in a line of its own.
struct EndlessNode : std::runtime_error {
    using std::runtime_error::runtime_error;
};

[[noreturn]] void give_up(const std::string& why) {
    throw BrokenNode(why);
}

// Outside of a trial, a broken node ends the run.
template <class Function>
auto or_abort(Function function) {
    try {
        return function();
    } catch (const BrokenNode& error) {
        std::fprintf(stderr, "Maelstrom node: %s\n", error.what());
        std::abort();
    } catch (const EndlessNode& error) {
        std::fprintf(stderr, "broken rule: %s\n", error.what());
        std::_Exit(1);
    }
}

// Maelstrom's keys and values are numbers, and Wavetank's are texts. They are counted from 1,
// because Maelstrom's are small.
class Numbers {
 public:
    uint32_t of(const std::string& text) {
        const auto next = static_cast<uint32_t>(numbers_.size() + 1);
        const uint32_t number = numbers_.try_emplace(text, next).first->second;
        texts_.try_emplace(number, text);
        return number;
    }
    std::string text(const json& value) const {
        const auto found =
            value.is_number_unsigned() ? texts_.find(value.get<uint64_t>()) : texts_.end();
        return found == texts_.end() ? "a value that nobody has written: " + value.dump()
                                     : found->second;
    }

 private:
    std::map<uint64_t, std::string> texts_;
    std::map<std::string, uint32_t> numbers_;
};

struct Pipe {
    int read;
    int write;
};
Pipe open_pipe() {
    int ends[2];
    if (::pipe2(ends, O_CLOEXEC) != 0) give_up("cannot open a pipe");
    ::fcntl(ends[1], F_SETPIPE_SZ, 1 << 20);
    return {ends[0], ends[1]};
}

// A node's clock begins near a day, whatever its server's clock shows. node_time.c needs this, to
// tell a monotonic time from one of the wall clock.
constexpr int64_t kDay = 86'400'000'000'000;
constexpr int64_t kDecade = 3650 * kDay;

// Maelstrom waits as long for the answers to `init`.
constexpr int64_t kInitTime = 10'000'000'000;
// Clients wait for these answers, but not for long: a node may work without giving one.
constexpr int64_t kClientsWaitMax = 1'000'000'000;
// In milliseconds, until a node waits again.
constexpr int64_t kCpuMax = 5000;
constexpr int64_t kTrialCpuMax = 2000;
// Each thread makes every turn slower. A node that works needs fewer for the trial's requests.
constexpr int64_t kTrialThreadsMax = 128;
constexpr std::size_t kShownMax = 200;

class Node;

// What the nodes of a run share.
struct Cluster {
    uint32_t first_number = 0;  // in the name of server 1
    int64_t first_time = 0;     // on the clock of the first server, when the run began
    bool is_trial = false;
    wavetank::MaelstromStorm storm = {};
    Numbers keys = {};
    Numbers numbers = {};  // of values
    MaelstromClients clients = {};
    wavetank::Complaints complaints = {};
    bool has_answered = false;  // any node, even `init`
    uint32_t open_inits = 0;
    std::string last_dropped = {};  // why
    // That has last answered a client. Most nodes answer only when they lead.
    const Node* leader = nullptr;

    std::string name_of(uint32_t id) const { return "n" + std::to_string(id - 1 + first_number); }
};

class Node {
 public:
    Node(wt_host* host, Cluster* cluster);
    ~Node() {
        ::kill(process_, SIGKILL);
        ::waitpid(process_, nullptr, 0);
        for (const int pipe : {input_, output_, log_, turn_, idle_}) ::close(pipe);
    }
    Node(const Node&) = delete;
    Node& operator=(const Node&) = delete;

    // Gives the node its name.
    void start();
    // The server runs again. Its clock may have begun anew, but the node's must go on.
    void resume(wt_host* host) {
        host_ = host;
        clock_offset_ = std::max(clock_offset_, now_ - wt_now(host));
        go_on();
    }
    void receive(std::string_view message);
    void request(uint64_t request, const wt_operation& operation);
    // Lets the node work until it waits, and passes on what it has written.
    void go_on();

 private:
    void give(const json& message) { input_lines_.push_back(message.dump() + "\n"); }
    void wait();
    [[noreturn]] void has_ended();
    void pass_on(const std::string& line);
    void pass_on_message(const std::string& line);
    void ask(MaelstromClients::Request request, json body);
    void answer(const std::string& client, const json& body, const std::string& line);
    void drop(const std::string& type, const std::string& why);
    void check_silence();

    wt_host* host_;
    Cluster* cluster_;
    int64_t now_;           // on the node's clock, in its last turn
    int64_t clock_offset_;  // from the server's clock
    pid_t process_;
    int input_;
    int output_;
    int log_;  // its standard error
    int turn_;
    int idle_;
    std::deque<std::string> input_lines_;
    std::string written_;  // both have an incomplete line at the end
    std::string logged_;
    int64_t waits_until_ = 0;
    const int64_t started_ = now_;
    bool has_written_ = false;
    bool by_timer_ = false;  // its present turn
    bool logs_messages_ = false;
    std::set<uint64_t> received_;
};

// Of the user's environment, a node gets only what its interpreter may need to be found. Anything
// else could change a run. PYTHONDONTWRITEBYTECODE: the first run must not leave files for the
// next.
std::vector<std::string> environment_of_node(uint64_t seed, int64_t now) {
    std::vector<std::string> out = {std::string("LD_PRELOAD=") + maelstrom_node_time,
                                    "WAVETANK_SEED=" + std::to_string(seed),
                                    "WAVETANK_NOW=" + std::to_string(now),
                                    "LC_ALL=C.UTF-8",
                                    "PYTHONHASHSEED=0",
                                    "PYTHONDONTWRITEBYTECODE=1",
                                    "PERL_HASH_SEED=0"};
    for (const char* name : {"PATH", "HOME"}) {
        if (const char* value = std::getenv(name)) out.push_back(std::string(name) + "=" + value);
    }
    return out;
}

Node::Node(wt_host* host, Cluster* cluster)
    : host_(host),
      cluster_(cluster),
      now_(std::clamp<int64_t>(wt_now(host) - cluster->first_time + kDay, 0, kDecade)),
      clock_offset_(now_ - wt_now(host)) {
    const Pipe input = open_pipe(), output = open_pipe(), log = open_pipe(), turn = open_pipe(),
               idle = open_pipe();
    std::vector<std::string> variables = environment_of_node(wt_random(host), now_);
    std::vector<char*> environment;
    for (std::string& variable : variables) environment.push_back(variable.data());
    environment.push_back(nullptr);
    const std::string command = std::string("exec ") + maelstrom_node;
    process_ = ::fork();
    if (process_ < 0) give_up("cannot start a process");
    if (process_ == 0) {
        ::prctl(PR_SET_PDEATHSIG, SIGKILL);
        ::dup2(input.read, 0);
        ::dup2(output.write, 1);
        ::dup2(log.write, 2);
        ::dup2(turn.read, GET_TURN);
        ::dup2(idle.write, TELL_IDLE);
        ::execle("/bin/sh", "sh", "-c", command.c_str(), nullptr, environment.data());
        ::_exit(127);
    }
    for (const int pipe : {input.read, output.write, log.write, turn.read, idle.write}) {
        ::close(pipe);
    }
    input_ = input.write;
    output_ = output.read;
    log_ = log.read;
    turn_ = turn.write;
    idle_ = idle.read;
}

void Node::start() {
    wait();
    ++cluster_->open_inits;
    json names = json::array();
    for (uint32_t id = 1; id <= host_->servers; ++id) names.push_back(cluster_->name_of(id));
    ask({.kind = MaelstromClients::kInit},
        {{"type", "init"}, {"node_id", cluster_->name_of(host_->id)}, {"node_ids", names}});
}

// Adds what is in the pipe. False if it is empty.
bool read_more(const pollfd& pipe, std::string* to) {
    if ((pipe.revents & POLLIN) == 0) return false;
    char bytes[65536];
    const ssize_t size = ::read(pipe.fd, bytes, sizeof bytes);
    if (size > 0) to->append(bytes, static_cast<std::size_t>(size));
    return size > 0;
}

std::vector<std::string> take_lines(std::string* text) {
    std::vector<std::string> lines;
    std::size_t begin = 0;
    for (std::size_t end; (end = text->find('\n', begin)) != std::string::npos; begin = end + 1) {
        lines.push_back(text->substr(begin, end - begin));
    }
    text->erase(0, begin);
    return lines;
}

// From proc(5), because this library's clocks are simulated.
struct Usage {
    int64_t cpu_milliseconds = 0;
    int64_t threads = 0;
};
Usage usage_of(pid_t process) {
    std::string line;
    std::getline(std::ifstream("/proc/" + std::to_string(process) + "/stat"), line);
    std::istringstream fields(line.substr(line.rfind(')') + 1));
    for (int skipped = 0; skipped < 11; ++skipped) fields >> line;
    int64_t user = 0;
    int64_t system = 0;
    fields >> user >> system;
    Usage usage{(user + system) * 1000 / ::sysconf(_SC_CLK_TCK)};
    fields >> line >> line >> line >> line >> usage.threads;
    return usage;
}

// Reads what the node writes until it waits. Before its first message it may be compiling itself.
void Node::wait() {
    int64_t cpu_max = INT64_MAX;  // is set only if it takes long
    int polls = 0;
    for (bool waits = false;;) {
        pollfd pipes[] = {{output_, POLLIN, 0}, {log_, POLLIN, 0}, {idle_, POLLIN, 0}};
        if (has_written_ && !waits && ++polls % 16 == 0) {
            const int64_t used = usage_of(process_).cpu_milliseconds;
            cpu_max = std::min(cpu_max, used + (cluster_->is_trial ? kTrialCpuMax : kCpuMax));
            if (used > cpu_max)
                throw EndlessNode("hang\none event does not end: a thread of the node " +
                                  cluster_->name_of(host_->id) +
                                  " runs without waiting; simulated time stands still until all "
                                  "threads sleep, or wait for input or a lock");
        }
        if (::poll(pipes, 3, waits ? 0 : 10) <= 0 && !waits) continue;
        const bool wrote = read_more(pipes[0], &written_);
        if (read_more(pipes[1], &logged_) || wrote) continue;
        if (waits) return;
        if (::read(idle_, &waits_until_, sizeof waits_until_) != sizeof waits_until_) has_ended();
        waits = true;
    }
}

void Node::has_ended() {
    while (logged_.ends_with('\n')) logged_.pop_back();
    give_up(std::string("the program has ended: ") + maelstrom_node + "\n" + logged_);
}

void Node::go_on() {
    by_timer_ = input_lines_.empty();
    do {
        if (!input_lines_.empty()) {
            const std::string line = std::move(input_lines_.front());
            input_lines_.pop_front();
            // The node does not read yet, so the pipe must have room for it.
            if (line.size() >= 1 << 20) give_up("gets a message of more than a megabyte");
            if (::write(input_, line.data(), line.size()) < 0) has_ended();
        }
        now_ = wt_now(host_) + clock_offset_;
        const struct turn next = {now_, wt_random(host_)};
        if (::write(turn_, &next, sizeof next) != sizeof next) has_ended();
        wait();
        for (const std::string& line : take_lines(&logged_)) {
            logs_messages_ |= line.find("init_ok") != std::string::npos;
            wt_log(host_, line.c_str());
        }
        for (const std::string& line : take_lines(&written_)) pass_on(line);
    } while (!input_lines_.empty());
    if (cluster_->is_trial && by_timer_ && usage_of(process_).threads > kTrialThreadsMax) {
        give_up("starts ever more threads");
    }
    check_silence();
    if (!cluster_->has_answered) waits_until_ = std::min(waits_until_, started_ + kInitTime);
    if (waits_until_ == INT64_MAX) return;
    wt_wake_at(host_, wt_now(host_) + std::clamp<int64_t>(waits_until_ - now_, 1000, kDecade));
}

// The message has no effect.
void Node::drop(const std::string& type, const std::string& why) {
    if (cluster_->complaints.is_one_too_many(type)) give_up(why);
    cluster_->last_dropped = why;
    wt_log(host_, ("the adapter drops this: the node " + why).c_str());
}

void Node::check_silence() {
    if (written_.ends_with('}')) {
        drop("", "writes a message with no newline after it: " + written_.substr(0, kShownMax));
    }
    if (cluster_->has_answered || now_ - started_ < kInitTime) return;
    const std::string what = "has not answered init with init_ok for 10 s";
    if (!cluster_->last_dropped.empty()) give_up(what + ": it " + cluster_->last_dropped);
    if (has_written_) give_up(what);
    if (logs_messages_)
        give_up(what + ": it writes that to standard error, not to standard output");
    give_up(what + ", and has written no line; it must flush standard output after each message");
}

void Node::pass_on(const std::string& line) {
    has_written_ = true;
    cluster_->complaints.understood("");
    const std::size_t begin = line.find_first_not_of(" \t\r");
    if (begin == std::string::npos || line[begin] != '{') {
        give_up("writes what is no message; a log belongs on standard error: " + line);
    }
    if (line.find('}') == std::string::npos) {
        give_up("writes what is no message; each must be on one line: " + line);
    }
    try {
        pass_on_message(line);
    } catch (const json::exception& error) {
        give_up("writes what is no message (" + std::string(error.what()) + "): " + line);
    }
}

void Node::pass_on_message(const std::string& line) {
    const json message = json::parse(line);
    for (const char* field : {"dest", "body"}) {
        if (!message.contains(field))
            give_up("writes a message without " + std::string(field) + ": " + line);
    }
    const std::string to = message.at("dest");
    if (to[0] == 'c') return answer(to, message.at("body"), line);
    uint32_t id = host_->servers;
    while (id > 0 && cluster_->name_of(id) != to) --id;
    if (id == 0) {
        give_up("sends to '" + to + "', which is no server; they are " + cluster_->name_of(1) +
                " to " + cluster_->name_of(host_->servers));
    }
    const json& body = message.at("body");
    const std::string storm = cluster_->storm.on_message(
        body.contains("type") ? body.at("type").dump() : "none", wt_elapsed(host_), by_timer_);
    if (!storm.empty()) throw EndlessNode("tester\n" + storm);
    if (id == host_->id) return give(message);
    // Maelstrom never repeats a message, but Wavetank does.
    const uint64_t number = wt_random(host_);
    const std::string bytes =
        std::string(reinterpret_cast<const char*>(&number), sizeof number) + line;
    wt_send(host_, id, bytes.data(), bytes.size());
}

void Node::receive(std::string_view bytes) {
    uint64_t number = 0;
    std::memcpy(&number, bytes.data(), sizeof number);
    if (!received_.insert(number).second) return;
    input_lines_.push_back(std::string(bytes.substr(sizeof number)) + "\n");
    go_on();
}

void Node::request(uint64_t request, const wt_operation& operation) {
    if (cluster_->open_inits > 0 && wt_now(host_) + clock_offset_ - started_ < kClientsWaitMax) {
        return wt_refuse(host_, request, 0);
    }
    const auto text = [](wt_bytes bytes) {
        return std::string(static_cast<const char*>(bytes.data), bytes.size);
    };
    Numbers& numbers = cluster_->numbers;
    json body = {{"key", cluster_->keys.of(text(operation.key))}};
    if (operation.kind == WT_READ) {
        body["type"] = "read";
    } else if (operation.kind == WT_WRITE) {
        body["type"] = "write";
        body["value"] = numbers.of(text(operation.value));
    } else {
        body["type"] = "cas";
        body["from"] = numbers.of(text(operation.expected));
        body["to"] = numbers.of(text(operation.value));
    }
    wt_log(host_, ("gets this as " + body.dump()).c_str());
    ask({.number = request, .kind = operation.kind}, std::move(body));
}

void Node::ask(MaelstromClients::Request request, json body) {
    const MaelstromClients::Sender client = cluster_->clients.open(host_->id, request);
    body["msg_id"] = client.msg_id;
    give({{"src", client.name}, {"dest", cluster_->name_of(host_->id)}, {"body", std::move(body)}});
    go_on();
}

// Maelstrom's errors that say that a request has no effect. After any other one, nobody knows.
bool is_definite(int code) {
    return std::set{1, 10, 11, 12, 14, 20, 21, 22, 30}.contains(code);
}

// No such key, or another value than expected: the errors that are results of an operation.
bool is_result(int code, int kind) {
    return (code == 20 && kind != WT_WRITE) || (code == 22 && kind == WT_CAS);
}

const char* type_of_success(int kind) {
    return kind == WT_READ ? "read_ok" : kind == WT_WRITE ? "write_ok" : "cas_ok";
}

void Node::answer(const std::string& client, const json& body, const std::string& line) {
    const std::string type = body.value("type", "");
    const MaelstromClients::Sender asker{client, body.value("in_reply_to", uint64_t{0})};
    if (!body.contains("in_reply_to")) {
        return drop(type, "writes an answer whose body has no in_reply_to: " + line);
    }
    if (!cluster_->clients.has_sent(asker)) {
        return drop(type, "answers msg_id " + std::to_string(asker.msg_id) + ", but " + client +
                              " has not sent that: " + line);
    }
    cluster_->complaints.understood(type);
    cluster_->has_answered = true;
    const auto request = cluster_->clients.close(asker);
    if (!request) return;
    if (request->kind == MaelstromClients::kInit) {
        --cluster_->open_inits;
        return;
    }
    if (type != "error" && type != type_of_success(request->kind)) {
        give_up("answers with the type '" + type + "'; it must be " +
                type_of_success(request->kind) + " or error: " + line);
    }
    const auto reply = [&](const std::optional<std::string>& value) {
        cluster_->leader = this;
        cluster_->storm.on_answer();
        wt_reply(host_, request->number,
                 value ? wt_of(value->data(), value->size()) : wt_of(nullptr, 0));
    };
    if (type == "error") {
        const int code = body.value("code", 0);
        if (is_result(code, request->kind)) return reply(std::nullopt);
        wt_log(host_, ("answers with " + body.dump()).c_str());
        if (is_definite(code)) wt_refuse(host_, request->number, 0);
        return;
    }
    if (request->kind != WT_READ) return reply("");
    if (!body.contains("value")) give_up("answers with a read_ok that has no value: " + line);
    const json& value = body.at("value");
    if (value.is_null()) return reply(std::nullopt);
    wt_log(host_, ("answers with the value " + value.dump()).c_str());
    reply(cluster_->numbers.text(value));
}

bool works_with(uint32_t first_number, uint32_t servers) {
    Cluster cluster{.first_number = first_number, .is_trial = true};
    try {
        return wavetank::Trial<Node, Cluster>(servers, &cluster).acknowledges_a_write();
    } catch (const BrokenNode&) {
        return false;
    }
}

// Maelstrom names its nodes from n0, but its documentation from n1, and there are nodes that need
// either. If a node works with neither, the run shows why.
uint32_t choose_first_number(uint32_t servers) {
    const std::string_view chosen = maelstrom_first_node;
    if (!chosen.empty()) return chosen == "n1" ? 1 : 0;
    try {
        return !works_with(0, servers) && works_with(1, servers) ? 1 : 0;
    } catch (const EndlessNode&) {
        return 0;
    }
}

std::optional<Cluster> cluster;

// By the number in the file "node" of the server's disk.
std::map<uint64_t, std::unique_ptr<Node>> nodes;

}  // namespace

extern "C" {

void* wavetank_create(wt_host* host) {
    if (host->version < WAVETANK_SYSTEM_VERSION) return nullptr;
    if (!cluster) {
        cluster = Cluster{.first_number = choose_first_number(host->servers),
                          .first_time = wt_now(host) - wt_elapsed(host)};
    }
    uint64_t number = 0;
    wt_read(host, "node", 0, &number, sizeof number);
    const auto known = nodes.find(number);
    if (known != nodes.end()) {
        or_abort([&] { known->second->resume(host); });
        return known->second.get();
    }
    number = wt_random(host);
    wt_write(host, "node", 0, &number, sizeof number);
    wt_sync(host);
    wt_log(host, ("its name is " + cluster->name_of(host->id)).c_str());
    return or_abort([&] {
        Node* node = (nodes[number] = std::make_unique<Node>(host, &*cluster)).get();
        node->start();
        return node;
    });
}

void wavetank_receive(void* node, uint32_t, wt_bytes message) {
    const std::string_view bytes(static_cast<const char*>(message.data), message.size);
    or_abort([&] { static_cast<Node*>(node)->receive(bytes); });
}

void wavetank_wake(void* node) {
    or_abort([&] { static_cast<Node*>(node)->go_on(); });
}

void wavetank_operation(void* node, uint64_t request, const wt_operation* operation) {
    or_abort([&] { static_cast<Node*>(node)->request(request, *operation); });
}

void wavetank_describe(void*, wt_bytes message, char* text, size_t size) {
    const std::string_view bytes(static_cast<const char*>(message.data), message.size);
    wavetank::words_of_body(json::parse(bytes.substr(sizeof(uint64_t))).at("body"))
        .copy(text, size - 1);
}

// Its pipes and processes serve the simulation.
int wavetank_traits() {
    return WT_NO_MACHINE_CALLS | WT_SURVIVES_CRASHES;
}

// The protocol does not tell who leads. This guess is only for faults that are to meet the leader.
void wavetank_look(void* node, wt_state* state) {
    if (node == cluster->leader) state->role = WT_LEADER;
}

}  // extern "C"
