// The requests of clients and operators to one server of a library, and the library's answers.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "core/env/client_messages.h"
#include "core/quorum/configuration.h"
#include "sim/hosting/library/library_start.h"
#include "sim/hosting/library/store_requests.h"
#include "sim/hosting/library/transfer_claims.h"
#include "sim/observe/observation.h"

namespace wavetank {

class LibraryRequests {
 public:
    // What the servers of a run share.
    struct Shared {
        StoreRequests of_store = {};
        TransferClaims transfers = {};
    };
    LibraryRequests(World& world, Node& node, const LibraryStart& start, Shared& shared,
                    bool has_learners)
        : world_(world), node_(node), start_(start), shared_(shared), has_learners_(has_learners) {}

    // The call of the library that passes a request on. Null if the library need not know of it.
    using Call = std::function<void()>;
    // `members` and `term` are those that the server has shown.
    Call take(const ClientRequest& request, const Configuration& members, Term term);
    Call take_snapshot();

    // The library's answers. The client gets one only with `send`.
    struct Answer {
        uint64_t request;
        ClientReply reply;  // without its address
        bool refuses = false;
    };
    // Nothing if nobody has asked this server.
    std::optional<Answer> reply(uint64_t request, std::string_view bytes) const;
    Answer refusal(uint64_t request, ServerId leader, Term own_term) const;
    void send(const Answer& answer);

    // The library answers a question from a state machine that has applied this much.
    void on_read(uint64_t request, LogIndex applied) {
        observe({LibraryRequest::Stage::Read, request, applied});
    }
    // The server shows a state from after all its answers.
    void on_present_state();
    void on_win(Term term);
    void on_crash() { open_.clear(); }

 private:
    // A request that the library has not answered yet.
    struct Asker {
        ClientId client;
        uint64_t request;
        RequestKind kind;
        TransferClaims::Claim transfer = {};  // if it is one
    };
    struct Order {
        int what = 0;
        ServerId who;
    };
    uint64_t new_number() { return ++requests_ << 16 | start_.id; }
    uint64_t note(const Asker& asker);
    Call operate(const ClientRequest& request);
    Call refuse(const ClientRequest& request, const char* why);
    Call order(const ClientRequest& request, const Configuration& members, Term term);
    std::optional<Order> order_for(const ClientRequest& request,
                                   const Configuration& members) const;
    void count_transfers();
    void observe(const LibraryRequest& request);

    World& world_;
    Node& node_;
    const LibraryStart& start_;
    Shared& shared_;
    const bool has_learners_;
    uint64_t requests_ = 0;
    std::map<uint64_t, Asker> open_;  // by the number that the library knows
    // Membership changes that count as open until the server shows a state from after its answer.
    std::vector<uint64_t> answered_changes_;
};

}  // namespace wavetank
