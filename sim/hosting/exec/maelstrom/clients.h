// Wavetank's requests as those of Maelstrom's clients. Such a client has its own name, talks to one
// node, has one request at a time, and counts its requests from 1. Any node may answer it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace wavetank {

class MaelstromClients {
 public:
    struct Request {
        uint64_t number = 0;  // as the host knows it
        int kind = 0;         // of a wt_operation, or kInit
    };
    static constexpr int kInit = 0;

    struct Sender {
        std::string name;
        uint64_t msg_id = 0;
    };

    // Chooses a client of this server that waits for nothing. A client that gets no answer is never
    // used again, so that a late answer still counts.
    Sender open(uint32_t server, Request request) {
        std::size_t index = 0;
        while (index < clients_.size() && !is_free_for(clients_[index], server)) ++index;
        if (index == clients_.size()) {
            clients_.push_back({.name = "c" + std::to_string(index), .server = server});
        }
        Client& client = clients_[index];
        client.request = request;
        return {.name = client.name, .msg_id = ++client.msg_id};
    }

    // True if this client has ever sent this request.
    bool has_sent(const Sender& asker) const {
        for (const Client& client : clients_) {
            if (client.name == asker.name)
                return asker.msg_id >= 1 && asker.msg_id <= client.msg_id;
        }
        return false;
    }

    // Returns the request that a message answers, or nothing if no client waits for this message.
    std::optional<Request> close(const Sender& asker) {
        for (Client& client : clients_) {
            if (client.name != asker.name || client.msg_id != asker.msg_id) continue;
            const std::optional<Request> request = std::exchange(client.request, std::nullopt);
            if (request && request->kind == kInit) client.server = 0;
            return request;
        }
        return std::nullopt;
    }

 private:
    struct Client {
        std::string name;
        uint32_t server = 0;  // 0 after `init`, for which Maelstrom has clients of their own
        uint64_t msg_id = 0;
        std::optional<Request> request = std::nullopt;
    };

    static bool is_free_for(const Client& client, uint32_t server) {
        return client.server == server && !client.request;
    }

    std::vector<Client> clients_;
};

}  // namespace wavetank
