// Routes: the meaning of the gateway's paths. Each request is checked before any server is asked,
// and gets exactly one answer.
//
//   GET, HEAD /v1/kv/KEY         a linearizable read; ?raw: only the bytes
//   PUT       /v1/kv/KEY         stores the body; ?expected=OLD: only if the value is OLD
//   POST      /v1/kv/KEY         appends the body to the value
//   DELETE    /v1/kv/KEY
//   POST      /v1/command        another application than the key-value store: its commands
//   GET, HEAD /v1/query/QUESTION its queries; ?unless=ANSWER: waits for another answer. With
//                                Accept: text/event-stream, each new answer is an event
//                                (event_stream.h)
//   GET, HEAD /v1/members        the configuration as the leader knows it
//   POST      /v1/members        {"add": ID, "as": "voter"} or {"remove": ID}
//   POST      /v1/transfer       {} or {"to": ID}: transfers the leadership
//   GET, HEAD /livez             the server's loop and its disk work; if not, restart it
//   GET, HEAD /readyz /healthz   the gateway also reaches a leader; if not, use another server
//   GET, HEAD /metrics           metrics of this server, in the format that Accept prefers
//
// If the outcome of a write is unknown, the answer is 504. The answer 503 means that the request
// had no effect. A write with an Idempotency-Key can be repeated: it takes effect once, and gets
// the first answer again. Requests about members and leadership ask for a state, and their key is
// not remembered. With a key it is no error if that state already exists.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "core/applications/key_value/kv.h"
#include "core/http/exchange.h"
#include "core/http/lanes.h"
#include "core/http/metrics.h"
#include "core/http/shared_watches.h"
#include "core/http/web_pages.h"
#include "core/tcp/sockets/address.h"

namespace wavetank {

class Routes {
 public:
    struct Setup {
        ServerId self;
        std::map<ServerId, Address> servers;
        GatewayNames names;
        // The application's commands are text: /v1/command and /v1/query instead of /v1/kv.
        bool text = false;
        OpenMetricsText::Labels build;
        std::function<TcpServer::Counts()> server_counts;
        std::function<HttpCounts()> http_counts;
        Duration operation_timeout;  // the lanes' timeout, for messages only
        Duration change_timeout;
        Duration disk_patience =
            seconds(10);  // a disk that finishes no write for this time counts as failed
    };
    // Must be called once, either at once or later from a lane.
    using Done = std::function<void(HttpAnswer answer)>;

    // `lanes` and `watches` must outlive this object.
    Routes(Lanes& lanes, SharedWatches& watches, Setup setup)
        : lanes_(lanes), watches_(watches), setup_(std::move(setup)) {}
    // Call it only in the loop's thread.
    void handle(const HttpRequest& request, const Done& done);
    // The lanes that the request needs, judged by its target.
    static Purpose purpose_of(const HttpRequest& request);

 private:
    struct Route;
    static const Route kRoutes[];
    struct Call;
    static const Route* find(std::string_view path);

    void kv(const Call& call);
    void command(const Call& call);
    void query(const Call& call);
    void get_members(const Call& call);
    void post_members(const Call& call);
    void transfer(const Call& call);
    void live(const Call& call);
    void ready(const Call& call);
    // May the next server stop?
    void settled(const Call& call);
    std::string why_unsettled(ClientSession& session) const;
    void metrics(const Call& call);

    void run(const KvCommand& command, bool raw, const std::string& request_id, const Done& done);
    // Answers after the cluster has not replied. Suspends.
    void no_reply(ClientSession& session, bool reads, const std::string& request_id,
                  const Done& done);
    void change(ServerId first, RequestKind kind, const std::string& wanted, const Done& done,
                const std::string& notice = "");
    // Gives the job to a lane, or answers that all lanes are busy.
    void begin(Purpose purpose, Lanes::Job job, const Done& done);
    // The status of the leader; nothing if no server says that it leads. Suspends.
    std::optional<ServerStatus> leader_status(ClientSession& session) const;
    // The reason why this gateway cannot serve requests, based on the status of its own server;
    // empty if it can. Suspends.
    std::string trouble(ClientSession& session, const std::optional<ServerStatus>& own) const;
    // Answers 503 with `what` and, if it can be found out, the reason.
    void refuse(const std::string& what, const Done& done);
    bool known(ServerId server, const Done& done) const;

    Lanes& lanes_;
    SharedWatches& watches_;
    const Setup setup_;
    uint64_t overloaded_ = 0;  // see HttpCounts
};

}  // namespace wavetank
