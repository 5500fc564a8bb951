// The membership changes and leadership transfers that were requested in a run, and why a leader
// did not carry one out. A leader only answers that it is busy. So the log notes what it was busy
// with at the moment of the request.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/world/world.h"

namespace wavetank {

// A fact that explains why a step has failed.
struct Reason {
    std::string words;
    std::string kind;  // the same without lines and servers
};

class RequestLog {
 public:
    // `world` must outlive this object.
    explicit RequestLog(World& world) : world_(world) {}

    // Like World::ask, for ChangeMembers and Transfer. `step` is who asks, for example "line 7";
    // empty if it is no step.
    uint64_t ask(uint32_t leader, RequestKind kind, std::string_view body, const std::string& step);
    // The operator has found a mistake in a change, and does not request it.
    void add_unsent_change(const std::string& step, const std::string& why);
    // The same as `ask`, but the request takes the place of the last transfer.
    void repeat_last_transfer(uint32_t leader, std::string_view body);

    // Requests have positions from 0.
    std::size_t size() const { return requests_.size(); }
    // A leader may carry out a request, and crash before it answers. So this also asks the cluster.
    bool is_done(std::size_t position) const;
    // True if a leader is known to have begun it, whatever came of that. Another Raft shows this
    // only by its members, or by an election that follows at once.
    bool has_begun(std::size_t position) const;
    // The same for any request of this kind to Wavetank's own core.
    bool has_begun_any(RequestKind kind) const;
    // Until then, no timeout explains an answer or an election.
    Instant prompt_until(std::size_t position) const { return requests_.at(position).prompt_until; }
    // Why it was not carried out, if that is known.
    std::optional<Reason> refusal_of(std::size_t position) const {
        return refusal_of(requests_.at(position));
    }

    // Why the last request of a step was not carried out; nothing if it was. If a failed step
    // `depends` on such requests, then earlier ones count too, those that are still open, and
    // random ones if no step has made any.
    std::optional<Reason> why_not(RequestKind kind, bool depends) const;

    struct Repeated {
        std::string words;  // its receiver, its most frequent answer, and how often that came
        bool is_refused = false;
    };
    // The last request, if it has failed more than once in a row from this position on.
    std::optional<Repeated> repeated_since(std::size_t position) const;

 private:
    struct Request {
        RequestKind kind;
        std::string step;
        uint64_t number = 0;  // zero: it was not sent
        Reason obstacle;      // why it was not sent, or why the leader was busy
        std::optional<Configuration> wanted = {};
        bool changes_nothing = false;
        uint64_t transfers_before = 0;
        ServerId receiver = {};
        std::string words = {};  // "the transfer to server 2"
        // The next two are those of the receiver before the request.
        Term term = {};
        Configuration members = {};
        Instant prompt_until = {};
        bool is_taken = false;  // by Wavetank's own core
    };
    void send(Request& request, uint32_t leader, std::string_view body);
    bool shows_beginning(const Request& request, const Node& node) const;
    std::optional<Reason> refusal_of(const Request& request) const;
    Reason obstacle_at(uint32_t leader, RequestKind kind) const;
    std::string unfinished(RequestKind kind) const;
    std::optional<Reason> why_not(const Request& request, bool depends) const;

    World& world_;
    std::vector<Request> requests_;
};

}  // namespace wavetank
