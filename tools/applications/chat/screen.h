// Standard output for lines that must not get lost: it tells for each line whether it has arrived.
//
// A write to a pipe succeeds even if its reader never takes the bytes, as with `| head -1`. So the
// next line is written only after the reader has taken the last one. A reader that keeps the pipe
// open for five seconds without reading is trusted to read later.
#pragma once

#include <string>
#include <string_view>

#include "core/process/signal_guard.h"

namespace wavetank::chat {

class Screen {
 public:
    // `signals` must outlive this object.
    explicit Screen(const SignalGuard& signals);

    // True if the line has arrived. Blocks the thread, but not after a signal.
    bool show(std::string_view line);
    // True if no more lines can be shown: after a failure, a signal, or if the reader has left.
    bool ended() const;
    // Why a write has failed; empty if none has. A reader that leaves is no failure.
    const std::string& failure() const { return failure_; }

 private:
    bool write(std::string_view bytes);
    bool await_reader();

    const SignalGuard& signals_;
    bool pipe_ = false;
    bool reader_is_late_ = false;  // until it has emptied the pipe
    bool ended_ = false;
    std::string failure_;
};

}  // namespace wavetank::chat
