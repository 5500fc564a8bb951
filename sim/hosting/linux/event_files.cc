#include "sim/hosting/linux/event_files.h"

#include <fcntl.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>

#include <bit>
#include <climits>
#include <cstring>
#include <utility>

namespace wavetank {
namespace {

long give_count(std::span<char> to, uint64_t count) {
    std::memcpy(to.data(), &count, sizeof count);
    return sizeof count;
}

void notify_all(const std::vector<PipeEnd*>& ends, uint32_t events) {
    for (PipeEnd* end : ends) end->notify(events);
}

}  // namespace

PipeEnd::PipeEnd(LinuxHost& host, int open_flags, std::shared_ptr<SimPipe> pipe)
    : OpenFile(host, open_flags), pipe_(std::move(pipe)), has_met_peer_(!pipe_->has_name) {
    const auto meet = [this](const std::vector<PipeEnd*>& peers) {
        for (PipeEnd* peer : peers) {
            if (!std::exchange(peer->has_met_peer_, true)) peer->notify(0);
            has_met_peer_ = true;
        }
    };
    if (reads()) pipe_->readers.push_back(this);
    if (writes()) pipe_->writers.push_back(this);
    if (reads()) meet(pipe_->writers);
    if (writes()) meet(pipe_->readers);
}

PipeEnd::~PipeEnd() {
    std::erase(pipe_->readers, this);
    std::erase(pipe_->writers, this);
    if (pipe_->writers.empty()) notify_all(pipe_->readers, UINT32_MAX);
    if (pipe_->readers.empty()) notify_all(pipe_->writers, UINT32_MAX);
}

struct stat PipeEnd::status() const {
    struct stat status = OpenFile::status();
    status.st_mode |= S_IFIFO;
    return status;
}

long PipeEnd::room() const {
    return writes() && !pipe_->readers.empty() ? pipe_->capacity - unread() : 0;
}

long PipeEnd::resize(uint32_t bytes) {
    constexpr uint32_t kBytesMax = 1 << 20;  // /proc/sys/fs/pipe-max-size
    if (bytes > kBytesMax) return -EPERM;
    const int64_t capacity = std::bit_ceil(std::max<uint32_t>(bytes, PIPE_BUF));
    if (capacity < unread()) return -EBUSY;
    pipe_->capacity = capacity;
    notify_all(pipe_->writers, EPOLLOUT);
    return capacity;
}

long PipeEnd::read(std::span<char> to, Transfer how) {
    if (unread() == 0) return pipe_->writers.empty() ? 0 : -EAGAIN;
    const bool was_full = unread() > pipe_->capacity - PIPE_BUF;
    const long count = pipe_->bytes.take(to, how.peeks);
    if (was_full) notify_all(pipe_->writers, EPOLLOUT);
    return count;
}

long PipeEnd::write(std::string_view bytes, Transfer) {
    if (pipe_->readers.empty()) return -EPIPE;
    if (room() < std::min<long>(std::ssize(bytes), PIPE_BUF)) return -EAGAIN;
    bytes = bytes.substr(0, static_cast<std::size_t>(room()));
    pipe_->bytes.push(bytes);
    notify_all(pipe_->readers, EPOLLIN);
    return std::ssize(bytes);
}

uint32_t PipeEnd::events() const {
    uint32_t events = 0;
    if (reads() && unread() > 0) events |= EPOLLIN;
    if (reads() && pipe_->writers.empty() && has_met_peer_) events |= EPOLLHUP;
    if (writes() && pipe_->readers.empty()) events |= EPOLLOUT | EPOLLERR;
    if (room() >= PIPE_BUF) events |= EPOLLOUT;
    return events;
}

EventCounter::EventCounter(LinuxHost& host, uint64_t count, int options)
    : OpenFile(host, O_RDWR | (options & O_NONBLOCK)),
      count_(count),
      is_semaphore_((options & EFD_SEMAPHORE) != 0) {}

long EventCounter::read(std::span<char> to, Transfer) {
    if (to.size() < sizeof count_) return -EINVAL;
    if (count_ == 0) return -EAGAIN;
    const uint64_t taken = is_semaphore_ ? 1 : count_;
    count_ -= taken;
    notify(EPOLLOUT);
    return give_count(to, taken);
}

long EventCounter::write(std::string_view bytes, Transfer) {
    uint64_t count = 0;
    if (bytes.size() != sizeof count) return -EINVAL;
    std::memcpy(&count, bytes.data(), sizeof count);
    return count == UINT64_MAX ? -EINVAL : add(count);
}

long EventCounter::add(uint64_t count) {
    if (count >= UINT64_MAX - count_) return -EAGAIN;
    count_ += count;
    notify(EPOLLIN);
    return sizeof count;
}

uint32_t EventCounter::events() const {
    return (count_ > 0 ? uint32_t{EPOLLIN} : 0) |
           (count_ < UINT64_MAX - 1 ? uint32_t{EPOLLOUT} : 0);
}

TimerFile::TimerFile(LinuxHost& host, int options, std::optional<Duration> wall_ahead,
                     std::vector<TimerFile*>& all)
    : OpenFile(host, O_RDWR | (options & O_NONBLOCK)), wall_ahead_(wall_ahead), all_(all) {
    all_.push_back(this);
}

TimerFile::~TimerFile() {
    std::erase(all_, this);
}

long TimerFile::read(std::span<char> to, Transfer) {
    if (to.size() < sizeof expirations_) return -EINVAL;
    if (std::exchange(is_canceled_, false)) return expirations_ = 0, -ECANCELED;
    return expirations_ == 0 ? -EAGAIN : give_count(to, std::exchange(expirations_, 0));
}

long TimerFile::control(SystemCall& call) {
    const bool sets = call.number == SYS_timerfd_settime;
    if (!sets && call.number != SYS_timerfd_gettime) return OpenFile::control(call);
    const Instant now = host_.now();
    const itimerspec wanted = sets ? *call.pointer<itimerspec>(2) : itimerspec{};
    if (!is_valid(wanted.it_value) || !is_valid(wanted.it_interval)) return -EINVAL;
    if (auto* before = call.pointer<itimerspec>(sets ? 3 : 1)) {
        *before = {timespec_of(period_),
                   timespec_of(due_ == Instant::never() ? Duration() : due_ - now)};
    }
    if (!sets) return 0;
    const Duration value = duration_of(wanted.it_value);
    const bool is_absolute = (call.integer(1) & TFD_TIMER_ABSTIME) != 0;
    due_ = (is_absolute ? Instant{} : now) + value;
    wall_step_ = is_absolute && wall_ahead_ ? std::optional(host_.wall_step()) : std::nullopt;
    if (wall_step_) due_ = due_ - *wall_ahead_ - *wall_step_;
    reports_steps_ = (call.integer(1) & TFD_TIMER_CANCEL_ON_SET) != 0;
    is_canceled_ = false;
    if (value == Duration()) due_ = Instant::never();
    period_ = duration_of(wanted.it_interval);
    expirations_ = 0;
    on_time(now);
    return 0;
}

void TimerFile::on_time(Instant now) {
    if (wall_step_ && *wall_step_ != host_.wall_step()) {
        if (due_ != Instant::never()) due_ = due_ - (host_.wall_step() - *wall_step_);
        wall_step_ = host_.wall_step();
        is_canceled_ = reports_steps_;
        if (is_canceled_) notify(EPOLLIN);
    }
    if (due_ > now) return;
    const int64_t count = period_ == Duration() ? 1 : 1 + (now - due_).nanos / period_.nanos;
    due_ = period_ == Duration() ? Instant::never() : due_ + period_ * count;
    expirations_ += static_cast<uint64_t>(count);
    notify(EPOLLIN);
}

long DeviceFile::read(std::span<char> to, Transfer) {
    if (device_ == Device::Null || device_ >= Device::Output) return 0;
    uint64_t bits = 0;
    for (std::size_t i = 0; i < to.size(); ++i, bits >>= 8) {
        if (i % 8 == 0 && device_ == Device::Random) bits = host_.draw();
        to[i] = static_cast<char>(bits);
    }
    return std::ssize(to);
}

long DeviceFile::write(std::string_view bytes, Transfer) {
    if (device_ == Device::Full) return -ENOSPC;
    if (device_ >= Device::Output) host_.print(bytes, device_ == Device::Errors);
    return std::ssize(bytes);
}

long DeviceFile::control(SystemCall& call) {
    return call.number == SYS_lseek ? 0 : OpenFile::control(call);
}

struct stat DeviceFile::status() const {
    struct stat status = OpenFile::status();
    status.st_mode = S_IFCHR | DEFFILEMODE;
    return status;
}

}  // namespace wavetank
