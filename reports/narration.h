// The trace as text for the reader, with one line per event:
//   number  time  kind  server<-peer  words
// These are columns. The time is the true time in seconds. Without a peer the fourth column is only
// "2", and without a server it is "-".
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "sim/record/trace.h"

namespace wavetank {

// For example "   553    1.234567 deliver  2<-1  AppendEntries term 3 ...", without a newline at
// the end. With a `width`, longer lines continue below their words; zero: always one line.
std::string narration_line(const TraceEvent& event, std::size_t width = 0);

struct EventRange {
    uint64_t first = 1;
    uint64_t last = UINT64_MAX;  // inclusive
};

// The lines that a reader wants. A line must pass each of these; an empty list allows all.
struct TraceFilter {
    EventRange events = {};
    Instant from = {};
    Instant until = Instant::never();    // inclusive
    std::vector<ServerId> servers = {};  // at which it happens, from which it comes, or concerned
    std::vector<TraceKind> kinds = {};
    bool leaders = false;  // like one more kind: a server begins or ends to lead

    bool passes(const TraceEvent& event) const;
};

// Passes the lines that the filter allows to `write`, each with a newline at its end.
class Narrator : public TraceSink {
 public:
    Narrator(TraceFilter filter, std::function<void(const std::string&)> write,
             std::size_t width = 0);
    void on_event(const TraceEvent& event) override;

 private:
    TraceFilter filter_;
    std::function<void(const std::string&)> write_;
    std::size_t width_;
};

// A run in a dozen lines: its steps, faults and leaders.
class Outline : public TraceSink {
 public:
    static constexpr std::size_t kLinesMax = 12;

    void on_event(const TraceEvent& event) override;
    // Each with a newline at its end. `columns` are those of the terminal; zero: there is none.
    std::string text(std::size_t columns = 0) const;

 private:
    enum class Sort : uint8_t { Step, Fault, Leader, StepDown };
    struct Item {
        Sort sort;
        uint64_t event;
        Instant at;
        std::vector<std::string> parts;
        uint64_t count = 1;      // of the events that it tells
        std::string label = {};  // of a step that has done nothing yet
    };
    static std::vector<Item> condensed(const std::vector<Item>& items);
    static std::string line_of(const Item& item, std::size_t columns);

    std::vector<Item> items_;
    uint64_t ordered_in_ = 0;  // the last event with a fault that names no single server
    bool recovers_ = false;
    bool is_complete_ = false;  // what follows is only the test of the recovery
};

}  // namespace wavetank
