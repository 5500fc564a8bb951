// Leader election for a service that runs on several hosts, and of which only one process may do a
// job at a time. Each process contains one member. The members communicate over TCP, and keep their
// terms and votes on disk. While more than half of them reach each other, one of them leads.
//
//   auto started = wavetank::Election::start({.id = 1,
//                                             .members = {{1, "10.0.0.1:7001"},
//                                                         {2, "10.0.0.2:7001"},
//                                                         {3, "10.0.0.3:7001"}},
//                                             .directory = "/var/lib/scheduler",
//                                             .create = first_start,
//                                             .tls = "/etc/scheduler/tls"});
//   if (!started.ok()) return fail(started.error().message);
//   wavetank::Election& election = *started.value();
//   while (election.await_leadership()) {
//       while (election.is_leader()) do_a_small_part_of_the_job();
//   }
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "core/applications/election/member_state.h"
#include "core/base/result.h"

namespace wavetank {

class Election {
 public:
    struct Setup {
        uint32_t id = 0;  // of this member, at least 1; never give it to another one
        // All members, also this one, with the addresses at which the others reach them. The same
        // for all members.
        std::map<uint32_t, std::string> members;
        // For the term and vote of this member; used by no other one. It is created if `create` or
        // `join` is set.
        std::string directory;
        // True only for the very first start of this member. Then an error if the directory has
        // data already; otherwise an error if it has none.
        bool create = false;
        // For a member that has lost its data. It could vote twice, so it must first be removed,
        // and has no vote until it is added again (tools/applications/election/README.md). No
        // effect if the directory has data.
        bool join = false;

        std::string listen = {};  // "ADDRESS[:PORT]", if it is not the one in `members`
        // The folder with ca.pem, server-ID.pem and server-ID.key (tools/test-ca makes such files).
        std::string tls = {};
        // Allows addresses that other hosts can reach, although there is no `tls`: then everybody
        // who reaches the port can disturb the election.
        bool insecure = false;
        uint64_t cluster = 1;  // other elections in the same network need other numbers

        // If a leader fails, the next one leads after two to four times this time. It must be the
        // same for all members, and much longer than a round trip and a write to the disk.
        std::chrono::milliseconds election_timeout{600};
        // Receives lines for operators, one at a time, from another thread.
        std::function<void(const std::string& line)> log = {};
        // Without `tls`, a loopback address admits this user, root, and these users and groups.
        std::set<std::string> allow_user = {};
        std::set<std::string> allow_group = {};
    };
    // Starts the member in a thread of its own. The error says what is wrong with the setup, the
    // port, the certificates or the data.
    static Result<std::unique_ptr<Election>> start(const Setup& setup);
    // Stops the member. If it leads, another one is elected at once.
    ~Election();

    // All functions below can be called from any thread.

    // True only if this member leads and no other one does. This needs no message: a majority has
    // confirmed it less than one election timeout ago. A leader that is cut off from the others
    // returns false after 9/10 of the election timeout, before another one returns true. The clocks
    // of the hosts may differ, but must run at the same speed.
    //
    // A process can be stopped at any point, also between this call and the next line. So if the
    // job writes to another system, send `state().term` with each write. That system must refuse a
    // term that is lower than the highest one it has seen (a fencing token).
    bool is_leader() const { return state().leads; }
    // For how long is_leader() stays true, even if no other member can be reached.
    std::chrono::nanoseconds time_left() const;
    MemberState state() const;

    // Waits until the state differs from `known`, at most for `patience`, and returns it.
    MemberState await_change(const MemberState& known, std::chrono::milliseconds patience) const;
    // Waits until this member leads. False if it does not run any more: after stop(), or if its
    // disk has failed; the log says why.
    bool await_leadership() const;

    // For tests of your service: cuts this member off from all others, as a failed network would,
    // until heal().
    void partition();
    void heal();

    // Stops the member, as the destructor does. is_leader() is false from the beginning.
    void stop();

 private:
    struct Member;
    explicit Election(std::unique_ptr<Member> member);
    std::unique_ptr<Member> member_;
};

}  // namespace wavetank
