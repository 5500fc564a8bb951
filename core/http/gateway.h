// Gateway: provides the cluster over HTTP and JSON, for programs without our client (routes.h lists
// the paths). Each server may run one. The gateway is a normal client of the cluster and has its
// own thread. It does not access the server in its process directly, and what a server refuses to a
// client, the gateway refuses as well.
//
// Connections, the size of requests, their time and the number of requests in progress are limited.
// A new connection may replace one that is idle or slow; if there is still no room, requests are
// answered with 503. One client address may use only a share of the places, so that it cannot
// lock out all others. Health probes are answered under any load. A new stream of events, or query
// that waits for another answer, may replace the oldest one, whose client can go on without a gap.
#pragma once

#include <functional>
#include <memory>

#include "core/base/result.h"
#include "core/http/connection.h"
#include "core/http/lanes.h"
#include "core/http/metrics.h"
#include "core/http/web_pages.h"
#include "core/tcp/client/client_loop.h"

namespace wavetank {

class Gateway {
 public:
    struct Setup {
        ClientLoop::Setup client;  // addresses of the cluster, including this server
        ServerId self;
        Listener listener;   // must be listening
        GatewayNames names;  // in addition to the hosts in `client`
        bool text = false;   // see Routes::Setup
        HttpLimits limits;
        Lanes::Setup lanes;
        Duration drain_timeout =
            seconds(2);  // time for requests in progress when the gateway is stopped
        OpenMetricsText::Labels build;
        std::function<TcpServer::Counts()> server_counts;  // called in the gateway's thread
        OperatorLog log;                                   // called in the gateway's thread

        // Changes `limits` and `lanes` to what the cluster's file says.
        void set_limits(const HttpSettings& settings);
    };
    // Starts to answer requests.
    static std::unique_ptr<Gateway> open(Setup setup);
    // Calls `stop` and waits until the gateway has ended.
    virtual ~Gateway() = default;

    virtual uint16_t port() const = 0;
    // Accepts no more requests, and ends when those in progress are answered. Then `then` is called
    // in the gateway's thread. Further calls have no effect. Can be called from any thread.
    virtual void stop(std::function<void()> then) = 0;
};

}  // namespace wavetank
