#include "sim/hosting/exec/http_message.h"

#include <fmt/format.h>

#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

namespace wavetank {

std::string HttpProtocol::request(const wt_operation& operation, std::string_view server) const {
    const Request request = request_for(operation);
    std::string head =
        fmt::format("{} {} HTTP/1.1\r\nHost: {}\r\n", request.method, request.target, server);
    for (const std::string& header : request.headers) head += header + "\r\n";
    if (request.method != "GET" || !request.body.empty())
        head += fmt::format("Content-Length: {}\r\n", request.body.size());
    return head + "\r\n" + request.body;
}

std::optional<ServerAnswer> HttpProtocol::answer(int kind, std::string_view bytes,
                                                 bool is_closed) const {
    namespace http = boost::beast::http;
    // RFC 9110, 15.2: an answer with the status 1xx has no body, and comes before the real one.
    while (bytes.starts_with("HTTP/1.1 1")) {
        const std::size_t end = bytes.find("\r\n\r\n");
        if (end == bytes.npos) return std::nullopt;
        bytes.remove_prefix(end + 4);
    }
    http::response_parser<http::string_body> parser;
    parser.eager(true);
    parser.header_limit(uint32_t{1} << 20);
    parser.body_limit(bytes.size() + (uint64_t{1} << 30));
    boost::beast::error_code error;
    std::string_view rest = bytes;
    while (!error && !parser.is_done() && !rest.empty())
        rest.remove_prefix(parser.put(boost::asio::buffer(rest.data(), rest.size()), error));
    if (error && error != http::error::need_more)
        return ServerAnswer{.text = std::string(bytes), .keeps_connection = false};
    if (is_closed && parser.is_header_done() && !parser.is_done()) parser.put_eof(error);
    if (!parser.is_done()) return std::nullopt;
    const unsigned status = parser.get().result_int();
    std::string_view body = parser.get().body();
    body = body.substr(0, body.find_last_not_of(" \t\r\n") + 1);
    ServerAnswer found = answer_in(kind, status, body)
                             .value_or(ServerAnswer{.text = fmt::format("{} {}", status, body)});
    found.keeps_connection = parser.keep_alive() && rest.empty();
    return found;
}

}  // namespace wavetank
