#include "sim/hosting/sealed/process_calls.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/close_range.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>

#include <cerrno>
#include <span>
#include <utility>

#include "core/base/check.h"
#include "sim/hosting/linux/sim_linux.h"
#include "sim/hosting/sealed/call_shapes.h"
#include "sim/hosting/sealed/interface_calls.h"

namespace wavetank::sealed {
namespace {

using FileKind = Description::Kind;

constexpr int kSocketTypeBits = 0xf;

bool writes(const SystemCall& call) {
    return call.number == SYS_write || call.number == SYS_sendto;
}

// The argument that has O_CLOEXEC, in a call that returns a new descriptor.
std::optional<std::size_t> options_of_new_descriptor(long number) {
    // clang-format off
    switch (number) {
        case SYS_epoll_create1: return 0;
        case SYS_socket: case SYS_eventfd2: case SYS_timerfd_create: case SYS_memfd_create: return 1;
        case SYS_openat: return 2;
        case SYS_accept4: case SYS_signalfd4: return 3;
        default: return std::nullopt;
    }
    // clang-format on
}

FileKind kind_of_new_descriptor(const ProcessCall& call) {
    const SystemCall& asked = call.asked;
    if (asked.number == SYS_epoll_create1) return FileKind::Epoll;
    const bool is_tcp = asked.number == SYS_socket && asked.integer(0) != AF_UNIX &&
                        (asked.integer(1) & kSocketTypeBits) == SOCK_STREAM;
    const bool is_accepted = asked.number == SYS_accept4 && call.file->kind == FileKind::Connection;
    return is_tcp || is_accepted ? FileKind::Connection : FileKind::Other;
}

bool is_shell(std::string_view program) {
    const std::string_view name = program.substr(program.rfind('/') + 1);
    return name == "sh" || name == "dash" || name == "bash" || name == "busybox";
}

long not_simulated_by_name(ProcessCall& call, std::string_view program) {
    const long number = call.asked.number;
    const std::string name = name_of_system_call(number);
    if (number == SYS_fork || number == SYS_vfork || number == SYS_clone) {
        const char* advice =
            is_shell(program)
                ? "; a start script may use only commands of the shell itself, without "
                  "$(...) or pipes, and must begin its last command with exec"
                : "";
        return call.not_simulated(
            fmt::format("starts another process with the system call {}{}", name, advice));
    }
    const std::size_t command = number == SYS_prctl ? 0 : 1;
    if (number == SYS_prctl || number == SYS_fcntl || number == SYS_ioctl) {
        return call.not_simulated(fmt::format("makes the system call {} with the command {:#x}",
                                              name, call.asked.size(command)));
    }
    return call.not_simulated("makes the system call " + name);
}

}  // namespace

ProcessCalls::ProcessCalls(ProcessHost& host, RealFiles& files, const ProcessSetup& setup)
    : host_(host),
      files_(files),
      linux_call_(host, uint64_t{setup.number} << 32 | UINT32_MAX),
      descriptors_(linux_call_),
      output_(host, setup.has_input),
      working_folder_(setup.working_folder),
      own_folder_in_proc_(fmt::format("/proc/{}/", setup.id)) {
    const auto copy_of = [&](int stream) { return linux_call_(SYS_fcntl, stream, F_DUPFD, 0); };
    int ends[2] = {-1, -1};
    if (setup.has_input) {
        linux_call_(SYS_pipe2, &ends[0], 0);
        input_pipe_ = ends[1];
        linux_call_(SYS_fcntl, input_pipe_, F_SETFL, O_NONBLOCK);
    }
    descriptors_.add(setup.has_input ? ends[0] : copy_of(STDIN_FILENO), false, {});
    descriptors_.add(copy_of(STDOUT_FILENO), false, {FileKind::Output});
    descriptors_.add(copy_of(STDERR_FILENO), false, {FileKind::Errors});
}

void ProcessCalls::pass_input() {
    if (input_.empty()) return;
    const long count = linux_call_(SYS_write, input_pipe_, input_.data(), input_.size());
    if (count != -EAGAIN)
        input_.erase(0, count < 0 ? input_.npos : static_cast<std::size_t>(count));
}

void ProcessCalls::begin_program(std::string path) {
    program_ = std::move(path);
    for (int number = 0; number < descriptors_.end(); ++number) {
        const Descriptor* const descriptor = descriptors_.at(number);
        if (descriptor != nullptr && descriptor->closes_on_exec) descriptors_.close(number);
    }
}

long ProcessCalls::look_for(const std::string& simulated_path) const {
    return linux_call_(SYS_faccessat, AT_FDCWD, simulated_path.c_str(), F_OK);
}

void ProcessCalls::end_process(SealedEnd* end) {
    output_.finish(end);
    for (int number = 0; number < descriptors_.end(); ++number) descriptors_.close(number);
    if (input_pipe_ >= 0) linux_call_(SYS_close, input_pipe_);
}

// Runtimes try these features, and then take another way. A program that needs one ends at once.
long ProcessCalls::refuse(std::string feature, int error) {
    refused_ = std::move(feature);
    network_calls_since_refusal_ = 0;
    return -error;
}

void ProcessCalls::note_network_call() {
    constexpr int kCallsMax = 3;
    if (!refused_.empty() && ++network_calls_since_refusal_ > kCallsMax)
        host_.on_doing_without(std::exchange(refused_, {}));
}

void ProcessCalls::follow(const GuestNote& note, const char* bytes) {
    if (note.kind == GuestNote::Kind::Unmap) {
        linux_call_(SYS_munmap, note.value, note.subject * long{kPageBytes});
        return;
    }
    const Descriptor* const descriptor = descriptors_.at(note.subject);
    CHECK(descriptor != nullptr);
    Description& file = *descriptor->description;
    const auto size = static_cast<std::size_t>(note.value);
    if (file.is_output())
        return output_.add({bytes, size}, file.kind == FileKind::Errors, {note.at});
    if (note.kind == GuestNote::Kind::Consume) {
        scratch_.resize(std::max(scratch_.size(), size));
        linux_call_(SYS_recvfrom, descriptor->simulated, scratch_.data(), size, MSG_DONTWAIT);
        return;
    }
    if (file.kind == FileKind::Connection) output_.on_send({note.at});
    // An error can only be a reset that this process has just caused itself. The next call gets
    // one.
    const long count = linux_call_(SYS_sendto, descriptor->simulated, bytes, size, MSG_DONTWAIT);
    CHECK(count == note.value || (count < 0 && count != -EAGAIN));
    file.room = linux_call_(kRoomForWrite, descriptor->simulated);
}

// The simulated Linux forgets a call when another one has its token.
void ProcessCalls::cancel(const ProcessCall& call) {
    LinuxCaller(host_, call.token)(SYS_getuid);
}

long ProcessCalls::carry_out(ProcessCall& call) {
    if (call.asked.number == SYS_poll) return poll(call);
    const long result = call.translated ? forward(call) : on_first_attempt(call);
    if (call.source_position != nullptr && result > 0) *call.source_position += result;
    return result;
}

long ProcessCalls::on_first_attempt(ProcessCall& call) {
    const SystemCall& asked = call.asked;
    // A program that fails still closes its files, and may read some for its report.
    if (asked.number == SYS_bind || asked.number == SYS_connect || asked.number == SYS_listen ||
        asked.number == SYS_epoll_ctl || asked.number == SYS_epoll_pwait) {
        note_network_call();
    }
    if (!shape_of(asked.number, asked.arguments[1]).is_known)
        return not_simulated_by_name(call, program_);
    if (asked.number == SYS_io_uring_setup) return refuse("io_uring", ENOSYS);
    if (asked.number == SYS_socket && asked.integer(0) == AF_UNIX &&
        (asked.integer(1) & kSocketTypeBits) == SOCK_DGRAM)
        return refuse("a Unix socket for datagrams", EAFNOSUPPORT);  // for syslog or journald
    if (asked.number == SYS_signalfd4 && asked.integer(0) >= 0) return asked.integer(0);
    if (asked.number == SYS_sendfile) read_real_source(call);
    if (const std::optional<long> result = on_table(call)) return *result;
    if (const std::optional<long> result = translate(call)) return *result;
    if (const std::optional<long> result = on_own_file(call)) return *result;
    return asked.number == SYS_mmap ? map_simulated_file(call) : forward(call);
}

// The calls that change only the table of descriptors.
std::optional<long> ProcessCalls::on_table(ProcessCall& call) {
    const SystemCall& asked = call.asked;
    Descriptor* const descriptor = descriptors_.at(asked.arguments[0]);
    const int second = asked.integer(1);
    switch (asked.number) {
        case SYS_close:
            descriptors_.close(asked.arguments[0]);
            return descriptor == nullptr ? -EBADF : 0;
        case SYS_close_range:
            for (auto number = static_cast<uint32_t>(asked.size(0));
                 number <=
                 std::min(static_cast<uint32_t>(second), static_cast<uint32_t>(descriptors_.end()));
                 ++number) {
                if ((asked.size(2) & CLOSE_RANGE_CLOEXEC) == 0) descriptors_.close(number);
                if (Descriptor* each = descriptors_.at(number)) each->closes_on_exec = true;
            }
            return 0;
        case SYS_dup2:
        case SYS_dup3:
            if (descriptor == nullptr || second < 0) return -EBADF;
            if (second == asked.integer(0)) return asked.number == SYS_dup2 ? second : -EINVAL;
            descriptors_.close(second);
            return descriptors_.duplicate(*descriptor, second,
                                          asked.number == SYS_dup3 && asked.integer(2) != 0);
        case SYS_fcntl:
            return descriptor == nullptr ? -EBADF : on_fcntl(asked, *descriptor);
        case SYS_ioctl:
            if (descriptor != nullptr && second >= TCGETS && second <= TIOCSWINSZ &&
                second != TIOCOUTQ)
                return -ENOTTY;  // nothing is a terminal
            if (descriptor == nullptr) return -EBADF;
            if (second != FIOCLEX && second != FIONCLEX)
                return describe_interfaces(asked, linux_call_);
            descriptor->closes_on_exec = second == FIOCLEX;
            return 0;
        default:
            break;
    }
    return std::nullopt;
}

std::optional<long> ProcessCalls::on_fcntl(const SystemCall& asked, Descriptor& descriptor) {
    switch (asked.integer(1)) {
        case F_DUPFD:
        case F_DUPFD_CLOEXEC:
            return descriptors_.duplicate(descriptor, asked.integer(2),
                                          asked.integer(1) != F_DUPFD);
        case F_GETFD:
            return descriptor.closes_on_exec ? FD_CLOEXEC : 0;
        case F_SETFD:
            descriptor.closes_on_exec = (asked.integer(2) & FD_CLOEXEC) != 0;
            return 0;
        case F_GETLK:
        case F_OFD_GETLK:  // etcd asks its standard input whether Linux has such locks
            if (descriptor.description->kind != FileKind::Real && asked.integer(0) > 0) break;
            asked.pointer<struct flock>(2)->l_type = F_UNLCK;
            return 0;
        default:
            break;
    }
    return std::nullopt;
}

// Returns a result if the call need not go on.
std::optional<long> ProcessCalls::translate(ProcessCall& call) {
    const SystemCall& asked = call.asked;
    const CallShape shape = shape_of(asked.number, asked.arguments[1]);
    call.translated = asked.arguments;
    for (std::size_t i = 0; i < asked.arguments.size(); ++i) {
        if (shape.arguments[i].kind == Argument::Kind::Path) {
            if (const std::optional<long> result = translate_path(
                    call, i, i > 0 && shape.arguments[i - 1].kind == Argument::Kind::Folder)) {
                return result;
            }
        }
        if (shape.arguments[i].kind != Argument::Kind::Descriptor) continue;
        const Descriptor* const descriptor = descriptors_.at(asked.arguments[i]);
        if (descriptor == nullptr) return -EBADF;
        (*call.translated)[i] = descriptor->simulated;
        if (call.file == nullptr) call.file = descriptor->description;
        const bool is_simulated = descriptor->description->kind != FileKind::Real &&
                                  !descriptor->description->is_output();
        // Linux refuses these between some files, so programs then read and write.
        if (!is_simulated && asked.number == SYS_copy_file_range) return -EXDEV;
        if (!is_simulated && asked.number == SYS_sendfile)
            return call.not_simulated("uses sendfile for its output");
    }
    return std::nullopt;
}

std::optional<long> ProcessCalls::on_own_file(ProcessCall& call) {
    const SystemCall& asked = call.asked;
    if (asked.number == SYS_getcwd) {
        if (working_folder_.size() >= asked.size(1)) return -ERANGE;
        asked.pointer(0)[working_folder_.copy(asked.pointer(0), asked.size(1))] = '\0';
        return std::ssize(working_folder_) + 1;
    }
    if (call.file == nullptr) return std::nullopt;
    if (asked.number == SYS_timerfd_settime && (asked.integer(1) & TFD_TIMER_ABSTIME) == 0) {
        // The span begins on the guest's clock.
        timespec& span = asked.pointer<itimerspec>(2)->it_value;
        if (duration_of(span) > Duration())
            span = timespec_of(duration_of(span) + (call.at - host_.now()));
    }
    if (call.file->is_output() && asked.number == SYS_write) {
        output_.add({asked.pointer(1), asked.size(2)}, call.file->kind == FileKind::Errors,
                    call.at);
        return asked.arguments[2];
    }
    const bool is_about_flags = asked.number == SYS_fcntl || asked.number == SYS_ioctl;
    if (call.file->kind == FileKind::Real && !is_about_flags) return on_real_file(call, *call.file);
    if (is_about_flags) call.file->is_nonblocking.reset();
    call.file->room = 0;
    call.file->has_timeout |= asked.number == SYS_setsockopt && asked.integer(1) == SOL_SOCKET &&
                              (asked.integer(2) == SO_RCVTIMEO || asked.integer(2) == SO_SNDTIMEO);
    return std::nullopt;
}

long ProcessCalls::forward(ProcessCall& call) {
    ProcessHost::Call passed{call.asked.number, *call.translated, call.token};
    const long result = host_.call(passed);
    if (result == kCallNotSimulated)
        return passed.deed.empty() ? not_simulated_by_name(call, program_)
                                   : call.not_simulated(passed.deed);
    if (result == -ENOENT && !call.opened_path.empty())
        return on_missing_file(call, call.opened_path);
    if (result == kCallWaits && !call.asked.has_waited) note_wait(call);
    // Each attempt may fill the socket.
    if (result == kCallWaits && !call.may_be_cancelled && call.file != nullptr) call.file->room = 0;
    return result < 0 ? result : on_result(call, result);
}

// The simulated Linux ends a call at the timeout of its socket, but must be asked again for that.
void ProcessCalls::note_wait(ProcessCall& call) {
    SystemCall& asked = call.asked;
    asked.has_waited = true;
    call.may_be_cancelled = asked.number == SYS_read || asked.number == SYS_accept4 ||
                            asked.number == SYS_epoll_pwait || asked.number == SYS_flock ||
                            asked.number == SYS_connect ||
                            (asked.number == SYS_recvfrom && (asked.integer(3) & MSG_WAITALL) == 0);
    if (call.file == nullptr || !call.file->has_timeout) return;
    timeval span{};
    socklen_t size = sizeof span;
    linux_call_(SYS_getsockopt, (*call.translated)[0], SOL_SOCKET,
                writes(asked) || asked.number == SYS_connect ? SO_SNDTIMEO : SO_RCVTIMEO, &span,
                &size);
    const Duration timeout = duration_of({span.tv_sec, span.tv_usec * 1000});
    if (timeout > Duration()) call.retry_at = host_.now() + timeout;
}

long ProcessCalls::on_result(ProcessCall& call, long result) {
    const SystemCall& asked = call.asked;
    if (const std::optional<std::size_t> options = options_of_new_descriptor(asked.number)) {
        const int flag = asked.number == SYS_memfd_create ? int{MFD_CLOEXEC} : O_CLOEXEC;
        return descriptors_.add(result, (asked.integer(*options) & flag) != 0,
                                {.kind = kind_of_new_descriptor(call),
                                 .path = call.opened_path,
                                 .has_timeout = call.file != nullptr && call.file->has_timeout});
    }
    if (asked.number == SYS_pipe2 || asked.number == SYS_socketpair) {
        for (int& end : std::span(asked.pointer<int>(asked.number == SYS_pipe2 ? 0 : 3), 2))
            end = static_cast<int>(descriptors_.add(end, (asked.integer(1) & O_CLOEXEC) != 0, {}));
    }
    if (asked.number == SYS_chdir || asked.number == SYS_fchdir) {
        scratch_.resize(std::max(scratch_.size(), kPageBytes));
        if (linux_call_(SYS_getcwd, scratch_.data(), kPageBytes) > 0)
            working_folder_ = scratch_.substr(0, scratch_.find('\0'));
    }
    if (writes(asked) && call.file->kind == FileKind::Connection) {
        call.file->room = linux_call_(kRoomForWrite, (*call.translated)[0]);
        output_.on_send(call.at);
    }
    return result;
}

long ProcessCalls::poll(ProcessCall& call) {
    constexpr int kNeverOpen = INT32_MAX;
    const std::span asked(call.asked.pointer<pollfd>(0), call.asked.size(1));
    polled_.assign(asked.begin(), asked.end());
    for (pollfd& each : polled_) {
        const Descriptor* const descriptor = descriptors_.at(each.fd);
        if (each.fd >= 0) each.fd = descriptor == nullptr ? kNeverOpen : descriptor->simulated;
    }
    const long result = LinuxCaller(host_, call.token)(SYS_poll, polled_.data(), polled_.size(),
                                                       call.asked.arguments[2]);
    for (std::size_t i = 0; result > 0 && i < asked.size(); ++i)
        asked[i].revents = polled_[i].revents;
    call.may_be_cancelled = true;
    return result;
}

// The guest maps the file's mirror. The simulated Linux gets a mapping of its own, from which it
// knows whether the mirror may change, and which bytes msync means.
long ProcessCalls::map_simulated_file(ProcessCall& call) {
    const int type = call.asked.integer(3) & MAP_TYPE;
    const long file = (*call.translated)[4];
    const long size = type == MAP_PRIVATE ? long{kPageBytes} : call.asked.arguments[1];
    call.translated = {0,    size, call.asked.arguments[2] & ~PROT_EXEC,
                       type, file, call.asked.arguments[5]};
    const long address = forward(call);
    if (address < 0) return address;
    call.mapped_file = static_cast<int>(linux_call_(kMirrorOfFile, file));
    if (call.mapped_file < 0) return call.not_simulated("maps a device into memory");
    return type == MAP_PRIVATE ? linux_call_(SYS_munmap, address, kPageBytes) : address;
}

}  // namespace wavetank::sealed
