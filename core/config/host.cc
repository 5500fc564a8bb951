// Names are left to the look-up; only text that can be no name is checked here.
#include "core/config/host.h"

#include <arpa/inet.h>
#include <fmt/format.h>

#include "core/text/characters.h"

namespace wavetank {

Result<std::string> read_host(const std::string& text) {
    if (text.empty()) return Error{"host is empty; write a name or an address"};
    if (const auto found = find_misleading(text)) {
        return Error{fmt::format("the host \"{}\" has {}", text, found->name)};
    }
    if (text.find_first_of(": \t/[],@\\\"") == std::string::npos) return text;
    const bool brackets = text.starts_with('[') && text.ends_with(']');
    const std::string host = brackets ? text.substr(1, text.size() - 2) : text;
    in6_addr number{};
    const bool is_v6 = ::inet_pton(AF_INET6, host.substr(0, host.find('%')).c_str(), &number) == 1;
    if (is_v6 && host.find_first_of(" \t/[]") == std::string::npos) return host;
    return Error{
        fmt::format("\"{}\" is no host; write a name or an address alone, such as \"db1\", "
                    "\"10.0.0.5\" or \"::1\", and the port as port: 7001",
                    text)};
}

}  // namespace wavetank
