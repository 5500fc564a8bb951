// Roster: the addresses that one server knows. They are those of the cluster's file, and those that
// servers have reported for themselves when they joined (roster_messages.h). A reported address
// overrides the file until an operator changes the file's line for that server.
//
// The roster is not replicated. All functions can be called from any thread.
#pragma once

#include <map>
#include <mutex>
#include <string>

#include "core/tcp/roster/roster_messages.h"

namespace wavetank {

class Roster {
 public:
    struct File {
        std::map<ServerId, Address> servers;
        std::string text;
        bool of_operator = true;  // false: the copy of a server that has joined
    };
    struct Joined {
        Address address;
        Address in_file;  // when the address was reported; empty: the file had no such server
        friend bool operator==(const Joined&, const Joined&) = default;
    };
    explicit Roster(std::map<ServerId, Joined> joined) : joined_(std::move(joined)) {}

    void set_file(File file);
    void report(ServerId server, const Address& address);
    // Drops the address that this server has reported.
    void forget(ServerId server);

    std::map<ServerId, Joined> joined() const;
    // Without the status, and without `reached`.
    RosterReply describe() const;

 private:
    Address in_file(ServerId server) const;

    mutable std::mutex mutex_;
    File file_;
    std::map<ServerId, Joined> joined_;
};

}  // namespace wavetank
