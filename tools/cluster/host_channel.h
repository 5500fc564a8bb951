// HostChannel: the bytes between the operator's process and a host, through ssh. First the host's
// shell sends lines, and then both sides send frames: a u32 length, and that many bytes.
//
// A function fails if the other side has ended, or if no byte has moved for `patience`. One thread
// may send while another one receives.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/base/time.h"

namespace wavetank {

class HostChannel {
 public:
    // Does not own the descriptors, and makes them non-blocking. For a pipe, the process must
    // ignore SIGPIPE.
    HostChannel(int in, int out);

    bool send(std::string_view bytes, Duration patience) const;
    bool send_frame(std::string_view payload, Duration patience) const;
    std::optional<std::string> receive_line(Duration patience);  // without the newline
    std::optional<std::string> receive_frame(Duration patience);
    // True if the last failure to receive was for lack of patience.
    bool timed_out() const { return timed_out_; }

 private:
    bool receive_more(Duration patience);

    int in_;
    int out_;
    std::string received_;
    bool timed_out_ = false;
};

}  // namespace wavetank
