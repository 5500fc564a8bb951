// The real process in which the guest runs one program, and the host's end of its channel. The
// guest is part of Wavetank's own executable, so there is no file to install or to find.
#pragma once

#include <memory>
#include <optional>
#include <span>

#include "core/base/result.h"
#include "core/process/descriptor.h"
#include "core/process/subprocess.h"
#include "sim/hosting/sealed/channel.h"
#include "sim/hosting/sealed/processor.h"
#include "sim/hosting/sealed/program_image.h"

namespace wavetank::sealed {

// The executable of the guest. embed.cmake defines it.
std::span<const unsigned char> guest_program();

class GuestProcess {
 public:
    // Returns when the process is sealed, before the program's first instruction. The image
    // completes `start`. The error is a sentence without its subject.
    static Result<std::unique_ptr<GuestProcess>> start(const ProgramImage& image, Start start,
                                                       Instant now);
    // Kills it.
    ~GuestProcess();

    Channel& channel() const { return *channel_; }
    // Lets the guest run until it passes the turn back. Only after Passed may it get another one.
    enum class Turn : uint8_t { Passed, Gone, OverMemory };
    Turn take_turn(uint64_t memory_bytes_max);
    void send_descriptor(int descriptor);

 private:
    Turn await_turn(uint64_t memory_bytes_max);

    TurnTaking turn_taking_;
    Channel* channel_ = nullptr;
    OwnedDescriptor turn_out_;
    OwnedDescriptor turn_in_;
    OwnedDescriptor guests_turn_in_;  // while we hold it, a write to a dead guest raises no SIGPIPE
    OwnedDescriptor socket_;
    std::optional<Subprocess> process_;
};

}  // namespace wavetank::sealed
