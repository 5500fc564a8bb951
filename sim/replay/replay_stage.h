// What the servers of a replay share: the present event, the counts, and who watches.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "core/base/hash.h"
#include "sim/observe/observation.h"
#include "sim/record/run_record.h"
#include "sim/record/trace.h"

namespace wavetank {

struct ReplayStage {
    Observer* observer = nullptr;  // never null while a server runs
    TraceSink* trace = nullptr;
    RunRecord record;     // `events` and `ended` are those of the present event
    uint64_t inputs = 0;  // see Subject::input
    Digest digest;        // of all turns

    TraceEvent line(TraceKind kind, ServerId server, std::string words) const {
        return {record.events, record.ended, kind, server, {}, std::move(words)};
    }
    void tell_fault(ServerId server, std::string words) const {
        if (trace != nullptr) trace->on_event(line(TraceKind::Fault, server, std::move(words)));
    }
};

}  // namespace wavetank
