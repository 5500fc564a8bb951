// Names of hosts, their addresses, and work that spans several hosts.
#include "tools/cluster/host_group.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <future>
#include <random>

#include "core/base/hash.h"
#include "core/base/letters.h"
#include "core/base/text.h"
#include "core/config/host.h"
#include "core/tcp/sockets/name_lookup.h"
#include "tools/cluster/ssh_host.h"
#include "tools/cluster/this_machine.h"

namespace wavetank {
namespace {

constexpr std::size_t kHostsMax = 99;

struct NamedHost {
    std::string name;
    std::string address;  // empty: not given
};

NamedHost split_host(const std::string& text) {
    const std::size_t sign = text.find('=');
    return {text.substr(0, sign), sign == std::string::npos ? "" : text.substr(sign + 1)};
}

// ssh gets the name after "--", but may put it into a ProxyCommand, which a shell runs.
std::optional<Error> check_host_name(const std::string& name) {
    const auto is_plain = [](unsigned char c) {
        return c >= 0x80 || std::isalnum(c) != 0 ||
               std::string_view("._-+@:%/[]").find(static_cast<char>(c)) != std::string_view::npos;
    };
    if (!name.empty() && name[0] != '-' && !name.contains("@-") &&
        std::ranges::all_of(name, is_plain)) {
        return std::nullopt;
    }
    return Error{
        fmt::format("'{}' is no name of a host; write it as for ssh, such as db1 or alice@db1, and "
                    "put options into ssh's configuration",
                    printable(name))};
}

std::optional<Error> check_host_list(const std::vector<std::string>& hosts) {
    if (hosts.empty() || hosts.size() > kHostsMax) {
        return Error{fmt::format("there are {} hosts; give 1 to {}", hosts.size(), kHostsMax)};
    }
    std::set<std::string> names;
    for (const std::string& text : hosts) {
        const NamedHost host = split_host(text);
        if (auto error = check_host_name(host.name)) return error;
        if (!names.insert(host.name).second) {
            return Error{
                fmt::format("host {} is named twice; --servers puts several on a host", host.name)};
        }
        if (host.name == text) continue;
        if (const Result<std::string> address = read_host(host.address); !address.ok()) {
            return Error{fmt::format("the address of {}: {}", host.name, address.error().message)};
        }
    }
    return std::nullopt;
}

std::filesystem::path data_folder_on_hosts(std::string data) {
    if (data.empty()) return ".wavetank";
    if (data == "~" || data.starts_with("~/")) data[0] = '.';
    return (std::filesystem::path(data) / "").lexically_normal();
}

std::vector<std::string> numbers_of_name(const std::string& name) {
    std::vector<std::string> numbers;
    const Result<std::string> host = read_host(name);
    if (!host.ok()) return numbers;
    if (const Result<IpAddresses> found = resolve_name(host.value()); found.ok()) {
        for (const auto& number : found.value()) numbers.push_back(number.to_string());
    }
    return numbers;
}

// Clients on this machine must reach the address, so the one that ssh dials is best, unless it is a
// forwarded port of this machine. It is a number, because the hosts may know other names than we.
Result<std::string> address_of_host(SshHost& host, const std::string& given) {
    const std::vector<std::string> numbers =
        numbers_of_name(given.empty() ? host.dialled_address() : given);
    const std::string accepting = host.accepting_address();
    if (std::ranges::count(numbers, accepting) > 0) return accepting;
    const bool has_other = given.empty() && !accepting.empty();
    if (!numbers.empty() && !(has_other && is_loopback(numbers.front()))) return numbers.front();
    if (has_other) return accepting;
    return Error{
        fmt::format("host {0}: its IP address is unknown; write {0}=ADDRESS", host.name())};
}

std::optional<Error> check_loopback_hosts(const std::vector<HostGroup::Member>& members) {
    const auto is_inside = [](const HostGroup::Member& each) { return is_loopback(each.address); };
    const auto inside = std::ranges::find_if(members, is_inside);
    if (inside == members.end() || std::ranges::all_of(members, is_inside)) return std::nullopt;
    return Error{fmt::format("host {0}: other hosts cannot reach it at {1}; write {0}=ADDRESS",
                             inside->host->name(), inside->address)};
}

// Hosts may share a home folder, so each one has a folder of its own.
Result<std::vector<std::shared_ptr<SshHost>>> make_ssh_hosts(const HostGroup::Setup& setup,
                                                             const std::string& folder) {
    if (auto error = check_host_list(setup.hosts)) return *error;
    Result<ProgramCopy> copy = ProgramCopy::of_this_process();
    if (!copy.ok()) return copy.error();
    const auto program = std::make_shared<const ProgramCopy>(std::move(copy.value()));
    std::vector<std::shared_ptr<SshHost>> hosts;
    const auto logins = SshHost::Setup().logins;
    for (const std::string& text : setup.hosts) {
        const std::string name = split_host(text).name;
        const std::string own = folder + "-" + digest_text(hash_bytes(name)).substr(0, 8);
        hosts.push_back(std::make_shared<SshHost>(
            SshHost::Setup{.name = name,
                           .agent = {.folder = own, .temporary = setup.temporary},
                           .program = program,
                           .patience = setup.patience,
                           .logins = logins}));
    }
    return hosts;
}

}  // namespace

Result<std::vector<std::string>> read_hosts(const std::string& text) {
    std::vector<std::string> hosts;
    for (std::size_t from = 0; from <= text.size();) {
        const std::size_t end = std::min(text.find(',', from), text.size());
        hosts.emplace_back(trimmed(std::string_view(text).substr(from, end - from)));
        from = end + 1;
    }
    if (auto error = check_host_list(hosts)) return Error{"--hosts: " + error->message};
    return hosts;
}

Result<HostGroup> HostGroup::reach(const Setup& setup) {
    if (setup.data.contains('\n')) {
        return Error{"the name of the folder on the hosts has a line break"};
    }
    std::random_device device;
    const std::string name = "wavetank-cluster-" + digest_text(uint64_t{device()} << 32 | device());
    HostGroup group{.folder = data_folder_on_hosts(setup.data) / name,
                    .temporary = setup.temporary};
    const auto hosts = make_ssh_hosts(setup, group.folder);
    if (!hosts.ok()) return hosts.error();
    group.members.resize(hosts.value().size());
    auto error = in_parallel(group.members.size(), [&](std::size_t i) -> std::optional<Error> {
        SshHost& host = *hosts.value()[i];
        if (const Result<uint64_t> room = host.free_bytes(); !room.ok()) return room.error();
        const Result<std::string> address =
            address_of_host(host, split_host(setup.hosts[i]).address);
        if (!address.ok()) return address.error();
        group.members[i] = {hosts.value()[i], address.value()};
        return std::nullopt;
    });
    if (!error) error = check_loopback_hosts(group.members);
    if (error) return *error;
    return group;
}

Result<HostGroup> HostGroup::load(const std::string& file, Duration patience) {
    constexpr std::string_view kFolder = "folder ", kHost = "host ";
    const std::optional<std::string> text = read_file(file);
    if (!text) return Error{fmt::format("cannot read {}", file)};
    HostGroup group;
    Setup setup{.patience = patience};
    for (const std::string_view whole : lines_of(*text)) {
        const std::string_view line = trimmed(whole);
        if (line.starts_with(kFolder)) {
            group.folder = line.substr(kFolder.size());
        } else if (line.starts_with(kHost) && line.contains('=')) {
            setup.hosts.emplace_back(trimmed(line.substr(kHost.size())));
        } else if (!line.empty()) {
            return Error{fmt::format("{}: '{}' is neither 'folder PATH' nor 'host NAME=ADDRESS'",
                                     file, printable(line))};
        }
    }
    if (group.folder.empty()) return Error{fmt::format("{} has no line 'folder PATH'", file)};
    const auto hosts = make_ssh_hosts(setup, group.folder);
    if (!hosts.ok()) return Error{fmt::format("{}: {}", file, hosts.error().message)};
    for (std::size_t i = 0; i < setup.hosts.size(); ++i) {
        group.members.push_back({hosts.value()[i], split_host(setup.hosts[i]).address});
    }
    return group;
}

HostGroup HostGroup::here(const std::string& directory, const std::string& program) {
    return {.members = {{std::make_shared<ThisMachine>(directory, program), "127.0.0.1"}}};
}

std::string HostGroup::print() const {
    std::string text = fmt::format("folder {}\n", folder);
    for (const Member& member : members) {
        text += fmt::format("host {}={}\n", member.host->name(), member.address);
    }
    return text;
}

bool HostGroup::matches(const Setup& setup) const {
    const std::filesystem::path ours(folder);
    if (!setup.data.empty() && data_folder_on_hosts(setup.data) / ours.filename() != ours) {
        return false;
    }
    return std::ranges::equal(setup.hosts, members, [](const std::string& text, const Member& has) {
        const NamedHost given = split_host(text);
        return given.name == has.host->name() &&
               (given.address.empty() ||
                std::ranges::count(numbers_of_name(given.address), has.address) > 0);
    });
}

std::optional<Error> in_parallel(std::size_t count,
                                 const std::function<std::optional<Error>(std::size_t)>& work) {
    std::vector<std::future<std::optional<Error>>> results;
    results.reserve(count);
    for (std::size_t i = 0; i < count; ++i) {
        results.push_back(
            std::async(count == 1 ? std::launch::deferred : std::launch::async, work, i));
    }
    std::string lines;
    for (auto& result : results) {
        const std::optional<Error> error = result.get();
        if (!error || lines.find(error->message) != std::string::npos) continue;
        lines += (lines.empty() ? "" : "\n") + error->message;
    }
    return lines.empty() ? std::nullopt : std::optional(Error{lines});
}

std::optional<Error> read_pieces(
    const HostFile& file, uint64_t bytes,
    const std::function<std::optional<Error>(const FilePiece&)>& take) {
    for (FilePiece piece{.last = false}; !piece.last; piece.offset += piece.bytes.size()) {
        const Result<std::string> read = file.host.read(file.path, piece.offset);
        if (!read.ok()) return read.error();
        piece.bytes = read.value().substr(0, bytes - piece.offset);
        piece.last = piece.bytes.empty() || piece.offset + piece.bytes.size() == bytes;
        if (auto error = take(piece)) return error;
    }
    return std::nullopt;
}

std::optional<Error> copy_files(const HostFile& from, const HostFile& to) {
    const Result<std::vector<ListedFile>> files = from.host.list(from.path);
    if (!files.ok()) return files.error();
    for (const ListedFile& file : files.value()) {
        // Another host must not choose where this machine writes.
        const std::string steps = file.name + "/";
        if (steps[0] != '/' || steps.contains("/../")) {
            return Error{fmt::format("host {}: '{}' is no file in {}", from.host.name(),
                                     printable(file.name), from.path)};
        }
        auto error = read_pieces(
            {from.host, from.path + file.name}, file.bytes,
            [&](const FilePiece& piece) { return to.host.write(to.path + file.name, piece); });
        if (error) return error;
    }
    return std::nullopt;
}

}  // namespace wavetank
