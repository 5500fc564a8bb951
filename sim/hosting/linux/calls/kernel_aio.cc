// The asynchronous I/O of the kernel (io_submit(2)). A request is carried out at once. If it syncs,
// its completion comes with the end of that sync.
#include <fcntl.h>
#include <linux/fs.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include "sim/hosting/linux/sim_linux.h"

namespace wavetank {

long SimLinux::on_aio(SystemCall& call) {
    if (call.number == SYS_io_setup) {
        if (call.integer(0) <= 0 || *call.pointer<aio_context_t>(1) != 0) return -EINVAL;
        *call.pointer<AioContext*>(1) = &aio_contexts_.emplace_back();
        return 0;
    }
    const auto context = std::ranges::find(aio_contexts_, call.pointer<AioContext>(0),
                                           [](const AioContext& each) { return &each; });
    if (context == aio_contexts_.end()) return -EINVAL;
    if (call.number == SYS_io_destroy) {
        const auto is_its = [&](const auto& each) { return each.second.context == &*context; };
        if (std::ranges::any_of(aio_requests_, is_its)) return call.wait_for(&*context);
        host_.wake(&*context);
        aio_contexts_.erase(context);
        return 0;
    }
    if (call.number == SYS_io_submit) {
        for (long i = 0; i < call.arguments[1]; ++i) {
            const long error = submit(call, *context, *call.pointer<iocb*>(2)[i]);
            if (error != 0) return i == 0 || error == kCallNotSimulated ? error : i;
        }
        return call.arguments[1];
    }
    if (std::ssize(context->done) < call.arguments[1]) {
        const auto* span = call.pointer<timespec>(4);
        const auto timeout = span == nullptr ? std::nullopt : std::optional(duration_of(*span));
        if (const long waited = wait_at_most(call, &*context, timeout)) return waited;
    }
    const long count = std::min(std::ssize(context->done), call.arguments[2]);
    std::copy_n(context->done.begin(), count, call.pointer<io_event>(3));
    context->done.erase(context->done.begin(), context->done.begin() + count);
    return count;
}

long SimLinux::submit(SystemCall& call, AioContext& context, const iocb& request) {
    const bool has_counter = (request.aio_flags & IOCB_FLAG_RESFD) != 0;
    if (file_at(request.aio_fildes) == nullptr ||
        (has_counter && file_at(request.aio_resfd) == nullptr))
        return -EBADF;
    if (has_counter && dynamic_cast<EventCounter*>(file_at(request.aio_resfd)) == nullptr)
        return -EINVAL;
    const int kind = request.aio_lio_opcode;
    if (!file_at(request.aio_fildes)->has_positions() || kind == IOCB_CMD_POLL)
        return call.not_simulated();
    const bool has_parts = kind == IOCB_CMD_PREADV || kind == IOCB_CMD_PWRITEV;
    const bool writes = kind == IOCB_CMD_PWRITE || kind == IOCB_CMD_PWRITEV;
    const std::array<uint64_t, 2> only_part{request.aio_buf, request.aio_nbytes};
    const auto parts = has_parts ? request.aio_buf : reinterpret_cast<uintptr_t>(&only_part);
    SystemCall inner{kind == IOCB_CMD_FSYNC || kind == IOCB_CMD_FDSYNC ? SYS_fsync
                     : writes                                          ? SYS_pwritev2
                                                                       : SYS_preadv2,
                     {request.aio_fildes, static_cast<long>(parts),
                      has_parts ? static_cast<long>(request.aio_nbytes) : 1, request.aio_offset, 0,
                      request.aio_rw_flags}};
    const long result = carry_out(inner);
    if (result == kCallNotSimulated) return call.not_simulated();
    if (result == -EBADF || !inner.deed.empty())
        return call.refuse(inner.deed, static_cast<int>(-result));
    const AioRequest open{&context,
                          {request.aio_data, reinterpret_cast<uintptr_t>(&request), result, 0},
                          has_counter ? descriptors_[request.aio_resfd].file : nullptr};
    inner.sync == 0 ? complete(open) : void(aio_requests_.emplace(inner.sync, open));
    return 0;
}

void SimLinux::complete(const AioRequest& request) {
    request.context->done.push_back(request.event);
    if (request.counter != nullptr) static_cast<EventCounter&>(*request.counter).add(1);
    host_.wake(request.context);
}

}  // namespace wavetank
