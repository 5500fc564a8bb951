// The calls whose structs have further pointers and descriptors: sendmsg, recvmsg, and the
// asynchronous I/O of the kernel. The guest passes their parts, and the structs are built here.
#include <fcntl.h>
#include <sys/syscall.h>

#include <cerrno>
#include <span>

#include "core/base/check.h"
#include "sim/hosting/sealed/process_calls.h"

namespace wavetank::sealed {
namespace {

// The places of the descriptors of all SCM_RIGHTS. The simulated Linux rejects a broken message.
std::vector<int*> descriptors_in(msghdr& message) {
    std::vector<int*> all;
    const char* const end = static_cast<char*>(message.msg_control) + message.msg_controllen;
    for (cmsghdr* part = CMSG_FIRSTHDR(&message); part != nullptr;
         part = CMSG_NXTHDR(&message, part)) {
        if (part->cmsg_len < CMSG_LEN(0) ||
            part->cmsg_len > static_cast<std::size_t>(end - reinterpret_cast<char*>(part)))
            break;
        if (part->cmsg_level != SOL_SOCKET || part->cmsg_type != SCM_RIGHTS) continue;
        for (int& each : std::span(reinterpret_cast<int*>(CMSG_DATA(part)),
                                   (part->cmsg_len - CMSG_LEN(0)) / sizeof(int)))
            all.push_back(&each);
    }
    return all;
}

}  // namespace

// --- Messages ---

std::optional<long> ProcessCalls::translate_message(ProcessCall& call) {
    const SystemCall& asked = call.asked;
    MessageHead& head = *asked.pointer<MessageHead>(4);
    call.part = {asked.pointer(1), asked.size(2)};
    call.message = {.msg_name = head.name_bytes > 0 ? head.name : nullptr,
                    .msg_namelen = head.name_bytes,
                    .msg_iov = &call.part,
                    .msg_iovlen = 1,
                    .msg_control = head.control,
                    .msg_controllen = head.control_bytes,
                    .msg_flags = 0};
    call.translated = {(*call.translated)[0], reinterpret_cast<long>(&call.message),
                       asked.arguments[3]};
    if (asked.number == SYS_recvmsg) return std::nullopt;
    for (int* const number : descriptors_in(call.message)) {
        const Descriptor* const passed = descriptors_.at(*number);
        if (passed == nullptr) return -EBADF;
        *number = passed->simulated;
        passed->description->give_up_hints();
        const long identity = linux_call_(kIdentityOfFile, passed->simulated);
        context_.table->passed_files[identity] = passed->description;
    }
    return std::nullopt;
}

void ProcessCalls::take_message(ProcessCall& call) {
    MessageHead& head = *call.asked.pointer<MessageHead>(4);
    head.name_bytes = call.message.msg_namelen;
    head.control_bytes = static_cast<uint32_t>(call.message.msg_controllen);
    head.flags = call.message.msg_flags;
    for (int* const number : descriptors_in(call.message)) {
        const auto known = context_.table->passed_files.find(linux_call_(kIdentityOfFile, *number));
        CHECK(known != context_.table->passed_files.end());
        *number = static_cast<int>(descriptors_.add(
            *number, (call.asked.integer(3) & MSG_CMSG_CLOEXEC) != 0, known->second));
    }
}

// --- Asynchronous I/O ---

// The simulated Linux names contexts and requests by the host's addresses, which differ between
// runs. The program gets only those that it has given.
std::optional<long> ProcessCalls::translate_aio(ProcessCall& call) {
    const SystemCall& asked = call.asked;
    if (asked.number == SYS_io_setup)
        return linux_call_(SYS_io_setup, asked.arguments[0], &aio_contexts_[asked.size(1)]);
    const auto context = aio_contexts_.find(asked.size(asked.number == SYS_io_submit ? 3 : 0));
    if (context == aio_contexts_.end()) return -EINVAL;
    const auto own = static_cast<long>(context->second);
    if (asked.number != SYS_io_submit) {
        call.translated = {own, asked.arguments[3], asked.arguments[2], asked.arguments[1],
                           asked.arguments[4]};
        const auto* const timeout = asked.pointer<timespec>(4);
        if (asked.number == SYS_io_getevents && timeout != nullptr)
            call.retry_at = context_.host.now() + duration_of(*timeout);
        return std::nullopt;
    }
    if (call.file->kind == Description::Kind::Real || call.file->is_output())
        return call.not_simulated("uses io_submit for a real file or its output");
    iocb* request = asked.pointer<iocb>(4);
    if ((request->aio_flags & IOCB_FLAG_RESFD) != 0) {
        const Descriptor* const counter = descriptors_.at(request->aio_resfd);
        if (counter == nullptr) return -EBADF;
        request->aio_resfd = static_cast<uint32_t>(counter->simulated);
    }
    if (request->aio_lio_opcode == IOCB_CMD_PREADV) request->aio_lio_opcode = IOCB_CMD_PREAD;
    if (request->aio_lio_opcode == IOCB_CMD_PWRITEV) request->aio_lio_opcode = IOCB_CMD_PWRITE;
    request->aio_fildes = static_cast<uint32_t>((*call.translated)[0]);
    request->aio_buf = asked.size(1);
    request->aio_nbytes = asked.size(2);
    const AioRequest given{std::exchange(request->aio_data, ++aio_submitted_), asked.size(5)};
    call.translated = {own, 1, reinterpret_cast<long>(&request)};
    const long result = forward(call);
    CHECK(result != kCallWaits);
    if (result == 1) aio_requests_[aio_submitted_] = given;
    return result;
}

void ProcessCalls::take_aio_events(ProcessCall& call, long count) {
    for (io_event& event : std::span(call.asked.pointer<io_event>(1), std::size_t(count))) {
        const auto request = aio_requests_.extract(event.data);
        CHECK(!request.empty());
        event.data = request.mapped().data;
        event.obj = request.mapped().address;
    }
}

}  // namespace wavetank::sealed
