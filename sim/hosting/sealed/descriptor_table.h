// The descriptors of one process. Each stands for a descriptor of the node's simulated Linux, whose
// one table all processes of the node share. A real file stands for /dev/null there.
// A child shares the simulated descriptors that it inherits, because an epoll knows them by number.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include "core/process/descriptor.h"
#include "sim/hosting/sealed/channel.h"
#include "sim/hosting/sealed/real_files.h"
#include "sim/hosting/sealed/sealed_process.h"

namespace wavetank::sealed {

// Makes calls on the simulated Linux that never wait.
class LinuxCaller {
 public:
    // For the process with this number, with a token that none of its threads has.
    LinuxCaller(ProcessHost& host, uint32_t number)
        : host_(host), token_(uint64_t{number} << 32 | UINT32_MAX) {}
    // The same with the token of a call, which may wait.
    LinuxCaller with_token(uint64_t token) const {
        LinuxCaller other = *this;
        other.token_ = token;
        return other;
    }

    template <class... Values>
    long operator()(long number, Values... values) const {
        ProcessHost::Call call{number, {as_argument(values)...}, token_};
        return host_.call(call);
    }

 private:
    template <class Value>
    static long as_argument(Value value) {
        if constexpr (std::is_pointer_v<Value>) {
            return reinterpret_cast<long>(value);
        } else {
            return static_cast<long>(value);
        }
    }

    ProcessHost& host_;
    uint64_t token_;
};

// What a descriptor and its duplicates refer to, also those of other processes.
struct Description {
    enum class Kind : uint8_t { Other, Output, Errors, Real, Connection, Epoll };
    Kind kind = Kind::Other;
    std::string path = {};  // absolute, if it was opened by a path

    // Of a real file or folder.
    RealFiles::Node* node = nullptr;
    std::shared_ptr<RealFiles::Node> made_up_node = {};  // owns `node` if RealFiles does not
    int named_thread = 0;                                // of the file comm
    OwnedDescriptor real = OwnedDescriptor();
    int64_t position = 0;
    std::vector<std::string> names = {};

    // Of a socket.
    bool is_tcp = false;
    std::optional<bool> is_nonblocking = {};
    int64_t room = 0;  // a write of so many bytes succeeds; it may be too low
    bool has_timeout = false;

    bool is_output() const { return kind == Kind::Output || kind == Kind::Errors; }
    // The hints for two descriptors of one socket would contradict each other, so they get none.
    void give_up_hints() { kind = kind == Kind::Connection ? Kind::Other : kind; }
};

struct Descriptor {
    int simulated = -1;
    bool closes_on_exec = false;
    std::shared_ptr<Description> description = {};  // null: it is free
    // Each process that shares `simulated` has a copy, and the last one closes it. Null: only this.
    std::shared_ptr<char> sharers = {};
};

class DescriptorTable {
 public:
    explicit DescriptorTable(const LinuxCaller& linux_call) : linux_call_(linux_call) {}
    // Of a child.
    DescriptorTable(DescriptorTable& parent, const LinuxCaller& linux_call);

    // Null if it is not open. It is valid until the next change.
    Descriptor* at(long number);
    // Takes over `simulated`, and returns the lowest free number. An error is returned as it is.
    long add(long simulated, bool closes_on_exec, Description description);
    long add(long simulated, bool closes_on_exec, std::shared_ptr<Description> description);
    // To the lowest free number from `lowest` on.
    long duplicate(const Descriptor& original, int lowest, bool closes_on_exec);
    void close(long number);
    // The numbers of all open descriptors lie below this.
    int end() const { return static_cast<int>(descriptors_.size()); }

    // Brings the channel's hints up to date.
    void write_hints(Channel& channel);

    uint64_t limit = 65536;       // RLIMIT_NOFILE; no new number reaches it
    bool may_hold_locks = false;  // those of POSIX, which any close of their file releases

 private:
    long add(Descriptor descriptor, int lowest);
    Hint hint_for_connection(const Descriptor& descriptor, short events, Channel& channel);

    const LinuxCaller& linux_call_;
    std::vector<Descriptor> descriptors_;
    int32_t read_ahead_bytes_ = 0;
};

}  // namespace wavetank::sealed
