// The part of a client protocol that is HTTP/1.1, with the parser of Boost.Beast.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/hosting/exec/client_protocol.h"

namespace wavetank {

class HttpProtocol : public ClientProtocol {
 public:
    std::string request(const wt_operation& operation, std::string_view server) const final;
    std::optional<ServerAnswer> answer(int kind, std::string_view bytes,
                                       bool is_closed) const final;

 protected:
    struct Request {
        std::string method;
        std::string target;
        std::string body = {};
        std::vector<std::string> headers = {};  // "Name: value"
    };
    virtual Request request_for(const wt_operation& operation) const = 0;
    // `body` has no white space at its end. Nothing if it is not understood.
    virtual std::optional<ServerAnswer> answer_in(int kind, unsigned status,
                                                  std::string_view body) const = 0;
};

}  // namespace wavetank
