#include "sim/hosting/sealed/guest_process.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>

#include "core/base/text.h"

namespace wavetank::sealed {
namespace {

// In memory.
OwnedDescriptor make_guest_file() {
    OwnedDescriptor file(::memfd_create("wavetank-guest", MFD_CLOEXEC));
    const std::span<const unsigned char> bytes = guest_program();
    const bool is_written = ::write(file.number(), bytes.data(), bytes.size()) == std::ssize(bytes);
    return is_written ? std::move(file) : OwnedDescriptor();
}

Error refusal_of(const char* what) {
    return Error{fmt::format("cannot get {} from this machine: {}", what, std::strerror(errno))};
}

// The pages that it has touched, also if they are swapped out. Those of real files are left out,
// because the kernel decides how many of them it maps.
uint64_t own_memory_of(pid_t process) {
    const std::string status = read_file(fmt::format("/proc/{}/status", process)).value_or("");
    uint64_t kibibytes = 0;
    for (const std::string_view name : {"\nRssAnon:", "\nRssShmem:", "\nVmSwap:"}) {
        if (const std::size_t at = status.find(name); at != status.npos)
            kibibytes += std::strtoull(&status[at + name.size()], nullptr, 10);
    }
    return kibibytes << 10;
}

void describe(const ProgramImage& image, Channel& channel) {
    Start& start = channel.start;
    for (const ProgramImage::Segment& each : image.segments)
        start.segments[start.segment_count++] = each.place;
    start.entry = image.entry;
    start.stack_pointer = kStackEnd - image.stack.size();
    image.stack.copy(channel.bytes_of(0), image.stack.size());
}

}  // namespace

Result<std::unique_ptr<GuestProcess>> GuestProcess::start(const ProgramImage& image, Start start,
                                                          Instant now) {
    auto guest = std::make_unique<GuestProcess>();
    const OwnedDescriptor memory(::memfd_create("wavetank-channel", MFD_CLOEXEC));
    if (::ftruncate(memory.number(), kChannelBytes) != 0) return refusal_of("a file in memory");
    void* const shared =
        ::mmap(nullptr, kChannelBytes, PROT_READ | PROT_WRITE, MAP_SHARED, memory.number(), 0);
    if (shared == MAP_FAILED) return refusal_of("64 GiB of addresses");
    ::madvise(shared, kChannelBytes, MADV_DONTDUMP);
    Channel& channel = *(guest->channel_ = static_cast<Channel*>(shared));
    channel.start = start;
    channel.now = now.nanos;
    describe(image, channel);

    const auto connect = [](int result, const int* ends, OwnedDescriptor& first,
                            OwnedDescriptor& second) {
        if (result == 0) first = OwnedDescriptor(ends[0]);
        if (result == 0) second = OwnedDescriptor(ends[1]);
        return result == 0;
    };
    {
        int ends[2] = {};
        OwnedDescriptor turn_out;
        OwnedDescriptor socket;
        if (!connect(::pipe2(ends, O_CLOEXEC), ends, guest->guests_turn_in_, guest->turn_out_) ||
            !connect(::pipe2(ends, O_CLOEXEC), ends, guest->turn_in_, turn_out) ||
            !connect(::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends), ends,
                     guest->socket_, socket)) {
            return refusal_of("pipes and sockets");
        }
        const OwnedDescriptor file = make_guest_file();
        Result<Subprocess> process =
            Subprocess::start({.words = {fmt::format("/proc/self/fd/{}", file.number())},
                               .input = guest->guests_turn_in_.number(),
                               .output = turn_out.number(),
                               .errors = socket.number()});
        if (!process.ok()) {
            return Error{fmt::format("cannot be started from a file in memory, through /proc ({})",
                                     process.error().message)};
        }
        guest->process_ = std::move(process).value();
    }
    guest->send_descriptor(memory.number());
    for (const ProgramImage::Segment& each : image.segments) {
        if (each.place.file_bytes > 0) guest->send_descriptor(each.file);
    }
    if (guest->await_turn(UINT64_MAX) != Turn::Passed)
        return Error{"is killed at its start by this machine"};
    if (channel.state != GuestState::Lives) return Error{channel.deed};
    return guest;
}

GuestProcess::~GuestProcess() {
    process_.reset();
    if (channel_ != nullptr) ::munmap(channel_, kChannelBytes);
}

GuestProcess::Turn GuestProcess::take_turn(uint64_t memory_bytes_max) {
    TurnTaking::prepare_turn();
    return ::write(turn_out_.number(), "", 1) == 1 ? await_turn(memory_bytes_max) : Turn::Gone;
}

GuestProcess::Turn GuestProcess::await_turn(uint64_t memory_bytes_max) {
    for (;;) {
        char byte = 0;
        const ssize_t count = ::read(turn_in_.number(), &byte, 1);
        if (count < 0 && errno == EINTR) continue;
        if (count != 1) return Turn::Gone;
        if (byte != kByteOfTick) return Turn::Passed;
        if (own_memory_of(process_->id()) > memory_bytes_max) return Turn::OverMemory;
    }
}

// If the guest is gone, the next turn shows that.
void GuestProcess::send_descriptor(int descriptor) {
    char byte = 0;
    iovec part{&byte, 1};
    alignas(cmsghdr) char control[CMSG_SPACE(sizeof descriptor)] = {};
    const msghdr message{nullptr, 0, &part, 1, control, sizeof control, 0};
    const cmsghdr head{CMSG_LEN(sizeof descriptor), SOL_SOCKET, SCM_RIGHTS};
    std::memcpy(control, &head, sizeof head);
    std::memcpy(control + CMSG_LEN(0), &descriptor, sizeof descriptor);
    ::sendmsg(socket_.number(), &message, MSG_NOSIGNAL);
}

}  // namespace wavetank::sealed
