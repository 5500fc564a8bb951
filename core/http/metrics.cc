// The table of metrics. A new one is one entry here.
#include "core/http/metrics.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include <vector>

namespace wavetank {
namespace {

// A metric with one number. The name ends with its unit, if it has one.
template <class Source>
struct Metric {
    const char* name;
    const char* help;
    uint64_t (*read)(const Source& source);
    bool only_grows = false;
};
constexpr bool kOnlyGrows = true;

// What a server says about itself, so these are missing if it does not answer.
using Status = ServerStatus;
constexpr Metric<Status> kOfStatus[] = {
    {"wavetank_raft_term", "Current term.", [](const Status& s) { return s.term.value(); }},
    {"wavetank_raft_leader_id", "Leader that the server knows; 0: none.",
     [](const Status& s) { return uint64_t{s.leader.value()}; }},
    {"wavetank_raft_first_index", "First entry in the log.",
     [](const Status& s) { return s.base.next().value(); }},
    {"wavetank_raft_last_index", "Last entry in the log.",
     [](const Status& s) { return s.last.value(); }},
    {"wavetank_raft_durable_index", "Last entry on this server's disk.",
     [](const Status& s) { return s.durable.value(); }},
    {"wavetank_raft_commit_index", "Last entry known to be committed.",
     [](const Status& s) { return s.commit.value(); }},
    {"wavetank_raft_applied_index", "Last entry applied to the state machine.",
     [](const Status& s) { return s.applied.value(); }},
    {"wavetank_raft_snapshot_index", "Last entry in the newest snapshot; 0: there is none.",
     [](const Status& s) { return s.snapshot.value(); }},
    {"wavetank_raft_configuration_index", "Entry of the configuration in force; 0: the first one.",
     [](const Status& s) { return s.configured_at.value(); }},
    {"wavetank_raft_members", "Members of the configuration in force.",
     [](const Status& s) { return uint64_t{s.configuration.all().size()}; }},
    {"wavetank_sessions", "Client sessions in the replicated state.",
     [](const Status& s) { return s.sessions; }},
};

// What the process counts and knows.
using Figures = ServerFigures;
constexpr Metric<Figures> kOfProcess[] = {
    {"wavetank_loop_turns", "Iterations of the server's event loop.",
     [](const Figures& f) { return f.counts.turns; }, kOnlyGrows},
    {"wavetank_loop_steps", "Inputs and requests that the event loop has handled.",
     [](const Figures& f) { return f.counts.steps; }, kOnlyGrows},
    {"wavetank_requests_refused", "Requests of clients that the server was too busy to accept.",
     [](const Figures& f) { return f.counts.busy; }, kOnlyGrows},
    {"wavetank_storage_commits", "Commits of the database.",
     [](const Figures& f) { return f.counts.commits; }, kOnlyGrows},
    {"wavetank_storage_writes", "Writes in these commits.",
     [](const Figures& f) { return f.counts.writes; }, kOnlyGrows},
    {"wavetank_storage_syncs", "Syncs of the database's files.",
     [](const Figures& f) { return f.counts.syncs; }, kOnlyGrows},
    {"wavetank_network_received_bytes",
     "Bytes received by the server from other servers and clients (not by its HTTP gateway), with "
     "TLS as they are encrypted.",
     [](const Figures& f) { return f.counts.traffic.received; }, kOnlyGrows},
    {"wavetank_network_sent_bytes",
     "Bytes sent by the server to other servers and clients (not by its HTTP gateway), with TLS as "
     "they are encrypted.",
     [](const Figures& f) { return f.counts.traffic.sent; }, kOnlyGrows},
    {"wavetank_http_connections_accepted", "Connections to the gateway.",
     [](const Figures& f) { return f.http.accepted; }, kOnlyGrows},
    {"wavetank_http_requests_refused",
     "Requests that the gateway has refused because it or the cluster was overloaded.",
     [](const Figures& f) { return f.http.overloaded; }, kOnlyGrows},
    {"wavetank_http_connections_open", "Connections to the gateway now.",
     [](const Figures& f) { return f.http.connections; }},
    {"wavetank_http_requests_in_progress", "Requests that wait for the cluster now.",
     [](const Figures& f) { return f.http.in_progress; }},
    {"process_resident_memory_bytes", "Memory of the process.",
     [](const Figures& f) { return uint64_t{f.process.resident_bytes}; }},
    {"process_open_fds", "Open files and sockets of the process.",
     [](const Figures& f) { return uint64_t{f.process.open_files}; }},
};

template <class Source, std::size_t count>
void add(const Metric<Source> (&metrics)[count], const Source& source, OpenMetricsText& text) {
    for (const Metric<Source>& metric : metrics) {
        if (metric.only_grows) {
            text.counter(metric.name, metric.help);
        } else {
            text.gauge(metric.name, metric.help);
        }
        text.sample(metric.read(source));
    }
}

// --- Metrics with labels ---

void add_role(const ServerStatus& status, OpenMetricsText& text) {
    std::vector<std::string_view> roles;
    for (const Role role : {Role::Follower, Role::PreCandidate, Role::Candidate, Role::Leader}) {
        roles.emplace_back(name_of(role));
    }
    text.states("wavetank_raft_role", "Role of the server in its term.", roles,
                name_of(status.role));
}

void add_peers(const ServerStatus& status, OpenMetricsText& text) {
    text.gauge("wavetank_raft_peer_match_index",
               "On the leader: last entry that is known to be on the disk of this member.");
    for (const ServerStatus::Peer& peer : status.peers) {
        text.sample(peer.match.value(), {{"peer", fmt::to_string(peer.server.value())}});
    }
}

void add_answers(const HttpCounts& http, OpenMetricsText& text) {
    text.counter("wavetank_http_answers", "Answers of the HTTP gateway by status.");
    for (const auto& [status, count] : http.answers) {
        text.sample(count, {{"status", fmt::to_string(status)}});
    }
}

// One wrong name would make a monitoring system refuse the whole text.
std::string valid_name(std::string name) {
    const auto is_wrong = [](unsigned char each) { return std::isalnum(each) == 0; };
    std::ranges::replace_if(name, is_wrong, '_');
    return name.empty() || std::isdigit(name.front()) != 0 ? "_" + name : name;
}

void add_application(const std::vector<ApplicationFigure>& figures, OpenMetricsText& text) {
    using Labels = std::map<std::string, std::string>;
    std::map<std::string, std::map<Labels, const ApplicationFigure*>> families;
    for (const ApplicationFigure& figure : figures) {
        Labels labels;
        for (const auto& [name, value] : figure.labels) labels[valid_name(name)] = value;
        families[valid_name(figure.name)][labels] = &figure;
    }
    for (const auto& [name, samples] : families) {
        const ApplicationFigure& first = *samples.begin()->second;
        first.only_grows ? text.counter(name, first.help) : text.gauge(name, first.help);
        for (const auto& [labels, figure] : samples) {
            text.sample(figure->value, OpenMetricsText::Labels(labels.begin(), labels.end()));
        }
    }
}

}  // namespace

std::string metrics_text(const ServerFigures& figures, OpenMetricsText::Format format) {
    OpenMetricsText text(format);
    text.info("wavetank_build", "Version of the program.", figures.build);
    text.gauge("wavetank_up",
               "1 if the server answered the request for these figures, otherwise 0.");
    text.sample(uint64_t{figures.status ? 1U : 0U});
    if (figures.status) {
        add_role(*figures.status, text);
        add(kOfStatus, *figures.status, text);
        add_peers(*figures.status, text);
    }
    add(kOfProcess, figures, text);
    add_answers(figures.http, text);
    text.counter("process_cpu_seconds", "Processor time of the process.");
    text.sample(figures.process.cpu_seconds);
    add_application(figures.application, text);
    return text.finish();
}

}  // namespace wavetank
