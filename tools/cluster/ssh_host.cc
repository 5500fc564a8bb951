// The process `ssh`, the start of the agent, and the calls to it.
#include "tools/cluster/ssh_host.h"

#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <condition_variable>
#include <csignal>
#include <cstring>
#include <thread>

#include "core/base/text.h"
#include "core/process/descriptor.h"
#include "core/process/subprocess.h"
#include "tools/cluster/host_channel.h"

namespace wavetank {
namespace {

// For a host that is busy. A lost link is noticed earlier, by ssh.
constexpr Duration kHostReplyPatience = seconds(60);

// Options that no configuration may change. The connection carries our bytes and nothing else; no
// other ssh depends on it; it asks no questions, because several hosts connect at the same time.
// Older versions of ssh do not know all of them, so some are given only if `settings` need them.
std::vector<std::string> ssh_session_words(const std::string& host,
                                           const std::vector<std::string>& settings) {
    std::vector<std::string> words = {"ssh", "-T", "-x"};
    for (const char* option :
         {"BatchMode=yes", "RemoteCommand=none", "ClearAllForwardings=yes", "ControlMaster=no",
          "ServerAliveInterval=3", "ServerAliveCountMax=3"}) {
        words.insert(words.end(), {"-o", option});
    }
    for (const auto& [setting, option] :
         {std::pair{"stdinnull yes", "StdinNull=no"},
          {"sessiontype none", "SessionType=default"},
          {"forkafterauthentication yes", "ForkAfterAuthentication=no"}}) {
        if (std::ranges::count(settings, setting) > 0) words.insert(words.end(), {"-o", option});
    }
    words.insert(words.end(), {"--", host, "exec sh"});
    return words;
}

// A busy sshd closes new connections before their login (MaxStartups). Others may keep it busy,
// too. A jump host that cannot reach the next host ends the connection in the same way, but says
// so.
constexpr int kLoginsMax = 6;
bool was_dropped(const Error& error) {
    return error.message.contains("exchange_identification") &&
           !error.message.contains("forwarding failed") && !error.message.contains("ssh: ") &&
           !error.message.contains("Permission denied");
}

std::optional<Error> error_in(const Result<bool>& result) {
    return result.ok() ? std::nullopt : std::optional(result.error());
}

}  // namespace

// A running ssh. It is in a session of its own, so that a command can still clean up after Ctrl-C.
class SshHost::Connection {
 public:
    static Result<std::unique_ptr<Connection>> start(const std::vector<std::string>& words) {
        std::array<int, 2> ends{};
        if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) {
            return Error{fmt::format("cannot start ssh: {}", std::strerror(errno))};
        }
        const OwnedDescriptor far(ends[1]);
        auto ssh = std::make_unique<Connection>(ends[0]);
        Result<Subprocess> process = Subprocess::start({.words = words,
                                                        .input = far.number(),
                                                        .output = far.number(),
                                                        .errors = ssh->errors_.number(),
                                                        .detached = true});
        if (!process.ok()) return Error{process.error().message + " (Debian: openssh-client)"};
        ssh->process_ = std::move(process.value());
        return ssh;
    }
    explicit Connection(int socket) : channel(socket, socket), socket_(socket) {}
    ~Connection() { end(); }

    // Wakes a thread that is sending.
    void end_input() const { ::shutdown(socket_.number(), SHUT_WR); }
    // Ends ssh, and returns the end of what it and the host have complained about.
    std::string reason(Duration patience, const std::string& last_output = "") {
        constexpr std::size_t kReasonBytes = 1'000;
        end();
        std::string said =
            last_output + "\n" +
            read_file(fmt::format("/proc/self/fd/{}", errors_.number())).value_or("");
        said.erase(0, std::max(said.size(), kReasonBytes) - kReasonBytes);
        std::erase(said, '\r');
        if (channel.timed_out()) said += "\nno answer within " + to_string(patience);
        std::string joined;
        for (const std::string_view line : lines_of(said)) {
            if (!line.empty()) joined += (joined.empty() ? "" : "; ") + printable(line);
        }
        return joined.empty() ? "ssh has ended" : joined;
    }

    HostChannel channel;

 private:
    void end() {
        end_input();
        const Deadline deadline(channel.timed_out() ? Duration{} : seconds(5));
        while (process_ && !process_->code()) {
            if (deadline.passed()) ::kill(-process_->id(), SIGKILL);  // with its ProxyCommand
            std::this_thread::sleep_for(std::chrono::milliseconds(1));
        }
    }

    OwnedDescriptor socket_;
    OwnedDescriptor errors_{::memfd_create("ssh", MFD_CLOEXEC)};
    std::optional<Subprocess> process_;
};

SshHost::SshHost(Setup setup) : setup_(std::move(setup)) {}

SshHost::~SshHost() {
    if (ssh_) ssh_->end_input();
}

std::vector<std::string> SshHost::settings() const {
    std::vector<std::string> lines;
    const auto ssh = Connection::start({"ssh", "-G", "--", setup_.name});
    if (!ssh.ok()) return lines;
    ssh.value()->end_input();
    while (auto line = ssh.value()->channel.receive_line(setup_.patience)) {
        lines.push_back(*std::move(line));
    }
    return lines;
}

std::string SshHost::dialled_address() const {
    constexpr std::string_view kKey = "hostname ";
    std::string address;
    for (const std::string& line : settings()) {
        if (line.starts_with(kKey)) address = line.substr(kKey.size());
    }
    return address;
}

