// The requests that operators have sent to the servers of a world, and their answers.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "core/env/client_messages.h"

namespace wavetank {

class AdminRequests {
 public:
    static constexpr ClientId kOperator{};  // for all operators; clients begin with 1

    // Gives the request to the server at this position the next number, from 1 on.
    ClientRequest& begin(uint32_t position, RequestKind kind, std::string_view body) {
        answers_.emplace_back();
        newest_ = {};
        newest_.client = kOperator;
        newest_.request = answers_.size();
        newest_.kind = kind;
        newest_.body = Payload::copy_of(body);
        last_[{kind, position}] = newest_.request;
        return newest_;
    }
    const ClientRequest& newest() const { return newest_; }
    void on_answer(ClientReply reply) { answers_.at(reply.request - 1) = std::move(reply); }

    // The server's reply, or null if there is none yet.
    const ClientReply* answer_to(uint64_t request) const {
        const auto& answer = answers_.at(request - 1);
        return answer ? &*answer : nullptr;
    }
    // The number of the last request of each kind to each server, by its position.
    using Last = std::map<std::pair<RequestKind, uint32_t>, uint64_t>;
    const Last& last() const { return last_; }

 private:
    std::vector<std::optional<ClientReply>> answers_;
    ClientRequest newest_;
    Last last_;
};

}  // namespace wavetank
