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

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <span>
#include <utility>

#include "core/base/check.h"
#include "sim/hosting/linux/sim_linux.h"
#include "sim/hosting/sealed/interface_calls.h"
#include "sim/hosting/sealed/slot_shape.h"

namespace wavetank::sealed {
namespace {

using FileKind = Description::Kind;

constexpr int kSocketTypeBits = 0xf;

bool writes(const SystemCall& call) {
    return call.number == SYS_write || call.number == SYS_sendto || call.number == SYS_sendmsg;
}

bool receives(const SystemCall& call) {
    return call.number == SYS_recvfrom || call.number == SYS_recvmsg;
}

bool is_for_terminal(std::size_t command) {
    constexpr std::size_t kForAnyFile[] = {TIOCOUTQ, FIONREAD, FIONBIO, FIONCLEX,
                                           FIOCLEX,  FIOASYNC, FIOQSIZE};
    return _IOC_TYPE(command) == 'T' && !std::ranges::contains(kForAnyFile, command);
}

bool is_aio(long number) {
    return number == SYS_io_setup || number == SYS_io_submit || number == SYS_io_getevents ||
           number == SYS_io_destroy;
}

// True if it has had no effect while it waits.
bool may_be_cancelled(const SystemCall& call) {
    constexpr long kCalls[] = {SYS_read,    SYS_accept4, SYS_epoll_pwait,  SYS_flock,
                               SYS_connect, SYS_fcntl,   SYS_io_getevents, SYS_openat};
    return std::ranges::contains(kCalls, call.number) ||
           (receives(call) && (call.integer(3) & MSG_WAITALL) == 0);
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

bool is_new_tcp_socket(const ProcessCall& call) {
    const SystemCall& asked = call.asked;
    if (asked.number == SYS_accept4) return call.file->is_tcp;
    return asked.number == SYS_socket && asked.integer(0) != AF_UNIX &&
           (asked.integer(1) & kSocketTypeBits) == SOCK_STREAM;
}

FileKind kind_of_new_descriptor(const ProcessCall& call) {
    if (call.asked.number == SYS_epoll_create1) return FileKind::Epoll;
    return is_new_tcp_socket(call) ? FileKind::Connection : FileKind::Other;
}

long not_simulated_by_name(ProcessCall& call) {
    const long number = call.asked.number;
    const std::string name = name_of_system_call(number);
    if (number == SYS_fcntl || number == SYS_ioctl) {
        return call.not_simulated(fmt::format("makes the system call {} with the command {:#x}",
                                              name, call.asked.size(1)));
    }
    return call.not_simulated("makes the system call " + name);
}

}  // namespace

ProcessCalls::ProcessCalls(CallContext& context, ProcessEntry& entry, int input)
    : context_(context),
      entry_(entry),
      linux_call_(context.host, entry.number),
      descriptors_(linux_call_),
      working_folder_(context.setup.working_folder) {
    const auto copy_of = [&](int stream) { return linux_call_(SYS_fcntl, stream, F_DUPFD, 0); };
    descriptors_.add(input, false, Description{});
    descriptors_.add(copy_of(STDOUT_FILENO), false, {FileKind::Output});
    descriptors_.add(copy_of(STDERR_FILENO), false, {FileKind::Errors});
}

ProcessCalls::ProcessCalls(ProcessCalls& parent, ProcessEntry& entry)
    : context_(parent.context_),
      entry_(entry),
      linux_call_(context_.host, entry.number),
      descriptors_(parent.descriptors_, linux_call_),
      working_folder_(parent.working_folder_),
      program_(parent.program_),
      umask_(parent.umask_),
      limits_(parent.limits_) {}

void ProcessCalls::begin_program(std::string path) {
    program_ = std::move(path);
    aio_contexts_.clear();
    aio_requests_.clear();
    for (int number = 0; number < descriptors_.end(); ++number) {
        const Descriptor* const descriptor = descriptors_.at(number);
        if (descriptor != nullptr && descriptor->closes_on_exec) descriptors_.close(number);
    }
}

void ProcessCalls::end_process(SealedEnd& end) {
    context_.output.flush(begun_lines_);
    for (int number = 0; number < descriptors_.end(); ++number) descriptors_.close(number);
    if (end.kind == SealedEnd::Kind::Exit && end.code == 0) forget_refusals();
    // Another process has decided that this one ends.
    if (end.kind == SealedEnd::Kind::Signal && (end.code == SIGKILL || end.code == SIGTERM))
        refused_.clear();
    if (end.code != 0 && !refused_.empty()) end.refused = refused_.back();
}

void ProcessCalls::on_end_of_child(const ProcessCalls& child) {
    service_of_children_ = std::max(service_of_children_, child.service());
    for (const std::string& feature : child.refused_) refuse(feature, 0);
}

// --- Refusals ---

// Programs try such features, and then take another way. One that needs a feature ends at once.
long ProcessCalls::refuse(std::string feature, int error) {
    if (context_.needless_features.contains(feature) || std::ranges::contains(refused_, feature))
        return -error;
    refused_.push_back(std::move(feature));
    calls_since_refusal_ = network_calls_since_refusal_ = 0;
    return -error;
}

// A program that fails still closes its files, and may read many for its report.
void ProcessCalls::age_refusals(long number) {
    constexpr int kCallsMax = 500;
    constexpr int kNetworkCallsMax = 3;
    constexpr long kNetworkCalls[] = {SYS_bind,    SYS_connect,   SYS_listen,
                                      SYS_accept4, SYS_epoll_ctl, SYS_epoll_pwait};
    if (refused_.empty()) return;
    if (std::ranges::contains(kNetworkCalls, number)) ++network_calls_since_refusal_;
    if (++calls_since_refusal_ > kCallsMax || network_calls_since_refusal_ > kNetworkCallsMax)
        forget_refusals();
}

void ProcessCalls::forget_refusals() {
    for (const std::string& feature : std::exchange(refused_, {})) {
        context_.needless_features.insert(feature);
        context_.host.on_doing_without(feature);
    }
}

// --- Calls ---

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
        return context_.output.add(begun_lines_, {bytes, size}, file.kind == FileKind::Errors,
                                   {note.at});
    if (note.kind == GuestNote::Kind::Consume) {
        scratch_.resize(std::max(scratch_.size(), size));
        linux_call_(SYS_recvfrom, descriptor->simulated, scratch_.data(), size, MSG_DONTWAIT);
        return;
    }
    if (file.kind == FileKind::Connection) context_.output.on_send({note.at});
    // An error can only be a reset that this process has just caused itself. The next call gets
    // one.
    const long count = linux_call_(SYS_sendto, descriptor->simulated, bytes, size, MSG_DONTWAIT);
    CHECK(count == note.value || (count < 0 && count != -EAGAIN));
    file.room = linux_call_(kRoomForWrite, descriptor->simulated);
}

// The simulated Linux forgets a call when another one has its token.
void ProcessCalls::cancel(const ProcessCall& call) {
    linux_call_.with_token(call.token)(SYS_getuid);
}

long ProcessCalls::carry_out(ProcessCall& call) {
    if (call.asked.number == SYS_poll) return poll(call);
    if (const std::optional<long> result = context_.table->carry_out(entry_, call.asked)) {
        call.may_be_cancelled = true;
        return *result;
    }
    const long result = !call.translated      ? on_first_attempt(call)
                        : call.is_interrupted ? forward_interrupted(call)
                                              : forward(call);
    if (call.source_position != nullptr && result > 0) *call.source_position += result;
    return result;
}

long ProcessCalls::on_first_attempt(ProcessCall& call) {
    const SystemCall& asked = call.asked;
    age_refusals(asked.number);
    if (const std::optional<long> result = on_setting(asked)) return *result;
    if (asked.number == SYS_preadv2 || asked.number == SYS_pwritev2)
        return refuse("the flags of preadv2 and pwritev2", EOPNOTSUPP);
    if (!shape_in_slot(asked.number, asked.arguments[1]).is_plain())
        return not_simulated_by_name(call);
    if (asked.number == SYS_signalfd4 && asked.integer(0) >= 0) return asked.integer(0);
    if (asked.number == SYS_sendfile) read_real_source(call);
    if (const std::optional<long> result = on_table(call)) return *result;
    if (const std::optional<long> result = translate(call)) return *result;
    if (const std::optional<long> result = on_own_file(call)) return *result;
    const std::optional<long> early = asked.number == SYS_sendmsg || asked.number == SYS_recvmsg
                                          ? translate_message(call)
                                      : is_aio(asked.number) ? translate_aio(call)
                                                             : std::nullopt;
    if (early) return *early;
    lend_settings(asked);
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
            if (descriptor == nullptr || static_cast<uint64_t>(second) >= descriptors_.limit)
                return -EBADF;
            if (second == asked.integer(0)) return asked.number == SYS_dup2 ? second : -EINVAL;
            descriptors_.close(second);
            return descriptors_.duplicate(*descriptor, second,
                                          asked.number == SYS_dup3 && asked.integer(2) != 0);
        case SYS_fcntl:
            return descriptor == nullptr ? -EBADF : on_fcntl(asked, *descriptor);
        case SYS_ioctl:
            if (descriptor == nullptr) return -EBADF;
            if (is_for_terminal(asked.size(1))) return -ENOTTY;  // nothing is a terminal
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
        case F_SETLK:
        case F_SETLKW:
            descriptors_.may_hold_locks = true;
            break;
        default:
            break;
    }
    return std::nullopt;
}

