// The real process in which the guest runs one program, and the host's end of its channel. The
// guest is part of Wavetank's own executable, so there is no file to install or to find.
#pragma once

#include <memory>
#include <optional>
#include <span>

#include "core/base/result.h"
#include "core/base/time.h"
#include "core/process/descriptor.h"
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
                                                       int id, Instant now);
    // Kills it.
    ~GuestProcess();

    Channel& channel() const { return *channel_; }
    // Lets the guest run until it passes the turn back. Only after Passed may it get another one.
    enum class Turn : uint8_t { Passed, Gone, OverMemory };
    Turn take_turn(uint64_t memory_bytes_max);
    // As it was last measured. A page that it shares with its parent counts for both.
    uint64_t memory_bytes() const { return memory_bytes_; }
    void send_file(int descriptor, const RandomInstructions& random = {});

    // Makes the channel of a child, whose first turn is due after `delay`, and sends it to this
    // guest. The guest forks in its next turn. After that turn, end_fork waits until the child is
    // ready.
    Result<std::unique_ptr<GuestProcess>> prepare_fork(Duration delay);
    std::optional<Error> end_fork(GuestProcess& child);

 private:
    // The guest's ends. The host closes its copies, so that it notices the guest's end.
    struct Link {
        OwnedDescriptor memory;
        OwnedDescriptor turn_out;
        OwnedDescriptor socket;
    };
    Result<Link> connect();
    std::optional<Error> await_readiness();
    Turn await_turn(uint64_t memory_bytes_max);

    TurnTaking turn_taking_;
    Channel* channel_ = nullptr;
    OwnedDescriptor turn_out_;
    OwnedDescriptor turn_in_;
    OwnedDescriptor guests_turn_in_;  // while we hold it, a write to a dead guest raises no SIGPIPE
    OwnedDescriptor socket_;
    pid_t real_id_ = 0;  // a child of Wavetank; zero before its start
    uint64_t memory_bytes_ = 0;
};

}  // namespace wavetank::sealed
