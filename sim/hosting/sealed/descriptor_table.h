// The descriptors of one process. Each stands for a descriptor of the node's simulated Linux, whose
// one table all processes of the node share. A real file stands for /dev/null there.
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
    LinuxCaller(ProcessHost& host, uint64_t token) : host_(host), token_(token) {}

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

// What a descriptor and its duplicates refer to.
struct Description {
    enum class Kind : uint8_t { Other, Output, Errors, Real, Connection, Epoll };
    Kind kind = Kind::Other;
    std::string path = {};  // absolute, if it was opened by a path

    // Of a real file or folder.
    RealFiles::Node* node = nullptr;
    OwnedDescriptor real = OwnedDescriptor();
    int64_t position = 0;
    std::vector<std::string> names = {};

    // Of a socket.
    std::optional<bool> is_nonblocking = {};
    int64_t room = 0;  // for writes
    bool has_timeout = false;

    bool is_output() const { return kind == Kind::Output || kind == Kind::Errors; }
};

struct Descriptor {
    int simulated = -1;
    bool closes_on_exec = false;
    std::shared_ptr<Description> description = {};  // null: it is free
};

class DescriptorTable {
 public:
    explicit DescriptorTable(const LinuxCaller& linux_call) : linux_call_(linux_call) {}

    // Null if it is not open. It is valid until the next change.
    Descriptor* at(long number);
    // Takes over `simulated`, and returns the lowest free number. An error is returned as it is.
    long add(long simulated, bool closes_on_exec, Description description);
    // To the lowest free number from `lowest` on.
    long duplicate(const Descriptor& original, int lowest, bool closes_on_exec);
    void close(long number);
    // The numbers of all open descriptors lie below this.
    int end() const { return static_cast<int>(descriptors_.size()); }

    // Brings the channel's hints up to date.
    void write_hints(Channel& channel);

 private:
    long add(Descriptor descriptor, int lowest);
    Hint hint_for_connection(const Descriptor& descriptor, short events, Channel& channel);

    const LinuxCaller& linux_call_;
    std::vector<Descriptor> descriptors_;
    int32_t read_ahead_bytes_ = 0;
};

}  // namespace wavetank::sealed
