// The calls that wait for one of several descriptors, or only for the time.
#include <poll.h>
#include <sys/select.h>
#include <sys/syscall.h>

#include "core/base/check.h"
#include "sim/hosting/linux/epoll.h"
#include "sim/hosting/linux/sim_linux.h"

namespace wavetank {
namespace {

// Nothing: for ever. Negative: it is not valid.
std::optional<Duration> timeout_of(int millis) {
    return millis < 0 ? std::nullopt : std::optional(milliseconds(millis));
}
std::optional<Duration> timeout_of(const timespec* span) {
    if (span == nullptr) return std::nullopt;
    return is_valid(*span) ? duration_of(*span) : nanoseconds(-1);
}

}  // namespace

// Returns zero when the time is over, and -EINVAL for a negative one.
long SimLinux::wait_at_most(SystemCall& call, const void* object, std::optional<Duration> timeout) {
    if (!timeout) return call.wait_for(object);
    if (*timeout < Duration()) return -EINVAL;
    const Instant now = host_.now();
    if (!call.has_waited) call.deadline = now + *timeout;
    return now >= call.deadline ? 0 : call.wait_for(object);
}

long SimLinux::carry_out_wait(SystemCall& call) {
    switch (call.number) {
#ifdef SYS_poll
        case SYS_poll:
            return poll(call, timeout_of(call.integer(2)));
        case SYS_select: {
            auto* span = call.pointer<timeval>(4);
            if (span == nullptr) return select(call, std::nullopt);
            const long result = select(call, duration_of({span->tv_sec, span->tv_usec * 1000}));
            if (result < 0 || (result > 0 && !call.has_waited)) return result;
            const timespec rest = timespec_of(std::max(call.deadline - host_.now(), Duration()));
            *span = {rest.tv_sec, rest.tv_nsec / 1000};
            return result;
        }
#endif
        case SYS_ppoll:
            return poll(call, timeout_of(call.pointer<timespec>(2)));
        case SYS_pselect6:
            return select(call, timeout_of(call.pointer<timespec>(4)));
        case SYS_rt_sigtimedwait: {  // no signal ever comes
            const long waited = wait_at_most(call, nullptr, timeout_of(call.pointer<timespec>(2)));
            return waited == 0 ? -EAGAIN : waited;
        }
        case SYS_rt_sigsuspend:
            return call.wait_for(nullptr);
        default:
            CHECK(call.number == SYS_nanosleep);
            return wait_at_most(call, nullptr, timeout_of(call.pointer<timespec>(0)));
    }
}

long SimLinux::on_epoll(SystemCall& call, OpenFile& file) {
    auto* epoll = dynamic_cast<Epoll*>(&file);
    if (call.number == SYS_epoll_ctl) {
        OpenFile* watched = file_at(call.arguments[2]);
        if (watched == nullptr) return -EBADF;
        if (epoll == nullptr) return watched->has_positions() ? -EPERM : -EINVAL;
        return epoll->change(call.integer(1), call.integer(2), *watched,
                             call.pointer<epoll_event>(3));
    }
    if (epoll == nullptr || call.integer(2) <= 0) return -EINVAL;
    const long count =
        epoll->collect({call.pointer<epoll_event>(1), static_cast<std::size_t>(call.integer(2))});
    if (count > 0) return count;
    return wait_at_most(call, epoll,
                        call.number == SYS_epoll_pwait ? timeout_of(call.integer(3))
                                                       : timeout_of(call.pointer<timespec>(3)));
}

long SimLinux::poll(SystemCall& call, std::optional<Duration> timeout) {
    long count = 0;
    for (pollfd& each : std::span(call.pointer<pollfd>(0), static_cast<uint32_t>(call.size(1)))) {
        const OpenFile* file = file_at(each.fd);
        const uint32_t events = each.fd < 0       ? 0
                                : file == nullptr ? POLLNVAL
                                                  : with_synonyms(file->events());
        each.revents = static_cast<short>(static_cast<int>(events) &
                                          (each.events | POLLERR | POLLHUP | POLLNVAL));
        count += each.revents != 0 ? 1 : 0;
    }
    return count > 0 ? count : wait_at_most(call, &host_, timeout);
}

long SimLinux::select(SystemCall& call, std::optional<Duration> timeout) {
    constexpr uint32_t kEventsOfSets[] = {EPOLLIN | EPOLLHUP | EPOLLERR, EPOLLOUT | EPOLLERR,
                                          EPOLLPRI};
    if (call.integer(0) < 0) return -EINVAL;
    std::vector<std::pair<uint8_t*, int>> idle;  // a byte of a set, and a bit of it
    long count = 0;
    for (std::size_t set = 0; set < std::size(kEventsOfSets); ++set) {
        auto* bytes = call.pointer<uint8_t>(set + 1);
        for (int descriptor = 0; bytes != nullptr && descriptor < call.integer(0); ++descriptor) {
            if ((bytes[descriptor / 8] >> descriptor % 8 & 1) == 0) continue;
            const OpenFile* file = file_at(descriptor);
            if (file == nullptr) return -EBADF;
            if ((file->events() & kEventsOfSets[set]) != 0) {
                ++count;
            } else {
                idle.emplace_back(&bytes[descriptor / 8], descriptor % 8);
            }
        }
    }
    if (const long waited = count == 0 ? wait_at_most(call, &host_, timeout) : 0) return waited;
    for (const auto& [byte, bit] : idle) *byte &= static_cast<uint8_t>(~(1 << bit));
    return count;
}

}  // namespace wavetank
