// Builds no text without a trace.
#include "sim/disk/traced_calls.h"

#include <fmt/ranges.h>

#include <set>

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
    // The lock has no data, and a checkpoint repeats its calls.
    std::vector<std::string> shown;
    std::set<std::string> of_database;
    for (const std::string& call : calls_) {
        if (call.contains("raft.lock")) continue;
        const bool is_of_database = call.contains("raft.db");
        if (!is_of_database) of_database.clear();
        if (!is_of_database || of_database.insert(call).second) shown.push_back(call);
    }
    trace_.line(fmt::format("{}{}{}", work_, shown.empty() ? "" : ": ", fmt::join(shown, ", ")));
}

}  // namespace wavetank
