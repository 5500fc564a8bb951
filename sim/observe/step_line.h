// The line of the trace for one step of our own core.
#pragma once

#include "core/raft/raft.h"
#include "sim/observe/observation.h"
#include "sim/observe/words.h"
#include "sim/record/trace.h"

namespace wavetank {

// Without its number and its time.
inline TraceEvent line_of_step(const Raft& raft, const Input& input, const Output& output,
                               StepPart part) {
    TraceEvent line{
        .kind = TraceKind::Wake,
        .server = raft.id(),
        .words = words_of_step(raft, part == StepPart::Drain ? nullptr : &input, output),
        .gist = words_of_leadership(output)};
    if (const auto* recv = std::get_if<Recv>(&input)) {
        line.kind = TraceKind::Deliver;
        line.peer = recv->from;
    } else if (std::holds_alternative<Written>(input)) {
        line.kind = TraceKind::Durable;
    } else if (std::holds_alternative<Propose>(input) || std::holds_alternative<Read>(input)) {
        line.kind = TraceKind::Client;
    }
    if (line.gist.empty()) return line;
    line.topic = raft.role() == Role::Leader ? TraceTopic::Elected : TraceTopic::StepsDown;
    return line;
}

}  // namespace wavetank
