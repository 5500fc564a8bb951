// A LogBase in records on disk and in messages for operators: index, term, chain, time and error of
// the clock, each as u64 (core/base/bytes.h).
#pragma once

#include "core/base/bytes.h"
#include "core/raft/snapshot.h"

namespace wavetank {

inline void put_log_base(Encoder& out, const LogBase& base) {
    out.u64(base.index.value()).u64(base.term.value()).u64(base.chain);
    out.u64(static_cast<uint64_t>(base.clock.local.nanos));
    out.u64(static_cast<uint64_t>(base.clock.error.nanos));
}

inline LogBase read_log_base(Decoder& in) {
    LogBase base;
    base.index = LogIndex(in.u64());
    base.term = Term(in.u64());
    base.chain = in.u64();
    base.clock.local.nanos = static_cast<int64_t>(in.u64());
    base.clock.error.nanos = static_cast<int64_t>(in.u64());
    return base;
}

}  // namespace wavetank
