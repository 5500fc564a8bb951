// The clients' requests to a whole key-value store (wavetank_operation). It knows no sessions. So
// it gets a write only once, although clients repeat it until it is answered, and any server may
// answer.
//
// A client repeats a request after its timeout. If the store has that write already, the client
// learns that the outcome is unknown, and may go on. But a store that is merely slow must get its
// writes answered, so each one has twice the time of the last answer, even of a late one.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "core/base/time.h"
#include "core/env/client_messages.h"

namespace wavetank {

class StoreRequests {
 public:
    // Whether a server passes this request to its library, under `number`. Otherwise the client may
    // get `answer`.
    struct Opened {
        bool pass = false;
        std::optional<ClientReply> answer;
    };
    Opened open(const ClientRequest& request, uint64_t number, Instant now) {
        Asker& asker = askers_[request.client];
        asker.newest = std::max(asker.newest, request.request);
        const bool writes = request.kind == RequestKind::Command;
        if (writes) {
            if (request.request < asker.write) return {};
            if (request.request == asker.write) {
                if (asker.answer || now - asker.passed_at <= write_time_ * 2)
                    return {false, asker.answer};
                return {false, ClientReply{request.client, request.request, ReplyStatus::Unknown}};
            }
            asker = {.newest = asker.newest, .write = request.request, .passed_at = now};
        }
        asked_[number] = {request.client, request.request, writes, now};
        return {true, std::nullopt};
    }

    // Adds the address to a reply. Returns nothing if nobody waits for it.
    std::optional<ClientReply> close(uint64_t number, ClientReply reply, Instant now) {
        const auto asked = asked_.extract(number);
        if (asked.empty()) return std::nullopt;
        const Asked& by = asked.mapped();
        reply.client = by.client;
        reply.request = by.request;
        if (by.writes && reply.status == ReplyStatus::Ok) write_time_ = now - by.at;
        Asker& asker = askers_[by.client];
        if (!by.writes || asker.write != by.request) return reply;
        if (reply.status == ReplyStatus::Ok || reply.status == ReplyStatus::Unknown) {
            asker.answer = reply;
        } else {
            --asker.write;  // the client may ask another server
        }
        return reply;
    }

    // True if the client of this request has sent a later one.
    bool is_given_up(uint64_t number) const {
        const auto asked = asked_.find(number);
        return asked == asked_.end() ||
               asked->second.request < askers_.at(asked->second.client).newest;
    }

 private:
    struct Asker {
        uint64_t newest = 0;  // of its requests
        uint64_t write = 0;   // the last one that the store has got and not refused
        Instant passed_at = {};
        std::optional<ClientReply> answer = {};  // to that write
    };
    struct Asked {
        ClientId client;
        uint64_t request = 0;
        bool writes = false;
        Instant at;
    };
    std::map<ClientId, Asker> askers_;
    std::map<uint64_t, Asked> asked_;  // by the number that the library knows
    Duration write_time_;              // of the last write that was done
};

}  // namespace wavetank
