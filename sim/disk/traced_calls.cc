// Builds no text without a trace.
#include "sim/disk/traced_calls.h"

#include <fmt/ranges.h>

#include "sim/observe/write_words.h"

namespace wavetank {

TracedCalls::TracedCalls(const StorageTrace& trace, SimDisk& disk, const char* work,
                         std::span<const Write> writes)
    : trace_(trace), disk_(disk) {
    if (!trace.is_on()) return;
    work_ = work;
    if (writes.size() > 1) work_ += fmt::format(" {} writes together", writes.size());
    for (const Write& write : writes) work_ += " [" + parts_of(write) + "]";
    disk.list_calls_in(&calls_);
}

TracedCalls::~TracedCalls() {
    if (work_.empty()) return;
    disk_.list_calls_in(nullptr);
    trace_.line(fmt::format("{}{}{}", work_, calls_.empty() ? "" : ": ", fmt::join(calls_, ", ")));
}

}  // namespace wavetank
