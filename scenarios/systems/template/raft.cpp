// A Raft that elects a leader (paper 5.2). It has no log yet, so it refuses all clients.
// What a server must do is described in wavetank_system.h, and the kit in wavetank/kit.hpp.
// RequestVote is a call, and a heartbeat is a plain message. Each consists of a term.
#include <cinttypes>
#include <cstdint>
#include <cstdio>

#include "wavetank_system.h"

#include "wavetank/kit.hpp"

namespace {

uint64_t term_in(wt::Bytes message) {
    uint64_t term = 0;
    wt::unpack(message, term);
    return term;
}

class Raft : public wt::Server {
 public:
    explicit Raft(wt_host* its_host) : Server(its_host) { wait_for_leader(); }

    // RequestVote. The reply is the term in which the vote is granted, or 0.
    void serve(uint32_t from, uint64_t call, wt::Bytes request) override {
        const uint64_t term = term_in(request);
        if (term > store_->term) follow(term);
        if (term < store_->term || store_->vote != 0) return answer(call, wt::pack(0));
        save(term, from);
        wait_for_leader();
        answer(call, wt::pack(term));
    }

    void receive(uint32_t from, wt::Bytes heartbeat) override {
        const uint64_t term = term_in(heartbeat);
        if (term < store_->term) return;
        follow(term);
        leader_ = from;
        wait_for_leader();
    }

    // Next: put the command into the log (store_.append).
    void request(uint64_t request, wt::Bytes, bool) override { wt_refuse(host, request, leader_); }

    void look(wt_state& state) override {
        state.term = store_->term;
        state.vote = store_->vote;
        state.role = role_;
    }

 private:
    // If the disk fails, the server ends here: what it does afterwards has no effect.
    void save(uint64_t term, uint32_t vote) {
        store_.vote(term, vote);
        store_.sync();
    }

    void wait_for_leader() {
        cancel(timer_);
        timer_ = after(wt_election_timeout(host), [this] { campaign(); });
    }

    void campaign() {
        role_ = WT_CANDIDATE;
        leader_ = votes_ = 0;
        save(store_->term + 1, host->id);
        wait_for_leader();
        const auto on_reply = [this](std::optional<wt::Bytes> reply) {
            if (role_ == WT_CANDIDATE && reply && term_in(*reply) == store_->term) count_vote();
        };
        for (uint32_t to = 1; to <= host->servers; ++to) {
            if (to != host->id)
                call(to, wt::pack(store_->term), host->election_timeout_max, on_reply);
        }
        count_vote();
    }

    void count_vote() {
        if (++votes_ * 2 > host->servers) lead();
    }

    void lead() {
        role_ = WT_LEADER;
        leader_ = host->id;
        for (uint32_t to = 1; to <= host->servers; ++to) {
            if (to != host->id) send(to, wt::pack(store_->term));
        }
        cancel(timer_);
        timer_ = after(host->heartbeat_interval, [this] { lead(); });
    }

    void follow(uint64_t term) {
        if (term > store_->term) save(term, 0);
        if (role_ == WT_LEADER) wait_for_leader();
        role_ = WT_FOLLOWER;
    }

    wt::Store store_{*this, "store"};  // term and vote; it has room for a log and a snapshot
    uint32_t role_ = WT_FOLLOWER;
    uint32_t leader_ = 0;
    uint32_t votes_ = 0;
    uint64_t timer_ = 0;  // of the next heartbeat, or of the election timeout
};

}  // namespace

WT_EXPORT_SERVER(Raft)

// For `replay --narrate`, and for the explanation of a failure.
void wavetank_describe(void*, wt_bytes message, char* text, size_t size) {
    const int kind = wt_calls_unwrap(&message);
    const char* name = kind == WT_CALL_REQUEST ? "RequestVote" : kind == 0 ? "Heartbeat" : "Vote";
    if (kind == WT_CALL_FAILED) {
        std::snprintf(text, size, "Connect");
    } else {
        std::snprintf(text, size, "%s{term:%" PRIu64 "}", name, wt_take(&message));
    }
}
