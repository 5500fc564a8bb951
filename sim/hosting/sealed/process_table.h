// The processes of one machine as they know each other: ids, parents, groups, sessions, signals on
// their way, and zombies. It runs nothing. Each process reads its own entry before its next turn.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/hosting/linux/system_call.h"
#include "sim/hosting/sealed/channel.h"

namespace wavetank {
namespace sealed {

struct Description;

// The parent of each process that Wavetank starts, and of each orphan. It has no entry.
inline constexpr int kInit = 1;

struct ProcessEntry {
    enum class State : uint8_t { Runs, Stopped, Zombie };

    int id;
    // The upper half of its tokens, and the owner of its locks. The lower 16 bits are the number of
    // its tree. No two living processes have the same one.
    uint32_t number;
    int parent = kInit;  // kInit, or a process that is no zombie
    int group = id;
    int session = id;
    State state = State::Runs;  // the parent of a zombie is not kInit
    // What its parent has not waited for yet, as SIGCHLD describes it. A zombie always has one.
    std::optional<SentSignal> change = {};

    // Others write these, and the process acts on them in its next `run`.
    bool is_killed = false;
    std::vector<SentSignal> signals = {};  // neither SIGKILL nor SIGSTOP
    bool wakes_shared_futexes = false;

    // The process writes these.
    bool reaps_children = false;  // see Channel
    bool has_executed = false;    // so its parent may no longer change its group
    int signal_at_parents_end = 0;
    std::vector<std::string> words = {};
    Channel* channel = nullptr;  // null for a zombie

    bool has_news() const {
        return is_killed || (state == State::Runs && (!signals.empty() || wakes_shared_futexes));
    }
};

}  // namespace sealed

class ProcessTable {
 public:
    using Entry = sealed::ProcessEntry;

    // An entry stays at its place until `end`. Requires a free id and number.
    Entry& add_first(int id, uint32_t number);
    Entry& add_child(const Entry& parent);
    // `code` is CLD_EXITED or CLD_KILLED. The entry may be gone afterwards.
    void end(Entry& process, int code, int status);
    // Removes all processes of that tree, and tells nobody.
    void remove_tree(uint32_t number);
    // With its zombies.
    long size_of_tree(uint32_t number) const;
    // See SealedEnd. It holds until remove_tree.
    bool was_signalled_from_outside(uint32_t number) const {
        return signalled_trees_.contains(number);
    }
    // Null if there is none.
    Entry* find(int id);
    std::vector<int> ids() const;
    // Of the process with this number; zero if there is none.
    int id_of_number(uint32_t number) const;

    // kill, the waits, and the calls about groups and sessions. Nothing for any other call. A wait
    // may return kCallWaits, and has then had no effect.
    std::optional<long> carry_out(Entry& caller, const SystemCall& call);
    void stop(Entry& process, int signal);
    void wake_shared_futexes(const Entry& waker);

    int last_id = 0;  // see Channel
    // What was sent with SCM_RIGHTS, by the simulated Linux's identity of the file.
    std::map<long, std::shared_ptr<sealed::Description>> passed_files;

 private:
    void send(Entry& receiver, const sealed::SentSignal& signal);
    void tell_parent(Entry& child, int code, int status);
    long kill(Entry& caller, const SystemCall& call);
    long wait(const Entry& caller, int wanted, int options, sealed::SentSignal& change);
    long wait_for_status(const Entry& caller, const SystemCall& call);
    long wait_for_info(const Entry& caller, const SystemCall& call);
    long change_group(Entry& caller, int id, int group);

    std::map<int, Entry> entries_;
    std::set<uint32_t> signalled_trees_;
};

}  // namespace wavetank
