// The metrics of a server and its gateway, for GET /metrics.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/application/figures.h"
#include "core/env/administration.h"
#include "core/http/open_metrics.h"
#include "core/http/process_figures.h"
#include "core/tcp/tcp_server.h"

namespace wavetank {

struct HttpCounts {
    std::map<unsigned, uint64_t> answers;  // by status
    uint64_t connections = 0;              // open now
    uint64_t accepted = 0;                 // since the start
    uint64_t in_progress = 0;              // requests that wait for the cluster now
    uint64_t overloaded = 0;               // requests that were refused because of an overload
};

struct ServerFigures {
    OpenMetricsText::Labels build;
    std::optional<ServerStatus> status;  // nothing: the server does not answer
    TcpServer::Counts counts;
    HttpCounts http;
    ProcessFigures process;
    std::vector<ApplicationFigure> application = {};
};
std::string metrics_text(const ServerFigures& figures,
                         OpenMetricsText::Format format = OpenMetricsText::Format::OpenMetrics);

}  // namespace wavetank
