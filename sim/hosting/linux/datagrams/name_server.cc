#include "sim/hosting/linux/datagrams/name_server.h"

#include <fmt/format.h>
#include <netinet/in.h>

#include <cctype>

#include "core/base/text.h"
#include "sim/hosting/linux/any_socket.h"

namespace wavetank {
namespace {

struct DnsHeader {  // in the byte order of the network
    uint16_t id, flags, questions, answers, authorities, additions;
};

// Returns the name in lower case, and takes its labels from `rest`.
std::string take_dns_name(std::string_view& rest) {
    std::string name;
    while (!rest.empty() && rest.front() != 0) {
        const std::string_view label = rest.substr(1, static_cast<uint8_t>(rest.front()));
        if (!name.empty()) name.push_back('.');
        for (const char each : label)
            name.push_back(static_cast<char>(std::tolower(static_cast<uint8_t>(each))));
        rest.remove_prefix(1 + label.size());
    }
    return name;
}

}  // namespace

// The servers have only addresses of IPv4, and no names below them, such as those of services.
std::optional<std::string> answer_of_name_server(SystemCall& call, std::string_view query,
                                                 const TcpDirectory& directory) {
    if (query.size() < sizeof(DnsHeader)) return "";
    std::string_view rest = query.substr(sizeof(DnsHeader));
    const std::string name = take_dns_name(rest);
    const std::string last_label = name.substr(name.rfind('.') + 1);
    uint32_t ip = last_label == "localhost" ? TcpAddress::kLoopback : 0;
    for (uint32_t server = 1; server <= directory.servers; ++server) {
        if (last_label == host_name_of(server)) ip = TcpAddress::kServers + server;
    }
    if (last_label == host_name_of(kCommandMachine)) ip = TcpAddress::kServers + kCommandMachine;
    if (ip == 0 && last_label != "arpa") {
        call.not_simulated(
            fmt::format("looks up the name '{}'{}", printable(name), kAddressesOfServers));
        return std::nullopt;
    }
    constexpr std::string_view kEndOfQuestionForIpv4("\0\0\1\0\1", 5);
    // The name of the question, its type and class, a lifetime of an hour, and the size of the
    // address.
    constexpr std::string_view kRecordOfIpv4("\xc0\x0c\0\1\0\1\0\0\x0e\x10\0\4", 12);
    constexpr uint16_t kIsAnswer = 0x8580;
    constexpr uint16_t kHasNoSuchName = kIsAnswer | 3;
    const bool exists = ip != 0 && name == last_label;
    const bool has_record = exists && rest.starts_with(kEndOfQuestionForIpv4);
    const DnsHeader header{value_in<DnsHeader>(query).id,
                           htons(exists ? kIsAnswer : kHasNoSuchName),
                           htons(1),
                           htons(has_record ? 1 : 0),
                           0,
                           0};
    std::string answer = bytes_of_value(header);
    answer += query.substr(0, query.size() - rest.size() + kEndOfQuestionForIpv4.size())
                  .substr(sizeof header);
    if (has_record) answer.append(kRecordOfIpv4).append(bytes_of_value(htonl(ip)));
    return answer;
}

}  // namespace wavetank
