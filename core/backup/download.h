// Download: gets the state of a running cluster for a backup. It contains every command that was
// answered before the download began. First the cluster confirms an index, as for a read. Then one
// server takes a snapshot from there on, which does not stop it, and sends it in pieces.
//
// This class only says what to ask next. The caller sends each request until it gets an Ok, to any
// server; if the snapshot is then another one, the pieces begin again.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/backup/saved_state.h"
#include "core/env/client_messages.h"

namespace wavetank {

class Download {
 public:
    struct Request {
        RequestKind kind;
        std::string body;
    };
    // With an index, the cluster is not asked for one.
    explicit Download(std::optional<LogIndex> at_least) : confirmed_(at_least) {}
    Download() = default;
    // Requires !done().
    Request next() const;
    // Takes the body of the Ok to that request. An error if no correct server sends it.
    std::optional<Error> take(std::string_view reply);

    bool done() const { return bytes_ > 0 && state_.data.size() == bytes_; }
    // Requires done().
    SavedState& state() { return state_; }

 private:
    std::optional<LogIndex> confirmed_;
    SavedState state_;
    uint64_t bytes_ = 0;  // of the whole snapshot, like the digest; zero before the first piece
    uint64_t digest_ = 0;
};

}  // namespace wavetank
