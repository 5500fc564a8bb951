// A client of a real cluster for one task. This header is also for programs outside the project, so
// it includes little; deployed.h can do more.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "core/application/omitted_reply.h"
#include "core/base/result.h"
#include "core/client/session.h"

namespace wavetank {

// Runs `talk` as a client of the cluster with this file (cluster.textproto). The error says why the
// file, or the certificate that it names, cannot be used. refusal_in and omission_in tell the
// replies that are not the application's result.
std::optional<Error> talk_to(const std::string& cluster_file,
                             const std::function<void(ClientSession&)>& talk);

}  // namespace wavetank
