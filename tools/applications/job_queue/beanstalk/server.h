// A server that beanstalkd's clients can use. The jobs are in the replicated job queue; this
// process is a client of the cluster. Several such servers can use the same cluster.
#pragma once

#include "core/tcp/client/client_loop.h"
#include "tools/applications/job_queue/beanstalk/front_end.h"
#include "tools/applications/job_queue/beanstalk/port.h"

namespace wavetank {

// Accepts connections until SIGINT or SIGTERM. Then jobs that clients have reserved are given back.
// A second signal ends the process at once. After SIGUSR1, no new job is accepted.
void serve_beanstalk(const ClientLoop::Setup& cluster, const beanstalk::Port& port,
                     const beanstalk::Settings& settings);

}  // namespace wavetank
