// Lanes: the gateway's client of the cluster. A fixed number of fibers wait for jobs. Each has its
// own session object (core/client), so redirection, retries and exactly-once execution work as for
// every other client. There are separate lanes for each purpose. So many writes do not delay a
// health check, and a slow membership change delays no other request.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "core/client/session.h"
#include "core/http/exchange.h"
#include "core/tcp/client/client_loop.h"

namespace wavetank {

enum class Purpose : uint8_t {
    Data,      // reads and writes of the state machine, in one client session
    Look,      // status of servers; each server is asked for a short time only
    Probe,     // the same, for probes that restart a server if there is no answer
    Change,    // membership changes and leadership transfer: one attempt, which may take long
    Events,    // watches for streams and waiting queries (shared_watches.h)
    Refresh,   // reads for them
    Progress,  // asks for them whether our server has applied new entries
};

class Lanes {
 public:
    struct Setup {
        std::size_t data = 64;  // number of lanes, which is the number of requests in progress
        std::size_t look = 8;
        std::size_t probe = 4;
        std::size_t change = 2;
        // Far fewer than the 1,024 watches that a server keeps for all of its clients.
        std::size_t events = 96;
        std::size_t refresh = 64;
        Duration request_timeout = seconds(1);    // for one server; then the next one is asked
        Duration operation_timeout = seconds(5);  // for the whole operation
        Duration change_timeout = seconds(60);
        Duration keep_alive = seconds(600);  // an idle session is kept alive after this time
    };
    // The job may suspend. It runs on a small stack.
    using Job = std::function<void(ClientSession& session)>;

    // Adds the lanes to `loop`, which must run in this thread and be destroyed before this object.
    Lanes(ClientLoop& loop, Setup setup);
    ~Lanes();

    // Starts the job on a free lane; the job runs at once until it first waits. False if no lane is
    // free. Call it only in the loop's thread.
    bool begin(Purpose purpose, Job job);
    // The number of lanes that have a job, without those that work for shared_watches.h.
    std::size_t busy() const;
    // Each lane ends after its current job. The last lane for Data closes the session.
    void stop();

 private:
    class Pool;
    std::vector<std::unique_ptr<Pool>> pools_;  // indexed by Purpose
};

// The answer if the cluster has refused the session's last request; otherwise nothing.
std::optional<HttpAnswer> refusal_by_cluster(const ClientSession& session);

}  // namespace wavetank
