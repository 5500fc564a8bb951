// Reading, checking and printing the description of a cluster.
#include "core/config/deployment.h"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <bit>
#include <filesystem>
#include <set>
#include <vector>

#include "core/base/check.h"
#include "core/config/fields.h"
#include "core/config/host.h"
#include "core/config/server_options.h"
#include "core/config/text_format.h"
#include "core/text/text_file.h"
#include "deployment.pb.h"

namespace wavetank {

template <>
inline constexpr EnumName<DeployedRole> kNames<DeployedRole>[] = {
    {"VOTER", DeployedRole::Voter},
    {"LEARNER", DeployedRole::Learner},
    {"SPARE", DeployedRole::Spare},
    {"WITNESS", DeployedRole::Voter},  // see read_witnesses
};

void read_value(const Block& block, const char* field, std::set<std::string>* values) {
    std::vector<std::string> given;
    block.read(field, &given);
    values->insert(given.begin(), given.end());
}
void print_value(TextTree* tree, const char* field, const std::set<std::string>& values) {
    for (const std::string& value : values) tree->add(field, value);
}

template <class Fields>
void list_fields(const Fields& f, const Deployment&) {
    WAVETANK_EACH_FIELD(Deployment, cluster, options, sessions)
    f.each("servers", &Deployment::servers, DeployedServer{.priority = f.now().options.priority});
    WAVETANK_EACH_FIELD(Deployment, page_bytes, tls)
    f("http_name", &Deployment::http_names);
    WAVETANK_EACH_FIELD(Deployment, announce, log_files, http)
    f("allow_user", &Deployment::allowed_users);
    f("allow_group", &Deployment::allowed_groups);
}

namespace {

constexpr TextKind kClusterFile{
    .name = "a cluster file", .bytes_max = 1 << 20, .may_be_standard_input = false};

void check_servers(const Block& file, Deployment& deployment) {
    const std::vector<Block> blocks = file.children("servers");
    std::set<ServerId> ids;
    for (std::size_t i = 0; i < blocks.size(); ++i) {
        DeployedServer& server = deployment.servers[i];
        if (server.id && !ids.insert(server.id).second) {
            blocks[i].error("id", fmt::format("there is a server {} already; give each its own id",
                                              server.id.value()));
        }
        const Result<std::string> host = read_host(server.host);
        if (host.ok()) server.host = host.value();
        if (blocks[i].has("host") && !host.ok()) blocks[i].error("host", host.error().message);
        if (server.http_port != 0 && server.http_port == server.port) {
            blocks[i].error("http_port",
                            "http_port is that of the server itself; choose another one");
        }
    }
}

// With or without brackets.
bool is_ipv6_address(std::string text) {
    if (text.starts_with('[') && text.ends_with(']')) text = text.substr(1, text.size() - 2);
    in6_addr address{};
    return ::inet_pton(AF_INET6, text.c_str(), &address) == 1;
}

void check_http(const Block& file, const Deployment& deployment) {
    for (const std::string& name : deployment.http_names) {
        if (!name.empty() && name.find_first_of(":/") == std::string::npos) continue;
        if (is_ipv6_address(name)) continue;
        file.error("http_name", "http_name is a name alone: http_name: \"db.example.com\"");
    }
    const HttpSettings& http = deployment.http;
    if (!file.notes().mistakes.empty() || http.streams_max < http.connections_max) return;
    file.error("http", fmt::format("streams_max ({}) must be below connections_max ({}), because "
                                   "each stream is a connection; set both",
                                   http.streams_max, http.connections_max));
}

void check_accounts(const Block& file, const char* field, const std::set<std::string>& names) {
    for (const std::string& name : names) {
        if (!name.empty() && name.find_first_of(",:*") == std::string::npos) continue;
        file.error(field, fmt::format("{0} is one name or number; repeat the field for more: {0}: "
                                      "\"alice\" {0}: \"1001\"",
                                      field));
    }
}

// A witness is a voter with priority 0, whatever priority the file gives it.
void read_witnesses(const Block& file, Deployment* deployment) {
    const std::vector<Block> blocks = file.children("servers");
    bool any_witness = false;
    bool any_leads = false;
    for (std::size_t i = 0; i < blocks.size(); ++i) {
        DeployedServer& server = deployment->servers[i];
        if (blocks[i].has("role") && blocks[i].enumerator("role") == "WITNESS") {
            any_witness = true;
            server.priority = 0;
        }
        any_leads |= server.role == DeployedRole::Voter && server.priority > 0;
    }
    if (!any_witness || any_leads) return;
    file.error("servers",
               "no server may lead; the cluster needs a voter that is no witness and has a "
               "priority above 0");
}

Deployment read_deployment(const Block& file) {
    Deployment deployment;
    read_fields(file, &deployment);
    read_witnesses(file, &deployment);
    check_servers(file, deployment);
    if (!std::has_single_bit(deployment.page_bytes)) {
        file.error("page_bytes",
                   "page_bytes is a power of two from 512 to 65536, such as 4096 or 8192");
    }
    if (file.has("tls") && deployment.tls.empty()) {
        file.error("tls", "tls is empty; write the folder of the certificates, or leave it out");
    }
    check_http(file, deployment);
    check_accounts(file, "allow_user", deployment.allowed_users);
    check_accounts(file, "allow_group", deployment.allowed_groups);
    if (!file.notes().mistakes.empty()) return deployment;
    const char* why = "";
    if (deployment.servers.empty()) {
        file.missing(
            "the cluster has no servers; add for example servers { id: 1 host: \"127.0.0.1\" port: "
            "7001 }");
    } else if (!deployment.configuration().valid(&why)) {
        file.error("servers", fmt::format("these servers make no cluster: {}", why));
    }
    return deployment;
}

}  // namespace

Options Deployment::defaults() {
    Options options;
    options.election_timeout_min = milliseconds(600);
    options.election_timeout_max = milliseconds(1200);
    options.heartbeat_interval = milliseconds(100);
    options.log_memory_entries = 8192;
    options.snapshot_entries = 1'000'000;
    options.snapshot_bytes = 1 << 30;
    options.snapshot_bytes_min = 32 << 20;
    options.snapshot_trailing_entries = 16'384;
    options.snapshot_trailing_bytes = 64 << 20;
    options.log_memory_bytes = 32 << 20;
    return options;
}

const DeployedServer* Deployment::find(ServerId id) const {
    for (const DeployedServer& server : servers) {
        if (server.id == id) return &server;
    }
    return nullptr;
}

Configuration Deployment::configuration() const {
    Configuration::Members members;
    for (const DeployedServer& server : servers) {
        if (server.role == DeployedRole::Spare) continue;
        (server.role == DeployedRole::Learner ? members.learners : members.voters)
            .push_back(server.id);
    }
    return Configuration(std::move(members));
}

Options Deployment::options_of(ServerId id) const {
    const DeployedServer* server = find(id);
    CHECK(server != nullptr);
    Options own = options;
    own.id = id;
    own.priority = server->priority;
    for (const DeployedServer& each : servers) own.known_servers.push_back(each.id);
    return own;
}

Result<Deployment> parse_deployment(std::string_view text, std::string_view file_name) {
    return read_text_format<Deployment>(
        {text, file_name, *config::Deployment::descriptor(), "the cluster", kClusterFile},
        [&](const Block& file) {
            Deployment deployment = read_deployment(file);
            deployment.notices = notices_of(file, file_name);
            return deployment;
        });
}

Result<Deployment> load_deployment(const std::string& given) {
    // `cluster start` writes the file into the folder of the cluster.
    std::error_code unknown;  // then reading the file gives the reason
    const std::string path =
        std::filesystem::is_directory(given, unknown) ? given + "/cluster.textproto" : given;
    const Result<std::string> text = read_text_file(path, kClusterFile);
    if (!text.ok()) return text.error();
    Result<Deployment> deployment = parse_deployment(text.value(), path);
    if (deployment.ok() && !deployment.value().tls.empty()) {
        std::string& tls = deployment.value().tls;
        tls = std::filesystem::path(path).parent_path() / tls;
    }
    return deployment;
}

std::string print_deployment(const Deployment& deployment) {
    return print_fields(deployment, Deployment(), *config::Deployment::descriptor()).layout();
}

}  // namespace wavetank