// Returns a result if the call need not go on.
std::optional<long> ProcessCalls::translate(ProcessCall& call) {
    const SystemCall& asked = call.asked;
    const CallShape shape = shape_in_slot(asked.number, asked.arguments[1]);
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
            span = timespec_of(duration_of(span) + (call.at - context_.host.now()));
    }
    if (call.file->is_output() && asked.number == SYS_write) {
        context_.output.add(begun_lines_, {asked.pointer(1), asked.size(2)},
                            call.file->kind == FileKind::Errors, call.at);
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
    const long result = context_.host.call(passed);
    if (result < 0 && result > kCallWaits && !passed.deed.empty())
        return refuse(std::move(passed.deed), static_cast<int>(-result));
    if (result == kCallNotSimulated)
        return passed.deed.empty() ? not_simulated_by_name(call) : call.not_simulated(passed.deed);
    if (result == -ENOENT && !call.opened_path.empty())
        return on_missing_file(call, call.opened_path);
    if (result == kCallWaits && !call.asked.has_waited) note_wait(call);
    // Each attempt may fill the socket.
    if (result == kCallWaits && !call.may_be_cancelled && call.file != nullptr) call.file->room = 0;
    return result < 0 ? result : on_result(call, result);
}

// A transfer of no bytes, with the token of one that waits, returns how far that has come. A call
// that waits for the disk goes on waiting, as on Linux.
long ProcessCalls::forward_interrupted(ProcessCall& call) {
    const SystemCall& asked = call.asked;
    if (call.file != nullptr && !call.file->path.empty() && !call.may_be_cancelled &&
        linux_call_(SYS_lseek, (*call.translated)[0], 0, SEEK_CUR) >= 0)
        return forward(call);
    int type = SOCK_STREAM;
    socklen_t size = sizeof type;
    if (writes(asked) || receives(asked))
        linux_call_(SYS_getsockopt, (*call.translated)[0], SOL_SOCKET, SO_TYPE, &type, &size);
    if (call.may_be_cancelled || type != SOCK_STREAM) {
        cancel(call);
        return -EINTR;
    }
    if (asked.number == SYS_sendfile) {
        const long done =
            linux_call_.with_token(call.token)(SYS_write, (*call.translated)[0], 0, 0);
        if (done <= 0) return done == 0 ? -EINTR : done;
        if (asked.arguments[2] != 0) *asked.pointer<int64_t>(2) += done;
        if (asked.arguments[2] == 0) linux_call_(SYS_lseek, (*call.translated)[1], done, SEEK_CUR);
        return done;
    }
    if (!writes(asked) && !receives(asked)) return forward(call);
    call.part.iov_len = 0;
    if (call.message.msg_iov == nullptr) (*call.translated)[2] = 0;
    const long result = forward(call);
    return result == 0 ? -EINTR : result;
}

