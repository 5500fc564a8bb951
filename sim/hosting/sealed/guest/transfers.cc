#include "sim/hosting/sealed/guest/transfers.h"

#include <linux/aio_abi.h>

#include "sim/hosting/sealed/guest/host_link.h"

namespace wavetank::sealed {
namespace {

constexpr long kPartsMax = 1024;

void join(ByteTransfer& transfer, long number, const iovec* parts, long count) {
    if (count < 0 || count > kPartsMax)
        not_simulated("passes more than 1024 buffers to one call, which is not simulated");
    transfer.call.number = number;
    transfer.call.arguments[2] = 0;
    transfer.parts = parts;
    for (long i = 0; i < count; ++i) transfer.call.arguments[2] += as_word(parts[i].iov_len);
}

void join_message(ByteTransfer& transfer, bool sends) {
    const TrappedCall call = transfer.call;
    msghdr& message = *call.pointer<msghdr>(1);
    transfer.call = {0, {call.arguments[0], 0, 0, call.arguments[2]}};
    const bool is_plain = sends && message.msg_controllen == 0;
    join(transfer, is_plain ? SYS_sendto : call.number, message.msg_iov,
         as_word(message.msg_iovlen));
    if (!is_plain) transfer.message = &message;
    if (!is_plain || message.msg_name == nullptr || message.msg_namelen == 0) return;
    transfer.call.arguments[4] = as_word(message.msg_name);
    transfer.call.arguments[5] = message.msg_namelen;
}

// Returns true if the request writes.
bool join_request(ByteTransfer& transfer) {
    const TrappedCall call = transfer.call;
    const iocb& request = *call.pointer<iocb>(1);
    const int kind = request.aio_lio_opcode;
    transfer.call = {SYS_io_submit,
                     {request.aio_fildes, as_word(request.aio_buf), as_word(request.aio_nbytes),
                      call.arguments[0], call.arguments[1], call.arguments[1]}};
    if (kind == IOCB_CMD_PREADV || kind == IOCB_CMD_PWRITEV)
        join(transfer, SYS_io_submit, transfer.call.pointer<iovec>(1), transfer.call.arguments[2]);
    return kind != IOCB_CMD_PREAD && kind != IOCB_CMD_PREADV;
}

}  // namespace

void ByteTransfer::gather(char* to) const {
    if (parts == nullptr) return copy_bytes(to, call.pointer(1), call.word(2));
    const char* const end = to + call.word(2);
    for (const iovec* part = parts; to < end; to += part++->iov_len)
        copy_bytes(to, part->iov_base, part->iov_len);
}

void ByteTransfer::scatter(const char* from, long count) const {
    if (parts == nullptr) return copy_bytes(call.pointer(1), from, count);
    for (const iovec* part = parts; count > 0; ++part) {
        const long size = least(count, as_word(part->iov_len));
        copy_bytes(part->iov_base, from, size);
        from += size;
        count -= size;
    }
}

long size_of_batch(const TrappedCall& call) {
    if (call.number == SYS_io_submit) return call.arguments[1];
    const bool has_messages = call.number == SYS_sendmmsg || call.number == SYS_recvmmsg;
    return has_messages ? least<long>(static_cast<uint32_t>(call.word(2)), kPartsMax) : 1;
}

TrappedCall item_of_batch(const TrappedCall& call, long item) {
    if (call.number == SYS_io_submit)
        return {SYS_io_submit, {call.arguments[0], call.pointer<long>(2)[item]}};
    if (call.number != SYS_sendmmsg && call.number != SYS_recvmmsg) return call;
    long flags = call.integer(3) & ~MSG_WAITFORONE;
    if (item > 0 && flags != call.integer(3)) flags |= MSG_DONTWAIT;
    const bool receives = call.number == SYS_recvmmsg;
    if (receives && call.arguments[4] != 0 && item > 0 && (flags & MSG_DONTWAIT) == 0)
        not_simulated("makes the system call recvmmsg with a timeout, which is not simulated");
    return {receives ? SYS_recvmsg : SYS_sendmsg,
            {call.arguments[0], as_word(&call.pointer<mmsghdr>(1)[item].msg_hdr), flags}};
}

bool store_result_in_batch(const TrappedCall& call, long item, long result) {
    if (call.number != SYS_sendmmsg && call.number != SYS_recvmmsg)
        return call.number == SYS_io_submit;
    if (result >= 0) call.pointer<mmsghdr>(1)[item].msg_len = static_cast<unsigned>(result);
    return true;
}

bool as_transfer(const TrappedCall& call, ByteTransfer& transfer) {
    transfer = {call, false, nullptr, nullptr};
    const auto* parts = call.pointer<iovec>(1);
    // clang-format off
    switch (call.number) {
        case SYS_readv: join(transfer, SYS_read, parts, call.integer(2)); break;
        case SYS_writev: join(transfer, SYS_write, parts, call.integer(2)); break;
        case SYS_preadv: join(transfer, SYS_pread64, parts, call.integer(2)); break;
        case SYS_pwritev: join(transfer, SYS_pwrite64, parts, call.integer(2)); break;
        case SYS_recvmsg: case SYS_sendmsg: join_message(transfer, call.number == SYS_sendmsg); break;
        case SYS_io_submit: transfer.writes = join_request(transfer); return true;
        default: break;
    }
    // clang-format on
    const long number = transfer.call.number;
    transfer.writes = number == SYS_write || number == SYS_pwrite64 || number == SYS_sendto ||
                      number == SYS_sendmsg;
    return transfer.writes || number == SYS_read || number == SYS_pread64 ||
           number == SYS_recvfrom || number == SYS_recvmsg;
}

Hint* hint_for(int descriptor) {
    constexpr int kCount = sizeof channel().hints / sizeof(Hint);
    return descriptor >= 0 && descriptor < kCount ? &channel().hints[descriptor] : nullptr;
}

bool answer_from_hint(const ByteTransfer& transfer, long& result) {
    const TrappedCall& call = transfer.call;
    Hint* const hint = hint_for(call.integer(0));
    const long size = call.arguments[2];
    if (hint == nullptr || size <= 0) return false;
    if (call.number == SYS_sendto || call.number == SYS_recvfrom || call.number == SYS_recvmsg) {
        const bool is_plain = (call.integer(3) & ~(MSG_NOSIGNAL | MSG_DONTWAIT)) == 0;
        if (!hint->is_socket || !is_plain || call.arguments[4] != 0) return false;
    } else if (call.number != SYS_read && call.number != SYS_write) {
        return false;
    }
    if (transfer.writes) {
        if (size > hint->room || !has_room_for_note(size)) return false;
        transfer.gather(add_note(GuestNote::Kind::Write, call.integer(0), size));
        hint->room -= static_cast<int32_t>(size);
        result = size;
        return true;
    }
    if (hint->unread == 0) {
        result = -EAGAIN;
        return hint->would_block;
    }
    result = least<long>(size, hint->unread);
    transfer.scatter(channel().read_ahead + hint->unread_at, result);
    if (msghdr* const message = transfer.message)
        *message = {message->msg_name, 0, message->msg_iov, message->msg_iovlen,
                    message->msg_control};
    add_note(GuestNote::Kind::Consume, call.integer(0), result);
    hint->unread -= static_cast<int32_t>(result);
    hint->unread_at += static_cast<int32_t>(result);
    return true;
}

}  // namespace wavetank::sealed
