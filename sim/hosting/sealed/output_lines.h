// Cuts the standard output and error of a tree of processes into lines, and keeps the last ones for
// the report of a crash.
//
// Only a line that the process has not survived can be the cause of its end. A dying runtime may
// print and wait for many events, as Java does. So a process has survived a line if it has later
// sent something, or if it has lived for another second.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>

#include "sim/hosting/sealed/sealed_process.h"

namespace wavetank::sealed {

class OutputLines {
 public:
    // `sends_by_output`: its standard output has messages, and no log.
    OutputLines(ProcessHost& host, bool sends_by_output)
        : host_(host), sends_by_output_(sends_by_output) {}

    // What one process has printed without its newline, for its output and its errors. So the lines
    // of two processes do not mix.
    using Begun = std::array<std::string, 2>;
    void add(Begun& begun, std::string_view bytes, bool is_error, Instant at);
    // Reports these as lines.
    void flush(Begun& begun);
    // The process has sent something to a peer or a client.
    void on_send(Instant at);
    // Fills in the lines of `end`.
    void finish(SealedEnd* end);
    // The limit that it has passed, as a sentence without its subject; empty if there is none. No
    // line is reported afterwards.
    const std::string& excess() const { return excess_; }

 private:
    struct Line {
        std::string text;  // shortened
        Instant at;
    };
    void on_line(std::string_view line, bool is_error, Instant at);
    void survive_until(Instant time);

    ProcessHost& host_;
    const bool sends_by_output_;
    std::deque<Line> survived_;
    std::deque<Line> last_;
    Instant counted_since_;
    uint64_t counted_lines_ = 0;
    std::string excess_;
};

}  // namespace wavetank::sealed
