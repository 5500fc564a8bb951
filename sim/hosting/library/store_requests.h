// The clients' requests to a library that is a whole key-value store (wavetank_operation). It knows
// no sessions. So it gets a write only once, although clients repeat it until it is answered, and
// any server may answer.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "core/env/client_messages.h"

namespace wavetank {

class StoreRequests {
 public:
    // Whether a server passes this request to its library, under `number`. If it was answered
    // before, the client gets `answer` again.
    struct Opened {
        bool pass = false;
        std::optional<ClientReply> answer;
    };
    Opened open(const ClientRequest& request, uint64_t number) {
        const bool writes = request.kind == RequestKind::Command;
        if (writes) {
            Write& last = writes_[request.client];
            if (request.request == last.request) return {false, last.answer};
            if (request.request < last.request) return {};
            last = {request.request, std::nullopt};
        }
        asked_[number] = {request.client, request.request, writes};
        return {true, std::nullopt};
    }

    // Adds the address to a reply. Returns nothing if nobody waits for it.
    std::optional<ClientReply> close(uint64_t number, ClientReply reply) {
        const auto asked = asked_.extract(number);
        if (asked.empty()) return std::nullopt;
        const Asked& by = asked.mapped();
        reply.client = by.client;
        reply.request = by.request;
        Write& last = writes_[by.client];
        if (!by.writes || last.request != by.request) return reply;
        if (reply.status == ReplyStatus::Ok) {
            last.answer = reply;
        } else {
            --last.request;  // the client may ask another server
        }
        return reply;
    }

 private:
    struct Write {
        uint64_t request = 0;
        std::optional<ClientReply> answer;
    };
    struct Asked {
        ClientId client;
        uint64_t request = 0;
        bool writes = false;
    };
    std::map<ClientId, Write> writes_;  // the last one of each client
    std::map<uint64_t, Asked> asked_;   // by the number that the library knows
};

}  // namespace wavetank
