// The open files that exist only inside one server: pipes, eventfd, timerfd and devices.
#pragma once

#include <fcntl.h>
#include <sys/timerfd.h>

#include <memory>
#include <optional>
#include <vector>

#include "sim/hosting/linux/open_file.h"

namespace wavetank {

class PipeEnd;

// It exists while it has an end, so a FIFO loses its bytes when all have closed it.
struct SimPipe {
    bool has_name = false;        // a FIFO, whose first ends wait for each other
    int64_t capacity = 64 << 10;  // a power of two, and not less than the size of `bytes`
    ByteQueue bytes = {};
    std::vector<PipeEnd*> readers = {};  // an end with O_RDWR is in both
    std::vector<PipeEnd*> writers = {};
};

class PipeEnd final : public OpenFile {
 public:
    PipeEnd(LinuxHost& host, int open_flags, std::shared_ptr<SimPipe> pipe);
    ~PipeEnd() override;

    long read(std::span<char> to, Transfer how) override;
    long write(std::string_view bytes, Transfer) override;
    uint32_t events() const override;
    long unread() const override { return pipe_->bytes.size(); }
    long room() const override;
    struct stat status() const override;
    const std::shared_ptr<SimPipe>& pipe() const { return pipe_; }
    // True if the other side has been open since this end exists. The end notifies when it is.
    bool has_met_peer() const { return has_met_peer_; }
    // F_SETPIPE_SZ
    long resize(uint32_t bytes);

 private:
    bool reads() const { return (flags & O_ACCMODE) != O_WRONLY; }
    bool writes() const { return (flags & O_ACCMODE) != O_RDONLY; }

    const std::shared_ptr<SimPipe> pipe_;
    bool has_met_peer_ = false;
};

// eventfd(2).
class EventCounter final : public OpenFile {
 public:
    EventCounter(LinuxHost& host, uint64_t count, int options);

    long read(std::span<char> to, Transfer) override;
    long write(std::string_view bytes, Transfer) override;
    uint32_t events() const override;
    long add(uint64_t count);

 private:
    uint64_t count_;
    const bool is_semaphore_;
};

// timerfd_create(2).
class TimerFile final : public OpenFile {
 public:
    // It is in `all` while it exists. Only a timer on the wall clock has `wall_ahead`.
    TimerFile(LinuxHost& host, int options, std::optional<Duration> wall_ahead,
              std::vector<TimerFile*>& all);
    ~TimerFile() override;

    long read(std::span<char> to, Transfer) override;
    long control(SystemCall& call) override;
    uint32_t events() const override {
        return expirations_ > 0 || is_canceled_ ? uint32_t{EPOLLIN} : 0;
    }
    Instant due() const { return due_; }
    void on_time(Instant now);

 private:
    const std::optional<Duration> wall_ahead_;
    std::optional<Duration> wall_step_;  // that `due_` includes, if it is a time of the wall clock
    bool reports_steps_ = false;         // TFD_TIMER_CANCEL_ON_SET
    bool is_canceled_ = false;
    std::vector<TimerFile*>& all_;
    Instant due_ = Instant::never();
    Duration period_;
    uint64_t expirations_ = 0;
};

enum class Device : uint8_t { None, Null, Zero, Full, Random, Output, Errors };

class DeviceFile final : public OpenFile {
 public:
    DeviceFile(LinuxHost& host, int open_flags, Device device)
        : OpenFile(host, open_flags), device_(device) {}

    long read(std::span<char> to, Transfer) override;
    long write(std::string_view bytes, Transfer) override;
    long control(SystemCall& call) override;
    struct stat status() const override;
    bool has_positions() const override { return true; }
    Device device() const { return device_; }

 private:
    const Device device_;
};

}  // namespace wavetank
