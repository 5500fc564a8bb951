// Finds out to which clusters the servers at the addresses of a file belong.
#pragma once

#include <cstdint>
#include <map>

#include "core/config/deployment.h"

namespace wavetank {

// Has the servers that answer within a second. With TLS it is empty: a server then tells its number
// only to those who have a certificate of its cluster.
std::map<ServerId, uint64_t> cluster_numbers_at(const Deployment& deployment);

}  // namespace wavetank
