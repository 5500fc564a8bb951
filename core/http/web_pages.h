// Every program of an admitted user may use the gateway. So could any web page that is open in a
// browser on the same machine. This file refuses requests that a browser sends for a web page of
// another site:
//
// - A page can make its own host name point to our address (DNS rebinding). The browser then takes
//   us for the page's own server, but the field Host contains that name. So we only answer requests
//   for our own names, and for IP addresses, which cannot be redirected.
// - A page can send some requests to any address, although it cannot read the answers. Then Origin
//   or Sec-Fetch-Site shows which page sent the request. Following a link to us is allowed.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "core/http/exchange.h"

namespace wavetank {

struct GatewayNames {
    std::set<std::string> servers;  // hosts of the cluster's servers
    // Names added by the operator. The gateway answers requests for these names, and web pages of
    // these hosts may use it.
    std::set<std::string> others;
};

// Returns the refusal, or nothing if the request may be answered.
std::optional<HttpAnswer> refuse_foreign_page(const HttpRequest& request,
                                              const GatewayNames& names);

}  // namespace wavetank
