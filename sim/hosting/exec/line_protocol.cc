// One line for each request and each answer; docs/executables.md has the table.
#include <fmt/format.h>

#include <charconv>

#include "sim/hosting/exec/client_protocol.h"
#include "sim/hosting/exec/plain_word.h"

namespace wavetank {
namespace {

ServerAnswer answer_in_line(int kind, std::string_view line) {
    using Kind = ServerAnswer::Kind;
    const std::string_view verb = line.substr(0, line.find(' '));
    const std::string_view rest = line.substr(std::min(verb.size() + 1, line.size()));
    if (line == "OK" && kind != WT_READ) return {Kind::Done};
    if (line == "NONE" && kind != WT_WRITE) return {Kind::Absent};
    if (verb == "UNKNOWN") return {Kind::Unknown};
    if (verb == "NOTLEADER") {
        ServerAnswer refusal{Kind::Refused};
        std::from_chars(rest.begin(), rest.end(), refusal.leader);
        return refusal;
    }
    if (verb == "VALUE" && kind == WT_READ)
        return {Kind::Done, bytes_of_plain_word(rest).value_or(std::string(rest))};
    return {.kind = Kind::NotUnderstood, .text = std::string(line), .keeps_connection = false};
}

class LineProtocol final : public ClientProtocol {
 public:
    std::string request(const wt_operation& operation, std::string_view) const override {
        const std::string key = plain_word_of(operation.key);
        if (operation.kind == WT_READ) return fmt::format("GET {}\n", key);
        const std::string value = plain_word_of(operation.value);
        if (operation.kind == WT_WRITE) return fmt::format("PUT {} {}\n", key, value);
        return fmt::format("CAS {} {} {}\n", key, plain_word_of(operation.expected), value);
    }

    std::optional<ServerAnswer> answer(int kind, std::string_view bytes, bool) const override {
        const std::size_t end = bytes.find('\n');
        if (end == bytes.npos) return std::nullopt;
        std::string_view line = bytes.substr(0, end);
        if (line.ends_with('\r')) line.remove_suffix(1);
        ServerAnswer answer = answer_in_line(kind, line);
        // The next request must not take the rest for its answer.
        answer.keeps_connection &= end + 1 == bytes.size();
        return answer;
    }
};

}  // namespace

std::unique_ptr<ClientProtocol> line_protocol() {
    return std::make_unique<LineProtocol>();
}

}  // namespace wavetank
