#include "sim/hosting/sealed/guest/transfers.h"

#include <sys/socket.h>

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

void join_message(ByteTransfer& transfer, bool sends, long flags) {
    msghdr& message = *transfer.call.pointer<msghdr>(1);
    if (sends && message.msg_controllen != 0)
        not_simulated("sends ancillary data with sendmsg, which is not simulated");
    transfer.call = {0,
                     {transfer.call.arguments[0], 0, 0, flags, as_word(message.msg_name),
                      sends ? message.msg_namelen : as_word(&message.msg_namelen)}};
    join(transfer, sends ? SYS_sendto : SYS_recvfrom, message.msg_iov, as_word(message.msg_iovlen));
    if (sends) return;
    message.msg_controllen = 0;
    message.msg_flags = 0;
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

bool as_transfer(const TrappedCall& call, ByteTransfer& transfer) {
    transfer = {call, false, nullptr, nullptr};
    const auto* parts = call.pointer<iovec>(1);
    // clang-format off
    switch (call.number) {
        case SYS_readv: join(transfer, SYS_read, parts, call.integer(2)); break;
        case SYS_writev: join(transfer, SYS_write, parts, call.integer(2)); break;
        case SYS_preadv: join(transfer, SYS_pread64, parts, call.integer(2)); break;
        case SYS_pwritev: join(transfer, SYS_pwrite64, parts, call.integer(2)); break;
        case SYS_recvmsg: case SYS_sendmsg: join_message(transfer, call.number == SYS_sendmsg, call.arguments[2]); break;
        case SYS_sendmmsg:  // it may send fewer messages than it has
            if (call.integer(2) == 0) break;
            join_message(transfer, true, call.arguments[3]);
            transfer.sent_bytes = &call.pointer<mmsghdr>(1)->msg_len;
            break;
        default: break;
    }
    // clang-format on
    const long number = transfer.call.number;
    transfer.writes = number == SYS_write || number == SYS_pwrite64 || number == SYS_sendto;
    return transfer.writes || number == SYS_read || number == SYS_pread64 || number == SYS_recvfrom;
}

Hint* hint_for(int descriptor) {
    constexpr int kCount = sizeof channel().hints / sizeof(Hint);
    return descriptor >= 0 && descriptor < kCount ? &channel().hints[descriptor] : nullptr;
}

bool answer_from_hint(const ByteTransfer& transfer, long& result) {
    const TrappedCall& call = transfer.call;
    Hint* const hint = hint_for(call.integer(0));
    const long size = call.arguments[2];
    if (hint == nullptr || size <= 0 || call.number == SYS_pread64 || call.number == SYS_pwrite64)
        return false;
    if (call.number == SYS_sendto || call.number == SYS_recvfrom) {
        const bool is_plain = (call.integer(3) & ~(MSG_NOSIGNAL | MSG_DONTWAIT)) == 0;
        if (!hint->is_socket || !is_plain || call.arguments[4] != 0 ||
            transfer.sent_bytes != nullptr)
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
    add_note(GuestNote::Kind::Consume, call.integer(0), result);
    hint->unread -= static_cast<int32_t>(result);
    hint->unread_at += static_cast<int32_t>(result);
    return true;
}

}  // namespace wavetank::sealed
