// Limits: the oracles of what a server may use and send at most (bounds.h, repetition.h,
// transfers.h). They look at the shadow while it follows a step.
#pragma once

#include "sim/check/conformance/bounds.h"
#include "sim/check/conformance/repetition.h"
#include "sim/check/conformance/transfers.h"
#include "sim/check/safety/safety_oracles.h"

namespace wavetank {

class Limits {
 public:
    // Both outlive this.
    Limits(SafetyOracles& safety, Findings& findings);

    // Instead of SafetyOracles::on_step, whose parts it calls.
    void on_step(ServerShadow& server, const Observation& now);
    // These come after the same calls of SafetyOracles.
    void on_write(ServerId id, const Write& write);
    // These two require a server that is not abandoned; on_send, that it leads.
    void on_send(const ServerShadow& from, const ServerShadow& to, const Send& send);
    void on_match(const ServerShadow& leader, const ServerShadow& peer, LogIndex match);

 private:
    void on_followed(const ServerShadow& server, const Observation& now);

    SafetyOracles& safety_;
    Shadow& shadow_;
    BoundOracle bounds_;
    RepetitionOracle repetition_;
    TransferOracle transfers_;
};

}  // namespace wavetank
