// A blocking HTTP client for tests, with one connection. It can also send bytes that are not HTTP.
#pragma once

#include <boost/asio/read.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http.hpp>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "core/tcp/sockets/asio.h"

namespace wavetank {

class HttpCaller {
 public:
    struct Said {
        unsigned status = 0;
        std::string body;
        boost::beast::http::fields fields;

        std::string field(const std::string& name) const {
            const auto value = fields[name];
            return {value.data(), value.size()};
        }
        // The text of {"error": ...} in the body; empty if the body is something else.
        std::string error() const {
            const auto json = nlohmann::json::parse(body, nullptr, false);
            return json.is_object() && json.contains("error") ? json["error"].get<std::string>()
                                                              : "";
        }
    };
    using Fields = std::vector<std::pair<std::string, std::string>>;

    // Connects from the address 127.0.0.`from`.
    explicit HttpCaller(uint16_t port, uint8_t from = 1) {
        socket_.open(tcp::v4());
        socket_.bind(tcp::endpoint(asio::ip::address_v4({127, 0, 0, from}), 0));
        socket_.connect(tcp::endpoint(asio::ip::address_v4::loopback(), port));
    }
    Said call(const std::string& method, const std::string& target, const std::string& body = "",
              const Fields& fields = {}) {
        std::string bytes = method + " " + target + " HTTP/1.1\r\nHost: " + host + "\r\n";
        for (const auto& [name, value] : fields) bytes += name + ": " + value + "\r\n";
        if (!body.empty()) bytes += "Content-Length: " + std::to_string(body.size()) + "\r\n";
        send(bytes + "\r\n" + body);
        return hear(method == "HEAD");
    }
    Said post(const std::string& target, const std::string& json) {
        return call("POST", target, json, {{"Content-Type", "application/json"}});
    }
    std::string host = "localhost";  // the value of the field Host

    void send(const std::string& bytes) {
        boost::system::error_code ignored;  // the connection may be closed already
        asio::write(socket_, asio::buffer(bytes), ignored);
    }
    void end_sending() {
        boost::system::error_code ignored;
        socket_.shutdown(tcp::socket::shutdown_send, ignored);
    }
    // The next answer.
    Said hear(bool to_head = false) {
        namespace http = boost::beast::http;
        http::response_parser<http::string_body> parser;
        parser.skip(to_head);
        boost::system::error_code error;
        http::read(socket_, buffer_, parser, error);
        if (error) return {};
        auto response = parser.release();
        return {response.result_int(), response.body(), response.base()};
    }
    // Reads until `end` has come, and returns all up to it; or all, if the connection is closed.
    std::string hear_until(const std::string& end) {
        boost::system::error_code error;
        const std::size_t size =
            asio::read_until(socket_, asio::dynamic_buffer(heard_), end, error);
        const std::string text = heard_.substr(0, error ? heard_.size() : size);
        heard_.erase(0, text.size());
        return text;
    }
    // True if the other side has closed the connection without sending more.
    bool closed() {
        boost::system::error_code error;
        std::string rest;
        asio::read(socket_, asio::dynamic_buffer(rest), error);
        return rest.empty() && buffer_.size() == 0 && bool(error);
    }

 private:
    asio::io_context io_;
    tcp::socket socket_{io_};
    boost::beast::flat_buffer buffer_;
    std::string heard_;  // by hear_until, after its end
};

}  // namespace wavetank
