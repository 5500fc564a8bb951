#include "sim/hosting/exec/spare_machine.h"

#include <fcntl.h>
#include <sys/syscall.h>

#include "core/base/hash.h"
#include "core/base/text.h"
#include "sim/hosting/library/library_libc.h"

namespace wavetank {

SpareMachine::SpareMachine(const Parts& parts, const LinuxOptions& options)
    : parts_(parts), own_(std::in_place, *this, options), files_(*own_) {}

SpareMachine::SpareMachine(const Parts& parts, LibraryLinux& server)
    : parts_(parts), borrowed_(std::in_place, server), files_(*borrowed_->operator->()) {}

ServerId SpareMachine::id() const {
    return own_ ? ServerId() : ServerId(files_.options().server);
}

void SpareMachine::start(CommandRunner::Order order) {
    commands_.start(std::move(order));
    go_on();
}

void SpareMachine::receive(uint32_t from, std::string_view message) {
    if (const LibraryMessage own = LibraryMessage::of(message); own.is_of_linux)
        linux_->receive(from, own.bytes);
    go_on();
}

template <class... Values>
long SpareMachine::own_call(long number, Values... values) {
    SystemCall asked{number, {std::bit_cast<long>(values)...}};
    return linux_->call(asked);
}

void SpareMachine::create_file(const char* path) {
    own_call(SYS_close, own_call(SYS_openat, long{AT_FDCWD}, path, long{O_CREAT}, 0644L));
    go_on();
}

std::string SpareMachine::read_file(const char* path) {
    const long file = own_call(SYS_openat, long{AT_FDCWD}, path, long{O_RDONLY});
    if (file < 0) return "";
    std::string bytes(static_cast<std::size_t>(own_call(SYS_lseek, file, 0L, long{SEEK_END})), 0);
    CHECK(own_call(SYS_pread64, file, bytes.data(), bytes.size(), 0L) == std::ssize(bytes));
    own_call(SYS_close, file);
    return bytes;
}

void SpareMachine::go_on() {
    linux_->on_time();
    while (commands_.run()) {
    }
    linux_->end_event();
    const Instant next = std::min(linux_->next_timer(), commands_.next_timer());
    // No run reaches such a time, and sums with it could overflow.
    if (next.nanos > Instant::never().nanos / 2 || next - kLibraryClockStart >= timer_) return;
    timer_ = next - kLibraryClockStart;
    parts_.agenda.at(timer_, [weak = weak_from_this(), due = timer_] {
        const std::shared_ptr<SpareMachine> machine = weak.lock();
        if (machine == nullptr || machine->timer_ != due) return;
        machine->timer_ = Instant::never();
        machine->go_on();
    });
}

void SpareMachine::shut_down() {
    commands_.interrupt("is ended, because its server needs the disk");
    for (const auto& [to, segments] : linux_->end_process()) send(to, segments);
    is_up_ = false;
    linux_.reset();
    files_.end_process();
    files_.begin_sync(nullptr);
    files_.end_sync(false, CrashRule::LoseAll);
}

Instant SpareMachine::now() {
    return parts_.world.now() + kLibraryClockStart;
}

long SpareMachine::call(ProcessHost::Call& asked) {
    SystemCall& call = waiting_[asked.token];
    call.number = asked.number;
    call.process = static_cast<uint32_t>(asked.token >> 32);
    call.arguments = asked.arguments;
    long result = linux_->call(call);
    while (result == kCallWaits && call.sync != 0) {
        linux_->on_synced(files_.end_sync(false, CrashRule::LoseAll), false);
        result = linux_->call(call);
    }
    if (result == kCallWaits) return result;
    asked.deed = std::move(call.deed);
    waiting_.erase(asked.token);
    return result;
}

void SpareMachine::log(const std::string& line) {
    if (parts_.world.tracing()) parts_.world.trace({TraceKind::Check}, without_colours(line));
}

uint64_t SpareMachine::draw() {
    return mix(mix(files_.options().seed, static_cast<uint64_t>(now().nanos)), ++draws_);
}

void SpareMachine::send(uint32_t server, std::string_view message) {
    if (!is_up_) return;
    const ServerId to = server == kCommandMachine ? ServerId() : ServerId(server);
    parts_.world.send_for_commands(id(), to, LibraryMessage{true, message}.on_network());
}

}  // namespace wavetank
