#include "sim/hosting/sealed/guest/host_calls.h"

#include <net/if.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/time.h>

#include "sim/hosting/sealed/guest/children.h"
#include "sim/hosting/sealed/guest/host_link.h"
#include "sim/hosting/sealed/guest/memory.h"
#include "sim/hosting/sealed/guest/signals.h"
#include "sim/hosting/sealed/guest/timers.h"
#include "sim/hosting/sealed/guest/transfers.h"
#include "sim/hosting/sealed/slot_shape.h"

namespace wavetank::sealed {
namespace {

using Kind = Argument::Kind;

// The guest's side of a slot.
struct HostCall {
    Thread* thread;     // null: the slot is free
    TrappedCall whole;  // as the program has made it
    long item;          // of a batch; those before it have succeeded
    TrappedCall call;   // for this item, as ByteTransfer has it
    int index;          // of the slot
    long used_bytes;    // of the slot
    bool is_transfer;
    ByteTransfer transfer;
    struct Output {
        char* to;
        const char* from;
        long size;
        long item_bytes;  // not zero: the result says how many items there are
    };
    Output outputs[3];
    int output_count;

    Slot& slot() const { return channel().slots[index]; }
    char* bytes() const { return channel().bytes_of(index); }

    // Lets the argument point to so many new bytes of the slot.
    char* room(int argument, long size) {
        constexpr long kAlignment = 512;  // for O_DIRECT
        used_bytes = (used_bytes + kAlignment - 1) / kAlignment * kAlignment;
        slot().arguments[argument] = used_bytes;
        slot().pointers |= 1U << argument;
        return more_room(size);
    }
    char* more_room(long size) {
        if (size < 0 || size > kSlotBytes - used_bytes)
            not_simulated("passes more than 64 MiB to one call, which is not simulated");
        used_bytes += size;
        return bytes() + used_bytes - size;
    }
    char* pass(int argument, long size, bool is_written) {
        char* const original = pointer_to(slot().arguments[argument]);
        char* const copy = room(argument, size);
        copy_bytes(copy, original, size);
        if (is_written) outputs[output_count++] = {original, copy, size, 0};
        return copy;
    }
};

HostCall host_calls[kThreadsMax];

void forget_hint(int descriptor) {
    if (Hint* hint = hint_for(descriptor)) *hint = {};
}

// False if a pointer is null that must not be.
bool pass_argument(HostCall& own, int i, Argument argument) {
    long* const values = own.slot().arguments;
    const bool is_null = values[i] == 0;
    switch (argument.kind) {
        case Kind::Path:
        case Kind::Text:
            if (!is_null) own.pass(i, size_of_text(pointer_to(values[i])), false);
            return !is_null || own.call.number == SYS_utimensat;
        case Kind::Input:
            values[i + 1] = static_cast<uint32_t>(values[i + 1]);
            if (!is_null) own.pass(i, values[i + 1], false);
            return !is_null || values[i + 1] == 0 || own.call.number == SYS_sendto;
        case Kind::Output: {
            char* const to = pointer_to(values[i]);
            values[i + 1] = least<long>(static_cast<int>(values[i + 1]), kSlotBytes / 16);
            const long size = greatest(values[i + 1], 0L) * argument.size;
            own.outputs[own.output_count++] = {to, own.room(i, size), size, argument.size};
            return !is_null;
        }
        case Kind::Address:
            if (is_null) return own.call.number == SYS_accept4 || own.call.number == SYS_recvfrom;
            if (values[i + 1] == 0) return false;
            own.pass(i, *pointer_to<socklen_t>(values[i + 1]), true);
            own.pass(i + 1, sizeof(socklen_t), true);
            return true;
        case Kind::Struct:
        case Kind::OptionalStruct:
            if (!is_null) own.pass(i, argument.size, argument.is_written);
            return !is_null || argument.kind == Kind::OptionalStruct;
        case Kind::Descriptor:
        case Kind::NewDescriptor:
            forget_hint(static_cast<int>(values[i]));
            return true;
        default:
            return true;
    }
}

long pass_message(HostCall& own, const msghdr& message) {
    auto& head = *reinterpret_cast<MessageHead*>(own.room(4, sizeof(MessageHead)));
    const bool sends = own.transfer.writes;
    if (sends && message.msg_controllen > sizeof head.control) return -ENOBUFS;
    head.name_bytes =
        message.msg_name == nullptr ? 0 : least<uint32_t>(message.msg_namelen, sizeof head.name);
    head.control_bytes = static_cast<uint32_t>(least(message.msg_controllen, sizeof head.control));
    if (sends) copy_bytes(head.name, message.msg_name, head.name_bytes);
    if (sends) copy_bytes(head.control, message.msg_control, head.control_bytes);
    return 0;
}

void copy_received_message(const HostCall& own, msghdr& message) {
    const auto& head = *reinterpret_cast<MessageHead*>(own.bytes() + own.slot().arguments[4]);
    if (message.msg_name != nullptr) {
        copy_bytes(message.msg_name, head.name, least(head.name_bytes, message.msg_namelen));
        message.msg_namelen = head.name_bytes;
    }
    copy_bytes(message.msg_control, head.control, head.control_bytes);
    message.msg_controllen = head.control_bytes;
    message.msg_flags = head.flags;
}

long pass_arguments(HostCall& own) {
    Slot& slot = own.slot();
    const CallShape shape = shape_in_slot(slot.number, slot.arguments[1]);
    if (own.is_transfer) {
        if (own.transfer.parts == nullptr && slot.arguments[1] == 0 && slot.arguments[2] != 0)
            return -EFAULT;
        if (!own.transfer.writes)
            slot.arguments[2] = as_word(least<uint64_t>(own.call.word(2), kSlotBytes - kPageBytes));
        char* const bytes = own.room(1, slot.arguments[2]);
        // The result of io_submit does not say how many bytes it has read, so all return.
        if (own.transfer.writes || slot.number == SYS_io_submit) own.transfer.gather(bytes);
    }
    for (int i = 0; i < 6; ++i) {
        if (!(own.is_transfer && i == 1) && !pass_argument(own, i, shape.arguments[i]))
            return -EFAULT;
    }
    if (own.transfer.message != nullptr) return pass_message(own, *own.transfer.message);
    if (slot.number == SYS_close_range) clear_bytes(channel().hints, sizeof channel().hints);
    return 0;
}

// The slot gets the path, the arguments and the environment as texts in a row.
void pass_program(HostCall& own) {
    own.pass(0, size_of_text(own.call.pointer(0)), false);
    for (int list = 1; list <= 2; ++list) {
        long count = 0;
        for (auto* text = own.call.pointer<const char*>(list); text != nullptr && *text != nullptr;
             ++text, ++count) {
            copy_bytes(own.more_room(size_of_text(*text)), *text, size_of_text(*text));
        }
        own.slot().arguments[list] = count;
    }
    keep_signals(channel().start.kept);
    keep_alarm(channel().start.kept);
}

// --- Calls that wait for several descriptors. The host knows only poll and epoll_pwait. ---

constexpr short kEventsOfSets[] = {POLLIN, POLLOUT, POLLPRI};

bool is_select(const TrappedCall& call) {
    return call.number == SYS_select || call.number == SYS_pselect6;
}

struct Timeout {
    bool is_zero;
    WaitLimit deadline;

