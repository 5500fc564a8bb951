// Compares Host and Origin as names, in lower case and without the port.
#include "core/http/web_pages.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/http/header_fields.h"
#include "core/tcp/sockets/asio.h"

namespace wavetank {
namespace {

// "name:80" and "name." become "name". "[::1]:80", "::1" and "[0::0001]" become "::1".
std::string name_in(const std::string& authority) {
    std::string name = in_lower_case(authority);
    const bool in_brackets = name.starts_with('[');
    if (in_brackets) name = name.substr(1, name.find(']') - 1);
    boost::system::error_code error;
    const asio::ip::address_v6 address = asio::ip::make_address_v6(name, error);
    if (!error) return address.to_string();
    if (in_brackets) return name;
    name = name.substr(0, name.find(':'));
    if (name.ends_with('.')) name.pop_back();
    return name;
}

bool is_local_name(const std::string& name) {
    return name == "localhost" || name.ends_with(".localhost");
}

// Also accepts short forms such as 127.1. No top-level domain begins with a digit.
bool is_address(const std::string& name) {
    const std::string last = name.substr(name.rfind('.') + 1);
    if (!last.empty() && last[0] >= '0' && last[0] <= '9') return true;
    boost::system::error_code error;
    asio::ip::make_address(name, error);
    return !error;
}

bool has(const std::set<std::string>& names, const std::string& name) {
    return std::any_of(names.begin(), names.end(),
                       [&](const std::string& each) { return name_in(each) == name; });
}

// ":80" of "name:80" or "[::1]:80"; empty if there is no port.
std::string port_in(const std::string& authority) {
    const std::size_t last = authority.find_last_of(":]");
    return last == std::string::npos || authority[last] == ']' ? "" : authority.substr(last);
}

// "http://name:80" without the scheme.
std::string authority_of(const std::string& origin) {
    const std::size_t end = origin.find("://");
    return end == std::string::npos ? origin : origin.substr(end + 3);
}

// `name` is the name that the operator could add to allow the request; empty: there is none.
HttpAnswer refuse(unsigned status, std::string why, const std::string& name) {
    why += "; nothing was done";
    if (!name.empty()) {
        why += fmt::format(
            ". If it should, add http_name: \"{}\" to the cluster's file, and send SIGHUP to "
            "this server",
            name);
    }
    return refusal(status, why);
}

}  // namespace

std::optional<HttpAnswer> refuse_foreign_page(const HttpRequest& request,
                                              const GatewayNames& names) {
    const std::string name = name_in(request.host);
    const bool known = request.host.empty() || is_address(name) || is_local_name(name) ||
                       has(names.servers, name) || has(names.others, name);
    if (!known) {
        return refuse(421,
                      fmt::format("this server does not accept requests for the name \"{}\"", name),
                      name);
    }
    if (!request.origin.empty()) {
        const std::string page = authority_of(request.origin);
        const bool own = name_in(page) == name && port_in(page) == port_in(request.host);
        if (own) return std::nullopt;
        if (has(names.others, name_in(page))) return std::nullopt;
        return refuse(403, fmt::format("a web page of {} may not use this cluster", request.origin),
                      page == "null" ? "" : name_in(page));
    }
    const bool follows_link = request.method == "GET" && request.fetch_mode == "navigate";
    const bool foreign = request.fetch_site == "cross-site" || request.fetch_site == "same-site";
    if (!foreign || follows_link) return std::nullopt;
    return refuse(403, "a web page of another site may not use this cluster", "");
}

}  // namespace wavetank
