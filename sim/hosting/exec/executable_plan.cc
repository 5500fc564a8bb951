#include "sim/hosting/exec/executable_plan.h"

#include <fmt/format.h>

#include <charconv>
#include <filesystem>

#include "sim/hosting/exec/command_line.h"
#include "sim/hosting/exec/printed_status.h"

namespace wavetank {
namespace {

constexpr std::string_view kDefaultClient = "line:27000";

Result<std::unique_ptr<ClientProtocol>> protocol_named(std::string_view name,
                                                       const std::vector<std::string>& http) {
    if (name == "http") return http_protocol(http);
    if (name != "line" && name != "etcd" && name != kMaelstromClient && name != kNoClient) {
        return Error{
            fmt::format("--client: '{}' is no protocol; give line:PORT, etcd:PORT, http:PORT, "
                        "maelstrom or none. For any other protocol, see --client-exec",
                        name)};
    }
    if (!http.empty()) return Error{"--http needs --client http:PORT"};
    if (name == kMaelstromClient || name == kNoClient) return std::unique_ptr<ClientProtocol>();
    return name == "line" ? line_protocol() : etcd_protocol();
}

Result<std::vector<ReadablePath>> readable_paths(const std::vector<std::string>& folders) {
    namespace fs = std::filesystem;
    std::error_code error;
    std::vector<ReadablePath> paths = {{.real = fs::current_path(error),
                                        .seen_as = std::string(kProjectFolder),
                                        .is_project = true}};
    if (error) return Error{"--exec: the current directory does not exist"};
    for (const std::string& folder : folders) {
        const std::string real = fs::canonical(folder, error);
        if (error) return Error{fmt::format("--read '{}': {}", folder, error.message())};
        std::string seen = (fs::absolute(folder, error) / "").lexically_normal();
        seen.pop_back();
        if (seen.empty() || seen == "/tmp" || seen == kDiskFolder || seen == kProjectFolder) {
            return Error{fmt::format(
                "--read '{}' would hide the server's own folder of that name; give one below it",
                folder)};
        }
        paths.push_back({real, seen});
    }
    return paths;
}

std::optional<Error> mistake_of_commands(const Executable& executable, const wt_host& numbers) {
    std::vector<std::pair<std::string, std::string>> all = {{"exec", executable.command}};
    if (!executable.client_command.empty())
        all.emplace_back("client-exec", executable.client_command);
    for (const auto& [name, commands] : kOwnCommands) {
        for (const std::string& command : executable.*commands) all.emplace_back(name, command);
    }
    for (const auto& [option, command] : all) {
        const Result<CommandLine> line = command_line_of(command, numbers);
        if (!line.ok()) return Error{fmt::format("--{}: {}", option, line.error().message)};
        if (option != "exec" && (line.value().machine.date || line.value().servers)) {
            return Error{fmt::format("--{}: {} belongs at the beginning of the server's command",
                                     option,
                                     line.value().servers ? "WAVETANK_SERVERS" : "the date")};
        }
        if (option.ends_with("exec") && line.value().place != CommandPlace::Apart)
            return Error{
                fmt::format("--{}: it runs on its server anyway; remove WAVETANK_ON", option)};
    }
    return std::nullopt;
}

}  // namespace

Result<ExecutablePlan> plan_of(const Executable& executable) {
    const std::string_view client = executable.client.empty() ? kDefaultClient : executable.client;
    const std::string_view name = client.substr(0, client.find(':'));
    Result<std::unique_ptr<ClientProtocol>> protocol = protocol_named(name, executable.http);
    if (!protocol.ok()) return protocol.error();
    Result<std::vector<ReadablePath>> readable = readable_paths(executable.folders);
    if (!readable.ok()) return readable.error();
    ExecutablePlan plan{
        .command = executable.command,
        .client_command = executable.client_command,
        .port = std::string(client.substr(std::min(name.size() + 1, client.size()))),
        .protocol = std::move(protocol.value()),
        .is_maelstrom = name == kMaelstromClient,
        .status = {},
        .readable = std::move(readable.value())};
    wt_host first{};
    first.id = first.servers = 1;
    if (plan.protocol) {
        if (const Result<uint16_t> port = port_of(plan, first); !port.ok()) return port.error();
    } else if (!plan.is_maelstrom) {
        if (client != kNoClient) return Error{"--client: none has no port"};
    } else {
        if (!plan.port.empty() && plan.port != "n0" && plan.port != "n1")
            return Error{"--client: it is maelstrom, maelstrom:n0 or maelstrom:n1"};
        if (!plan.client_command.empty()) return Error{"--client-exec is not for a Maelstrom node"};
        plan.first_node = plan.port == "n1" ? 1 : 0;
    }
    if (const std::optional<Error> error = mistake_of_commands(executable, first)) return *error;
    for (const std::string& text : executable.status) {
        Result<TextPattern> pattern = status_pattern(text);
        if (!pattern.ok())
            return Error{fmt::format("--status '{}': {}", text, pattern.error().message)};
        plan.status.push_back(std::move(pattern.value()));
    }
    return plan;
}

Result<uint16_t> port_of(const ExecutablePlan& plan, const wt_host& host) {
    const Result<std::string> filled = with_placeholders(plan.port, host);
    if (!filled.ok()) return Error{"--client: " + filled.error().message};
    const std::string_view text = filled.value();
    uint16_t port = 0;
    if (std::from_chars(text.begin(), text.end(), port).ptr == text.end() && port != 0) return port;
    return Error{
        fmt::format("--client: '{}' is no port from 1 to 65535, as in {}", text, kDefaultClient)};
}

}  // namespace wavetank
