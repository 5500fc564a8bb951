// Decodes a call, lets this machine carry it out, and encodes the result.
#include "tools/cluster/host_agent.h"

#include <fmt/format.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <sstream>
#include <tuple>

#include "core/process/durable_file.h"
#include "tools/cluster/host_calls.h"
#include "tools/cluster/host_channel.h"
#include "tools/cluster/local_cluster.h"
#include "tools/cluster/this_machine.h"

namespace wavetank {
namespace {

// Cleans up when the connection has ended.
class AgentMachine final : public ThisMachine {
 public:
    explicit AgentMachine(const AgentSetup& setup) : ThisMachine(setup.folder), setup_(setup) {}
    ~AgentMachine() override {
        for (const auto& [file, process] : tied_) process.signal(SIGKILL);
        for (const auto& [file, process] : tied_) process.await_end(kHostSilenceMax);
        if (setup_.temporary) (void)ThisMachine::remove(setup_.folder);
        ::rmdir(setup_.folder.c_str());  // only if it is empty
    }
    std::optional<Error> start(const KeptProcess& process, const std::vector<std::string>& words,
                               bool tied) override {
        if (tied) tied_[process.pid_file] = process;
        return ThisMachine::start(process, words, tied);
    }

 private:
    AgentSetup setup_;
    std::map<std::string, KeptProcess> tied_;
};

template <class T>
std::string agent_reply(const Result<T>& result) {
    Encoder out;
    if (!result.ok()) return out.u8(0).bytes(result.error().message).take();
    put_host_value(out.u8(1), result.value());
    return out.take();
}

std::string agent_reply(const std::optional<Error>& error) {
    return agent_reply(error ? Result<bool>(*error) : Result<bool>(true));
}

template <class Returned, class... Parameters>
std::string invoke_call(ServerHost& host, Returned (ServerHost::*function)(Parameters...),
                        Decoder& in) {
    // Braces evaluate from left to right.
    const std::tuple<std::decay_t<Parameters>...> arguments{
        take_host_value<std::decay_t<Parameters>>(in)...};
    if (!in.finished()) return agent_reply(Error{"the call is damaged"});
    return agent_reply(
        std::apply([&](const auto&... each) { return (host.*function)(each...); }, arguments));
}

std::string carry_out_call(ServerHost& host, std::string_view request) {
    Decoder in(request);
    switch (static_cast<HostCall>(in.u8())) {
        case HostCall::Look:
            return invoke_call(host, &ServerHost::look, in);
        case HostCall::Start:
            return invoke_call(host, &ServerHost::start, in);
        case HostCall::Signal:
            return invoke_call(host, &ServerHost::signal, in);
        case HostCall::List:
            return invoke_call(host, &ServerHost::list, in);
        case HostCall::Read:
            return invoke_call(host, &ServerHost::read, in);
        case HostCall::Write:
            return invoke_call(host, &ServerHost::write, in);
        case HostCall::Remove:
            return invoke_call(host, &ServerHost::remove, in);
        case HostCall::FreeBytes:
            return invoke_call(host, &ServerHost::free_bytes, in);
        case HostCall::CheckPort:
            return invoke_call(host, &ServerHost::check_port, in);
        case HostCall::TellRelay:
            return invoke_call(host, &ServerHost::tell_relay, in);
        case HostCall::Begin:
            break;
    }
    return agent_reply(Error{"the call is unknown"});
}

// ssh(1): the variable has the client's address and port, and then those of the server.
std::string accepted_address() {
    const char* connection = std::getenv("SSH_CONNECTION");
    std::istringstream words(connection == nullptr ? "" : connection);
    std::string client, port, server;
    words >> client >> port >> server;
    return server;
}

// Makes the folder, and works in it. Its path is absolute afterwards.
Result<AgentSetup> begin_agent(std::string_view request) {
    Decoder in(request);
    const bool begins = static_cast<HostCall>(in.u8()) == HostCall::Begin;
    auto setup = take_host_value<AgentSetup>(in);
    if (!begins || !in.finished()) return Error{"the first call is damaged"};
    if (auto error = create_durable_folders(setup.folder)) return *error;
    std::error_code failure;
    std::filesystem::current_path(setup.folder, failure);
    if (failure) return Error{fmt::format("cannot use '{}': {}", setup.folder, failure.message())};
    setup.folder = std::filesystem::current_path();
    return setup;
}

}  // namespace

Result<bool> run_agent() {
    if (::isatty(STDIN_FILENO) == 1) return Error{"this verb is used by --hosts, through ssh"};
    for (const int signal : {SIGPIPE, SIGXFSZ}) std::signal(signal, SIG_IGN);
    HostChannel channel(STDIN_FILENO, STDOUT_FILENO);
    channel.send(fmt::format("{}\n", kAgentLine), kHostSilenceMax);
    const Result<AgentSetup> setup =
        begin_agent(channel.receive_frame(kHostSilenceMax).value_or(""));
    if (!setup.ok()) {
        channel.send_frame(agent_reply(setup), kHostSilenceMax);
        return false;
    }
    AgentMachine machine(setup.value());
    const Result<AgentWelcome> welcome = AgentWelcome{machine.paths(), accepted_address()};
    bool connected = channel.send_frame(agent_reply(welcome), kHostSilenceMax);
    while (connected) {
        const std::optional<std::string> request = channel.receive_frame(kHostSilenceMax);
        connected =
            request && (request->empty() ||
                        channel.send_frame(carry_out_call(machine, *request), kHostSilenceMax));
    }
    return true;
}

std::optional<Error> run_host_relay(const std::string& folder,
                                    const std::vector<ServerId>& servers) {
    const Result<Deployment> deployment = load_deployment(LocalCluster::file_in(folder));
    if (!deployment.ok()) return deployment.error();
    const auto routes = LocalCluster::relay_routes(folder, deployment.value(), servers);
    if (!routes.ok()) return routes.error();
    const auto relay =
        Relay::make({.routes = routes.value(),
                     .control = kRelaySocket,
                     .users = deployment.value().allowed_users,
                     .groups = deployment.value().allowed_groups,
                     .log = [](const std::string& line) { fmt::print(stderr, "{}\n", line); }});
    if (!relay.ok()) return relay.error();
    relay.value()->run();
    return std::nullopt;
}

}  // namespace wavetank
