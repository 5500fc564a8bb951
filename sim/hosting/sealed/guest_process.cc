#include "sim/hosting/sealed/guest_process.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>

#include "core/base/text.h"
#include "core/process/subprocess.h"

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
    image.name.copy(channel.threads[0].name, sizeof channel.threads[0].name - 1);
    image.stack.copy(channel.bytes_of(0), image.stack.size());
}

// Ends a child of Wavetank.
void end_really(pid_t process) {
    if (process == 0) return;
    ::kill(process, SIGKILL);
    while (::waitpid(process, nullptr, 0) < 0 && errno == EINTR) continue;
}

}  // namespace

Result<GuestProcess::Link> GuestProcess::connect() {
    Link link{OwnedDescriptor(::memfd_create("wavetank-channel", MFD_CLOEXEC)), OwnedDescriptor(),
              OwnedDescriptor()};
    if (link.memory.number() < 0 || ::ftruncate(link.memory.number(), kChannelBytes) != 0)
        return refusal_of("a file in memory");
    void* const shared =
        ::mmap(nullptr, kChannelBytes, PROT_READ | PROT_WRITE, MAP_SHARED, link.memory.number(), 0);
    if (shared == MAP_FAILED) return refusal_of("64 GiB of addresses");
    ::madvise(shared, kChannelBytes, MADV_DONTDUMP);
    channel_ = static_cast<Channel*>(shared);
    int ends[2] = {};
    const auto take_ends = [&ends](int result, OwnedDescriptor& first, OwnedDescriptor& second) {
        if (result == 0) first = OwnedDescriptor(ends[0]);
        if (result == 0) second = OwnedDescriptor(ends[1]);
        return result == 0;
    };
    if (!take_ends(::pipe2(ends, O_CLOEXEC), guests_turn_in_, turn_out_) ||
        !take_ends(::pipe2(ends, O_CLOEXEC), turn_in_, link.turn_out) ||
        !take_ends(::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends), socket_,
                   link.socket)) {
        return refusal_of("pipes and sockets");
    }
    return link;
}

Result<std::unique_ptr<GuestProcess>> GuestProcess::start(const ProgramImage& image, Start start,
                                                          int id, Instant now) {
    auto guest = std::make_unique<GuestProcess>();
    {
        const Result<Link> link = guest->connect();
        if (!link.ok()) return link.error();
        Channel& channel = guest->channel();
        channel.start = start;
        channel.id = id;
        channel.now = now.nanos;
        describe(image, channel);
        const OwnedDescriptor file = make_guest_file();
        Result<Subprocess> process =
            Subprocess::start({.words = {fmt::format("/proc/self/fd/{}", file.number())},
                               .input = guest->guests_turn_in_.number(),
                               .output = link.value().turn_out.number(),
                               .errors = link.value().socket.number()});
        if (!process.ok()) {
            return Error{fmt::format("cannot be started from a file in memory, through /proc ({})",
                                     process.error().message)};
        }
        guest->real_id_ = process.value().id();
        process.value().release();
        guest->send_file(link.value().memory.number());
    }
    for (const ProgramImage::Segment& each : image.segments) {
        if (each.place.file_bytes > 0) guest->send_file(each.file, each.random);
    }
    if (std::optional<Error> error = guest->await_readiness()) return std::move(*error);
    return guest;
}

Result<std::unique_ptr<GuestProcess>> GuestProcess::prepare_fork(Duration delay) {
    auto child = std::make_unique<GuestProcess>();
    const Result<Link> link = child->connect();
    if (!link.ok()) return link.error();
    child->channel_->start = channel_->start;
    child->channel_->now = channel_->now;
    child->channel_->wall_ahead = channel_->wall_ahead;
    child->channel_->until = channel_->node_now + delay.nanos;
    for (const OwnedDescriptor* each :
         {&link.value().memory, &std::as_const(child->guests_turn_in_), &link.value().turn_out,
          &link.value().socket})
        send_file(each->number());
    return child;
}

std::optional<Error> GuestProcess::end_fork(GuestProcess& child) {
    child.real_id_ = std::exchange(channel_->real_child, 0);
    if (child.real_id_ == 0) return Error{"does not get its real process from this machine"};
    return child.await_readiness();
}

std::optional<Error> GuestProcess::await_readiness() {
    if (await_turn(UINT64_MAX) != Turn::Passed)
        return Error{"is killed at its start by this machine"};
    if (channel_->state != GuestState::Lives) return Error{channel_->deed};
    return std::nullopt;
}

// The guest may have been stopped in the turn of its fork.
GuestProcess::~GuestProcess() {
    end_really(real_id_);
    if (channel_ == nullptr) return;
    end_really(channel_->real_child);
    ::munmap(channel_, kChannelBytes);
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
        memory_bytes_ = own_memory_of(real_id_);
        if (memory_bytes_ > memory_bytes_max) return Turn::OverMemory;
    }
}

// If the guest is gone, the next turn shows that.
void GuestProcess::send_file(int descriptor, const RandomInstructions& random) {
    RandomInstructions copy = random;
    iovec part{&copy, sizeof copy};
    alignas(cmsghdr) char control[CMSG_SPACE(sizeof descriptor)] = {};
    const msghdr message{nullptr, 0, &part, 1, control, sizeof control, 0};
    const cmsghdr head{CMSG_LEN(sizeof descriptor), SOL_SOCKET, SCM_RIGHTS};
    std::memcpy(control, &head, sizeof head);
    std::memcpy(control + CMSG_LEN(0), &descriptor, sizeof descriptor);
    ::sendmsg(socket_.number(), &message, MSG_NOSIGNAL);
}

}  // namespace wavetank::sealed
