// One exact look-up for each connection. The kernel answers before `send` returns.
#include "core/tcp/sockets/local_users.h"

#include <fmt/format.h>
#include <grp.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <pwd.h>

#include <algorithm>
#include <cstring>
#include <fstream>
#include <vector>

namespace wavetank {
namespace {

constexpr uint32_t kLoopbackInterface = 1;  // in every network namespace
constexpr std::size_t kEntryBytesMax = 1 << 20;

struct Question {
    nlmsghdr head;
    inet_diag_req_v2 wanted;
};
// Attributes follow, which `recv` cuts off.
struct Answer {
    nlmsghdr head;
    union {
        inet_diag_msg found;
        int error;
    };
};

void copy_address(const asio::ip::address& address, void* to) {
    if (address.is_v4()) {
        std::memcpy(to, address.to_v4().to_bytes().data(), sizeof(in_addr));
    } else {
        std::memcpy(to, address.to_v6().to_bytes().data(), sizeof(in6_addr));
    }
}

// Asks for the socket at the other end. The kernel understands IPv4 addresses in IPv6 form.
Question question_for(const tcp::endpoint& caller, const tcp::endpoint& ours) {
    Question question{};
    question.head.nlmsg_len = sizeof question;
    question.head.nlmsg_type = SOCK_DIAG_BY_FAMILY;
    question.head.nlmsg_flags = NLM_F_REQUEST;
    question.wanted.sdiag_family = static_cast<uint8_t>(ours.protocol().family());
    question.wanted.sdiag_protocol = IPPROTO_TCP;
    inet_diag_sockid& id = question.wanted.id;
    id.idiag_sport = htons(caller.port());
    id.idiag_dport = htons(ours.port());
    copy_address(caller.address(), id.idiag_src);
    copy_address(ours.address(), id.idiag_dst);
    id.idiag_if = kLoopbackInterface;
    id.idiag_cookie[0] = id.idiag_cookie[1] = INET_DIAG_NOCOOKIE;
    return question;
}

// A user namespace shows all users that it does not map as one user, usually 65534.
bool stands_for_many(uid_t user) {
    static const std::optional<uid_t> kUnmapped = []() -> std::optional<uid_t> {
        uint64_t count = 0;
        std::ifstream map("/proc/self/uid_map");
        if (!(map >> count >> count >> count) || count == UINT32_MAX) return std::nullopt;
        uid_t shown = 65'534;
        std::ifstream("/proc/sys/kernel/overflowuid") >> shown;
        return shown;
    }();
    return kUnmapped == user;
}

// Calls getpwuid_r or getgrgid_r. The strings of the result are in `room`.
template <class Entry, class Id>
std::optional<Entry> entry_of(int (*get)(Id, Entry*, char*, std::size_t, Entry**), Id id,
                              std::vector<char>& room) {
    Entry entry{};
    Entry* found = nullptr;
    while (get(id, &entry, room.data(), room.size(), &found) == ERANGE &&
           room.size() < kEntryBytesMax) {
        room.resize(room.size() * 2);
    }
    return found == nullptr ? std::nullopt : std::optional(entry);
}

bool is_named(uid_t user, const LocalUsers::Allowed& allowed) {
    if (allowed.users.contains(std::to_string(user))) return true;
    if (allowed.users.empty() && allowed.groups.empty()) return false;
    std::vector<char> room(1024);
    const std::optional<passwd> account = entry_of(::getpwuid_r, user, room);
    if (!account) return false;
    if (allowed.users.contains(account->pw_name)) return true;
    if (allowed.groups.empty()) return false;
    std::vector<gid_t> groups;
    for (int count = 64, result = -1; result < 0; groups.resize(static_cast<std::size_t>(count))) {
        groups.resize(static_cast<std::size_t>(count));
        result = ::getgrouplist(account->pw_name, account->pw_gid, groups.data(), &count);
    }
    return std::ranges::any_of(groups, [&](gid_t id) {
        if (allowed.groups.contains(std::to_string(id))) return true;
        const std::optional<group> entry = entry_of(::getgrgid_r, id, room);
        return entry && allowed.groups.contains(entry->gr_name);
    });
}

}  // namespace

void LocalUsers::allow(Allowed allowed) {
    const std::lock_guard lock(mutex_);
    allowed_ = std::move(allowed);
}

Result<uid_t> LocalUsers::caller_of(const tcp::socket& accepted) {
    const Error gone{"it has closed its socket, or is not on this machine"};
    boost::system::error_code reset;
    const tcp::endpoint ours = accepted.local_endpoint(reset);
    const Question question = question_for(reset ? ours : accepted.remote_endpoint(reset), ours);
    if (reset) return gone;
    if (kernel_.number() < 0) {
        kernel_ =
            OwnedDescriptor(::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
    }
    Answer answer{};
    const bool has_answer = kernel_.number() >= 0 &&
                            ::send(kernel_.number(), &question, sizeof question, 0) > 0 &&
                            ::recv(kernel_.number(), &answer, sizeof answer, MSG_DONTWAIT) > 0;
    const int problem = has_answer ? -answer.error : errno;
    // After a reset, the kernel may have found a later socket with these ports.
    accepted.remote_endpoint(reset);
    if (reset) return gone;
    if (!has_answer || answer.head.nlmsg_type != SOCK_DIAG_BY_FAMILY) {
        return Error{
            fmt::format("sock_diag says: {}; the server needs AF_NETLINK and the kernel module "
                        "tcp_diag, or TLS",
                        std::strerror(problem))};
    }
    // A closed socket has no inode, and seems to be root's. For a missing one, the kernel offers
    // one that listens at its port.
    if (answer.found.idiag_inode == 0 || answer.found.id.idiag_dport == 0) return gone;
    if (stands_for_many(answer.found.idiag_uid))
        return Error{"its user has no id in the user namespace of the server"};
    return uid_t{answer.found.idiag_uid};
}

std::optional<Error> LocalUsers::refusal(const tcp::socket& accepted) {
    std::unique_lock lock(mutex_);
    const Result<uid_t> user = caller_of(accepted);
    if (!user.ok()) return Error{"the caller is unknown: " + user.error().message};
    if (user.value() == 0 || user.value() == ::geteuid()) return std::nullopt;
    const Allowed allowed = allowed_;
    lock.unlock();  // the user database may be slow
    if (is_named(user.value(), allowed)) return std::nullopt;
    return Error{fmt::format(
        "user {} is not admitted; name it with allow_user, or its group with allow_group, in the "
        "cluster file of the server",
        user.value())};
}

}  // namespace wavetank
