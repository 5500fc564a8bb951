// Checks a client's claim that a write without an answer had no effect
// (ClientSession::had_no_effect). Its caller may then write again, so no server may execute the
// command, before the claim or after it.
#pragma once

#include <fmt/format.h>

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/env/request_id.h"
#include "core/raft/entry.h"
#include "core/server/session_command.h"

namespace wavetank {

class NoEffectClaims {
 public:
    struct FalseClaim {
        ClientId client;
        std::string words;
        CommandName command;
        LogIndex index;
    };
    // A server has executed the command in this entry.
    std::optional<FalseClaim> on_executed(LogIndex index, const Entry& entry, Instant now) {
        if (!executed_.empty() && index <= executed_.back().index) return std::nullopt;
        const auto command = decode_session_command(entry.payload.bytes());
        if (!command) return std::nullopt;
        executed_.push_back({{command->session, command->sequence}, index, now});
        const auto claim = claims_.find({command->session, command->sequence});
        if (claim == claims_.end()) return std::nullopt;
        return refute(claim->second, executed_.back());
    }
    std::optional<FalseClaim> on_claim(ClientId client, CommandName name, Instant invoked_at) {
        for (auto each = executed_.rbegin(); each != executed_.rend(); ++each) {
            if (each->at < invoked_at) break;
            if (each->name == name) return refute(client, *each);
        }
        claims_[{name.session, name.sequence}] = client;
        return std::nullopt;
    }

 private:
    struct Executed {
        CommandName name;
        LogIndex index;
        Instant at;
    };
    static FalseClaim refute(ClientId client, const Executed& executed) {
        return {client,
                fmt::format("client {} tells its caller that command {} of session {} had "
                            "no effect, but it was executed as entry {}",
                            client.value(), executed.name.sequence, executed.name.session.value(),
                            executed.index.value()),
                executed.name, executed.index};
    }

    std::vector<Executed> executed_;  // by index
    std::map<std::pair<SessionId, uint64_t>, ClientId> claims_;
};

}  // namespace wavetank