    static Timeout of(const timespec* span) {
        return {span != nullptr && span->tv_sec == 0 && span->tv_nsec == 0, WaitLimit::after(span)};
    }
    static Timeout of_millis(int millis) {
        const timespec span{millis / 1000, millis % 1000 * 1'000'000L};
        return of(millis < 0 ? nullptr : &span);
    }
};

// Also sets the signal mask that the call has.
Timeout timeout_of(const TrappedCall& call) {
    switch (call.number) {
        case SYS_poll:
            return Timeout::of_millis(call.integer(2));
        case SYS_ppoll:
            set_temporary_mask(call.pointer<uint64_t>(3));
            return Timeout::of(call.pointer<timespec>(2));
        case SYS_epoll_pwait:
        case SYS_epoll_pwait2:
            set_temporary_mask(call.pointer<uint64_t>(4));
            return call.number == SYS_epoll_pwait ? Timeout::of_millis(call.integer(3))
                                                  : Timeout::of(call.pointer<timespec>(3));
        case SYS_pselect6:
            if (const auto* mask = call.pointer<const uint64_t*>(5)) set_temporary_mask(*mask);
            return Timeout::of(call.pointer<timespec>(4));
        case SYS_select: {
            const auto* span = call.pointer<timeval>(4);
            if (span == nullptr) return {};
            const timespec exact{span->tv_sec, span->tv_usec * 1000};
            return Timeout::of(&exact);
        }
        default:
            return {};
    }
}

void pass_polled(HostCall& own) {
    const TrappedCall& call = own.call;
    Slot& slot = own.slot();
    slot.number = SYS_poll;
    if (!is_select(call)) {
        slot.arguments[1] = static_cast<uint32_t>(call.word(1));
        auto* polled = reinterpret_cast<pollfd*>(
            own.pass(0, slot.arguments[1] * as_word(sizeof(pollfd)), true));
        for (long i = 0; i < slot.arguments[1]; ++i) polled[i].revents = 0;
        return;
    }
    own.room(0, 0);
    slot.arguments[1] = 0;
    for (int descriptor = 0; descriptor < call.integer(0); ++descriptor) {
        for (int set = 0; set < 3; ++set) {
            const auto* bits = call.pointer<uint8_t>(set + 1);
            if (bits == nullptr || (bits[descriptor / 8] >> descriptor % 8 & 1) == 0) continue;
            *reinterpret_cast<pollfd*>(own.more_room(sizeof(pollfd))) = {descriptor,
                                                                         kEventsOfSets[set], 0};
            ++slot.arguments[1];
        }
    }
}

long end_select(const HostCall& own) {
    const auto* polled = reinterpret_cast<const pollfd*>(own.bytes());
    const pollfd* const end = polled + own.slot().arguments[1];
    for (const pollfd* each = polled; each < end; ++each) {
        if ((each->revents & POLLNVAL) != 0) return -EBADF;
    }
    long count = 0;
    for (const pollfd* each = polled; each < end; ++each) {
        const int set = each->events == POLLIN ? 0 : each->events == POLLOUT ? 1 : 2;
        const int counted = each->events | (set < 2 ? POLLERR : 0) | (set == 0 ? POLLHUP : 0);
        if ((each->revents & counted) != 0) {
            ++count;
        } else {
            own.call.pointer<uint8_t>(set + 1)[each->fd / 8] &=
                static_cast<uint8_t>(~(1 << each->fd % 8));
        }
    }
    if (auto* rest = own.call.pointer<timespec>(4); rest != nullptr) {
        *rest = own.thread->deadline().rest();
        if (own.call.number == SYS_select) rest->tv_nsec /= 1000;  // it is a timeval
    }
    return count;
}

// --- The end of a call ---

bool reads_attribute(long number) {
    return number == SYS_getxattr || number == SYS_lgetxattr;
}

// No file has extended attributes, so these calls only ask whether it exists.
TrappedCall without_attributes(const TrappedCall& call) {
    const long file = call.arguments[0];
    // clang-format off
    switch (call.number) {
        case SYS_getxattr: case SYS_listxattr: return {SYS_faccessat2, {AT_FDCWD, file}};
        case SYS_lgetxattr: case SYS_llistxattr: return {SYS_faccessat2, {AT_FDCWD, file, 0, AT_SYMLINK_NOFOLLOW}};
        default: return call;
    }
    // clang-format on
}

long copy_results(const HostCall& own, long result) {
    if (is_select(own.call)) return end_select(own);
    if (own.is_transfer && !own.transfer.writes) {
        const long size = own.slot().arguments[2];
        own.transfer.scatter(own.bytes(),
                             own.call.number == SYS_io_submit ? size : least(result, size));
        if (own.transfer.message != nullptr) copy_received_message(own, *own.transfer.message);
    }
    for (int i = 0; i < own.output_count; ++i) {
        const auto& [to, from, size, item_bytes] = own.outputs[i];
        copy_bytes(to, from, item_bytes == 0 ? size : least(size, result * item_bytes));
    }
    return result;
}

long result_of(const HostCall& own) {
    const Slot& slot = own.slot();
    const bool may_signal = slot.number == SYS_write || slot.number == SYS_sendfile ||
                            ((slot.number == SYS_sendto || slot.number == SYS_sendmsg) &&
                             (own.call.integer(3) & MSG_NOSIGNAL) == 0);
    if (slot.result == -EPIPE && may_signal)
        send_signal(own.thread, {SIGPIPE, SI_USER, channel().id});
    if (slot.result < 0) return slot.result;
    switch (slot.number) {
        case SYS_mmap: {
            const SentFile file = receive_file();
            const long address = map_memory(own.call, &file, slot.result);
            system_call(SYS_close, file.descriptor);
            return address;
        }
        case SYS_clone:
            guest_check(own.thread == &me());
            return split_off_child(own.call, static_cast<int>(slot.result));
        case SYS_io_destroy:
            return unmap_memory(own.call.word(0), kPageBytes);
        case SYS_mprotect:
            return protect_memory(own.call);
        case SYS_mremap:
            return remap_memory(own.call, slot.result);
        case kCallCpuid:
            own.thread->registers[REG_RBX] = slot.arguments[1];
            own.thread->registers[REG_RCX] = slot.arguments[2];
            own.thread->registers[REG_RDX] = slot.arguments[3];
            return slot.arguments[0];
        default:
            return reads_attribute(own.whole.number) ? -ENODATA : copy_results(own, slot.result);
    }
}

long lay_out(HostCall& own, const Timeout& timeout) {
    const TrappedCall& call = own.call;
    Slot& slot = own.slot();
    slot = {call.number};
    copy_bytes(slot.arguments, call.arguments, sizeof slot.arguments);
    if (is_select(call) || call.number == SYS_poll || call.number == SYS_ppoll) {
        pass_polled(own);
        slot.arguments[2] = timeout.is_zero ? 0 : -1;
        return 0;
    }
    if (call.number == SYS_epoll_pwait || call.number == SYS_epoll_pwait2) {
        slot.number = SYS_epoll_pwait;
        slot.arguments[3] = timeout.is_zero ? 0 : -1;
    } else if (call.number == SYS_ioctl && call.integer(1) == SIOCGIFCONF) {
        const ifconf& list = *call.pointer<ifconf>(2);
        slot.arguments[3] = as_word(list.ifc_buf);
        if (list.ifc_buf != nullptr) own.pass(3, list.ifc_len, true);
    } else if (call.number == SYS_execve) {
        pass_program(own);
    } else if (call.number == SYS_msync || call.number == SYS_mprotect ||
               call.number == SYS_mremap) {
        const SharedPart part = shared_part_of(call.word(0), call.word(1));
        slot.arguments[0] = part.at_host;
        slot.arguments[1] = part.size;
        if (call.number == SYS_mremap) slot.arguments[3] = MREMAP_MAYMOVE;
        if (call.number == SYS_mremap && part.is_pinned) slot.arguments[1] = 0;  // makes a copy
    } else if (call.number == SYS_io_setup) {
        // A context is an address. libaio reads there, and finds no ring of events.
        if (call.integer(0) <= 0 || *call.pointer<long>(1) != 0) return -EINVAL;
        slot.arguments[1] = *call.pointer<long>(1) = map_memory(
            {SYS_mmap, {0, kPageBytes, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS}}, nullptr, 0);
    } else if (call.number == SYS_io_getevents) {  // an output has its size behind it
        slot.arguments[1] = call.arguments[3];
        slot.arguments[3] = call.arguments[1];
    }
    return pass_arguments(own);
}

// Returns zero if the host is asked, or else the error.
long ask_host(HostCall& own, const ByteTransfer& transfer, bool is_transfer,
              const Timeout& timeout) {
    own = {own.thread, own.whole, own.item, transfer.call, own.index, 0, is_transfer, transfer};
    const long error = lay_out(own, timeout);
    if (error == 0) add_note(GuestNote::Kind::Call, own.index, 0);
    return error;
}

// Returns the result of the whole call, or kBlocked if the host is asked for its next item.
long after_item(HostCall& own, long result) {
    if (!store_result_in_batch(own.whole, own.item, result)) return result;
    if (result < 0) return own.item > 0 ? own.item : result;
    const bool is_short = own.call.number == SYS_sendto && result < own.call.arguments[2];
    if (++own.item == size_of_batch(own.whole) || is_short) return own.item;
    ByteTransfer transfer{};
    as_transfer(item_of_batch(own.whole, own.item), transfer);
    return ask_host(own, transfer, true, {}) == 0 ? kBlocked : own.item;
}

}  // namespace

long begin_host_call(TrappedCall call) {
    generalize(call);
    if (size_of_batch(call) <= 0) return size_of_batch(call) == 0 ? 0 : -EINVAL;
    ByteTransfer transfer{};
    const bool is_transfer = as_transfer(without_attributes(item_of_batch(call, 0)), transfer);
    const bool is_batch = call.number == SYS_sendmmsg || call.number == SYS_recvmmsg;
    if (long result = 0; is_transfer && !is_batch && answer_from_hint(transfer, result))
        return result;
    const Timeout timeout = timeout_of(call);
    if (call.number == SYS_epoll_pwait && timeout.is_zero && call.integer(2) > 0) {
        const Hint* hint = hint_for(call.integer(0));
        if (hint != nullptr && hint->is_idle_epoll) return 0;
    }
    int index = 0;
    while (host_calls[index].thread != nullptr) ++index;
    HostCall& own = host_calls[index];
    own.whole = call;
    own.item = 0;
    own.index = index;
    if (const long error = ask_host(own, transfer, is_transfer, timeout)) return error;
    own.thread = &me();
    me().slot = index;
    block(Thread::State::OnHost, timeout.is_zero ? WaitLimit{} : timeout.deadline, 0);
    me().may_restart = own.slot().number != SYS_poll && own.slot().number != SYS_epoll_pwait &&
                       own.slot().number != SYS_io_getevents;
    return kBlocked;
}

void end_host_call(int slot) {
    HostCall& own = host_calls[slot];
    guest_check(own.thread != nullptr && own.thread->state == Thread::State::OnHost);
    Thread& thread = *own.thread;
    if (own.slot().has_waited) thread.calls_without_wait = 0;
    const long result = after_item(own, result_of(own));
    if (result == kBlocked) return;
    own.thread = nullptr;
    result == -EINTR&& own.slot().is_interrupted ? interrupt(thread) : thread.wake(result);
}

bool cancel_host_call(Thread& thread, bool is_timeout) {
    HostCall& own = host_calls[thread.slot];
    Slot& slot = own.slot();
    thread.may_restart &= !slot.has_timeout;
    if (!slot.may_be_cancelled || own.item > 0) {
        if (!slot.is_interrupted) add_note(GuestNote::Kind::Interrupt, thread.slot, 0);
        slot.is_interrupted = true;
        return false;
    }
    add_note(GuestNote::Kind::Cancel, thread.slot, 0);
    if (is_timeout) copy_results(own, 0);
    thread.calls_without_wait = 0;
    own.thread = nullptr;
    return true;
}

void forget_host_call(const Thread& thread) {
    host_calls[thread.slot].thread = nullptr;
}

bool must_run_alone(const Thread& thread) {
    const long number = host_calls[thread.slot].call.number;
    return number == SYS_clone || number == SYS_execve;
}

}  // namespace wavetank::sealed
