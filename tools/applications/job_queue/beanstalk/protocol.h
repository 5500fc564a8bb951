// Speaks beanstalkd's text protocol with one client, and carries out its commands on the cluster
// (tools/applications/job_queue/job_queue.h). The protocol is described at
// https://github.com/beanstalkd/beanstalkd/blob/master/doc/protocol.txt
#pragma once

#include <string>

#include "core/client/session.h"
#include "core/tcp/client/client_loop.h"
#include "core/tcp/client/text_connection.h"
#include "tools/applications/job_queue/beanstalk/front_end.h"

namespace wavetank {

// Returns when the client has ended the connection. Its reserved jobs are then ready again.
// `worker` is the client's name in the queue; no other client may ever have the same. Suspends.
void speak_beanstalk(TextConnection& connection, ClientLoop::Lane& lane, ClientSession& session,
                     const std::string& worker, beanstalk::FrontEnd& front);

}  // namespace wavetank