std::optional<Error> SshHost::log_in() {
    const auto unreached = [&](const std::string& why) {
        return Error{fmt::format("host {} cannot be reached: {}", setup_.name, why)};
    };
    auto started = Connection::start(ssh_session_words(setup_.name, settings()));
    if (!started.ok()) return unreached(started.error().message);
    ssh_ = std::move(started.value());
    HostChannel& channel = ssh_->channel;
    channel.send(setup_.program->script(setup_.agent.folder), setup_.patience);
    // The login shell may print other lines: a greeting, or why it refuses us.
    const Deadline login(setup_.patience);
    std::optional<std::string> line;
    std::string last_output;
    do {
        last_output = line.value_or("");
        line = channel.receive_line(setup_.patience);
    } while (line && line != kShellLine && !login.passed());
    if (line != kShellLine) {
        return unreached(fmt::format("{} ('ssh {} true' must work without a question)",
                                     ssh_->reason(setup_.patience, last_output), setup_.name));
    }
    return std::nullopt;
}

std::optional<Error> SshHost::start_agent() {
    for (int attempt = 1;; ++attempt) {
        setup_.logins->acquire();
        std::optional<Error> error = log_in();
        setup_.logins->release();
        if (!error) break;
        if (attempt == kLoginsMax || !was_dropped(*error)) return error;
        std::this_thread::sleep_for(std::chrono::milliseconds(250) * attempt);
    }
    HostChannel& channel = ssh_->channel;
    std::optional<std::string> line = channel.receive_line(kHostReplyPatience);
    for (const ProgramFile& file : setup_.program->files) {
        if (line != file.wanted_line()) continue;
        channel.send(file.bytes, kHostReplyPatience);
        line = channel.receive_line(kHostReplyPatience);
    }
    if (line == kAgentLine) return std::nullopt;
    return Error{fmt::format("host {} cannot run the program: {}", setup_.name,
                             ssh_->reason(kHostReplyPatience))};
}

template <class T, class... Values>
Result<T> SshHost::exchange(HostCall function, const Values&... arguments) {
    if (lost_) return *lost_;
    Encoder request;
    request.u8(static_cast<uint8_t>(function));
    (put_host_value(request, arguments), ...);
    std::unique_lock sending(sending_);
    const bool sent = ssh_->channel.send_frame(request.view(), kHostReplyPatience);
    sending.unlock();
    const std::string reply =
        sent ? ssh_->channel.receive_frame(kHostReplyPatience).value_or("") : "";
    Decoder in(reply);
    if (in.u8() == 1) {
        T result = take_host_value<T>(in);
        if (in.finished()) return result;
    } else if (const std::string_view message = in.bytes(); in.finished()) {
        return Error{fmt::format("host {}: {}", setup_.name, printable(message))};
    }
    lost_ = Error{fmt::format("host {}: the connection is lost: {}", setup_.name,
                              ssh_->reason(kHostReplyPatience))};
    return *lost_;
}

void SshHost::connect_once() {
    if (ssh_ || lost_) return;
    lost_ = start_agent();
    const Result<AgentWelcome> welcome = exchange<AgentWelcome>(HostCall::Begin, setup_.agent);
    if (!welcome.ok()) {
        lost_ = welcome.error();
        return;
    }
    welcome_ = welcome.value();
    heartbeats_ = std::jthread([this](const std::stop_token& stop) {
        std::condition_variable_any pause;
        std::unique_lock sending(sending_);
        do {
            pause.wait_for(sending, stop, std::chrono::nanoseconds(kHostHeartbeat.nanos),
                           [] { return false; });
        } while (!stop.stop_requested() && ssh_->channel.send_frame("", kHostReplyPatience));
    });
}

template <class T, class... Values>
Result<T> SshHost::call(HostCall function, const Values&... arguments) {
    const std::lock_guard lock(mutex_);
    connect_once();
    return exchange<T>(function, arguments...);
}

std::string SshHost::accepting_address() {
    const std::lock_guard lock(mutex_);
    connect_once();
    return welcome_.address;
}

HostPaths SshHost::paths() {
    const std::lock_guard lock(mutex_);
    connect_once();
    return welcome_.paths;
}

Result<ProcessState> SshHost::look(const KeptProcess& process) {
    return call<ProcessState>(HostCall::Look, process);
}

std::optional<Error> SshHost::start(const KeptProcess& process,
                                    const std::vector<std::string>& words, bool tied) {
    return error_in(call<bool>(HostCall::Start, process, words, tied));
}

Result<bool> SshHost::signal(const KeptProcess& process, int signal) {
    return call<bool>(HostCall::Signal, process, signal);
}

Result<std::vector<ListedFile>> SshHost::list(const std::string& path) {
    return call<std::vector<ListedFile>>(HostCall::List, path);
}

Result<std::string> SshHost::read(const std::string& path, uint64_t offset) {
    return call<std::string>(HostCall::Read, path, offset);
}

std::optional<Error> SshHost::write(const std::string& path, const FilePiece& piece) {
    return error_in(call<bool>(HostCall::Write, path, piece));
}

std::optional<Error> SshHost::remove(const std::string& path) {
    return error_in(call<bool>(HostCall::Remove, path));
}

Result<uint64_t> SshHost::free_bytes() {
    return call<uint64_t>(HostCall::FreeBytes);
}

std::optional<Error> SshHost::check_port(const Address& address) {
    return error_in(call<bool>(HostCall::CheckPort, address));
}

Result<Cuts> SshHost::tell_relay(const std::string& socket, const std::string& order,
                                 const Cuts& cuts) {
    return call<Cuts>(HostCall::TellRelay, socket, order, cuts);
}

}  // namespace wavetank
