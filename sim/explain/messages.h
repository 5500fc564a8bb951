// Who has said what to whom during a run. A message that is sent again and again is one item, with
// the events in which it was sent for the first and the last time. So a story can tell what a
// server waits for, and how old a message is.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "core/base/time.h"
#include "core/env/client_messages.h"
#include "core/raft/input.h"
#include "core/raft/output.h"
#include "sim/record/run_record.h"

namespace wavetank {

// A server or a client. Neither: the operator.
struct Party {
    ServerId server;
    ClientId client;
    friend auto operator<=>(const Party&, const Party&) = default;
};
std::string words_of(const Party& party);  // "server 3"

struct Said {
    enum class Kind : uint8_t {
        Sign,      // only that its sender is there, for example a heartbeat
        Log,       // entries, or an answer about them
        Snapshot,  // a piece, or an answer about it
        Election,  // PreVote, RequestVote, TimeoutNow, or an answer
        Other,     // between servers; all messages of a library
        Request,   // of a client or operator
        Answer,    // to it; `ok` says which
    };
    Kind kind = Kind::Sign;
    Party from;
    Party to;
    std::string words;   // what was sent: "TimeoutNow term 2"; "get k1"
    uint64_t first = 0;  // event in which it was sent; of a request: in which it arrived
    uint64_t last = 0;
    uint64_t times = 0;
    uint64_t first_came = 0;  // zero: it has not arrived
    uint64_t last_came = 0;
    uint64_t came = 0;  // so many times

    // Request and Answer: the number that the client has given, and what it wants. A command has a
    // name in the log.
    uint64_t request = 0;
    std::string asked;
    CommandName command;  // of a session that is opened: its id, in the answer
    RequestKind wish = RequestKind::Status;
    bool ok = false;

    // Of a library, whose messages are only bytes: when it was sent, and in which term its sender
    // was then. Zero: the library does not show it.
    std::optional<Instant> sent_at = {};
    Term term;
    Term came_in = {};          // the term of its receiver, when it came last
    bool is_described = false;  // by its library, in `words`
    Duration age = {};          // when it came last
    bool is_of_library() const { return sent_at.has_value(); }
};

// The text of wavetank_describe: "CALL", or "CALL -> ANSWER". In an answer, the call may be only
// its kind, without its fields in braces.
struct MessageText {
    explicit MessageText(const std::string& text);

    std::string call;
    std::optional<std::string> answer;
};

class Messages {
 public:
    // The first answer "ok" to the client's command; null: it got none.
    const Said* acknowledgement(const CommandName& command) const;
    // In the order of first sending.
    const std::deque<Said>& all() const { return all_; }
    // "at least " if older messages are forgotten, so that a count may be too low.
    const char* bound_of_counts() const { return forgotten_ > 0 ? "at least " : ""; }

    void on_send(uint64_t event, ServerId from, const Send& send);
    // These two return the item; null if it is forgotten.
    const Said* on_arrival(uint64_t event, ServerId at, const Recv& recv);
    const Said* on_request(uint64_t event, ServerId at, const ClientRequest& request);
    void on_reply(uint64_t event, ServerId from, const ClientReply& reply);

    // A message of a library, by its name; see Observer::on_library_send.
    struct Bytes {
        ServerId from;
        ServerId to;
        uint64_t name = 0;
        std::string text = {};
    };
    void on_send(uint64_t event, Instant now, const Bytes& message);
    // The server is in this term after the event.
    void on_term(uint64_t event, ServerId server, Term term);
    const Said* on_arrival(uint64_t event, Instant now, const Bytes& message);

 private:
    // Long runs would need too much memory.
    static constexpr std::size_t kKeptMax = 100'000;
    struct Key {
        Party from;
        Party to;
        uint64_t digest;
        friend auto operator<=>(const Key&, const Key&) = default;
    };
    Said& sent(uint64_t event, const Key& key, const std::function<Said()>& describe);
    Said* arrived(uint64_t event, const Key& key);

    std::deque<Said> all_;
    std::map<ServerId, Term> terms_;  // of a library's servers
    std::deque<Key> keys_;            // of `all_`
    uint64_t forgotten_ = 0;
    std::map<Key, uint64_t> places_;  // counted with those that are forgotten
};

}  // namespace wavetank
