// Checks when a patient client (core/client/patience.h) repeats a request that has no answer. It
// must not do so while the server says that it leads, and it must leave a server that is silent.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/text.h"
#include "core/env/client_messages.h"

namespace wavetank {

class PatienceRules {
 public:
    struct Lane {
        uint32_t process = 0;
        uint32_t position = 0;
    };
    explicit PatienceRules(Duration request_timeout) : patience_(request_timeout) {}

    // A process gets a reply. It may be for none of its lanes.
    void on_heard(uint32_t process, ServerId from, const ClientReply& reply, Instant now) {
        Heard& heard = at(at(heard_, process), from.value());
        heard.leads_at = reply.leader == from ? std::optional(now) : std::nullopt;
        const uint64_t position = reply.client.value() - 1;
        const bool is_for_lane = position < asked_.size() && asked_[position];
        if (heard.leads_at || (is_for_lane && reply.status == ReplyStatus::Ok)) heard.sign_at = now;
    }
    void on_reply(uint32_t position, const ClientReply& reply) {
        std::optional<Asked>& asked = at(asked_, position);
        if (asked && asked->request == reply.request) asked = Asked();
    }
    // The result describes a broken rule, if there is one.
    std::optional<std::string> on_request(Lane lane, ServerId to, uint64_t request, Instant now) {
        const Asked before =
            std::exchange(at(asked_, lane.position), Asked{request, to, now}).value_or(Asked());
        if (before.request != request) return std::nullopt;
        const Heard& heard = at(at(heard_, lane.process), before.server.value());
        if (heard.leads_at && now - *heard.leads_at < patience_) {
            return fmt::format(
                "client {} repeats request {}, although server {} said {} ago that it leads",
                lane.position + 1, request, before.server.value(), rounded(now - *heard.leads_at));
        }
        // It may have waited for its turn first, and then for the reply.
        const Duration silence = now - std::max(before.at, heard.sign_at);
        if (silence <= patience_ * 2) return std::nullopt;
        return fmt::format("client {} stays with request {} at server {}, which is silent for {}",
                           lane.position + 1, request, before.server.value(), rounded(silence));
    }

 private:
    struct Asked {
        uint64_t request = 0;  // zero: it was answered
        ServerId server = {};
        Instant at = {};
    };
    struct Heard {
        std::optional<Instant> leads_at;  // of the last reply, if that said so
        Instant sign_at;
    };
    template <class Item>
    static Item& at(std::vector<Item>& items, std::size_t place) {
        if (place >= items.size()) items.resize(place + 1);
        return items[place];
    }

    const Duration patience_;
    std::vector<std::optional<Asked>> asked_;  // by position; nothing if it has never asked
    std::vector<std::vector<Heard>> heard_;    // by process, then by the id of the server
};

}  // namespace wavetank