// The simulated Linux ends a call at the timeout of its socket, but must be asked again for that.
void ProcessCalls::note_wait(ProcessCall& call) {
    SystemCall& asked = call.asked;
    asked.has_waited = true;
    call.may_be_cancelled = may_be_cancelled(asked);
    if (call.file == nullptr || !call.file->has_timeout) return;
    timeval span{};
    socklen_t size = sizeof span;
    linux_call_(SYS_getsockopt, (*call.translated)[0], SOL_SOCKET,
                writes(asked) || asked.number == SYS_connect ? SO_SNDTIMEO : SO_RCVTIMEO, &span,
                &size);
    const Duration timeout = duration_of({span.tv_sec, span.tv_usec * 1000});
    if (timeout > Duration()) call.retry_at = context_.host.now() + timeout;
}

long ProcessCalls::on_result(ProcessCall& call, long result) {
    const SystemCall& asked = call.asked;
    if (call.file != nullptr && call.file->is_tcp) {
        if (asked.number == SYS_listen) own_service_ = std::max(own_service_, Service::Listens);
        if (asked.number == SYS_accept4) own_service_ = Service::Serves;
    }
    if (asked.number == SYS_recvmsg) take_message(call);
    if (asked.number == SYS_io_getevents) take_aio_events(call, result);
    if (asked.number == SYS_io_destroy) aio_contexts_.erase(asked.size(0));
    if (asked.number == SYS_fcntl &&
        (asked.integer(1) == F_GETLK || asked.integer(1) == F_OFD_GETLK)) {
        struct flock& lock = *asked.pointer<struct flock>(2);
        if (lock.l_type != F_UNLCK && lock.l_pid > 0)
            lock.l_pid = context_.table->id_of_number(static_cast<uint32_t>(lock.l_pid));
    }
    if (const std::optional<std::size_t> options = options_of_new_descriptor(asked.number)) {
        const int flag = asked.number == SYS_memfd_create ? int{MFD_CLOEXEC} : O_CLOEXEC;
        return descriptors_.add(result, (asked.integer(*options) & flag) != 0,
                                {.kind = kind_of_new_descriptor(call),
                                 .path = call.opened_path,
                                 .is_tcp = is_new_tcp_socket(call),
                                 .has_timeout = call.file != nullptr && call.file->has_timeout});
    }
    if (asked.number == SYS_pipe2 || asked.number == SYS_socketpair) {
        int* const ends = asked.pointer<int>(asked.number == SYS_pipe2 ? 0 : 3);
        for (int& end : std::span(ends, 2)) {
            end = static_cast<int>(
                descriptors_.add(end, (asked.integer(1) & O_CLOEXEC) != 0, Description{}));
        }
        if (ends[1] < 0) descriptors_.close(ends[0]);
        return std::min(ends[1], 0);
    }
    if (asked.number == SYS_chdir || asked.number == SYS_fchdir) {
        scratch_.resize(std::max(scratch_.size(), kPageBytes));
        if (linux_call_(SYS_getcwd, scratch_.data(), kPageBytes) > 0)
            working_folder_ = scratch_.substr(0, scratch_.find('\0'));
    }
    if (writes(asked) && call.file->is_tcp) {
        call.file->room = linux_call_(kRoomForWrite, (*call.translated)[0]);
        context_.output.on_send(call.at);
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
    const long result = linux_call_.with_token(call.token)(SYS_poll, polled_.data(), polled_.size(),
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
