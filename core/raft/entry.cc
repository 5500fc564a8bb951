// Destroying chunks, and comparing ranges.
#include "core/raft/entry.h"

namespace wavetank {

void LogChunk::clear() {
    for (uint32_t i = first_; i < used_; ++i) slot(i)->payload.prefetch();  // they are old by now
    for (uint32_t i = first_; i < used_; ++i) slot(i)->~Entry();
    used_ = first_;
}

bool operator==(const EntryRange& a, const EntryRange& b) {
    if (a.count_ != b.count_) return false;
    if (a.count_ == 0) return true;
    if (a.first_ != b.first_) return false;
    for (uint32_t i = 0; i < a.count_; ++i) {
        if (!(a[i] == b[i])) return false;
    }
    return true;
}

}  // namespace wavetank
