// The limits of the HTTP gateways that a cluster's file can set. deployment.proto explains them.
#pragma once

#include <cstdint>

#include "core/base/fields.h"

namespace wavetank {

struct HttpSettings {
    uint32_t connections_max = 12'000;
    uint32_t streams_max = 10'000;
    uint32_t requests_max = 64;
    uint32_t address_percent_max = 75;
    friend bool operator==(const HttpSettings&, const HttpSettings&) = default;
};
WAVETANK_FIELDS(HttpSettings, connections_max, streams_max, requests_max, address_percent_max);

}  // namespace wavetank
