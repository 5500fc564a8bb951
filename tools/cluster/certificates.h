// The certificates of a cluster on hosts, in the files that tools/test-ca would make.
#pragma once

#include <optional>

#include "core/base/result.h"
#include "core/config/deployment.h"

namespace wavetank {

// Makes what the folder `deployment.tls` lacks: an authority, a certificate for each server, and
// one called "client" with all rights. Only their owner can read the files.
std::optional<Error> make_certificates(const Deployment& deployment);

}  // namespace wavetank
