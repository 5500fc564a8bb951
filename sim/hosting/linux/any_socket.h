// What all kinds of sockets share: their options, and the way in which calls pass addresses.
#pragma once

#include <sys/socket.h>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "sim/hosting/linux/open_file.h"
#include "sim/hosting/linux/tcp_segment.h"

namespace wavetank {

// Ends each message about an address that is not simulated.
inline constexpr std::string_view kAddressesOfServers =
    "; a server is 127.0.0.1 with a port of its own, or server2 or 10.0.0.2 with any port";

template <class Value>
std::string bytes_of_value(const Value& value) {
    return {reinterpret_cast<const char*>(&value), sizeof value};
}

// Missing bytes are zero.
template <class Value>
Value value_in(std::string_view bytes) {
    Value value{};
    bytes.copy(reinterpret_cast<char*>(&value), sizeof value);
    return value;
}

// Of IPv6, only the addresses that stand for those of IPv4 are known, and "::" and "::1".
std::optional<TcpAddress> address_in(std::string_view raw, int family);
std::string raw_address(TcpAddress address, int family);
// "10.0.0.2"
std::string text_of_ip(uint32_t ip);
// The address that bind or connect gets.
inline std::string_view address_of_call(const SystemCall& call) {
    return {call.pointer(1), static_cast<socklen_t>(call.size(2))};
}
// Copies what fits, and sets `size` to the whole size. `to` may be null.
void give_address(std::string_view raw, void* to, socklen_t* size);

// One item of the ancillary data of sendmsg or recvmsg (cmsg(3)).
struct Ancillary {
    int level;
    int type;
    std::string_view value;

    bool is(int its_level, int its_type) const { return level == its_level && type == its_type; }
    std::string bytes() const;
    // Nothing if a size is wrong.
    static std::optional<std::vector<Ancillary>> all_in(std::string_view rest);
};

class AnySocket : public OpenFile {
 public:
    struct Kind {
        int family;
        int type;  // with SOCK_NONBLOCK
        int protocol = 0;
    };
    static constexpr int kTypeBits = 0xf;
    AnySocket(LinuxHost& host, Kind kind);

    // Carries out the calls for options and names.
    long control(SystemCall& call) override;
    bool is_socket() const final { return true; }
    // accept4(2), but the caller gives the new socket its descriptor, and tells its peer's name.
    virtual long accept(int /*flags*/, std::shared_ptr<AnySocket>& /*accepted*/) {
        return -EOPNOTSUPP;
    }
    virtual std::string own_name() const = 0;
    // Empty if it has never had a peer.
    virtual std::string peer_name() const = 0;
    virtual bool is_connected() const { return !peer_name().empty(); }
    int family() const { return kind_.family; }

 protected:
    using OptionName = std::pair<int, int>;  // with its level
    template <class Value = int>
    Value option(int level, int name, Value otherwise = {}) const {
        const auto found = options_.find({level, name});
        return found == options_.end() ? otherwise : value_in<Value>(found->second);
    }
    // Of SO_SNDBUF or SO_RCVBUF.
    int64_t buffer_bytes(int name) const;
    virtual int64_t default_buffer_bytes() const { return kLinuxBufferBytes; }
    // Before an option is stored. Returns zero, or a negative errno.
    virtual long use_option(OptionName /*name*/, std::string_view /*value*/) { return 0; }
    virtual void on_option() {}
    // The value of an option that only this kind of socket knows.
    virtual std::optional<std::string> own_option(OptionName /*name*/) { return std::nullopt; }
    void inherit_options(const AnySocket& listener);

 private:
    static constexpr int64_t kLinuxBufferBytes = 212'992;  // wmem_default and wmem_max
    long on_option_call(SystemCall& call);
    long set_option(OptionName name, std::string_view value);
    std::string value_of_option(OptionName name, int usual);

    const Kind kind_;
    std::map<OptionName, std::string> options_;  // as they were set
};

}  // namespace wavetank
